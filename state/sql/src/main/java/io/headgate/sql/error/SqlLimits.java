package io.headgate.sql.error;

/** The limits on everything that a client controls, each with its reason. */
public final class SqlLimits {
    /** Characters of a query string: the heap that a client can occupy before anything is parsed. */
    public static final int MAX_STATEMENT_LENGTH = 4 << 20;

    /** Nesting of parentheses, subqueries and views: each level takes stack frames in the parser and the planner. */
    public static final int MAX_DEPTH = 200;

    /** Columns of a table, as in PostgreSQL. */
    public static final int MAX_COLUMNS = 1_600;

    /** Bytes of an identifier, as in PostgreSQL. Longer ones are truncated. */
    public static final int MAX_NAME_BYTES = 63;

    /** Characters or bytes of one value that a function builds, such as {@code repeat}. */
    public static final int MAX_VALUE_LENGTH = 16 << 20;

    /** Attempts to send a commit whose outcome is unknown, each until the store's own timeout. */
    public static final int COMMIT_ATTEMPTS = 5;

    /** Attempts to run a statement outside a transaction block that conflicts with others. */
    public static final int STATEMENT_ATTEMPTS = 20;

    /** Duration of a statement. */
    public static final int MAX_STATEMENT_MILLIS = 300_000;

    /** Concurrent sessions of one node. */
    public static final int MAX_SESSIONS = 200;

    private SqlLimits() {}
}
