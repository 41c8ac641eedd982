package io.headgate.sql.error;

/** A message for the client that does not fail the statement. */
public record SqlNotice(Severity severity, SqlState state, String message) {
    /** PostgreSQL's severities below {@code ERROR} that Headgate sends. */
    public enum Severity {
        NOTICE,
        WARNING
    }

    public static SqlNotice notice(String message) {
        return new SqlNotice(Severity.NOTICE, SqlState.SUCCESSFUL_COMPLETION, message);
    }

    public static SqlNotice warning(SqlState state, String message) {
        return new SqlNotice(Severity.WARNING, state, message);
    }
}
