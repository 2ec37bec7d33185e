/* See store.h. One process at a time: then the write-ahead log needs no memory that processes
 * share, which a network's file system has not. */
#include "sim/study/campaign/store.h"

#include "core/util/owned.h"

#include <errno.h>
#include <inttypes.h>
#include <sqlite3.h>

#define ROWS_AT_ONCE 4096 /* in one transaction */

struct store {
    sqlite3 *db;
    sqlite3_stmt *insert;
    char *path;
    const char *table;
    struct store *added; /* shares `db` and `path`; NULL in that handle itself */
    unsigned pending;    /* rows of the transaction that is open */
};

static int fail(struct store *store, char **reterr_why)
{
    bool busy = sqlite3_errcode(store->db) == SQLITE_BUSY;
    *reterr_why = xasprintf("%s: %s", store->path,
                            busy ? "another process is using it" : sqlite3_errmsg(store->db));
    return -EIO;
}

static int execute(struct store *store, const char *sql, char **reterr_why)
{
    return sqlite3_exec(store->db, sql, NULL, NULL, NULL) == SQLITE_OK ? 0
                                                                       : fail(store, reterr_why);
}

static int prepare(struct store *store, const char *sql, sqlite3_stmt **ret, char **reterr_why)
{
    int rc = sqlite3_prepare_v2(store->db, sql, -1, ret, NULL);
    return rc == SQLITE_OK ? 0 : fail(store, reterr_why);
}

/* Prepares "SELECT columns FROM table clauses". */
static int prepare_select(struct store *store, const char *columns, const char *clauses,
                          sqlite3_stmt **ret, char **reterr_why)
{
    CAU_OWNED char *sql = xasprintf("SELECT %s FROM %s %s", columns, store->table, clauses);
    return prepare(store, sql, ret, reterr_why);
}

static int make_tables(struct store *store, char **reterr_why)
{
    CAU_TEXT(sql);
    cau_text_printf(&sql,
                    "CREATE TABLE IF NOT EXISTS words(name TEXT PRIMARY KEY, value TEXT);"
                    "CREATE TABLE IF NOT EXISTS %s(cell INTEGER, run INTEGER,",
                    store->table);
    for (size_t i = 0; i < RESULT_COLUMNS; i++) {
        cau_text_printf(&sql, "%s INTEGER,", result_columns[i].name);
    }
    cau_text_say(&sql, "PRIMARY KEY(cell, run)) WITHOUT ROWID;");
    return execute(store, sql.data, reterr_why);
}

/* A store of an earlier version lacks the last columns. Its runs had no windows to count; what
 * became of their services is not known. */
static int add_columns(struct store *store, char **reterr_why)
{
    sqlite3_stmt *select = NULL;
    int rc = prepare_select(store, "*", "", &select, reterr_why);
    int there = sqlite3_column_count(select) - 2;
    sqlite3_finalize(select);
    for (int i = there; rc == 0 && there > RESULT_DIGEST && i < RESULT_COLUMNS; i++) {
        CAU_OWNED char *sql =
            xasprintf("ALTER TABLE %s ADD %s INTEGER DEFAULT %s", store->table,
                      result_columns[i].name, i < RESULT_FIRST_OPTIONAL ? "0" : "NULL");
        rc = execute(store, sql, reterr_why);
    }
    return rc;
}

static int prepare_insert(struct store *store, char **reterr_why)
{
    CAU_TEXT(text);
    cau_text_printf(&text, "INSERT OR REPLACE INTO %s VALUES(?,?", store->table);
    for (size_t i = 0; i < RESULT_COLUMNS; i++) {
        cau_text_say(&text, ",?");
    }
    cau_text_say(&text, ")");
    return prepare(store, text.data, &store->insert, reterr_why);
}

static bool open_table(struct store *store, char **reterr_why)
{
    return make_tables(store, reterr_why) == 0 && add_columns(store, reterr_why) == 0 &&
           prepare_insert(store, reterr_why) == 0;
}

