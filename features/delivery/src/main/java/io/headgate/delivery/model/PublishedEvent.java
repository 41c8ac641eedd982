package io.headgate.delivery.model;

import java.util.List;
import java.util.stream.Stream;

/**
 * An event on its way into a topic.
 *
 * @param idempotencyKey empty for none
 * @param mayVary whether a repetition of the key is a duplicate even if its event differs; otherwise that is an error
 * @param traceHeaders stored with the event, but no part of its identity: each repetition has its own
 */
public record PublishedEvent(Event event, String idempotencyKey, boolean mayVary, List<Event.Header> traceHeaders) {
    public PublishedEvent(Event event, String idempotencyKey) {
        this(event, idempotencyKey, /* mayVary= */ false);
    }

    public PublishedEvent(Event event, String idempotencyKey, boolean mayVary) {
        this(event, idempotencyKey, mayVary, List.of());
    }

    public PublishedEvent withTraceHeaders(List<Event.Header> headers) {
        return new PublishedEvent(event, idempotencyKey, mayVary, headers);
    }

    /** Returns the event with its trace headers. */
    public Event stored() {
        if (traceHeaders.isEmpty()) {
            return event;
        }
        List<Event.Header> all =
                Stream.concat(traceHeaders.stream(), event.headers().stream()).toList();
        return new Event(event.id(), event.type(), event.key(), event.contentType(), all, event.body());
    }
}
