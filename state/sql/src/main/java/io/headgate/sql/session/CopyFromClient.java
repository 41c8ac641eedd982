package io.headgate.sql.session;

import java.nio.ByteBuffer;

/** A running {@code COPY FROM STDIN}, which stores all rows or none. Confined to the session's thread. */
public interface CopyFromClient extends AutoCloseable {
    int columnCount();

    boolean isBinary();

    /** Consumes the next bytes of the input, which may end in the middle of a row. */
    void write(ByteBuffer data);

    /** Ends the input, and returns the command tag. */
    String finish();

    /** Fails the statement, unless it has finished. */
    @Override
    void close();
}
