/* See powershell.h. */
#include "core/util/powershell.h"

#include "core/util/strv.h"

#include <strings.h>

static bool is_unfinished(const char *value)
{
    const char *table = value;
    for (const char *at = value; (at = strstr(at, "@{")) != NULL; at++) {
        table = at;
    }
    return ends_with(value, ",") || (starts_with(value, "@{") && strchr(table, '}') == NULL);
}

void cau_powershell_join(char **argv, bool (*is_list_parameter)(const char *arg))
{
    static struct strv joined;
    for (; *argv != NULL && argv[1] != NULL && !streq(*argv, "--"); argv++) {
        while (is_list_parameter(*argv) && is_unfinished(argv[1]) && argv[2] != NULL &&
               *argv[2] != '-') {
            strv_addf(&joined, "%s %s", argv[1], argv[2]);
            argv[1] = joined.list[joined.count - 1];
            for (char **rest = argv + 2; *rest != NULL; rest++) {
                *rest = rest[1];
            }
        }
    }
}

int cau_powershell_common_size(char *const *argv)
{
    static const struct {
        const char *name;
        bool has_value;
    } common[] = {{"-Verbose", false},          {"-Debug", false},
                  {"-ErrorAction", true},       {"-ErrorVariable", true},
                  {"-WarningAction", true},     {"-WarningVariable", true},
                  {"-InformationAction", true}, {"-InformationVariable", true},
                  {"-ProgressAction", true},    {"-OutVariable", true},
                  {"-OutBuffer", true},         {"-PipelineVariable", true}};
    size_t size = strcspn(argv[0], ":");
    for (size_t i = 0; i < ARRAY_SIZE(common); i++) {
        if (strlen(common[i].name) == size && strncasecmp(argv[0], common[i].name, size) == 0) {
            bool follows = common[i].has_value && argv[0][size] == '\0';
            return follows && argv[1] != NULL && *argv[1] != '-' ? 2 : 1;
        }
    }
    return 0;
}

char *cau_powershell_unwrap_array(char *text)
{
    if (!starts_with(text, "@(") || !ends_with(text, ")")) {
        return NULL;
    }
    text[strlen(text) - 1] = '\0';
    return text + 2;
}

char *cau_powershell_unquote(char *item)
{
    size_t size = strlen(item);
    if (size < 2 || strchr("'\"", *item) == NULL || item[size - 1] != *item) {
        return item;
    }
    item[size - 1] = '\0';
    return item + 1;
}
