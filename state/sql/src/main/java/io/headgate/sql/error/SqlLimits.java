package io.headgate.sql.error;

/** The limits on everything that a client controls, each with its reason. */
public final class SqlLimits {
    /** Characters of a query string: the heap that a client can occupy before anything is parsed. */
    public static final int MAX_STATEMENT_LENGTH = 4 << 20;

    /** Nesting of parentheses, subqueries and views: each level takes stack frames in the parser and the planner. */
    public static final int MAX_DEPTH = 200;

    /** Height of a syntax tree, which a chain such as {@code a + b + c} increases without any parentheses. */
    public static final int MAX_TREE_HEIGHT = 400;

    /** Columns of a table, as in PostgreSQL. */
    public static final int MAX_COLUMNS = 1_600;

    /** Parameters of a statement: the protocol counts them in 16 bits. */
    public static final int MAX_PARAMETERS = 65_535;

    /** Arguments of a function, as in PostgreSQL. */
    public static final int MAX_ARGUMENTS = 100;

    /** Entries of a select list or row constructor, as in PostgreSQL. */
    public static final int MAX_RESULT_COLUMNS = 1_664;

    /** Grouping sets of a query, as in PostgreSQL. */
    public static final int MAX_GROUPING_SETS = 4_096;

    /** Tables, subqueries and functions in one {@code FROM} clause: each adds a level to the plan. */
    public static final int MAX_FROM_ITEMS = 200;

    /** Expressions and columns of a statement after views and {@code *} are expanded: the heap of its plan. */
    public static final int MAX_BOUND_NODES = 1 << 20;

    /** Common table expressions of a statement: the planner searches the statement for the uses of each. */
    public static final int MAX_COMMON_TABLES = 1_000;

    /** Bytes of an identifier, as in PostgreSQL. Longer ones are truncated. */
    public static final int MAX_NAME_BYTES = 63;

    /** Characters or bytes of one value that a function builds, such as {@code repeat}. */
    public static final int MAX_VALUE_LENGTH = 16 << 20;

    /** Nesting of JSON arrays and objects: each level takes stack frames wherever a value is read or written. */
    public static final int MAX_JSON_DEPTH = 500;

    /** Operands and accessors of a {@code jsonpath}, each of which takes stack frames during evaluation. */
    public static final int MAX_JSONPATH_TERMS = 500;

    /** Estimated heap of one {@code jsonb} value or array, which is several times the length of its text. */
    public static final int MAX_CONTAINER_BYTES = 64 << 20;

    /** Elements of an array, which a few characters can demand, as in {@code array_fill}. */
    public static final int MAX_ARRAY_ELEMENTS = 2 << 20;

    /** Dimensions of an array, as in PostgreSQL. */
    public static final int MAX_ARRAY_DIMENSIONS = 6;

    /** Characters of an ISO 8601 duration, which may repeat its fields without end. */
    public static final int MAX_ISO_DURATION_LENGTH = 1_000;

    /** Attempts to send a commit whose outcome is unknown, each until the store's own timeout. */
    public static final int COMMIT_ATTEMPTS = 5;

    /** Attempts to run a statement outside a transaction block that conflicts with others. */
    public static final int STATEMENT_ATTEMPTS = 20;

    /** Row locks of a transaction in one table, each in the heap of the store's leader. One lock replaces more. */
    public static final int MAX_ROW_LOCKS = 10_000;

    /** Bytes of a row's versions in a transaction that exceeds one commit: a step of it must hold them. */
    public static final int MAX_SPILLED_ROW_BYTES = 1 << 20;

    /** Bytes that a transaction keeps to return to savepoints: it may change one row again and again. */
    public static final int MAX_UNDO_BYTES = 48 << 20;

    /** The foreign key and unique checks that wait for the end of a statement or transaction take a quarter at most. */
    public static final int HEAP_PER_PENDING_CHECK_BYTE = 4;

    /** Keys of a dropped table or index that its transaction deletes itself. A schema job deletes more. */
    public static final int MAX_KEYS_DROPPED_AT_ONCE = 50;

    /** The temporary tables of all sessions may take one byte in so many of the heap. */
    public static final int HEAP_PER_TEMPORARY_BYTE = 8;

    /** Bytes of all stored definitions, which are one value of the store, and of a session's temporary ones. */
    public static final int MAX_CATALOG_BYTES = 1_500 << 10;

    /** Keys of an index, as in PostgreSQL. */
    public static final int MAX_INDEX_KEYS = 32;

    /** Duration of a statement. */
    public static final int MAX_STATEMENT_MILLIS = 300_000;

    /** Concurrent sessions of one node. */
    public static final int MAX_SESSIONS = 200;

    /** Characters of a regular expression, and states plus edges of its automaton: the work per character of text. */
    public static final int MAX_REGEX_SIZE = 250_000;

    /** Groups or lookaround constraints of a regular expression times the text's length: each takes a bit of heap. */
    public static final int MAX_REGEX_MARKS = 256 << 20;

    /** Consecutive combining marks in a text to normalize: ordering them takes quadratic time. */
    public static final int MAX_COMBINING_MARKS = 1_000;

    /** Characters of a template of {@code to_char} or {@code to_number} for numbers: each may become an object. */
    public static final int MAX_NUMBER_TEMPLATE_LENGTH = 16_000;

    /** Custom parameters of a session, such as {@code app.user}, which stay in the heap until it ends. */
    public static final int MAX_CUSTOM_SETTINGS = 100;

    /** Characters of a parameter's value. */
    public static final int MAX_SETTING_LENGTH = 10_000;

    /** Named prepared statements of a session. Drivers keep some hundreds. */
    public static final int MAX_PREPARED_STATEMENTS = 1_024;

    /** Open cursors of a session, each of which holds the memory of its query. */
    public static final int MAX_CURSORS = 64;

    /** Savepoints of a transaction. */
    public static final int MAX_SAVEPOINTS = 10_000;

    /** Advisory locks of a session, each of which is a key in the store. */
    public static final int MAX_ADVISORY_LOCKS = 1_024;

    /** Bytes of a row in the input of {@code COPY}, which is buffered until it is complete. */
    public static final int MAX_COPY_ROW_BYTES = 8 << 20;

    /** Bytes of a row that is sent to the client, which is encoded in one buffer. */
    public static final int MAX_RESULT_ROW_BYTES = 64 << 20;

    /** Rows of a system table that a statement reads at once, each of some hundred bytes. */
    public static final int MAX_SYSTEM_TABLE_ROWS = 500_000;

    private SqlLimits() {}
}
