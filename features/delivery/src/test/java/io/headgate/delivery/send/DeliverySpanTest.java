package io.headgate.delivery.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.delivery.model.Event;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.Span;
import io.headgate.proxy.trace.TracePlan;
import io.headgate.proxy.trace.TraceSink;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class DeliverySpanTest {
    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-";

    @AutoClose
    private final SendFixture fixture = new SendFixture();

    @AutoClose
    private final StubSubscriber subscriber = new StubSubscriber();

    private final List<Span> spans = new CopyOnWriteArrayList<>();

    DeliverySpanTest() throws Exception {}

    private void trace(double sample, boolean isOptIn) {
        var sink = new TraceSink() {
            @Override
            public void accept(RequestTrace request) {
                throw new AssertionError(request);
            }

            @Override
            public void accept(Span span) {
                spans.add(span);
            }
        };
        fixture.proxy.traceBy(new TracePlan(sink, sample, isOptIn, /* restarts= */ false, CidrSet.NONE));
    }

    private void publishedWith(String flags) {
        var headers = List.of(
                new Event.Header(Event.TRACEPARENT, TRACE + "00000000000000aa-" + flags),
                new Event.Header(Event.TRACESTATE, "a=1"));
        fixture.event = new Event("", "", "", "", headers, fixture.event.body());
    }

    private StubSubscriber.Request deliver() throws Exception {
        fixture.send(subscriber.url() + "secret-path");
        return subscriber.take();
    }

    @Test
    void eachAttemptIsAChildOfThePublishingSpan() throws Exception {
        trace(0, /* isOptIn= */ false);
        publishedWith("01");
        subscriber.responds("HTTP/1.1 503 Busy\r\nContent-Length: 11\r\n\r\nsecret-body");
        StubSubscriber.Request first = deliver();
        subscriber.responds(StubSubscriber.OK);
        StubSubscriber.Request second = deliver();

        assertThat(spans).extracting(Span::parentSpanId).containsExactly(0xaaL, 0xaaL);
        assertThat(spans)
                .extracting(span -> TRACE + HexFormat.of().toHexDigits(span.spanId()) + "-01")
                .containsExactly(first.header("traceparent"), second.header("traceparent"))
                .doesNotHaveDuplicates();
        assertThat(first.header("tracestate")).isEqualTo("a=1");
        assertThat(spans.getFirst().attributes())
                .containsEntry("error.type", "503")
                .containsEntry("messaging.destination.subscription.name", "billing");
        assertThat(spans).extracting(Span::error).containsExactly("", null);
        assertThat(spans.toString()).doesNotContain("secret");
    }

    @Test
    void anUnsampledEventStaysUnsampled() throws Exception {
        trace(1, /* isOptIn= */ false);
        publishedWith("00");

        assertThat(deliver().header("traceparent")).startsWith(TRACE).endsWith("-00");
        assertThat(spans).isEmpty();
    }

    @Test
    void anEventWithoutATraceStartsOneUnlessTracingIsOptIn() throws Exception {
        trace(1, /* isOptIn= */ true);
        assertThat(deliver().header("traceparent")).isEmpty();

        trace(1, /* isOptIn= */ false);
        assertThat(deliver().header("traceparent")).endsWith("-01");
        assertThat(spans).extracting(Span::parentSpanId).containsExactly(0L);
    }

    @Test
    void withoutTracingASubscriberGetsNoContext() throws Exception {
        publishedWith("01");

        assertThat(deliver().headers()).doesNotContainKeys("traceparent", "tracestate");
    }
}
