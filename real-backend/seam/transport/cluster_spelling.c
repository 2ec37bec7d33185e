/* What the spelling alone tells of a CLUSTER or a destination. */
#include "real-backend/seam/cluster.h"

#include <string.h>

bool real_cluster_is_word(const char *spelled)
{
    return strcmp(spelled, "local") == 0 || strcmp(spelled, "testbed") == 0;
}

bool real_cluster_is_file(const char *spelled)
{
    size_t size = strlen(spelled);
    bool uri = strncmp(spelled, "ssh://", 6) == 0;
    return (strchr(spelled, '/') != NULL && !uri) ||
           (size > 5 && strcmp(spelled + size - 5, ".json") == 0);
}

char *real_destination_split(char *destination)
{
    if (strncmp(destination, "ssh://", 6) == 0) {
        return NULL;
    }
    char *at = strrchr(destination, '@'), *host = at != NULL ? at + 1 : destination;
    char *end = *host == '[' ? strchr(host, ']') : NULL;
    char *colon = end != NULL ? end + 1 : strchr(host, ':');
    if (end != NULL) {
        memmove(host, host + 1, (size_t)(end - host));
        end[-1] = '\0';
    }
    if (colon == NULL || *colon != ':' || (end == NULL && strchr(colon + 1, ':') != NULL)) {
        return NULL;
    }
    *colon = '\0';
    return colon + 1;
}
