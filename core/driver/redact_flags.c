/* Hides passwords in command lines, as a shell's trace or an error message quotes them. A short
 * flag means something else to each program, so it counts only after that program's name, up to the
 * end of the line or a `|`, `&&` or `||`. A semicolon does not end the command, because the trace
 * of dash shows arguments without their quotes. See redact.h. */
#include "core/driver/redact.h"

#include "core/util/strv.h"

#include <ctype.h>

#define BLANKS " \t\r\n"
#define QUOTES "'\""

/* Lists of words begin and end with a blank. */
static const struct client {
    const char *programs;
    const char *letters;  /* the short flags that take a password */
    const char *switches; /* short flags without a value, which may precede those in one word */
    const char *options;  /* long ones, unless cau_redact_named knows them by their name */
    bool attached_only;   /* a short flag without a value in the same word asks for the password */
    bool has_headers;     /* -H and --header, whose name tells whether the value is a secret */
} clients[] = {
    {" curl ", "uUE", "#046fgGiIkLnNOqsSv",
     " --user --proxy-user --oauth2-bearer --cert --proxy-cert --tlspassword --proxy-tlspassword ",
     .has_headers = true},
    {" mysql mysqladmin mysqlbinlog mysqlcheck mysqldump mysqlimport mysqlpump mysqlsh mysqlshow "
     "mysql_upgrade mariadb mariadb-admin mariadb-backup mariadb-binlog mariadb-check mariadb-dump "
     "mariadb-import mariadb-show mariadb-upgrade mariabackup xtrabackup ",
     "p", "ABCEfNnqrstv", "", .attached_only = true},
    {" redis-cli valkey-cli ", "a", "", "", .attached_only = false},
    {" etcdctl ", "u", "", " --user ", .attached_only = false},
    {" mongo mongosh mongodump mongorestore cqlsh hdbsql rabbitmqadmin ", "p", "", "",
     .attached_only = false},
    {" sqlcmd ", "P", "", "", .attached_only = false},
};

static const char variables[] = " MYSQL_PWD REDISCLI_AUTH VALKEYCLI_AUTH ETCDCTL_USER ";

static bool is_listed(const char *list, const char *word, size_t size)
{
    for (const char *at = list; (at = strchr(at, ' ')) != NULL; at++) {
        if (size > 0 && strncmp(at + 1, word, size) == 0 && at[1 + size] == ' ') {
            return true;
        }
    }
    return false;
}

static bool is_one_of(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

static size_t name_size(const char *text)
{
    size_t size = 0;
    while (isalnum((unsigned char)text[size]) || is_one_of(text[size], "_-")) {
        size++;
    }
    return size;
}

/* Returns the end of the shell word that continues at `at`. `quote` is the one that is open there,
 * or 0. A comma after a closing quote ends the word too, as in the lists that Python prints. */
static const char *word_end(const char *at, char quote)
{
    for (; *at != '\0' && *at != '\n' && (quote != 0 || !is_one_of(*at, BLANKS)); at++) {
        if (*at == quote) {
            quote = 0;
            if (is_one_of(at[1], ",]")) {
                return at + 1;
            }
        } else if (*at == '\\' && quote != '\'' && at[1] != '\0' && at[1] != '\n') {
            at++;
        } else if (quote == 0 && is_one_of(*at, QUOTES)) {
            quote = *at;
        }
    }
    return at;
}

/* Returns the start of the word after the flag that ends at `end`, or NULL if there is none. */
static const char *next_word(const char *end)
{
    end += is_one_of(*end, QUOTES);
    end += *end == ',';
    const char *word = end + strspn(end, " \t");
    return word > end && *word != '\0' && !is_one_of(*word, BLANKS) ? word : NULL;
}

/* A part of the text to hide. `begin` is NULL if there is none. */
struct secret {
    const char *begin, *end;
};

static struct secret secret_at(const char *begin, char quote)
{
    if (begin == NULL || starts_with(begin, CAU_REDACTED)) {
        return (struct secret){0};
    }
    const char *end = word_end(begin, quote);
    end -= quote != 0 && end > begin && end[-1] == quote; /* its opening quote stays too */
    return (struct secret){end > begin ? begin : NULL, end};
}

static struct secret find_in_header(const char *header)
{
    if (header == NULL) {
        return (struct secret){0};
    }
    const char *name = header + is_one_of(*header, QUOTES), *colon = name + name_size(name);
    CAU_OWNED char *copy = xstrndup(name, (size_t)(colon - name));
    if (*colon != ':' || !cau_is_secret_name(copy)) {
        return (struct secret){0};
    }
    const char *value = name == header ? next_word(colon + 1) : NULL;
    return (struct secret){header, word_end(value != NULL ? value : header, 0)};
}

/* `quote` is the one that directly precedes the flag, or 0. */
static struct secret find_in_flag(const struct client *client, const char *flag, char quote)
{
    bool is_long = flag[1] == '-';
    const char *letter = flag + 1 + strspn(flag + 1, client->switches);
    size_t size = name_size(flag);
    if (client->has_headers && (is_long ? is_listed(" --header ", flag, size) : *letter == 'H')) {
        return find_in_header(next_word(flag + size));
    }
    if (is_long ? !is_listed(client->options, flag, size) : !is_one_of(*letter, client->letters)) {
        return (struct secret){0};
    }
    const char *end = is_long ? flag + size : letter + 1;
    if (*end != quote && *end != '\0' && !is_one_of(*end, BLANKS)) {
        return secret_at(end + (is_long && *end == '='), quote);
    }
    return secret_at(client->attached_only ? NULL : next_word(end), 0);
}

/* Returns the bit of the client with that name, or 0. */
static unsigned find_client(const char *name, size_t size)
{
    for (size_t i = 0; is_one_of(name[size], " \t" QUOTES) && i < ARRAY_SIZE(clients); i++) {
        if (is_listed(clients[i].programs, name, size)) {
            return 1u << i;
        }
    }
    return 0;
}

/* Tries every client that the command has named, since a host or a path may be called like one. */
static struct secret find_for_clients(unsigned named, const char *flag, char quote)
{
    struct secret secret = {0};
    for (size_t i = 0; secret.begin == NULL && i < ARRAY_SIZE(clients); i++) {
        if ((named & 1u << i) != 0) {
            secret = find_in_flag(&clients[i], flag, quote);
        }
    }
    return secret;
}

char *cau_redact_flags(const char *text)
{
    CAU_TEXT(out);
    unsigned named = 0;
    for (const char *at = text; *at != '\0';) {
        size_t size = name_size(at);
        char before = at > text ? at[-1] : ' ';
        struct secret secret = {0};
        if (*at == '\n' || starts_with(at, " | ") || starts_with(at, " || ") ||
            starts_with(at, " && ")) {
            named = 0;
        } else if (*at == '-' && is_one_of(before, BLANKS QUOTES)) {
            secret = find_for_clients(named, at, is_one_of(before, QUOTES) ? before : '\0');
        } else if (at[size] == '=' && is_listed(variables, at, size)) {
            secret = secret_at(at + size + 1, 0);
        } else if (size > 0) {
            named |= find_client(at, size);
        }
        size = secret.begin != NULL ? (size_t)(secret.begin - at) : size + (size == 0);
        cau_text_add(&out, at, size);
        cau_text_say(&out, secret.begin != NULL ? CAU_REDACTED : "");
        at = secret.begin != NULL ? secret.end : at + size;
    }
    return xstrdup(out.data);
}
