/* core/driver/csv: what a spreadsheet makes of a cell, and what our readers make of it. */
#include "core/util/csv.h"
#include "tests/lib/unit.h"

static void cells(void)
{
    static const struct {
        const char *text, *cell;
    } rows[] = {
        {"", ""},
        {"node1", "node1"},
        {"a,b", "\"a,b\""},
        {"say \"no\"", "\"say \"\"no\"\"\""},
        {"-1+1", "'-1+1"},
        {"=HYPERLINK(\"x\")", "\"'=HYPERLINK(\"\"x\"\")\""},
        {"@SUM(A1)", "'@SUM(A1)"},
        {"+49", "'+49"},
        {"\tx", "'\tx"},
        {"\rx", "\"'\rx\""},
        {"-5", "-5"},
        {"-0.25", "-0.25"},
        {"-", "'-"},
        {"-.", "'-."},
        {"'", "''"},
        {"'=", "''="},
        {"it's", "it's"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct cau_text cell;
        cau_text_init(&cell);
        cau_csv_add(&cell, rows[i].text);
        CU_ASSERT_STRING_EQUAL(cell.data, rows[i].cell);
        if (rows[i].cell[0] != '"') {
            CU_ASSERT_STRING_EQUAL(cau_csv_read(cell.data), rows[i].text);
        }
        cau_text_done(&cell);
    }
    CU_ASSERT_STRING_EQUAL(cau_csv_read("'=HYPERLINK(\"x\")"), "=HYPERLINK(\"x\")");
}

int main(void)
{
    static const struct unit_test tests[] = {{"cells", cells}};
    return UNIT_MAIN("csv", tests);
}
