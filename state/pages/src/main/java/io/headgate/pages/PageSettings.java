package io.headgate.pages;

/**
 * The memory limits of a {@link PageFile}.
 *
 * @param cacheBytes the size of the page cache
 * @param bufferBytes the size of the write buffer at which a merge is due. The buffer may grow to twice this size
 *     while the merge runs
 */
public record PageSettings(long cacheBytes, long bufferBytes) {
    public static final long DEFAULT_CACHE_BYTES = 64L << 20;

    public static final PageSettings DEFAULT = withCache(DEFAULT_CACHE_BYTES);

    public PageSettings {
        if (cacheBytes < 0 || bufferBytes < 1) {
            throw new IllegalArgumentException("cacheBytes " + cacheBytes + ", bufferBytes " + bufferBytes
                    + " (expected: 0 or more, and 1 or more)");
        }
    }

    /** Returns settings with this cache and a write buffer of a quarter of its size. */
    public static PageSettings withCache(long cacheBytes) {
        return new PageSettings(cacheBytes, Math.max(1, cacheBytes / 4));
    }
}
