package io.headgate.failover;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** An action on a data store did not succeed. The message gives the site, what was seen and what is expected. */
public final class DataStoreException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Why. */
    public enum Kind {
        /** What was asked for would lose or break something. Nothing was changed. */
        REFUSED,
        /** The specification, or what it names on a machine, is not what it should be. */
        SETUP,
        /** The site, or the store that keeps who writes, cannot be reached. */
        UNREACHABLE,
        /** It took longer than it may. It may still come to pass. */
        TIME,
        /** A program or the store reported an error. */
        FAILED
    }

    private final Kind kind;

    public DataStoreException(Kind kind, String message) {
        this(kind, message, /* cause= */ null);
    }

    public DataStoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether surely nothing was changed. If not, the action may be called again, which finds out. */
    public boolean isDefinite() {
        return kind == Kind.REFUSED || kind == Kind.SETUP;
    }
}
