/* The defaults of votequorum(5), for tests that build quorum options without a scenario. */
#ifndef TESTS_QUORUM_DEFAULTS_H
#define TESTS_QUORUM_DEFAULTS_H

#include "core/quorum/quorum.h"

#define QUORUM_DEFAULTS                                                                            \
    ((struct cau_quorum_options){.last_man_standing_window_ms = 10000,                             \
                                 .device_votes = CAU_QUORUM_NONE})

#endif
