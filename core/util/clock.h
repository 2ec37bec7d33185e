/* The machine's clocks. The core and the simulator never read them. */
#ifndef CAU_CLOCK_H
#define CAU_CLOCK_H

#include <stdint.h>

/* The time since an arbitrary moment. It never jumps. */
int64_t clock_monotonic_ns(void);
int64_t clock_monotonic_ms(void);

/* The time since 1970-01-01 00:00 UTC. */
int64_t clock_wall_ms(void);

#endif
