/* Prepares a SimGrid platform file. SimGrid parses and judges it later; this only finds its tags,
 * and makes two texts that keep the line numbers of the original, for SimGrid's messages:
 *
 *   xml     refers to no other file: the hosts' state files have become <trace> elements.
 *   loaded  is what SimGrid gets. It has no traces, because the simulated cluster crashes and
 *           repairs the nodes, and only the settings that describe the model. */
#include "scenarios/format/inputs/inputs.h"

#include "core/util/strv.h"

#define BLANKS " \t\r\n"

struct span {
    const char *begin, *end; /* both NULL: there is none */
};

struct editor {
    const char *text, *directory;
    const char *copied;          /* `text` up to here is in `out` */
    struct cau_text *out, *tail; /* `tail` goes before </platform> */
    struct strv *ignored, *traced;
    const struct scn_index *nodes;
    const char *repository;
    struct scenario_outages *outages;
    struct strv trace_ids, trace_texts, trace_periods; /* of the <trace> elements so far */
    bool in_config;
};

/* ---- tags ---- */

/* Finds the next tag from `at` on, outside comments. */
static struct span next_tag(const char *at)
{
    while (at != NULL && (at = strchr(at, '<')) != NULL && starts_with(at, "<!--")) {
        at = strstr(at, "-->");
    }
    const char *end = at;
    while (end != NULL && (end = strpbrk(end + 1, "\"'>")) != NULL && *end != '>') {
        end = strchr(end + 1, *end);
    }
    return end != NULL ? (struct span){at, end + 1} : (struct span){0};
}

static bool is_tag(struct span tag, const char *name)
{
    const char *rest = skip_prefix(tag.begin + 1, name);
    return rest != NULL && strchr(BLANKS "/>", *rest) != NULL;
}

/* Finds NAME="VALUE" in the rest of a tag. */
static struct span find_attribute_from(const char *at, const char *name)
{
    for (const char *quote; (quote = strpbrk(at, "\"'>")) != NULL && *quote != '>';) {
        const char *begin = at + strspn(at, BLANKS), *rest = skip_prefix(begin, name);
        at = strchr(quote + 1, *quote) + 1;
        if (rest != NULL && rest + strspn(rest, BLANKS "=") == quote) {
            return (struct span){begin, at};
        }
    }
    return (struct span){0};
}

static struct span find_attribute(struct span tag, const char *name)
{
    return find_attribute_from(tag.begin + strcspn(tag.begin, BLANKS "\"'>"), name);
}

/* Returns the value of an attribute (malloc'd), which is "" if the tag does not have it. */
static char *attribute(struct span tag, const char *name)
{
    struct span found = find_attribute(tag, name);
    const char *value = found.begin != NULL ? strpbrk(found.begin, "\"'") + 1 : "";
    return xstrndup(value, found.begin != NULL ? (size_t)(found.end - 1 - value) : 0);
}

/* The element that a tag opens, if it has no elements of its own. */
static struct span element_of(struct span tag)
{
    struct span close = tag.end[-2] == '/' ? tag : next_tag(tag.end);
    return (struct span){tag.begin,
                         close.begin == tag.begin || (close.begin != NULL && close.begin[1] == '/')
                             ? close.end
                             : tag.end};
}

static uint32_t line_of(const struct editor *editor, const char *at)
{
    uint32_t line = 1;
    for (const char *c = editor->text; c < at; c++) {
        line += *c == '\n';
    }
    return line;
}

static void copy_until(struct editor *editor, const char *end)
{
    if (end > editor->copied) {
        cau_text_add(editor->out, editor->copied, (size_t)(end - editor->copied));
        editor->copied = end;
    }
}

/* Leaves a part out, except for its line ends. Parts must come in the order of the text. */
static void cut(struct editor *editor, struct span part)
{
    copy_until(editor, part.begin);
    for (; editor->copied < part.end; editor->copied++) {
        cau_text_say(editor->out, *editor->copied == '\n' ? "\n" : "");
    }
}

/* ---- other files become part of the text ---- */

/* Appends a file as the content of a <trace> element. Comments are left out, but not their lines.
 */
static char *append_trace(struct editor *editor, const char *id, const char *file)
{
    char *error = NULL;
    CAU_OWNED char *text = scn_input_read(editor->directory, file, &error);
    const char *at = text, *line;
    size_t size;
    if (text == NULL) {
        return error;
    }
    cau_text_printf(editor->tail, "<trace id=\"%s\" periodicity=\"-1\">", id);
    while (next_line(&at, &line, &size)) {
        bool comment = strchr("#%", line[strspn(line, " \t")]) != NULL;
        for (size_t i = 0; !comment && i < size; i++) {
            cau_text_add(editor->tail, strchr("<>&", line[i]) != NULL ? "?" : &line[i], 1);
        }
        cau_text_say(editor->tail, "\n");
    }
    cau_text_say(editor->tail, " </trace>\n");
    return NULL;
}