struct store *store_open(const char *path, char **reterr_why)
{
    struct store *store = xcalloc(1, sizeof *store);
    store->path = xstrdup(path);
    *reterr_why = NULL;
    int rc = sqlite3_open(path, &store->db) == SQLITE_OK ? 0 : fail(store, reterr_why);
    if (rc == 0) {
        sqlite3_busy_timeout(store->db, 1000);
        rc = execute(store,
                     "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL; "
                     "PRAGMA synchronous=NORMAL;",
                     reterr_why);
    }
    store->table = "runs";
    store->added = xcalloc(1, sizeof *store->added);
    *store->added = (struct store){.db = store->db, .path = store->path, .table = "added_runs"};
    if (rc != 0 || !open_table(store, reterr_why) || !open_table(store->added, reterr_why)) {
        store_close(store);
        return NULL;
    }
    return store;
}

void store_close(struct store *store)
{
    if (store != NULL) {
        sqlite3_finalize(store->insert);
        sqlite3_finalize(store->added->insert);
        sqlite3_close(store->db);
        free(store->added);
        free(store->path);
    }
    free(store);
}

struct store *store_added(struct store *store)
{
    return store->added;
}

/* ---- rows ---- */

int store_keep(struct store *store, char **reterr_why)
{
    if (store->pending == 0) {
        return 0;
    }
    store->pending = 0;
    return execute(store, "COMMIT", reterr_why);
}

int store_add(struct store *store, uint32_t cell, uint64_t run, const struct result *row,
              char **reterr_why)
{
    if (store->pending == 0 && execute(store, "BEGIN IMMEDIATE", reterr_why) != 0) {
        return -EIO;
    }
    store->pending++;
    sqlite3_bind_int64(store->insert, 1, cell);
    sqlite3_bind_int64(store->insert, 2, (int64_t)run);
    for (int i = 0; i < RESULT_COLUMNS; i++) {
        if (row->of[i] == RESULT_NONE && result_columns[i].type != RESULT_HASH) {
            sqlite3_bind_null(store->insert, 3 + i);
        } else {
            sqlite3_bind_int64(store->insert, 3 + i, row->of[i]);
        }
    }
    int rc = sqlite3_step(store->insert) == SQLITE_DONE ? 0 : fail(store, reterr_why);
    sqlite3_reset(store->insert);
    return rc != 0 || store->pending < ROWS_AT_ONCE ? rc : store_keep(store, reterr_why);
}

/* 0, or < 0 with a sentence: no run gives such a row. */
static int read_row(struct store *store, sqlite3_stmt *select, struct result *ret,
                    char **reterr_why)
{
    bool good = true;
    *ret = (struct result){};
    for (int i = 0; i < RESULT_COLUMNS; i++) {
        int type = sqlite3_column_type(select, 2 + i);
        ret->of[i] = type == SQLITE_NULL ? RESULT_NONE : sqlite3_column_int64(select, 2 + i);
        good = good && (type == SQLITE_NULL || type == SQLITE_INTEGER);
    }
    int64_t outcome = ret->of[RESULT_OUTCOME];
    if (good && outcome >= 0 && outcome < RESULT_OUTCOMES) {
        return 0;
    }
    *reterr_why = xasprintf("%s: is damaged: invalid values in cell %" PRId64 ", run %" PRId64,
                            store->path, (int64_t)sqlite3_column_int64(select, 0),
                            (int64_t)sqlite3_column_int64(select, 1));
    return -EINVAL;
}

