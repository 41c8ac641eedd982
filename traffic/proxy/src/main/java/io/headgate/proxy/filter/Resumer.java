package io.headgate.proxy.filter;

/** A handle that resumes one suspended request. Thread-safe. */
public interface Resumer {
    /**
     * Runs {@code step} on the request's event loop, in place of the filter that suspended the request: its result
     * decides whether the remaining filters run. May be called before that filter has returned.
     *
     * <p>Does nothing if the suspension has already ended, for example because it timed out or the client has left.
     */
    void resume(HttpFilter step);
}