static char *embed_state_file(struct editor *editor, struct span tag, const char *file)
{
    CAU_OWNED char *host = attribute(tag, "id");
    CAU_OWNED char *id = xasprintf("%s of %s", file, host);
    for (char *quote; (quote = strchr(id, '"')) != NULL;) {
        *quote = '\'';
    }
    char *error = append_trace(editor, id, file);
    char quote = strchr(host, '"') != NULL ? '\'' : '"';
    cau_text_printf(editor->tail,
                    "<trace_connect kind=\"HOST_AVAIL\" trace=\"%s\" element=%c%s%c/>\n", id, quote,
                    host, quote);
    return error;
}

/* Removes the attributes of a host or a link that name a file, in the order of the text. */
static char *embed_attributes(struct editor *editor, struct span tag)
{
    static const char *const names[] = {"state_file", "speed_file", "availability_file",
                                        "bandwidth_file", "latency_file"};
    for (;;) {
        struct span first = {0};
        const char *name = NULL;
        for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
            struct span found = find_attribute(tag, names[i]);
            if (found.begin != NULL && found.begin >= editor->copied &&
                (name == NULL || found.begin < first.begin)) {
                first = found;
                name = names[i];
            }
        }
        if (name == NULL) {
            return NULL;
        }
        if (find_attribute_from(first.end, name).begin != NULL) {
            return xasprintf("the attribute %s is given twice; expected it once", name);
        }
        CAU_OWNED char *file = attribute(tag, name);
        bool is_link = is_tag(tag, "link");
        cut(editor, first);
        if (*file != '\0' && (is_link || name != names[0])) {
            CAU_OWNED char *what = xasprintf("the %s of %s", name, is_link ? "links" : "hosts");
            strv_add_once(editor->ignored, what);
        } else if (*file != '\0') {
            char *error = embed_state_file(editor, tag, file);
            if (error != NULL) {
                return error;
            }
        }
    }
}

/* <trace file="..."> gets its content, and every <trace_connect> moves behind all traces. */
static char *embed_tag(struct editor *editor, struct span tag)
{
    if (is_tag(tag, "host") || is_tag(tag, "peer") || is_tag(tag, "link")) {
        return embed_attributes(editor, tag);
    }
    if (is_tag(tag, "include")) {
        return xstrdup("SimGrid no longer supports <include>");
    }
    if (is_tag(tag, "/platform")) {
        copy_until(editor, tag.begin);
        cau_text_say(editor->out, editor->tail->data);
    }
    CAU_OWNED char *file = attribute(tag, "file"), *id = attribute(tag, "id");
    if (is_tag(tag, "trace") && *file != '\0') {
        cut(editor, element_of(tag));
        return append_trace(editor, id, file);
    }
    if (is_tag(tag, "trace_connect") && editor->tail->size > 0) {
        struct span element = element_of(tag);
        cau_text_printf(editor->tail, "%.*s\n", (int)(element.end - element.begin), element.begin);
        cut(editor, element);
    }
    return NULL;
}

/* ---- what SimGrid does not get ---- */

static void keep_trace(struct editor *editor, struct span tag)
{
    CAU_OWNED char *id = attribute(tag, "id"), *period = attribute(tag, "periodicity");
    CAU_TEXT(content);
    for (const char *at = tag.end[-2] == '/' ? NULL : tag.end; at != NULL;) {
        size_t size = strcspn(at, "<");
        cau_text_add(&content, at, size);
        at = starts_with(at + size, "<!--") ? strstr(at + size, "-->") : NULL;
        at = at != NULL ? at + strlen("-->") : NULL;
    }
    strv_add(&editor->trace_ids, id);
    strv_add(&editor->trace_periods, period);
    strv_add(&editor->trace_texts, content.data);
}

