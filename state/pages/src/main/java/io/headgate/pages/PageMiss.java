package io.headgate.pages;

import java.io.Serial;

/** Signals that an operation with {@link PageAccess#CACHED} needs the disk. Repeat it on a thread that may block. */
public final class PageMiss extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    /** A miss is routine, so it has no stack trace. */
    PageMiss() {
        super("a page is not in the cache", null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
}
