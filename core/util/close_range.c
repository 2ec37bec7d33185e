/* See close_range.h. It is called between fork and exec, so it makes system calls only. */
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#ifdef CAU_SHELL_CLOSE_RANGE_H
int close_range(unsigned first, unsigned last, int flags)
{
#ifdef SYS_close_range
    if (syscall(SYS_close_range, first, last, flags) == 0) {
        return 0;
    }
#endif
    struct rlimit limit; /* Linux has the call since 5.9, and its flag since 5.11 */
    if (getrlimit(RLIMIT_NOFILE, &limit) < 0) {
        return -1;
    }
    for (rlim_t fd = first; fd <= last && fd < limit.rlim_cur; fd++) {
        if (((unsigned)flags & CLOSE_RANGE_CLOEXEC) != 0) {
            fcntl((int)fd, F_SETFD, FD_CLOEXEC);
        } else {
            close((int)fd);
        }
    }
    return 0;
}
#endif
