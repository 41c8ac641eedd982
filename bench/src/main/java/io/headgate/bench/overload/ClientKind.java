package io.headgate.bench.overload;

import java.util.Locale;

/** The behaviours of the crowd's clients, with their shares of it. */
enum ClientKind {
    READ_STREAMED(20),
    READ_BUFFERED(16),
    READ_CACHED(8),
    READ_STATIC(8),
    READ_COMPRESSED(8),
    UPLOAD_STREAMED(9),
    UPLOAD_BUFFERED(8),
    UPLOAD_MIRRORED(3),
    /** Sends as fast as it can, to an endpoint that reads slowly. */
    UPLOAD_FAST(2),
    ABORT_HEAD(4),
    ABORT_BODY(4),
    ABORT_RESPONSE(5),
    /** Leaves while the endpoint does not respond. */
    ABORT_HANG(5);

    final int percent;

    ClientKind(int percent) {
        this.percent = percent;
    }

    boolean aborts() {
        return name().startsWith("ABORT_");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
