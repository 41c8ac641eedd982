package io.headgate.sql;

/** Bounds on what strangers may ask for, with their reasons. */
public final class SqlLimits {
    /** Characters of a text with statements: what a client may keep of the heap before anything is understood. */
    public static final int MAX_STATEMENT_LENGTH = 4 << 20;

    /** Parentheses in parentheses: each takes frames of the stacks of whoever parses and plans. */
    public static final int MAX_DEPTH = 200;

    /** Columns of a table, as many as an answer may have. */
    public static final int MAX_COLUMNS = 1_600;

    /** Bytes of a name: PostgreSQL's. */
    public static final int MAX_NAME_BYTES = 63;

    /** How often a commit is sent whose outcome is unknown, each time until the store's own timeout. */
    public static final int COMMIT_ATTEMPTS = 5;

    /** How often a statement by itself is run that others are in the way of, with waits that grow to 64 ms. */
    public static final int STATEMENT_ATTEMPTS = 20;

    /** How long a statement runs at most: one that reads a snapshot keeps the store from forgetting it. */
    public static final int MAX_STATEMENT_MILLIS = 300_000;

    /** Sessions at a time: each has a database of the library's, of some tens of kilobytes. */
    public static final int MAX_SESSIONS = 200;

    /** What statements have of the processors at most; the rest is for what a node is there for. */
    public static final double PART_OF_PROCESSORS = 0.25;

    /** Rows of an answer, which are in the heap until the client has read them. */
    public static final int MAX_ROWS = 1_000_000;

    /** Iterations of a recursive query in a statement with {@code LIMIT}, which cannot end the recursion. */
    static final int MAX_RECURSION_DEPTH = 100_000;

    /**
     * Digits of a {@code numeric} that is shown, before the point: PostgreSQL's. Few letters can stand for billions.
     */
    public static final int MAX_WHOLE_DIGITS = 131_072;

    /** And behind it. */
    public static final int MAX_FRACTION_DIGITS = 16_383;

    /** Characters of a text that a function such as {@code repeat} makes of a short one. */
    public static final int MAX_MADE_TEXT = 16 << 20;

    /** Settings of a client's own, such as {@code my.name}, and characters of any. */
    public static final int MAX_OWN_SETTINGS = 100;

    public static final int MAX_SETTING_LENGTH = 10_000;

    private SqlLimits() {}
}
