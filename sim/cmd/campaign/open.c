#include "sim/cmd/campaign/open.h"

#include <inttypes.h>

int campaign_fail(char *why)
{
    return cau_say_why("campaign", why, CAU_EXIT_INPUT);
}

void campaign_close(struct open_campaign *c)
{
    store_close(c->store);
    design_done(&c->design);
    campaign_free(c->campaign);
}

int campaign_check_cell(const struct open_campaign *c, uint32_t cell)
{
    if (cell >= c->design.cells) {
        return cau_usage_error("campaign", "CELL: must be 0..%" PRIu32 ", is %" PRIu32,
                               c->design.cells - 1, cell);
    }
    return 0;
}

static bool programs_allowed;

void campaign_allow_programs(void)
{
    programs_allowed = true;
}

int campaign_check_programs(const struct open_campaign *c)
{
    for (uint32_t i = 0; i < c->campaign->policy_count; i++) {
        CAU_OWNED char *path = campaign_program_path(c->campaign, i);
        if (path != NULL && !programs_allowed) {
            return cau_fail("campaign", CAU_EXIT_USAGE,
                            "the policy %s would run the program %s with your privileges; if you "
                            "trust it, add " ALLOW_PROGRAMS_FLAG,
                            c->campaign->policies[i].name, path);
        }
        char *why = path != NULL ? program_check_file(path) : NULL;
        if (why != NULL) {
            return campaign_fail(why);
        }
    }
    return 0;
}

int campaign_open_plan(struct open_campaign *c, const char *path)
{
    char *why = NULL;
    *c = (struct open_campaign){.campaign = folder_campaign(path, &why)};
    bool good = c->campaign != NULL && design_init(&c->design, c->campaign, &why) == 0;
    return good ? 0 : campaign_fail(why);
}

int campaign_open(struct open_campaign *c, const char *path)
{
    char *why = NULL;
    int code = campaign_open_plan(c, path);
    if (code == 0 && (c->store = folder_store(path, &why)) == NULL) {
        code = campaign_fail(why);
    }
    return code;
}
