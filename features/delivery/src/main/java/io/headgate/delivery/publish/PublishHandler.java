package io.headgate.delivery.publish;

import io.headgate.configuration.delivery.TopicConfig;
import io.headgate.configuration.filter.publish.PublishFilterType.Counter;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.PublishedEvent;
import io.headgate.delivery.model.TopicLog;
import io.headgate.events.PublicationOutcome;
import io.headgate.proxy.filter.BodyHandler;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.LocalResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Stores the events of one request, responds, and counts the result.
 *
 * @param traceHeaders the context of the request's span; empty if it is not traced
 */
record PublishHandler(
        PublishRequest request,
        TopicConfig topic,
        BodyReader reader,
        Function<String, CompletableFuture<TopicLog>> logs,
        RouteCounters counters,
        List<Event.Header> traceHeaders)
        implements BodyHandler, ExchangeListener {

    /** Parsing and hashing a larger body would keep the event loop from its other requests for milliseconds. */
    private static final int ON_LOOP_BYTES = 128 << 10;

    /** Turns the request's body into its events. */
    @FunctionalInterface
    interface BodyReader {
        List<PublishedEvent> read(byte[] body) throws PublishRejection;
    }

    @Override
    public CompletionStage<LocalResponse> onBody(byte[] body, Executor loop) {
        if (body.length <= ON_LOOP_BYTES) {
            return publish(body, loop);
        }
        return CompletableFuture.completedFuture(body)
                .thenComposeAsync(large -> publish(large, loop), Thread::startVirtualThread);
    }

    private CompletableFuture<LocalResponse> publish(byte[] body, Executor loop) {
        List<PublishedEvent> events;
        try {
            events = reader.read(body);
        } catch (PublishRejection e) {
            return CompletableFuture.completedFuture(e.response());
        }
        if (events.isEmpty()) {
            return CompletableFuture.completedFuture(PublishResponses.EMPTY_BATCH);
        }
        return logs.apply(topic.name())
                .thenCompose(log -> log.append(withTraceHeaders(events)))
                .handleAsync(
                        (outcome, failure) -> failure == null
                                ? respond(events, outcome)
                                : PublishResponses.failure(topic.name(), failure),
                        loop);
    }

    private List<PublishedEvent> withTraceHeaders(List<PublishedEvent> events) {
        return traceHeaders.isEmpty()
                ? events
                : events.stream()
                        .map(event -> event.withTraceHeaders(traceHeaders))
                        .toList();
    }

    private LocalResponse respond(List<PublishedEvent> events, PublicationOutcome outcome) {
        return switch (outcome) {
            case PublicationOutcome.Accepted accepted -> {
                count(events, accepted.receipts());
                yield PublishResponses.accepted(accepted, request.format().isBatch());
            }
            case PublicationOutcome.UnknownTopic _ -> PublishResponses.unknownTopic(topic.name());
            case PublicationOutcome.QuotaFull _ -> PublishResponses.QUOTA_FULL;
            case PublicationOutcome.KeyReused(int index) ->
                PublishResponses.error(
                        422,
                        "idempotency-key-reused",
                        (request.format().isBatch() ? "event at index " + index + ": " : "")
                                + "a different event was published with the same "
                                + (request.idempotencyKey().isEmpty() ? "source and id" : "Idempotency-Key"));
        };
    }

    private void count(List<PublishedEvent> events, List<PublicationOutcome.Receipt> receipts) {
        for (int i = 0; i < receipts.size(); i++) {
            if (receipts.get(i).isDuplicate()) {
                counters.add(Counter.DUPLICATES, 1);
            } else {
                counters.add(Counter.EVENTS, 1);
                counters.add(Counter.BYTES, events.get(i).event().body().size());
            }
        }
    }

    @Override
    public LocalResponse tooLarge() {
        return (request.format().isBatch() ? PublishBodyParser.batchTooLarge() : PublishBodyParser.eventTooLarge(topic))
                .response();
    }

    @Override
    public LocalResponse overloaded() {
        return PublishResponses.OVERLOADED;
    }

    @Override
    public void onComplete(int status, long endpointNanos) {
        if (status >= 400) {
            counters.add(status < 500 ? Counter.REJECTED : Counter.FAILED, 1);
        }
        if (status == PublishRejection.UNAUTHORIZED) {
            counters.add(Counter.UNVERIFIED, 1);
        }
    }
}
