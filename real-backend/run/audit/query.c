/* The question of an audit, and the names of packages in its facts. */
#include "real-backend/run/audit/audit.h"

#include "core/util/plain.h"
#include "real-backend/node/rpm/rpm.h"

#define NAMES_MAX 200u /* with more affected packages, all changes are fetched */

char *audit_query_init(struct audit_query *ret, const char *package, const char *id,
                       const struct strv *files)
{
    ret->text = xstrdup(package != NULL ? package : wire_text(id));
    char *rest = ret->text;
    if (package != NULL) {
        ret->question.package = strsep(&rest, "=");
        ret->question.version = rest;
        strv_add(&ret->names, ret->question.package);
        return NULL;
    }
    if (strncasecmp(ret->text, "CVE-", 4) == 0) {
        memcpy(ret->text, "CVE", 3);
    }
    ret->question.id = id != NULL ? ret->text : NULL;
    strv_add_all(&ret->files, files);
    ret->records = xcalloc(files->count, sizeof *ret->records);
    for (uint32_t i = 0; i < files->count; i++) {
        uint32_t before = ret->found.count;
        char *why = osv_read(&ret->records[i], files->list[i], ret->question.id, &ret->found);
        if (why != NULL) {
            return why;
        }
        fix_merge(&ret->records[i]);
        for (uint32_t k = 0; k < ret->records[i].count; k++) {
            fix_add(&ret->evidence, &ret->records[i].items[k]);
        }
        ret->is_collection |= id == NULL && ret->found.count > before + 1;
    }
    ret->question.is_one_flaw = id != NULL || ret->found.count == 1;
    for (uint32_t i = 0; i < ret->evidence.count && ret->names.count <= NAMES_MAX; i++) {
        strv_add_once(&ret->names, ret->evidence.items[i].name);
    }
    if (ret->names.count > NAMES_MAX) {
        strv_clear(&ret->names);
        strv_add(&ret->names, "*");
    }
    return NULL;
}

void audit_query_clear(struct audit_query *query)
{
    free(query->text);
    strv_clear(&query->found.ids);
    fix_list_clear(&query->evidence);
    for (uint32_t i = 0; i < query->files.count; i++) {
        fix_list_clear(&query->records[i]);
    }
    free(query->records);
    strv_clear(&query->files);
    strv_clear(&query->names);
}

char *audit_name_affected(const struct audit_query *query)
{
    return strv_contains(&query->names, "*") ? xasprintf("more than %u are named", NAMES_MAX)
                                             : cau_plain_line(pkg_name_some(&query->names));
}

bool audit_uses_rpm(const char *plugin)
{
    return streq(plugin, "dnf") || streq(plugin, "zypper");
}

char *audit_base_name(const char *plugin, const char *key)
{
    const char *end = strrchr(key, audit_uses_rpm(plugin) ? '.' : ':');
    return end != NULL ? xstrndup(key, (size_t)(end - key)) : xstrdup(key);
}

struct fix_package audit_parse_package(const cJSON *node, const char *row)
{
    struct fix_package package = {0};
    char *rest = xstrdup(wire_text(row));
    for (size_t i = 0; i < FACT_PACKAGE_FIELDS; i++) {
        package.facts[i] = wire_text(strsep(&rest, FACTS_SEPARATOR));
    }
    package.name = audit_base_name(json_get_string(node, "Plugin", ""), package.facts[FACT_KEY]);
    return package;
}

void audit_package_clear(struct fix_package *package)
{
    free((void *)(uintptr_t)package->facts[0]);
    free(package->name);
    free(package->required);
}

bool audit_names_id(const cJSON *change, const char *id)
{
    static const char *const keys[] = {"Advisories", "Cves"};
    for (size_t i = 0; id != NULL && i < ARRAY_SIZE(keys); i++) {
        JSON_FOR_EACH (item, json_get_array(change, keys[i])) {
            if (cJSON_IsString(item) && strcasecmp(item->valuestring, id) == 0) {
                return true;
            }
        }
    }
    return false;
}
