typedef int64_t cau_ticks;

struct lock {
    cau_msec stamp;
};