int store_each(struct store *store, uint32_t cell,
               int (*each)(void *ctx, uint32_t cell, uint64_t run, const struct result *row),
               void *ctx, char **reterr_why)
{
    sqlite3_stmt *select = NULL;
    const char *clauses = cell == STORE_ALL ? "ORDER BY cell, run" : "WHERE cell = ? ORDER BY run";
    int rc = prepare_select(store, "*", clauses, &select, reterr_why), step = SQLITE_DONE;
    if (rc == 0 && cell != STORE_ALL) {
        sqlite3_bind_int64(select, 1, cell);
    }
    while (rc == 0 && (step = sqlite3_step(select)) == SQLITE_ROW) {
        struct result row;
        rc = read_row(store, select, &row, reterr_why);
        rc = rc != 0 ? rc
                     : each(ctx, (uint32_t)sqlite3_column_int64(select, 0),
                            (uint64_t)sqlite3_column_int64(select, 1), &row);
    }
    rc = rc == 0 && step != SQLITE_DONE ? fail(store, reterr_why) : rc;
    sqlite3_finalize(select);
    return rc;
}

int store_get(struct store *store, uint32_t cell, uint64_t run, struct result *ret,
              char **reterr_why)
{
    sqlite3_stmt *select = NULL;
    int rc = prepare_select(store, "*", "WHERE cell = ? AND run = ?", &select, reterr_why);
    if (rc == 0) {
        sqlite3_bind_int64(select, 1, cell);
        sqlite3_bind_int64(select, 2, (int64_t)run);
        int step = sqlite3_step(select);
        rc = step == SQLITE_ROW ? 0 : step == SQLITE_DONE ? 1 : fail(store, reterr_why);
    }
    if (rc == 0) {
        rc = read_row(store, select, ret, reterr_why);
    }
    sqlite3_finalize(select);
    return rc;
}

int store_pick(struct store *store, uint32_t cell, uint64_t *ret_run, char **reterr_why)
{
    sqlite3_stmt *select = NULL;
    CAU_OWNED char *clauses = xasprintf("WHERE cell = ?1 ORDER BY run LIMIT 1 OFFSET "
                                        "?1 %% max(1, (SELECT count(*) FROM %s WHERE cell = ?1))",
                                        store->table);
    int rc = prepare_select(store, "run", clauses, &select, reterr_why);
    if (rc == 0) {
        sqlite3_bind_int64(select, 1, cell);
        int step = sqlite3_step(select);
        rc = step == SQLITE_ROW ? 0 : step == SQLITE_DONE ? 1 : fail(store, reterr_why);
        *ret_run = rc == 0 ? (uint64_t)sqlite3_column_int64(select, 0) : 0;
    }
    sqlite3_finalize(select);
    return rc;
}

int64_t store_count(struct store *store, uint32_t cell, char **reterr_why)
{
    sqlite3_stmt *select = NULL;
    int64_t count = prepare_select(store, "count(*)", "WHERE cell = ?", &select, reterr_why);
    if (count == 0) {
        sqlite3_bind_int64(select, 1, cell);
        count = sqlite3_step(select) == SQLITE_ROW ? sqlite3_column_int64(select, 0)
                                                   : fail(store, reterr_why);
    }
    sqlite3_finalize(select);
    return count;
}

/* ---- the whole ---- */

/* Returns 1 if a run has a value in the column (or, for false, lacks one), 0 if none, or < 0. */
static int has_run(struct store *store, int column, bool with_value, char **reterr_why)
{
    sqlite3_stmt *select = NULL;
    CAU_OWNED char *clauses = xasprintf("WHERE %s IS %s LIMIT 1", result_columns[column].name,
                                        with_value ? "NOT NULL" : "NULL");
    int rc = prepare_select(store, "1", clauses, &select, reterr_why);
    if (rc == 0) {
        int step = sqlite3_step(select);
        rc = step == SQLITE_ROW ? 1 : step == SQLITE_DONE ? 0 : fail(store, reterr_why);
    }
    sqlite3_finalize(select);
    return rc;
}

int store_has_runs(struct store *store, bool with_aftermath, char **reterr_why)
{
    return has_run(store, RESULT_FIRST_WITH_AFTERMATH, with_aftermath, reterr_why);
}

int store_measured_columns(struct store *store, char **reterr_why)
{
    for (int count = RESULT_COLUMNS; count > 0; count--) {
        int rc = has_run(store, count - 1, true, reterr_why);
        if (rc != 0) {
            return rc < 0 ? rc : count;
        }
    }
    return 0;
}

