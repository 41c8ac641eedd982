package io.headgate.pages;

/** The behaviour of a read that needs a page which is not in the cache. */
public enum PageAccess {
    /** Reads the page from the disk, which may block. */
    BLOCKING,
    /** Throws {@link PageMiss}. For event loops. */
    CACHED
}
