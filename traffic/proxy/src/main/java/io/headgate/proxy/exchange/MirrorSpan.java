package io.headgate.proxy.exchange;

import io.headgate.proxy.filter.MirrorOutcome;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.trace.Span;
import io.headgate.proxy.trace.TracePlan;
import io.headgate.proxy.trace.TraceSink;
import io.headgate.proxy.worker.ProxyWorker;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The span of a sampled request's copy, which may outlast the request. It sets the mirror's own spans apart. */
record MirrorSpan(
        TraceSink sink, long traceIdHigh, long traceIdLow, long parentId, long id, Instant start, long startNanos) {
    /** Returns null unless the request is sampled. */
    static @Nullable MirrorSpan start(ProxyWorker worker, @Nullable TraceContext request) {
        TracePlan plan = worker.tracePlan();
        if (plan == null || request == null || !request.isSampled()) {
            return null;
        }
        return new MirrorSpan(
                plan.sink(),
                request.traceIdHigh(),
                request.traceIdLow(),
                request.spanId(),
                TraceContext.validId(worker.random()),
                Instant.now(),
                System.nanoTime());
    }

    /** Returns the head for the mirror, which names this span wherever {@code head} names the request's. */
    ByteSink propagate(TraceContext request, ByteSink head) {
        return request.indexOfSpanId(head.bytes(), head.length()) < 0 ? head : request.applyTo(head, id);
    }

    void end(String pool, MirrorOutcome outcome) {
        sink.accept(new Span(
                traceIdHigh,
                traceIdLow,
                id,
                parentId,
                /* traceState= */ null,
                "mirror " + pool,
                ChronoUnit.NANOS.between(Instant.EPOCH, start),
                System.nanoTime() - startNanos,
                Map.of("headgate.pool", pool, "headgate.mirror", outcome.name().toLowerCase(Locale.ROOT)),
                /* error= */ null));
    }
}
