/* Chooses among the versions of a package without overruling the node's apt preferences.
 *
 * apt's candidate is the newest of the versions with the highest priority; see apt_preferences(5).
 * Select, Query and Exclude may replace it only by another version of the same priority. Such
 * choices reach apt's simulations as additional preferences, so apt still resolves dependencies.
 *
 * apt would give each node a phased update on a different day, so it is told to include them all.
 * Those that are halted, or that the node's configuration refuses, are withheld here instead. */
#ifndef NODE_APT_POLICY_H
#define NODE_APT_POLICY_H

#include "real-backend/node/apt/apt.h"

struct apt_version {
    char *version;
    long priority;
    bool newer;    /* than the installed version, if there is one */
    bool security; /* a security archive has it */
    enum apt_phase { APT_RELEASED, APT_PHASING, APT_HALTED } phase;
};

/* One package in the output of apt-cache policy. */
struct apt_version_table {
    char *name, *candidate;
    struct apt_version *versions; /* the newest first */
    uint32_t count;
    bool installed;
    bool available; /* a source has some version */
};

/* Initially zero. */
struct apt_policy {
    struct strv security_sources; /* as apt-cache describes them */
    struct apt_version_table *tables;
    uint32_t count;
    bool refuses_phased; /* the node's Never-Include-Phased-Updates */
};

/* Parse the output of apt-cache policy: first without arguments, then with names of packages. */
void apt_parse_sources(struct apt_policy *policy, const char *output);
void apt_parse_version_tables(struct apt_policy *policy, const char *output);

/* Read the tables of the installed packages, or of further ones, and update options->preferences.
 * They return NULL or a malloc'd error message. */
char *apt_policy_read(struct apt_policy *policy, struct apt_options *options,
                      const struct apt_state *state);
char *apt_policy_extend(struct apt_policy *policy, struct apt_options *options,
                        const struct apt_changes *changes);

/* Is the version installed or in some source, whatever the node's preferences? */
bool apt_policy_has(const struct apt_policy *policy, const char *name, const char *version);

/* Is the version available, and as welcome to the node's preferences as apt's candidate? */
bool apt_policy_permits(const struct apt_policy *policy, const char *name, const char *version);

/* Is the version available, but kept away by the node's preferences? */
bool apt_policy_rejects(const struct apt_policy *policy, const char *name, const char *version);

/* Is the version available, or a newer one that is no backport? */
bool apt_policy_reaches(const struct apt_policy *policy, const char *name, const char *version);

/* Is it a phased update that must not be installed? */
bool apt_policy_withholds(const struct apt_policy *policy, const char *name, const char *version);

/* Do Query, Exclude or phasing reject the version that the package would otherwise get? */
bool apt_policy_is_restricted(const struct apt_policy *policy, const struct pkg_options *options,
                              const char *name);

/* Adds NAME=VERSION of the updates that Exclude rejects by version or that lack approval, and the
 * names of the packages whose security fix the preferences keep away. */
void apt_policy_find_omissions(const struct apt_policy *policy, const struct pkg_options *options,
                               struct strv *excluded, struct strv *pinned, struct strv *unapproved);

/* Adds NAME=VERSION of the selected updates that are withheld in this phase. */
void apt_policy_find_withheld(const struct apt_policy *policy, const struct pkg_options *options,
                              enum apt_phase phase, struct strv *ret);

void apt_policy_clear(struct apt_policy *policy);

#endif
