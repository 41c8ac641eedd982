package io.headgate.tracing.otlp;

import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.Span;
import java.util.Map;
import java.util.Set;

/**
 * An {@code ExportTraceServiceRequest} that is encoded as spans are added. Confined to one thread until {@link
 * #finish}, and read-only afterwards.
 */
public final class SpanBatch {
    // The field numbers of the request, ResourceSpans, Resource, ScopeSpans and InstrumentationScope.
    private static final int RESOURCE_SPANS = 1;
    private static final int RESOURCE = 1;
    private static final int SCOPE_SPANS = 2;
    private static final int RESOURCE_ATTRIBUTES = 1;
    private static final int SCOPE = 1;
    private static final int SCOPE_NAME = 1;

    private final ProtobufOutput out;
    private final SpanWriter writer;
    private final RequestSpans requests;
    private final int resourceSpans;
    private final int scopeSpans;
    private int spans;

    /**
     * @param buffer is overwritten, and replaced if it is too small
     * @param knownMethods the methods that spans report by name
     */
    public SpanBatch(byte[] buffer, Map<String, String> resource, Set<String> knownMethods) {
        out = new ProtobufOutput(buffer);
        writer = new SpanWriter(out);
        requests = new RequestSpans(out, writer, knownMethods);
        resourceSpans = out.begin(RESOURCE_SPANS);
        int attributes = out.begin(RESOURCE);
        resource.forEach((key, value) -> writer.keyValue(RESOURCE_ATTRIBUTES, key, value));
        out.end(attributes);
        scopeSpans = out.begin(SCOPE_SPANS);
        int scope = out.begin(SCOPE);
        out.text(SCOPE_NAME, "io.headgate");
        out.end(scope);
    }

    /** Returns the number of spans that a request has. */
    public static int spansOf(RequestTrace request) {
        return 1 + request.steps().size();
    }

    public void add(RequestTrace request) {
        spans += spansOf(request);
        requests.write(request);
    }

    public void add(Span span) {
        spans++;
        writer.begin(span.traceIdHigh(), span.traceIdLow(), span.spanId(), span.parentSpanId(), span.traceState());
        // Its parent is a request that some node of the fleet has served, or that of a publisher.
        writer.kind(SpanWriter.CLIENT, /* hasRemoteParent= */ span.parentSpanId() != 0);
        writer.name(span.name());
        writer.times(span.startEpochNanos(), span.startEpochNanos() + span.durationNanos());
        span.attributes().forEach(writer::put);
        if (span.error() != null) {
            writer.error(span.error());
        }
        writer.end();
    }

    /** Completes the message. */
    public void finish() {
        out.end(scopeSpans);
        out.end(resourceSpans);
    }

    public int spans() {
        return spans;
    }

    /** Returns the array whose first {@link #sizeBytes} bytes are the message. */
    public byte[] buffer() {
        return out.buffer();
    }

    public int sizeBytes() {
        return out.size();
    }
}
