# shellcheck shell=sh
# Read by the tests that run the examples of Invoke-CauRun as the manual translates them.

# cau_example PAGE NUMBER CLUSTER HOTFIXES: prints the arguments of `caucus` in that example, quoted for `eval`.
cau_example() {
    sed -n "/^## Example $2:/,/^## /p" "$1" | sed -e ':a' -e '/\\$/{N;s/\\\n//;ba' -e '}' |
        sed -n "s|CONTOSO-FC1|$3|; s|/srv/hotfixes|$4|; s/^    \$ caucus //p"
}

# cau_hotfixes DIR COMMAND: prints a script that creates a hotfix folder, whose one hotfix runs the command.
cau_hotfixes() {
    cat <<END
umask 022
mkdir -p '$1/CAUHotfix_All'
echo '{"rules": [{"extension": "sh", "command": ["/bin/sh", "\$update\$"]}]}' >'$1/DefaultHotfixConfig.json'
echo '$2' >'$1/CAUHotfix_All/fix.sh'
END
}
