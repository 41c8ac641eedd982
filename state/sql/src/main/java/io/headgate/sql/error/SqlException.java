package io.headgate.sql.error;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a statement, with the fields of PostgreSQL's {@code ErrorResponse}. The optional fields are set by the
 * thread that throws or rethrows it.
 */
public final class SqlException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final SqlState state;
    private int position;
    private @Nullable String detail;
    private @Nullable String hint;
    private @Nullable String where;
    private @Nullable Subject subject;
    private @Nullable String routine;

    /** The object that violates a constraint. ORMs read these fields. */
    public record Subject(
            String schema,
            String table,
            @Nullable String column,
            @Nullable String constraint) {}

    public SqlException(SqlState state, String message) {
        super(message);
        this.state = state;
    }

    /** Returns the error for something that PostgreSQL has and Headgate lacks, named by a singular noun phrase. */
    public static SqlException unsupported(String feature) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, feature + " is not supported");
    }

    /** Returns the error for text that is no value of a type. */
    public static SqlException invalidInput(String type, String text) {
        return new SqlException(
                SqlState.INVALID_TEXT_REPRESENTATION, "invalid input syntax for type " + type + ": \"" + text + "\"");
    }

    /** Sets the position in the statement, in UTF-16 units counted from 1, unless one is set already. */
    public SqlException at(int position) {
        if (this.position == 0) {
            this.position = position;
        }
        return this;
    }

    /** Removes the position, for an error in text that the client did not send, such as a view's query. */
    public SqlException withoutPosition() {
        position = 0;
        return this;
    }

    public SqlException withDetail(String detail) {
        this.detail = detail;
        return this;
    }

    public SqlException withHint(String hint) {
        this.hint = hint;
        return this;
    }

    /** Sets the context to a stored definition, unless one that it uses is named already. */
    public SqlException within(String definition) {
        return where == null ? withWhere(definition) : this;
    }

    /** Sets the context, such as the line of a {@code COPY}. */
    public SqlException withWhere(String where) {
        this.where = where;
        return this;
    }

    public SqlException withSubject(Subject subject) {
        this.subject = subject;
        return this;
    }

    /** Names the routine of PostgreSQL that reports this error, for drivers that recognise the error by it. */
    public SqlException withRoutine(String routine) {
        this.routine = routine;
        return this;
    }

    public @Nullable String routine() {
        return routine;
    }

    public SqlState state() {
        return state;
    }

    /** Returns 0 if the error has no position. */
    public int position() {
        return position;
    }

    public @Nullable String detail() {
        return detail;
    }

    public @Nullable String hint() {
        return hint;
    }

    public @Nullable String where() {
        return where;
    }

    public @Nullable Subject subject() {
        return subject;
    }
}
