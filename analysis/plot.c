/* Running gnuplot: a private directory inside the run directory, a few files, one process. */
#include "analysis/plot.h"
#include "analysis/markup.h"
#include "analysis/memory.h"
#include "analysis/rests.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/process.h"
#include "core/util/strv.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum file { TEMPLATE, SETTINGS, DATA, TERMINAL, SCRIPT, ERRORS, PICTURE, PNG, FILES };
static const char *const file_names[FILES] = {"template.gp", "settings.gp", "data.txt",
                                              "terminal.gp", "script.gp",   "errors.txt",
                                              "picture.svg", "picture.png"};

/* For templates that say their size in `width` and `height` and leave the rest to this. */
static const char terminal[] =
    "if (as_png) {\n"
    "set terminal pngcairo size width,height font 'DejaVu Sans,11' fontscale 0.75 "
    "background 'white' noenhanced\n"
    "} else {\n"
    "set terminal svg size width,height font 'DejaVu Sans,11' name plot_name background 'white' "
    "noenhanced\n"
    "}\n"
    "set encoding utf8\nset output dir.(as_png ? '/picture.png' : '/picture.svg')\n";

/* gnuplot takes longer to start than to draw, so one process draws both formats. DRAW_PNG first
 * closes the SVG and creates an empty PNG, which tells draw_with how far gnuplot got. */
#define DRAW_SVG "as_png = 0\ncall 'template.gp' '.'\n"
#define DRAW_PNG                                                                                   \
    "set output 'picture.png'\nunset output\nreset\nas_png = 1\ncall 'template.gp' '.'\n"

static int file_write(const char *dir, const char *name, const char *text, size_t size)
{
    CAU_OWNED char *path = xasprintf("%s/%s", dir, name);
    FILE *file = cau_file_recreate(path);
    int error = file ? 0 : -errno;
    if (file && fwrite(text, 1, size, file) != size) {
        error = -EIO;
    }
    if (file && fclose(file) != 0 && !error) {
        error = -errno;
    }
    return error;
}

/* What gnuplot said: it repeats the command, draws a caret, and then comes the sentence, after
 * "FILE" line N. Without such a line, the first one with a letter in it. */
static char *first_line(const char *work)
{
    static const char place[] = "\" line ";
    char *rest = NULL;
    CAU_OWNED char *text = run_read_file(work, file_names[ERRORS], NULL);
    if (!text) {
        return NULL;
    }
    char *found = strstr(text, place);
    for (char *line = strtok_r(found ? found + 2 : text, "\n", &rest); line;
         line = strtok_r(NULL, "\n", &rest)) {
        if (strcspn(line, "abcdefghijklmnopqrstuvwxyz") < strlen(line)) {
            return xasprintf("%.200s", line);
        }
    }
    return NULL;
}

/* Starts gnuplot on the script and waits for it. It runs inside the directory and never sees its
 * name, which it would take for a command if it began with < or |. Returns its exit status, or
 * -errno when it could not be started. */
static int gnuplot_run(const char *gnuplot, const char *work)
{
    CAU_OWNED char *errors = xasprintf("%s/%s", work, file_names[ERRORS]);
    CAU_OWNED char *path = xasprintf("PATH=%s", getenv("PATH") ? getenv("PATH") : "/usr/bin:/bin");
    const char *arguments[] = {gnuplot, "-d", file_names[SCRIPT], NULL};
    const char *environment[] = {"LC_ALL=C.UTF-8", path, NULL};
    int fd = open(errors, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0) {
        return -errno;
    }
    int status = process_run(&(struct process){.argv = arguments,
                                               .env = environment,
                                               .directory = work,
                                               .in = PROCESS_DEV_NULL,
                                               .out = PROCESS_DEV_NULL,
                                               .err = PROCESS_TO(fd)});
    close(fd);
    return status;
}

/* What the template says of itself in its first lines: what the picture shows. */
static void say_description(FILE *to, const char *template)
{
    while (strncmp(template, "# ", 2) == 0) {
        size_t size = strcspn(template, "\n");
        fprintf(to, "%.*s", (int)size - 1, template + 1);
        template += size + (template[size] == '\n');
    }
}

/* Copies a picture: its own title and description in the place of the drawing program's, none of
 * the titles that this gives to curves, which are pieces of its code, and fonts that also exist
 * elsewhere. Returns malloc'd text, or NULL. */
