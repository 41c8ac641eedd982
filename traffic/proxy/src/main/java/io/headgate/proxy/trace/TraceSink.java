package io.headgate.proxy.trace;

/** Receives sampled spans. Event loops call it, so it must be thread-safe, and must not block or throw. */
public interface TraceSink {
    /** Receives the spans of a completed request. */
    void accept(RequestTrace request);

    /** Receives a completed span that belongs to no client's request. */
    void accept(Span span);
}
