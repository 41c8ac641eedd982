package io.headgate.cache.store;

/** The state of a URL between two requests that change it (RFC 9111, section 4.4). Thread-safe. */
public final class CachedResource {
    private final String url;
    private volatile boolean hasChanged;

    CachedResource(String url) {
        this.url = url;
    }

    String url() {
        return url;
    }

    boolean hasChanged() {
        return hasChanged;
    }

    void changed() {
        hasChanged = true;
    }
}
