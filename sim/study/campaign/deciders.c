/* Who decides in a cell: the policy's decider, with what factors make of its settings. */
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "sim/study/campaign/design.h"

#include <errno.h>
#include <inttypes.h>

/* The setting that a factor varies, or NULL. */
static const char *varied(const struct campaign_factor *factor)
{
    return skip_prefix(factor->path, CAMPAIGN_SETTINGS);
}

bool design_is_setting(const struct campaign_factor *factor)
{
    return varied(factor) != NULL;
}

static bool has(const struct rival *rival, const char *name)
{
    for (uint32_t i = 0; rival != NULL && i < rival->setting_count; i++) {
        if (strcmp(rival->settings[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

static bool anybody_has(const struct design *design, const char *name)
{
    for (uint32_t p = 0; p < design->campaign->policy_count; p++) {
        if (has(design->deciders[p].rival, name)) {
            return true;
        }
    }
    return false;
}

/* Adds the settings of a policy, with the path of its program as it can be opened from here. */
static void add_policy_settings(const struct campaign *campaign, uint32_t policy, struct strv *ret)
{
    CAU_OWNED char *program = campaign_program_path(campaign, policy);
    for (uint32_t i = 0; i < campaign->policies[policy].own_count; i++) {
        const char *setting = campaign->policies[policy].owns[i];
        if (program != NULL && starts_with(setting, "command=")) {
            strv_addf(ret, "command=%s", program);
        } else {
            strv_add(ret, setting);
        }
    }
}

bool design_has_program(const struct design *design)
{
    return anybody_has(design, "command");
}

int design_deciders_init(struct design *design, char **reterr_why)
{
    const struct campaign *campaign = design->campaign;
    CAU_OWNED char *why = NULL;
    design->deciders = xcalloc(campaign->policy_count, sizeof *design->deciders);
    for (uint32_t p = 0; p < campaign->policy_count; p++) {
        const struct campaign_policy *policy = &campaign->policies[p];
        if (!rival_is_known(policy->decider)) {
            why = rival_unknown(policy->decider);
            *reterr_why = xasprintf("policies[%" PRIu32 "].decider: %s", p, why);
            return -EINVAL;
        }
        STRV settings = {0};
        add_policy_settings(campaign, p, &settings);
        if (rival_decider_init(&design->deciders[p], policy->decider, settings.list, settings.count,
                               &why) < 0) {
            *reterr_why = xasprintf("policies[%" PRIu32 "].%s", p, why);
            return -EINVAL;
        }
    }
    for (uint32_t f = 0; f < campaign->factor_count; f++) {
        const char *name = varied(&campaign->factors[f]);
        if (streq(name, "command")) {
            *reterr_why = xasprintf(
                "factors[%" PRIu32
                "].path: a factor cannot vary the command; give each program a policy of its own",
                f);
            return -EINVAL;
        }
        if (name != NULL && !anybody_has(design, name)) {
            *reterr_why =
                xasprintf("factors[%" PRIu32 "].path: no policy's decider has a setting \"%s\"; "
                          "`caucus campaign deciders` lists them",
                          f, name);
            return -EINVAL;
        }
    }
    return 0;
}

/* ---- the settings of a cell ---- */

/* Adds "NAME=VALUE", or replaces the setting of the same name. */
static void put(struct strv *owns, const char *text)
{
    for (uint32_t i = 0; i < owns->count; i++) {
        if (strncmp(owns->list[i], text, strcspn(text, "=") + 1) == 0) {
            cau_replace(&owns->list[i], xstrdup(text));
            return;
        }
    }
    strv_add(owns, text);
}

/* As on the command line: a JSON text without its quotes. */
static char *setting_text(const char *name, const char *value)
{
    CAU_OWNED char *shown = design_shown(value);
    return xasprintf("%s=%s", name, shown);
}

/* Returns true if a factor varies any of them. */
static bool owns_of(const struct design *design, uint32_t cell, struct strv *ret)
{
    const struct campaign *campaign = design->campaign;
    uint32_t index = design_policy(design, cell);
    bool any = false;
    add_policy_settings(campaign, index, ret);
    for (uint32_t f = 0; f < campaign->factor_count; f++) {
        const char *name = varied(&campaign->factors[f]);
        if (name != NULL && has(design->deciders[index].rival, name)) {
            CAU_OWNED char *value = design_value(design, cell, f);
            CAU_OWNED char *text = setting_text(name, value);
            put(ret, text);
            any = true;
        }
    }
    return any;
}

const struct rival *design_rival(const struct design *design, uint32_t cell)
{
    return design->deciders[design_policy(design, cell)].rival;
}

const struct rival_decider *design_decider(const struct design *design, uint32_t cell,
                                           struct rival_decider *room, char **reterr_why)
{
    const struct rival_decider *ret = &design->deciders[design_policy(design, cell)];
    STRV owns = {0};
    *reterr_why = NULL;
    if (ret->rival == NULL || !owns_of(design, cell, &owns)) {
        return ret;
    }
    int rc = rival_decider_init(room, ret->rival->name, owns.list, owns.count, reterr_why);
    return rc == 0 ? room : NULL;
}

char *design_decider_word(const struct design *design, uint32_t cell)
{
    CAU_TEXT(text);
    STRV owns = {0};
    owns_of(design, cell, &owns);
    cau_text_say(&text, design->campaign->policies[design_policy(design, cell)].decider);
    for (uint32_t i = 0; i < owns.count; i++) {
        cau_text_printf(&text, "%s%s", i == 0 ? ":" : ",", owns.list[i]);
    }
    return cau_text_take(&text);
}
