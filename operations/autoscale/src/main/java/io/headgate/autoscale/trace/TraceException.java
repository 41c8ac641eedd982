package io.headgate.autoscale.trace;

import java.io.IOException;
import java.io.Serial;

/** Thrown when a load trace cannot be parsed. The message gives the position, the text found and what was expected. */
public final class TraceException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    /** @param line from 1, as {@code column} is, of characters */
    TraceException(String file, long line, int column, String problem) {
        super(file + ":" + line + ":" + column + ": " + problem);
    }
}
