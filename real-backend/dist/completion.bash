# shellcheck shell=bash
# Completion of caucus for bash. Commands, flags and their values are read from the program's --help;
# where that offers nothing, bash completes file names.

_caucus_words() { # PROGRAM CURRENT PREVIOUS
    local command=${COMP_WORDS[1]} help subs
    if [[ $COMP_CWORD = 1 || ($COMP_CWORD = 2 && $command = help) ]]; then
        "$1" help commands | sed -n 's/^  caucus \([a-z-]*\).*/\1/p'
        if [[ $COMP_CWORD = 1 ]]; then
            echo help --help --version
        else
            "$1" --help | grep -oE 'caucus help [a-z-]+' | cut -d ' ' -f 3
        fi
        return
    fi
    [[ $command =~ ^[a-z-]+$ ]] && help=$("$1" "$command" --help-all) || return
    subs=$(sed -n "s/^\(usage:\)\? \+caucus $command \([a-z][a-z|-]*\).*/\2/p" <<<"$help" | tr '|' '\n')
    if [[ $COMP_CWORD -gt 2 ]] && grep -qxF -e "${COMP_WORDS[2]}" <<<"$subs"; then
        help=$("$1" "$command" "${COMP_WORDS[2]}" --help-all)
    fi
    if [[ $2 = -* ]]; then
        [[ $help != *'Options of a run'* ]] || help+=$'\n'$("$1" help options --all)
        grep -oE '^  --[a-z0-9-]+|^(usage:)? +(caucus |\[-).*' <<<"$help" | grep -oE -e '--[a-z][a-z0-9-]*'
        echo --help
    elif [[ $3 =~ ^--[a-z0-9-]+$ ]]; then
        grep -oE -e "$3 [[:alnum:]]+(\|[[:alnum:]]+)+" <<<"$help" | cut -d ' ' -f 2 | tr '|' '\n' | grep -vx N
    elif [[ $COMP_CWORD = 2 ]]; then
        echo "$subs"
    fi
}

_caucus() {
    local previous=$3 IFS=$' \t\n'
    [[ $previous != = ]] || previous=${COMP_WORDS[COMP_CWORD - 2]} # --flag=VALUE is three words
    mapfile -t COMPREPLY < <(compgen -W "$(_caucus_words "$1" "$2" "$previous" 2>/dev/null)" -- "$2" | sort -u)
}

complete -o default -o bashdefault -F _caucus caucus
