package io.headgate.delivery.send;

import io.headgate.configuration.delivery.SubscriptionConfig;
import io.headgate.configuration.delivery.SubscriptionConfig.Target;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventId;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.trace.Span;
import io.headgate.proxy.trace.TracePlan;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The span of one attempt to deliver an event. It is a child of the span that has published the event, and is sampled
 * if that was. Immutable.
 */
final class DeliverySpan {
    private final TracePlan plan;
    private final TraceContext context;
    private final String state;
    private final Instant start = Instant.now();
    private final long startNanos = System.nanoTime();

    private DeliverySpan(TracePlan plan, TraceContext context, String state) {
        this.plan = plan;
        this.context = context;
        this.state = state;
    }

    /** Starts the span. Returns null if the plan is opt-in and the event was published without a trace. */
    static @Nullable DeliverySpan start(TracePlan plan, Event event) {
        var context = new TraceContext();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        if (context.join(header(event, Event.TRACEPARENT))) {
            context.startSpan(random.nextLong(), context.isSampled());
            return new DeliverySpan(plan, context, header(event, Event.TRACESTATE));
        }
        if (plan.isOptIn()) {
            return null;
        }
        context.startTrace(random.nextLong(), random.nextLong());
        context.startSpan(random.nextLong(), random.nextDouble() < plan.sample());
        return new DeliverySpan(plan, context, /* state= */ "");
    }

    private static String header(Event event, String name) {
        for (Event.Header header : event.headers()) {
            if (header.name().equals(name)) {
                return header.value();
            }
        }
        return "";
    }

    WebhookRequest propagate(WebhookRequest request) {
        return request.inTrace(context.traceparent(), state);
    }

    /** Exports the span. It has neither the subscriber's path nor its response, which may contain secrets. */
    void end(SubscriptionConfig subscription, EventId id, AttemptResult result) {
        if (!context.isSampled() || !result.wasSent()) {
            return;
        }
        Map<String, Object> attributes = new HashMap<>();
        attributes.put("http.request.method", "POST");
        attributes.put("messaging.system", "headgate");
        attributes.put("messaging.operation.name", "deliver");
        attributes.put("messaging.destination.name", subscription.topic());
        attributes.put("messaging.destination.subscription.name", subscription.name());
        attributes.put("messaging.message.id", id.toString());
        switch (subscription.target()) {
            case Target.Pool(var pool, var _) -> attributes.put("headgate.pool", pool);
            case Target.Url(var url) -> attributes.put("server.address", String.valueOf(url.getHost()));
        }
        String error = null;
        if (result.status() > 0) {
            attributes.put("http.response.status_code", (long) result.status());
        }
        if (!result.isSuccess()) {
            attributes.put("error.type", result.status() > 0 ? Integer.toString(result.status()) : "no-response");
            error = result.status() > 0 ? "" : result.detail();
        }
        plan.sink()
                .accept(new Span(
                        context.traceIdHigh(),
                        context.traceIdLow(),
                        context.spanId(),
                        context.parentSpanId(),
                        state.isEmpty() ? null : state,
                        "deliver " + subscription.topic(),
                        ChronoUnit.NANOS.between(Instant.EPOCH, start),
                        System.nanoTime() - startNanos,
                        attributes,
                        error));
    }
}