static char *connect_trace(struct editor *editor, struct span tag)
{
    CAU_OWNED char *kind = attribute(tag, "kind"), *id = attribute(tag, "trace");
    CAU_OWNED char *host = attribute(tag, "element");
    uint32_t trace = scn_place_of(editor->trace_ids.list, editor->trace_ids.count, id);
    uint32_t node = scn_node_of_host(editor->nodes, host);
    if (trace == CAU_NO_NODE) {
        return xasprintf("there is no trace \"%s\" before this line", id);
    }
    if (*kind != '\0' && !streq(kind, "HOST_AVAIL")) {
        CAU_OWNED char *what = xasprintf("traces of the kind %s", kind);
        strv_add_once(editor->ignored, what);
        return NULL;
    }
    if (streq(host, editor->repository)) {
        strv_add_once(editor->ignored, "failures of the repository");
    }
    if (node == CAU_NO_NODE) {
        if (strchr(host, '&') == NULL) { /* entities are left to SimGrid's parser */
            strv_add(editor->traced, host);
        }
        return NULL;
    }
    CAU_OWNED char *error = scn_parse_state_file(editor->trace_texts.list[trace],
                                                 strtod(editor->trace_periods.list[trace], NULL),
                                                 node, editor->outages);
    return error != NULL ? xasprintf("trace %s: %s", id, error) : NULL;
}

/* Other settings are about SimGrid's own tracing, plug-ins, threads or debugging. */
static char *filter_setting(struct editor *editor, struct span tag)
{
    static const char *const kept[] = {"network/", "cpu/", "host/", "maxmin/", "smpi/"};
    CAU_OWNED char *id = attribute(tag, "id"), *value = attribute(tag, "value");
    /* The solver bmf aborts the process in the middle of a run if it does not converge. */
    if ((streq(id, "network/model") && streq(value, "ns-3")) ||
        (ends_with(id, "/solver") && streq(value, "bmf"))) {
        return xasprintf("%s is not supported as %s", value, id);
    }
    for (size_t i = 0; i < ARRAY_SIZE(kept); i++) {
        if (starts_with(id, kept[i])) {
            return NULL;
        }
    }
    CAU_OWNED char *what = xasprintf("the setting %s", id);
    strv_add_once(editor->ignored, what);
    cut(editor, element_of(tag));
    return NULL;
}

static char *strip_tag(struct editor *editor, struct span tag)
{
    if (is_tag(tag, "config") || is_tag(tag, "/config")) {
        editor->in_config = tag.begin[1] != '/' && tag.end[-2] != '/';
    } else if (editor->in_config && is_tag(tag, "prop")) {
        return filter_setting(editor, tag);
    } else if (is_tag(tag, "trace")) {
        keep_trace(editor, tag);
        cut(editor, element_of(tag));
    } else if (is_tag(tag, "trace_connect")) {
        cut(editor, element_of(tag));
        return connect_trace(editor, tag);
    }
    return NULL;
}

/* ---- the whole text ---- */

/* Calls `edit` for each tag. Returns NULL and the new text in *ret, or an error message. */
static char *rewrite(struct editor editor, const char *text,
                     char *(*edit)(struct editor *editor, struct span tag), char **ret)
{
    CAU_TEXT(out);
    CAU_TEXT(tail);
    char *error = NULL;
    bool closed = false;
    editor.text = editor.copied = text;
    editor.out = &out;
    editor.tail = &tail;
    for (struct span tag = next_tag(text); error == NULL && tag.begin != NULL;
         tag = next_tag(tag.end)) {
        closed |= is_tag(tag, "/platform");
        error = edit(&editor, tag);
        if (error != NULL && !starts_with(error, "trace ")) { /* which has a line of its own */
            cau_replace(&error, xasprintf("line %u: %s", line_of(&editor, tag.begin), error));
        }
    }
    if (error == NULL && !closed) {
        error = xstrdup("is not a complete SimGrid platform: </platform> is missing, or a quote "
                        "or comment before it is never closed");
    }
    copy_until(&editor, text + strlen(text));
    cau_replace(ret, xstrdup(out.data));
    strv_clear(&editor.trace_ids);
    strv_clear(&editor.trace_texts);
    strv_clear(&editor.trace_periods);
    return error;
}

char *scn_parse_platform(const char *text, const char *directory, const struct scn_index *nodes,
                         struct scenario_platform *platform, struct scenario_outages *to)
{
    STRV ignored = {0};
    STRV traced = {0};
    const struct editor editor = {.directory = directory,
                                  .ignored = &ignored,
                                  .traced = &traced,
                                  .nodes = nodes,
                                  .repository = platform->repository,
                                  .outages = to};
    char *error = rewrite(editor, text, embed_tag, &platform->xml);
    if (error != NULL) {
        return error;
    }
    error = rewrite(editor, platform->xml, strip_tag, &platform->loaded);
    platform->ignored = ignored.count > 0 ? strv_join(&ignored, ", ") : NULL;
    platform->traced = traced.count > 0 ? strv_join(&traced, "\n") : NULL;
    return error;
}
