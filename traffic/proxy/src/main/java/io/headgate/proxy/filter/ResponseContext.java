package io.headgate.proxy.filter;

import io.headgate.proxy.message.HeaderEdits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The head of a response that is about to be written, from an endpoint or from Headgate itself. Valid only during
 * {@link ExchangeListener#onResponse}.
 */
public interface ResponseContext {
    int status();

    boolean isFromEndpoint();

    /** Returns the endpoint of the last attempt, as logs name it; null if there was none. */
    @Nullable
    String endpoint();

    /** Returns null unless the request has reached a response cache. */
    @Nullable
    CacheUse cacheUse();

    /** Returns the time since the request's head arrived. */
    long elapsedNanos();

    /** Returns the reason of a {@code LocalResponse}, such as {@code no-endpoint}; null for any other response. */
    @Nullable
    String reason();

    /**
     * Returns the value of each header line of that name, with the edits so far applied. Lines that the proxy adds on
     * writing are not included: framing, {@code Date}, the persistence cookie, a local response's {@code Content-Type}.
     */
    List<String> headers(String lowerCaseName);

    /** Like {@link #headers}, without the edits of the route and of filters. */
    List<String> originalHeaders(String lowerCaseName);

    /** Returns the media type with its parameters, with the edits so far applied; null if there is none. */
    @Nullable
    String contentType();

    /** Returns the length of the body: 0 if there is none, and -1 if it is not known yet. */
    long bodyLength();

    /** Returns whether the whole body has arrived with the head. */
    boolean isComplete();

    /**
     * Passes the body through {@code transformer}, which is owned from now on. The proxy corrects the framing. At most
     * once per response.
     */
    void transformBody(BodyTransformer transformer);

    /**
     * Discards this response in favour of another, and returns true if that is still possible. It is not if another
     * listener has replaced the response, for a second error page, or if the request is malformed.
     */
    boolean replace(ResponseReplacement replacement);

    /** Edits the headers before the route and other filters do, so that their edits prevail. */
    void editHeadersFirst(HeaderEdits edits);

    /** Edits the headers that the client gets. The edits apply after those of the route and of later filters. */
    void editHeaders(HeaderEdits edits);
}
