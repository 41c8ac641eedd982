package io.headgate.grpcjson;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the HTTP/1 handler on in-memory connections with a frozen clock. */
class GrpcPortHttp1HandlerTest {
    private static final int MAX_BODY_BYTES = 10;

    /** Answers a POST with its body when it is told to, and anything else at once. */
    private static final class Connection implements AutoCloseable {
        private final EmbeddedChannel channel = new EmbeddedChannel();
        private final List<Runnable> answers = new ArrayList<>();
        private int over;

        Connection() {
            channel.freezeTime();
            channel.pipeline().addLast("place", new ChannelInboundHandlerAdapter());
            GrpcPortHttp1Handler.addAfter(channel.pipeline().context("place"), this::begin);
        }

        private void begin(GrpcPortExchange exchange) {
            exchange.whenOver(() -> over++);
            if (exchange.head().method().name().equals("POST")) {
                exchange.read(MAX_BODY_BYTES, body -> {
                    ByteBuf copy = body.copy();
                    answers.add(() -> exchange.answer(HttpResponseStatus.OK, copy));
                });
            } else {
                exchange.answer(HttpResponseStatus.OK, text(exchange.head().uri()));
            }
        }

        void receive(String bytes) {
            channel.writeInbound(text(bytes));
        }

        /** What was sent since this was last asked, without dates. */
        String sent() {
            var all = new StringBuilder();
            for (ByteBuf piece = channel.readOutbound(); piece != null; piece = channel.readOutbound()) {
                all.append(piece.toString(StandardCharsets.UTF_8));
                piece.release();
            }
            return all.toString().replaceAll("date: [^\r]*\r\n", "");
        }

        void pass(Duration time) {
            channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
            channel.runScheduledPendingTasks();
        }

        @Override
        public void close() {
            answers.forEach(Runnable::run); // which gives back what they hold
            channel.finishAndReleaseAll();
        }
    }

    private static ByteBuf text(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
    }

    private static String answer(String body) {
        return "HTTP/1.1 200 OK\r\ncontent-length: " + body.length() + "\r\ncontent-type: application/json\r\n\r\n"
                + body;
    }

    @HegelTest(testCases = 100)
    void inWhateverPiecesRequestsComeTheyAreAnsweredOneAfterTheOther(TestCase tc) {
        String requests = "GET /a HTTP/1.1\r\n\r\n"
                + "POST / HTTP/1.1\r\ncontent-length: 3\r\n\r\none"
                + "POST / HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n2\r\nt\n\r\n1\r\no\r\n0\r\n\r\n"
                + "GET /b HTTP/1.1\r\n\r\n";
        try (var connection = new Connection()) {
            for (int at = 0, to; at < requests.length(); at = to) {
                to = tc.draw(integers(at + 1, requests.length()), "to");
                connection.receive(requests.substring(at, to));
            }
            assertThat(connection.sent()).isEqualTo(answer("/a"));
            assertThat(connection.answers).as("the second waits for the first").hasSize(1);
            connection.answers.removeFirst().run();
            connection.channel.runPendingTasks();
            assertThat(connection.sent()).isEqualTo(answer("one"));
            connection.answers.removeFirst().run();
            connection.channel.runPendingTasks();
            assertThat(connection.sent()).isEqualTo(answer("t\no") + answer("/b"));
            assertThat(connection.channel.isOpen()).isTrue();
            assertThat(connection.over).isEqualTo(4);
        }
    }

    @Test
    void aBodyThatIsTooLongIsRefusedAsSoonAsThatIsKnown() {
        for (String request : List.of(
                "POST / HTTP/1.1\r\ncontent-length: 11\r\n\r\n",
                "POST / HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n6\r\n123456\r\n5\r\n12345")) {
            try (var connection = new Connection()) {
                connection.receive(request);
                assertThat(connection.sent())
                        .startsWith("HTTP/1.1 413 Request Entity Too Large\r\n")
                        .contains("connection: close\r\n")
                        .endsWith("(expected: at most 10 bytes)\",\"code\":8}");
                connection.receive("more of it, so that the answer can be read");
                assertThat(connection.channel.isOpen()).isTrue();
                connection.pass(GrpcJsonLimits.PARTING);
                assertThat(connection.channel.isOpen()).isFalse();
            }
        }
    }

