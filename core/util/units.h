/* Durations, sizes and rates as people write them, and back.
 *
 * One grammar for options, scenarios and the command line. Reading is exact (integers throughout,
 * nothing is rounded), and what is written reads back as the same value. */
#ifndef CAU_UNITS_H
#define CAU_UNITS_H

#include <stdbool.h>
#include <stdint.h>

#define CAU_UNIT_MAX 48 /* bytes of any text written here, with its NUL */

/* The largest size and rate, so that a JSON number can carry them exactly. */
#define CAU_SIZE_MAX ((UINT64_C(1) << 53) - 1)

/* Reads a duration: "90s", "1h30m", "2.5s", "100us" (units d h m s ms us ns, each once, falling, a
 * fraction only in the last), "01:30:00" or "1.02:03:04" (d.hh:mm:ss); as people write it, "30
 * min", "1 h 18 minutes", "1h30"; as ISO 8601 has it, "PT1H30M". Whole nanoseconds from 0 to 100
 * years. Returns 0, or -EINVAL. A leading "-" is read when `ret_ns` may be negative. */
int cau_duration_read(const char *text, bool negative, int64_t *ret_ns);

/* The end of a message about a duration that was refused. For "01:30", which has two meanings, it
 * is "; 1:30 is ambiguous, write 1h30m or 1m30s". It also points out a decimal comma; otherwise it
 * is "". Returns buf. */
#define CAU_HINT_MAX 96
char *cau_duration_hint(const char *text, char buf[CAU_HINT_MAX]);

/* Writes nanoseconds as "1h30m", "2.5s", "100us", "0s"; negative ones with "-". Returns buf. */
char *cau_duration_write(int64_t ns, char buf[CAU_UNIT_MAX]);

/* Rounds a predicted duration to seconds, and from ten minutes on to minutes. */
int64_t cau_round_estimate(int64_t ms);

/* Reads a size: "300MB", "4GiB", "17B" (B kB MB GB TB KiB MiB GiB TiB). Returns 0 or -EINVAL. */
int cau_size_read(const char *text, uint64_t *ret_bytes);
char *cau_size_write(uint64_t bytes, char buf[CAU_UNIT_MAX]);

/* Reads a rate: "1Gbps" (bits: bps kbps Mbps Gbps Tbps) or "125MB/s" (a size a second). In bytes a
 * second; a rate of bits must be a whole number of bytes. Returns 0 or -EINVAL. */
int cau_rate_read(const char *text, uint64_t *ret_bytes);
char *cau_rate_write(uint64_t bytes, char buf[CAU_UNIT_MAX]);

/* The units of each, "d, h, m, s, ms, us, ns". */
enum cau_quantity { CAU_DURATIONS, CAU_SIZES, CAU_RATES };
char *cau_units_write(enum cau_quantity what, char buf[CAU_UNIT_MAX]);

/* Reads a whole number in decimal, min .. max, and nothing besides. */
bool cau_whole_read(const char *text, uint64_t min, uint64_t max, uint64_t *ret);

/* True for a number with separators of thousands, or with what may be one: "1.000", "12,500". */
bool cau_is_grouped(const char *text);

/* What to say then. */
#define CAU_GROUPED "must be a number without thousands separators"

#endif
