/* The nodes of the small model: their phases, crashes and votes. */
#ifndef SMALL_NODES_H
#define SMALL_NODES_H

#include "tests/model/small.h"

#define SECOND INT64_C(1000)
#define MINUTE (60 * SECOND)

#define TRACE(model, ...) ((model)->verbose ? small_print_line(__VA_ARGS__) : (void)0)

__attribute__((format(printf, 2, 3))) void small_print_line(const struct small_state *state,
                                                            const char *format, ...);
const char *small_node_name(uint32_t node);

bool small_is_quorate(const struct small_model *model, const struct small_cluster *cluster);
uint64_t small_boot_id(const struct small_node *node);
void small_enter_phase(const struct small_model *model, struct small_state *state,
                       struct small_node *node, enum small_phase phase, cau_msec duration);
void small_begin_soak(const struct small_model *model, const struct small_state *state,
                      struct small_node *node);
void small_end_phase(const struct small_model *model, struct small_state *state, uint32_t index);
void small_crash(const struct small_model *model, struct small_state *state, uint32_t index,
                 bool stays_off);

#endif
