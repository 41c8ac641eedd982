package io.headgate.proxy.files;

import io.headgate.proxy.message.LocalResponse;
import org.jspecify.annotations.Nullable;

/** The result of a {@link FileLookup}. One that holds an open file is reference-counted, and starts with one. */
sealed interface FileLookupResult
        permits StaticFile,
                FileLookupResult.Exists,
                FileLookupResult.ExistsOutside,
                FileLookupResult.FixedLink,
                FileLookupResult.WrongSlash,
                FileLookupResult.Index,
                FileLookupResult.NoIndex,
                FileLookupResult.Missing,
                FileLookupResult.Forbidden,
                FileLookupResult.Failed {
    /** A file or directory that was not opened, and the real path of its root. */
    record Exists(String realRoot) implements FileLookupResult {}

    /** A file or directory that a file test has found by following a link out of the root. */
    record ExistsOutside() implements FileLookupResult {}

    /**
     * A fixed name that is a link out of the root. It ends the search, because it may be a maintenance page.
     *
     * @param isLast whether there is no later candidate
     */
    record FixedLink(boolean isLast) implements FileLookupResult {}

    /** A directory for a request whose path lacks the final slash, or a regular file for one that has it. */
    record WrongSlash() implements FileLookupResult {}

    /**
     * An index file that is reached by an internal redirect.
     *
     * @param directory percent-encoded; null for the request's path
     * @param name percent-encoded
     */
    record Index(@Nullable String directory, String name) implements FileLookupResult {}

    /** A directory that has none of the index files. Its path is below the root, and has a final slash. */
    record NoIndex(String path) implements FileLookupResult {}

    record Missing(String reason) implements FileLookupResult {
        static final Missing NO_FILE = new Missing("no-file");
        static final Missing LINK_OUTSIDE_ROOT = new Missing("link-outside-root");
    }

    record Forbidden(LocalResponse response) implements FileLookupResult {
        static final Forbidden UNREADABLE = new Forbidden(LocalResponse.error(403, "file-permission"));
    }

    /** A transient failure, which is not cached. */
    record Failed(LocalResponse response) implements FileLookupResult {
        static final Failed ERROR = new Failed(LocalResponse.error(500, "file-error"));
        static final Failed CHANGING = new Failed(LocalResponse.error(503, FileChangedException.REASON));
        static final Failed BUSY = new Failed(LocalResponse.error(503, "disk-busy"));
        static final Failed TOO_MANY_OPEN = new Failed(LocalResponse.error(503, "too-many-open-files"));
    }

    default void retain() {}

    default void release() {}

    /** Returns the size of the content that this result keeps in memory. */
    default int memoryBytes() {
        return 0;
    }

    /** Returns whether another request may use this result, as far as a non-blocking check can determine. */
    default boolean isReusable() {
        return !(this instanceof Failed || this instanceof Forbidden || this instanceof FixedLink);
    }
}
