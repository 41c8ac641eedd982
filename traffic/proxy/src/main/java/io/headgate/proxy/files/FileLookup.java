package io.headgate.proxy.files;

import java.io.IOException;

/** A query for files below a root, and the key of its result in the {@link FileCache}. Immutable. */
interface FileLookup {
    FileRoot root();

    /** Returns the length of the paths that a client has chosen, which count towards the cache's size. */
    int pathBytes();

    /** Returns whether a request may use the result of a run that began before it arrived. */
    default boolean isCacheable() {
        return true;
    }

    /** Runs on a disk thread. The caller releases the result. */
    FileLookupResult run(FileRoot.Resolved directory) throws IOException;
}