static char *picture_clean(const char *svg, const struct plot *plot)
{
    static const char family[] = "font-family=\"DejaVu Sans", end[] = "</title>";
    const char *head = strstr(svg, "<title>");
    const char *at = head ? strstr(head, "</desc>") : NULL;
    char *text = NULL;
    size_t size = 0;
    if (!at || !strstr(at, "</svg>")) {
        return NULL;
    }
    FILE *to = xcheck(open_memstream(&text, &size));
    fprintf(to, "%.*s", (int)(head - svg), svg);
    markup_say(to, "<title>%s</title>\n<desc>", plot->title);
    if (plot->description != NULL) {
        markup_say(to, " %s", plot->description);
    } else {
        say_description(to, (const char *)plot->template);
    }
    while (*at) {
        const char *title = starts_with(at, "<title>") ? strstr(at, end) : NULL;
        if (title) {
            at = title + strlen(end);
        } else if (starts_with(at,
                               "]]>")) { /* gnuplot does not escape ">", but XML needs it here */
            fputs("]]&gt;", to);
            at += strlen("]]>");
        } else if (starts_with(at, family)) {
            fprintf(to, "%s, Verdana, Arial, sans-serif", family);
            at += strlen(family);
        } else {
            fputc(*at++, to);
        }
    }
    markup_close(to);
    return text;
}

/* Copies the picture that gnuplot drew to its place. */
static int picture_save(const struct plot *plot, const char *work, const char *dir, bool png,
                        char **reterr_why)
{
    CAU_OWNED char *name = xasprintf("%s.%s", plot->name, png ? "png" : "svg");
    size_t size = 0;
    CAU_OWNED char *picture = run_read_file(work, file_names[png ? PNG : PICTURE], &size);
    if (picture && !png) {
        cau_replace(&picture, picture_clean(picture, plot));
    }
    if (!picture) {
        *reterr_why = xasprintf("gnuplot did not write a complete picture for %s", name);
        return -EIO;
    }
    int error = file_write(dir, name, picture, png ? size : strlen(picture));
    if (error) {
        *reterr_why = xasprintf("%s/%s: %s", dir, name, strerror(-error));
    }
    return error;
}

static int draw_with(const struct plot *plot, const char *gnuplot, const char *work,
                     const char *dir, char **reterr_why)
{
    int status = gnuplot_run(gnuplot, work);
    if (status == -ENOENT || status == 127) {
        *reterr_why = xasprintf("%s is not installed, so no pictures were drawn "
                                "(Debian's package is gnuplot-nox)",
                                gnuplot);
        return PLOT_NO_GNUPLOT;
    }
    /* A gnuplot without cairo fails on the PNG. That file exists once the SVG is complete. */
    CAU_OWNED char *png = xasprintf("%s/%s", work, file_names[PNG]);
    bool has_svg = status == 0 || access(png, F_OK) == 0;
    int error = has_svg ? picture_save(plot, work, dir, false, reterr_why) : 0;
    if (error == 0 && status != 0) {
        CAU_OWNED char *line = first_line(work);
        *reterr_why =
            xasprintf("%s failed on %s.%s: %s", gnuplot, plot->name, has_svg ? "png" : "svg",
                      line         ? line
                      : status < 0 ? strerror(-status)
                                   : "it gave no reason");
        return status < 0 ? status : -EIO;
    }
    return error == 0 && plot->png ? picture_save(plot, work, dir, true, reterr_why) : error;
}

static int draw_in(const struct plot *plot, const char *gnuplot, const char *work, const char *dir,
                   char **reterr_why)
{
    const char *texts[] = {(const char *)plot->template, plot->settings, plot->data, terminal,
                           plot->png ? DRAW_SVG DRAW_PNG : DRAW_SVG};
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        int error = file_write(work, file_names[i], texts[i], strlen(texts[i]));
        if (error) {
            *reterr_why = xasprintf("%s/%s: %s", work, file_names[i], strerror(-error));
            return error;
        }
    }
    return draw_with(plot, gnuplot, work, dir, reterr_why);
}

int plot_draw(const struct plot *plot, const char *gnuplot, const char *dir, char **reterr_why)
{
    CAU_OWNED char *work = xasprintf("%s/.plot-XXXXXX", dir);
    *reterr_why = NULL;
    if (!mkdtemp(work)) {
        int error = -errno;
        *reterr_why = xasprintf("%s: %s", dir, strerror(-error));
        return error;
    }
    int error = draw_in(plot, gnuplot, work, dir, reterr_why);
    cau_remove_tree(work, false);
    return error;
}

int plot_write(struct plot plot, void (*write)(FILE *settings, FILE *data, void *of), void *of,
               const char *gnuplot, const char *dir, char **reterr_why)
{
    CAU_OWNED char *settings = NULL, *data = NULL;
    size_t sizes[2];
    FILE *settings_file = xcheck(open_memstream(&settings, &sizes[0]));
    FILE *data_file = xcheck(open_memstream(&data, &sizes[1]));
    write(settings_file, data_file, of);
    markup_close(settings_file);
    markup_close(data_file);
    plot.settings = settings;
    plot.data = data;
    return plot_draw(&plot, gnuplot, dir, reterr_why);
}

static bool continues(char byte)
{
    return ((unsigned char)byte & 0xc0) == 0x80;
}

size_t plot_length(const char *text)
{
    size_t length = 0;
    for (; *text; text++) {
        length += !continues(*text);
    }
    return length;
}

