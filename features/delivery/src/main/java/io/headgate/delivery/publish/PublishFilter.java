package io.headgate.delivery.publish;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.configuration.delivery.TopicConfig;
import io.headgate.configuration.filter.publish.PublishConfig;
import io.headgate.configuration.filter.publish.PublishFilterType.Counter;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.TopicLog;
import io.headgate.http.RequestMethod;
import io.headgate.http.RequestPath;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.TraceContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The filter of one publish route. It checks a request's head, and leaves the body to a {@link PublishHandler}.
 *
 * @param topics those of {@code settings}, by name
 * @param verifier null if requests need no signature
 */
record PublishFilter(
        PublishConfig settings,
        Map<String, TopicConfig> topics,
        @Nullable WebhookVerifier verifier,
        Function<String, CompletableFuture<TopicLog>> logs)
        implements HttpFilter {

    @Override
    public FilterResult onRequest(FilterContext context) {
        if (context.head().method() != RequestMethod.POST) {
            return reject(context, PublishResponses.NOT_POST);
        }
        String name = settings.isByPath()
                ? lastSegment(context.path())
                : settings.topics().getFirst();
        TopicConfig topic = topics.get(name);
        if (topic == null) {
            return reject(context, PublishResponses.unknownTopic(name));
        }
        PublishHandler handler;
        try {
            handler = handler(context, topic);
        } catch (PublishRejection e) {
            return reject(context, e.response());
        }
        int maxBytes = handler.request().format().isBatch() ? PublishLimits.MAX_BATCH_BYTES : topic.maxEventBytes();
        return new FilterResult.ReadBody(handler, maxBytes, /* listener= */ handler);
    }

    private PublishHandler handler(FilterContext context, TopicConfig topic) throws PublishRejection {
        WebhookVerifier webhooks = verifier;
        if (webhooks == null) {
            var request = PublishRequest.read(context.head(), context.headerEdits());
            return new PublishHandler(
                    request,
                    topic,
                    body -> PublishBodyParser.parse(request, topic, body),
                    logs,
                    context.counters(),
                    traceHeaders(context));
        }
        var webhook = SignedWebhook.read(webhooks.settings().provider(), context.head());
        var request = PublishRequest.readWebhook(context.head(), context.headerEdits());
        return new PublishHandler(
                request,
                topic,
                body -> List.of(webhooks.accept(webhook, request, topic, body)),
                logs,
                context.counters(),
                traceHeaders(context));
    }

    private static List<Event.Header> traceHeaders(FilterContext context) {
        TraceContext trace = context.traceContext();
        if (trace == null) {
            return List.of();
        }
        var parent = new Event.Header(Event.TRACEPARENT, trace.traceparent());
        String state = trace.state(context.head());
        return state == null ? List.of(parent) : List.of(parent, new Event.Header(Event.TRACESTATE, state));
    }

    private static String lastSegment(RequestPath path) {
        byte[] bytes = path.comparedOctets();
        int from = path.comparedTo();
        while (from > path.comparedFrom() && bytes[from - 1] != '/') {
            from--;
        }
        return new String(bytes, from, path.comparedTo() - from, ISO_8859_1);
    }

    private static FilterResult reject(FilterContext context, LocalResponse response) {
        context.count(Counter.REJECTED);
        if (response.status() == PublishRejection.UNAUTHORIZED) {
            context.count(Counter.UNVERIFIED);
        }
        return new FilterResult.Respond(response);
    }
}
