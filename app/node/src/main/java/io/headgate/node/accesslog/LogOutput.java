package io.headgate.node.accesslog;

import java.io.IOException;

/** A file or socket that takes log lines. Any method may block. Confined to one thread at a time. */
interface LogOutput {
    /** Opens the output, or opens it again. After a failure, one that was open stays in use. */
    void open() throws IOException;

    /**
     * Writes the lines in {@code lines[from..to)}, or the first of them, opening the output if necessary.
     *
     * @return the index after the last line written
     * @throws IOException if nothing more can be written for now
     */
    int write(byte[] lines, int from, int to) throws IOException;

    void close() throws IOException;
}
