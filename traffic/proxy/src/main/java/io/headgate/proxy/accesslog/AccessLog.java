package io.headgate.proxy.accesslog;

/** A destination that receives batches of rendered access log lines. Compared by identity. */
@FunctionalInterface
public interface AccessLog {
    /**
     * Receives complete lines, each in UTF-8 and followed by LF. Called on any worker's event loop, so it must not
     * block: an implementation that cannot keep up drops lines and counts them.
     *
     * @param lines ownership passes to the implementation
     */
    void accept(byte[] lines);

    /** Returns whether a reload has removed this destination. Requests in flight then use the current logs. */
    default boolean isRetired() {
        return false;
    }
}
