/* See inputs.h. */
#include "sim/cmd/inputs.h"

#include "scenarios/format/write.h"

/* The flags that change the answer, but not the scenario. */
static const struct study_flag {
    const char *name;
    bool has_value;
} study_flags[] = {
    {"--budget", true},
    {"--candidates", true},
    {"--engine", true},
    {"--fault-kinds", true},
    {"--faults", true},
    {"--full-search", false},
    {"--held-out", true},
    {"--hold", true},
    {"--objective", true},
    {"--plain", false},
    {"--max-harmed-nodes", true},
    {"--require", true},
    {"--runs", true},
    {"--seed", true},
    {"--subject-to", true},
    {"--vary", true},
};

static const struct study_flag *find_study_flag(const char *argument)
{
    CAU_OWNED char *name = xstrndup(argument, strcspn(argument, "="));
    for (size_t i = 0; i < ARRAY_SIZE(study_flags); i++) {
        if (streq(study_flags[i].name, name)) {
            return &study_flags[i];
        }
    }
    return NULL;
}

/* Returns "OPTION=VALUES" without its secrets, malloc'd. */
static char *redact_axis(const char *axis)
{
    size_t size = strcspn(axis, "=");
    CAU_OWNED char *name = xstrndup(axis, size);
    CAU_OWNED char *values =
        sim_over_redact(cau_option_find_any(name), axis + size + (axis[size] != '\0'));
    return xasprintf("%s=%s", name, values);
}

static void append_study_flags(struct cau_text *text, char *const *arguments, bool with_vary)
{
    for (; *arguments != NULL; arguments++) {
        const struct study_flag *flag = find_study_flag(*arguments);
        const char *equals = strchr(*arguments, '=');
        if (flag == NULL) {
            continue;
        }
        if (!flag->has_value) {
            cau_text_printf(text, " %s", flag->name);
        } else if (equals != NULL || arguments[1] != NULL) {
            const char *value = equals != NULL ? equals + 1 : *++arguments;
            CAU_OWNED char *axis = streq(flag->name, "--vary") ? redact_axis(value) : NULL;
            cau_text_flag(text, flag->name, axis == NULL ? value : with_vary ? axis : NULL);
        }
    }
}

static int write_editable(const char *dir, const char *command, const char *name, const char *text)
{
    int rc = cau_output_write_editable(dir, name, text);
    return rc == 0 ? 0
                   : cau_fail(command, CAU_EXIT_INPUT, "%s/%s: cannot be written: %s", dir, name,
                              strerror(-rc));
}

int inputs_save_file(const struct question *question, const char *name, const char *text)
{
    return write_editable(question->out, question->command, name, text);
}

int inputs_save_command(const char *dir, const char *command, const char *file, const char *flags)
{
    CAU_OWNED char *script = xasprintf(
        "#!/bin/sh\n# Repeats this study: sh cmd.sh --out DIR. Set CAUCUS to use another program.\n"
        "exec \"${CAUCUS:-caucus}\" %s \"$(dirname \"$0\")/%s\"%s \"$@\"\n",
        command, file, flags);
    return write_editable(dir, command, "cmd.sh", script);
}

/* A path of --vary may mean something else in a saved scenario, so each design gets its own. */
static int save_designs(const struct question *question, struct cau_text *flags)
{
    int code = 0;
    for (uint32_t i = 0; code == 0 && i < question->designs.count; i++) {
        CAU_OWNED char *name = xasprintf(INPUTS_DESIGN_FILE, i + 1);
        cau_text_printf(flags, "%s\"$(dirname \"$0\")/%s\"", i == 0 ? " --vary scenario=" : "\\;",
                        name);
        code = inputs_save_file(question, name, question->designs.list[i]);
    }
    CAU_OWNED char *baseline = xasprintf(INPUTS_DESIGN_FILE, question->baseline + 1);
    return code != 0 ? code
                     : inputs_save_command(question->out, question->command, baseline, flags->data);
}

int inputs_save(const struct question *question)
{
    CAU_TEXT(flags);
    append_study_flags(&flags, question->arguments, question->designs.count == 0);
    if (question->designs.count > 0) {
        return save_designs(question, &flags);
    }
    /* `tune` does not vary an option of its command line. */
    for (size_t i = 0; streq(question->command, "tune") && i < question->over.count; i++) {
        const struct cau_option *option = sim_over_option_of(question->over.settings[i]);
        cau_text_flag(&flags, "--hold", option != NULL ? option->name : NULL);
    }
    CAU_OWNED char *scenario = scenario_write_for_study(question->scenario, true);
    int code = inputs_save_file(question, "scenario.json", scenario);
    return code != 0
               ? code
               : inputs_save_command(question->out, question->command, "scenario.json", flags.data);
}
