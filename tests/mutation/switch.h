/* The run-time switch of the instrumented core. instrument.py wraps each condition in one of these
 * macros, so that one build contains all mutants. */
#ifndef TESTS_MUTATION_SWITCH_H
#define TESTS_MUTATION_SWITCH_H

extern unsigned mutant_active;        /* 0: none */
extern unsigned char *mutant_reached; /* a byte per mutant: it would have changed a value */

/* Inverts `value` if the mutant is active. */
static inline int mutant_flip(unsigned mutant, int value)
{
    mutant_reached[mutant] = 1;
    return mutant == mutant_active ? !value : value;
}

/* Mutant `first` makes the condition true, first + 1 makes it false. */
static inline int mutant_force(unsigned first, int value)
{
    return mutant_flip(first + (unsigned)value, value);
}

#define MUTANT_FORCE(first, condition) mutant_force(first, !!(condition))

/* Turns < into <=, >= into >, and so on: these differ only for equal operands. */
#define MUTANT_BOUNDARY(id, left, op, right)                                                       \
    __extension__({                                                                                \
        __auto_type left_##id = (left);                                                            \
        __auto_type right_##id = (right);                                                          \
        int value_##id = left_##id op right_##id;                                                  \
        left_##id == right_##id ? mutant_flip(id, value_##id) : value_##id;                        \
    })

#endif
