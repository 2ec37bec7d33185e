/* The table of cases on the terminal. Cells are wrapped, and never cut. */
#include "core/cli/columns.h"
#include "core/util/owned.h"
#include "sim/cmd/verify/answer.h"
#include "sim/study/verify/describe.h"

#include <inttypes.h>

enum column { NUMBER, FAULT, EFFECT, WITHOUT_RUN, EXPOSURE, COLUMNS };

#define GAP 2u
static const uint32_t starts[COLUMNS + 1] = {0, 3, 28, 52, 70, 81};

/* Appends the words that fit into the column, but at least one. Returns the rest of the cell. */
static const char *append_words(struct cau_text *line, const char *cell, enum column column)
{
    for (bool first = true; *cell != '\0'; first = false) {
        size_t size = strcspn(cell, " ");
        CAU_OWNED char *word = xasprintf("%.*s", (int)size, cell);
        uint32_t used = cau_columns(line->data);
        if (!first && used + 1 + cau_columns(word) + GAP > starts[column + 1]) {
            break;
        }
        uint32_t blanks = used < starts[column] ? starts[column] - used : used > 0;
        cau_text_printf(line, "%*s%s", (int)blanks, "", word);
        cell += size + strspn(cell + size, " ");
        if (size > 0 && word[size - 1] == ';') {
            break;
        }
    }
    return cell;
}

static void print_row(FILE *to, const char *cells[COLUMNS])
{
    for (bool more = true; more;) {
        CAU_TEXT(line);
        more = false;
        for (uint32_t i = 0; i < COLUMNS; i++) {
            cells[i] = append_words(&line, cells[i], i);
            more |= *cells[i] != '\0';
        }
        fprintf(to, "%s\n", line.data);
    }
}

static void print_remedy(FILE *to, const struct verify_cases *cases, const struct verify_case *one)
{
    bool is_new = one->remedy[0] != '\0';
    for (const struct verify_case *earlier = cases->list; earlier < one; earlier++) {
        is_new &= one->remedy_simulated || strcmp(earlier->remedy, one->remedy) != 0;
    }
    if (is_new) {
        CAU_OWNED char *text = xasprintf(
            "%s: %s.", one->remedy_simulated ? "Remedy" : "May help (not simulated)", one->remedy);
        int indent = fprintf(to, "%*s> ", (int)starts[FAULT], "");
        cau_wrap(to, text, indent, indent);
    }
}

void verify_print_table(FILE *to, const struct verify_cases *cases)
{
    print_row(to, (const char *[]){"#", "Fault", "Effect", "Without a run", "Possible"});
    for (uint32_t i = 0; i < cases->count; i++) {
        const struct verify_case *one = &cases->list[i];
        if (!verify_is_row(one)) {
            continue;
        }
        CAU_OWNED char *number = xasprintf("%" PRIu32, i + 1);
        struct verify_cells cells;
        verify_cells_init(&cells, one);
        print_row(to, (const char *[]){number, cells.fault, cells.effect, cells.without_run,
                                       cells.exposure});
        print_remedy(to, cases, one);
        verify_cells_done(&cells);
    }
}
