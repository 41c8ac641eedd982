package io.headgate.sql.session;

import io.headgate.sql.type.DataType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A statement of one session, which can be executed many times. Confined to the session's thread. */
public interface SqlStatement {
    /** The ways in which a statement exchanges data with the client. */
    enum Kind {
        /** Text without a statement. */
        EMPTY,
        /** Returns only a command tag. */
        COMMAND,
        /** Returns rows, which may have no columns. */
        ROWS,
        /** {@code COPY FROM STDIN}, which starts with {@link #copyIn}. */
        COPY_IN,
        /** {@code COPY TO STDOUT}, which starts with {@link #copyOut}. */
        COPY_OUT
    }

    Kind kind();

    /** Returns whether the statement fails in a transaction block, as {@code VACUUM} does. */
    boolean needsOwnTransaction();

    /** Returns the types of {@code $1} and the following parameters. */
    List<DataType> parameters();

    /** Returns the columns of the result; empty unless the kind is {@link Kind#ROWS}. */
    List<DataType.Field> columns();

    /** Decodes one value for each of the {@link #parameters}, from the text or the binary format. */
    @Nullable
    Object[] decode(List<@Nullable ByteBuffer> values, IntPredicate isBinary);

    /** Starts the statement, with one value for each of its {@link #parameters}. A failed one leaves no changes. */
    SqlResult execute(List<@Nullable Object> parameters);

    /**
     * Opens a cursor on the statement, because SQL can fetch from a named portal. Returns false and does nothing unless
     * the statement is a query that only reads, and a transaction is open.
     */
    boolean declareCursor(String name, List<@Nullable Object> parameters);

    CopyFromClient copyIn();

    CopyToClient copyOut();
}