void plot_quote(FILE *to, const char *text, size_t max)
{
    size_t length = plot_length(text), done = 0;
    fputc('"', to);
    for (; *text; text++) {
        if (length > max && !continues(*text) && ++done == max) {
            fputs("\xe2\x80\xa6", to);
            break;
        }
        bool plain = (unsigned char)*text >= 0x80 || isalpha((unsigned char)*text) || *text == ' ';
        fprintf(to, plain ? "%c" : "\\%03o", (unsigned char)*text);
    }
    fputc('"', to);
}

void plot_label(FILE *to, double x, double y, const char *text, size_t max, const char *style)
{
    fputs("set label ", to);
    plot_quote(to, text, max);
    fprintf(to, " at screen %.1f/width,1-%.1f/height %s\n", x, y, style);
}

void plot_box(FILE *to, double x, double y, double half, const char *style)
{
    fprintf(to,
            "set object rectangle from screen %.1f/width,1-%.1f/height to screen "
            "%.1f/width,1-%.1f/height front %s\n",
            x, y + half, x + PLOT_SAMPLE, y - half, style);
}

struct plot_axis plot_axis_for(int64_t end_ms)
{
    static const struct {
        const char *unit;
        double unit_ms, up_to_ms; /* the unit serves runs up to this long */
        double steps[8];
    } units[] = {
        {"seconds", 1e3, 180e3, {1, 2, 5, 10, 15, 30, 60}},
        {"minutes", 60e3, 3.0 * 3600e3, {0.5, 1, 2, 5, 10, 15, 30}},
        {"hours", 3600e3, 4.0 * 86400e3, {0.5, 1, 2, 3, 6, 12, 24}},
        {"days", 86400e3, 1e18, {0.5, 1, 2, 5, 10, 50, 100}},
    };
    double end = end_ms > 1000 ? (double)end_ms : 1000;
    size_t u = 0, s = 0;
    while (end > units[u].up_to_ms) {
        u++;
    }
    double length = end / units[u].unit_ms;
    while (s + 1 < 7 && length / units[u].steps[s] > 12) {
        s++;
    }
    double step = units[u].steps[s];
    while (length / step > 24) {
        step *= 10;
    }
    return (struct plot_axis){units[u].unit, units[u].unit_ms, step, length * 1.01};
}

double plot_axis_x(const struct plot_axis *axis, const struct run *run, int64_t at_ms)
{
    return (double)rests_fold(run, at_ms) / axis->unit_ms;
}

/* Tics say the time, and the date where it changes. A rest lies between dashed lines, below its
 * length if there is room for that. */
static void axis_with_rests(FILE *to, const struct plot_axis *axis, const struct run *run)
{
    int64_t tics[RESTS_TICS_MAX];
    size_t count = rests_tics(run, (int64_t)(axis->step * axis->unit_ms), run->zero_utc_ms, tics);
    double free_from = 0, date_from = 0;
    char word[32];
    int day = -1;
    fputs("set xtics (", to);
    for (size_t i = 0; i < count; i++) {
        struct tm utc = {0};
        gmtime_r(&(time_t){(run->zero_utc_ms + tics[i]) / 1000}, &utc);
        double x = plot_axis_x(axis, run, tics[i]);
        bool dated = utc.tm_sec == 0 && utc.tm_yday != day;
        if (dated && x < date_from) {
            continue; /* no room for two dates */
        }
        if (dated) {
            day = utc.tm_yday;
            date_from = x + 1.3 * axis->step;
        }
        strftime(word, sizeof word, dated ? "%b %d %R" : utc.tm_sec == 0 ? "%R" : "%T", &utc);
        fprintf(to, "%s'%s' %.6f", i ? ", " : "", word, x);
    }
    fputs(")\n", to);
    for (size_t i = 0; i < run->rest_count; i++) {
        double from = plot_axis_x(axis, run, run->rests[i].from_ms);
        double until = plot_axis_x(axis, run, run->rests[i].to_ms);
        fprintf(to,
                "set object rectangle from %.6f, graph 0 to %.6f, graph 1 front fillcolor rgb "
                "'white' fillstyle transparent solid 0.6 border linecolor rgb '#404040' "
                "dashtype (4,3)\n",
                from, until);
        if (from >= free_from) {
            fprintf(to,
                    "set label '%s cut out' at %.6f, graph 1 center offset 0,0.4 "
                    "font 'DejaVu Sans,9' front\n",
                    rests_word(&run->rests[i], word), (from + until) / 2);
            free_from = from + axis->end / 9;
        }
    }
}

void plot_axis_settings(FILE *to, const struct plot_axis *axis, const struct run *run)
{
    const char *unit = run->rest_count ? "time in UTC," : axis->unit;
    if (run->rest_count) {
        axis_with_rests(to, axis, run);
    } else {
        fprintf(to, "set xtics 0,%.6f\n", axis->step);
    }
    fprintf(to, "x_end = %.6f\nx_text = ", axis->end);
    CAU_OWNED char *text = *run->zero ? xasprintf("%s since %s", unit, run->zero) : xstrdup(unit);
    plot_quote(to, text, 80);
    fputc('\n', to);
}