/* The columns of both, or a file of another version is taken for one of this. */
static int same_rows(struct store *store, const char *path, char **reterr_why)
{
    CAU_TEXT(text);
    sqlite3_stmt *select = NULL;
    cau_text_printf(&text, "SELECT b.cell, b.run FROM %s a JOIN other.%s b USING(cell, run) WHERE ",
                    store->table, store->table);
    for (size_t i = 0; i < RESULT_COLUMNS; i++) {
        const char *name = result_columns[i].name;
        const char *differs = i < RESULT_FIRST_OPTIONAL ? "IS NOT" : "!="; /* false for a NULL */
        cau_text_printf(&text, "%sa.%s %s b.%s", i > 0 ? " OR " : "", name, differs, name);
    }
    cau_text_say(&text, " LIMIT 1");
    int rc = prepare(store, text.data, &select, reterr_why);
    int step = rc == 0 ? sqlite3_step(select) : SQLITE_DONE;
    if (step == SQLITE_ROW) {
        *reterr_why =
            xasprintf("%s: run %" PRId64 " of cell %" PRId64 " differs from the one in %s", path,
                      (int64_t)sqlite3_column_int64(select, 1),
                      (int64_t)sqlite3_column_int64(select, 0), store->path);
        rc = -EINVAL;
    } else if (step != SQLITE_DONE) {
        rc = fail(store, reterr_why);
    }
    sqlite3_finalize(select);
    return rc;
}

int store_merge(struct store *store, const char *path, char **reterr_why)
{
    sqlite3_stmt *attach = NULL;
    int rc = prepare(store, "ATTACH ? AS other", &attach, reterr_why);
    if (rc == 0) {
        sqlite3_bind_text(attach, 1, path, -1, SQLITE_STATIC);
        rc = sqlite3_step(attach) == SQLITE_DONE ? 0 : fail(store, reterr_why);
    }
    sqlite3_finalize(attach);
    if (rc != 0) {
        return rc;
    }
    rc = same_rows(store, path, reterr_why);
    if (rc == 0) {
        rc = same_rows(store->added, path, reterr_why);
    }
    if (rc == 0) {
        rc = execute(store,
                     "INSERT OR IGNORE INTO runs SELECT * FROM other.runs;"
                     "INSERT OR IGNORE INTO added_runs SELECT * FROM other.added_runs",
                     reterr_why);
    }
    CAU_OWNED char *ignored = NULL; /* the first failure counts */
    int end = execute(store, "DETACH other", rc == 0 ? reterr_why : &ignored);
    return rc == 0 ? end : rc;
}

int store_set(struct store *store, const char *name, const char *value, char **reterr_why)
{
    sqlite3_stmt *insert = NULL;
    int rc = prepare(store, "INSERT OR REPLACE INTO words VALUES(?, ?)", &insert, reterr_why);
    if (rc == 0) {
        sqlite3_bind_text(insert, 1, name, -1, SQLITE_STATIC);
        sqlite3_bind_text(insert, 2, value, -1, SQLITE_STATIC);
        rc = sqlite3_step(insert) == SQLITE_DONE ? 0 : fail(store, reterr_why);
    }
    sqlite3_finalize(insert);
    return rc;
}

char *store_word(struct store *store, const char *name)
{
    sqlite3_stmt *select = NULL;
    CAU_OWNED char *why = NULL;
    char *ret = NULL;
    if (prepare(store, "SELECT value FROM words WHERE name = ?", &select, &why) == 0) {
        sqlite3_bind_text(select, 1, name, -1, SQLITE_STATIC);
        int step = sqlite3_step(select);
        if (step == SQLITE_ROW) {
            ret = xstrdup((const char *)sqlite3_column_text(select, 0));
        } else if (step == SQLITE_DONE) {
            ret = xstrdup("");
        }
    }
    sqlite3_finalize(select);
    return ret;
}
