package io.headgate.sql.session;

import io.headgate.sql.type.DataType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows and the command tag of a statement. Rows may be computed as they are read. Outside a transaction, the
 * changes of a statement are committed before it returns a result. Confined to the session's thread.
 */
public interface SqlResult extends AutoCloseable {
    List<DataType.Field> columns();

    /** Moves to the next row, and returns false after the last. */
    boolean next();

    /** Restarts the timeout and the row count, when the client continues a suspended portal. */
    void resume();

    /** Returns a value of the current row, in the Java class that {@link io.headgate.sql.type.Types} names. */
    @Nullable
    Object value(int column);

    /** Returns the command tag, such as {@code INSERT 0 1}. Valid after the last row. */
    String tag();

    /** Returns whether the rows come from a {@code BINARY} cursor. */
    boolean isBinary();

    /** Discards the remaining rows. */
    @Override
    void close();
}
