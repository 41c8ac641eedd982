package io.headgate.sql.session;

import org.jspecify.annotations.Nullable;

/** A running {@code COPY TO STDOUT}. Confined to the session's thread. */
public interface CopyToClient extends AutoCloseable {
    int columnCount();

    boolean isBinary();

    /** Returns the next encoded row, header or trailer; null at the end. */
    byte @Nullable [] next();

    /** Returns the number of rows so far. */
    long rowCount();

    @Override
    void close();
}
