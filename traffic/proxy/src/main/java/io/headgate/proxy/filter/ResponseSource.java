package io.headgate.proxy.filter;

/** Produces one response without an endpoint, such as a file. Confined to the request's event loop. */
public interface ResponseSource {
    /** Starts to write the response, in this call or later. */
    void start(ResponseSink sink);

    /** Called when the sink may be {@linkplain ResponseSink#writable writable} again. */
    void resume();

    /**
     * Frees the source's resources. Called exactly once, however the response has ended: possibly instead of {@link
     * #start}, or inside any call of the sink. The sink ignores all later calls.
     */
    void close();

    /** Returns whether filters treat the response as an endpoint's, because it is a stored one. */
    default boolean isFromEndpoint() {
        return false;
    }

    /**
     * Offers the source to send what a transformer of this {@linkplain BodyTransformer#name name} has made of the same
     * body before. Called inside {@link ResponseSink#head}. If the source accepts, the body and the end that it has
     * passed there are ignored, and it sends that output from its start.
     *
     * @return the length of the output, or -1 to decline
     */
    default long switchToOutputOf(String transformer) {
        return -1;
    }

    /** Returns {@code transformer}, or a wrapper that keeps its output for {@link #switchToOutputOf}. */
    default BodyTransformer recording(BodyTransformer transformer) {
        return transformer;
    }
}
