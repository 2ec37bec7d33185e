/* close_range(2) for C libraries that lack it (glibc before 2.34). There the build includes this
 * file in every source, so it must not include anything itself. */
#ifndef CAU_SHELL_CLOSE_RANGE_H
#define CAU_SHELL_CLOSE_RANGE_H

#define CLOSE_RANGE_CLOEXEC (1U << 2)

int close_range(unsigned first, unsigned last, int flags);

#endif
