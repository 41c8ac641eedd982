package io.headgate.delivery.model;

import io.headgate.store.Bytes;
import java.util.List;

/**
 * An event as it was published. All text is valid in an HTTP header.
 *
 * @param id the {@code webhook-id} if it is not derived from the event's position; otherwise empty
 * @param type empty for none
 * @param key the ordering key; empty for none
 * @param contentType empty for none
 * @param headers those that filters see and subscribers receive, with lower-case names
 */
public record Event(String id, String type, String key, String contentType, List<Header> headers, Bytes body) {
    /** The header that replaces the body of an external log's record which is too large. Its value is the size. */
    public static final String OMITTED = "event-omitted-bytes";

    // The trace context of the publisher. Subscribers do not get it, but that of their attempt.
    public static final String TRACEPARENT = "traceparent";
    public static final String TRACESTATE = "tracestate";

    /** One header of an event. */
    public record Header(String name, String value) {}

    /** Returns the size of the body that an event of an external log lacks; 0 if it is complete. */
    public long omittedBytes() {
        if (body.isEmpty()) {
            for (Header header : headers) {
                if (header.name.equals(OMITTED)) {
                    return Long.parseLong(header.value);
                }
            }
        }
        return 0;
    }
}