    @Test
    void whoWaitsToBeAskedForItsBodyIsAsked() {
        try (var connection = new Connection()) {
            connection.receive("POST / HTTP/1.1\r\ncontent-length: 1\r\nexpect: 100-continue\r\n\r\n");
            assertThat(connection.sent()).isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
        }
    }

    @Test
    void aClientThatGoesEndsWhatIsUnderWay() {
        try (var connection = new Connection()) {
            connection.receive("POST / HTTP/1.1\r\ncontent-length: 0\r\n\r\n");
            assertThat(connection.over).isZero();
            connection.channel.close();
            assertThat(connection.over).isEqualTo(1);
        }
    }

    @Test
    void whoIsSilentInTheMiddleOfARequestIsSentAwaySoonAndBetweenTwoLater() {
        try (var connection = new Connection()) {
            connection.receive("GET /a HTTP/1.1\r\n\r\n");
            connection.pass(GrpcJsonLimits.IDLE.minusNanos(1));
            connection.receive("POST / HTTP/1.1\r\ncontent-length: 1\r\n\r\n");
            connection.pass(GrpcJsonLimits.SILENCE.minusNanos(1));
            assertThat(connection.channel.isOpen()).isTrue();
            connection.pass(Duration.ofNanos(1));
            assertThat(connection.channel.isOpen()).isFalse();
        }
        try (var connection = new Connection()) {
            connection.receive("GET /a");
            connection.pass(GrpcJsonLimits.SILENCE);
            assertThat(connection.channel.isOpen()).isFalse();
        }
        try (var connection = new Connection()) {
            connection.receive("GET /a HTTP/1.1\r\n\r\n");
            connection.pass(GrpcJsonLimits.IDLE);
            assertThat(connection.channel.isOpen()).isFalse();
        }
    }

    @Test
    void whatIsTooLongOrNotHttpAtAllIsABadRequest() {
        for (String request : List.of(
                "GET /" + "x".repeat(GrpcJsonLimits.LINE_BYTES) + " HTTP/1.1\r\n\r\n",
                "GET / HTTP/1.1\r\nx: " + "x".repeat(GrpcJsonLimits.HEAD_BYTES) + "\r\n\r\n",
                "POST / HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\nfour\r\n",
                "\u0016\u0003\u0001\u0002\r\n\r\n")) {
            try (var connection = new Connection()) {
                connection.receive(request);
                assertThat(connection.sent())
                        .startsWith("HTTP/1.1 400 Bad Request\r\n")
                        .contains("connection: close\r\n");
                connection.pass(GrpcJsonLimits.PARTING);
                assertThat(connection.channel.isOpen()).isFalse();
            }
        }
    }

    @Test
    void anAnswerMayTakeItsTime() {
        try (var connection = new Connection()) {
            connection.receive("POST / HTTP/1.1\r\ncontent-length: 0\r\n\r\n");
            connection.pass(Duration.ofDays(1));
            assertThat(connection.channel.isOpen()).isTrue();
        }
    }

    @Test
    void whoWantsNoMoreAnswersIsLeftWithTheLast() {
        for (String head : List.of("GET /a HTTP/1.1\r\nconnection: close\r\n\r\n", "GET /a HTTP/1.0\r\n\r\n")) {
            try (var connection = new Connection()) {
                connection.receive(head);
                assertThat(connection.sent()).startsWith("HTTP/1.1 200 OK\r\n").endsWith("/a");
                assertThat(connection.channel.isOpen()).isFalse();
            }
        }
    }
}
