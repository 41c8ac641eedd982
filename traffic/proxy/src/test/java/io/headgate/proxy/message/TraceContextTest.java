package io.headgate.proxy.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TraceContextTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String SPAN = "00f067aa0ba902b7";
    private static final String IDS = TRACE + "-" + SPAN;

    private final TraceContext context = new TraceContext();

    @ParameterizedTest
    @CsvSource({"00,00,false,00", "00,01,true,01", "00,02,true,03", "00,ff,false,02", "cc,01-later-field,true,01"})
    void aValidParentIsJoinedWithOnlyTheKnownFlags(String version, String flags, boolean isSampled, String sent) {
        assertThat(context.join(version + "-" + IDS + "-" + flags)).isTrue();
        assertThat(context.parentSpanId()).isEqualTo(0x00f067aa0ba902b7L);

        context.startSpan(0xabcL, isSampled);

        assertThat(context.traceparent()).isEqualTo("00-" + TRACE + "-0000000000000abc-" + sent);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00-" + IDS,
                "00-" + IDS + "-1",
                "00-" + IDS + "-01-more",
                "00-" + IDS + "-0g",
                "ff-" + IDS + "-01",
                "cc-" + IDS + "-01.more",
                "00_" + IDS + "-01",
                "00-4BF92F3577B34DA6A3CE929D0E0E4736-" + SPAN + "-01",
                "00-00000000000000000000000000000000-" + SPAN + "-01",
                "00-" + TRACE + "-0000000000000000-01"
            })
    void anInvalidParentIsNotJoined(String value) {
        assertThat(context.join(value)).isFalse();
    }

    @Test
    void noIdIsZero() {
        context.startTrace(0, 0);
        context.startSpan(0, /* isSampled= */ true);

        assertThat(new TraceContext().join(context.traceparent())).isTrue();
    }

    @Test
    void aNewTraceReplacesBothHeadersOfAHead() {
        var head = new ByteSink(0);
        head.put("GET / HTTP/1.1\r\nTraceParent: x\r\nhost: a\r\ntracestate: b=1\r\n\r\n");
        context.startTrace(1, 2);
        context.startSpan(3, /* isSampled= */ true);

        assertThat(context.applyTo(head, 4).asLatin1())
                .isEqualTo("GET / HTTP/1.1\r\nhost: a\r\n"
                        + "traceparent: 00-00000000000000010000000000000002-0000000000000004-01\r\n\r\n");
    }
}
