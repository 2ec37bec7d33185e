/* How many processes may work at once. A command hands its --jobs on to the programs of Caucus that
 * it starts, in the environment variable CAUCUS_JOBS. */
#ifndef CAU_JOBS_H
#define CAU_JOBS_H

#include <stdint.h>

#define CAU_JOBS_MAX 1024

/* Returns the number that was handed on, or else that of the processors that this process may use.
 */
uint32_t cau_jobs(void);

/* Sets that number for this process and its children. */
void cau_jobs_set(uint32_t jobs);

#endif
