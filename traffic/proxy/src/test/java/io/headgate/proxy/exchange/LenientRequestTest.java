package io.headgate.proxy.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests that nginx treats specially: bytes above 0x7F in the target, and unusual header names. */
final class LenientRequestTest {
    private static final String RAW = new String("ä€".getBytes(UTF_8), ISO_8859_1);
    private static final String ENCODED = "%C3%A4%E2%82%AC";

    private final RunningProxy proxy = new RunningProxy(1);
    private ScriptedEndpoint endpoint;

    /** Responds with the head of a request, and for a chunked one also with the rest as it arrives. */
    @BeforeEach
    void startEndpoint() throws IOException {
        endpoint = new ScriptedEndpoint((_, wire) -> {
            while (true) {
                String head = wire.readHead();
                wire.send(ScriptedEndpoint.ok(head.contains("chunked") ? head + wire.readHead() : head));
            }
        });
    }

    @AfterEach
    void close() {
        proxy.close();
        endpoint.close();
    }

    private String overHttp2(String path, List<String> headers, List<String> trailers) throws IOException {
        try (var client = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.headers(
                    1, trailers.isEmpty(), RawHttp2Connection.request("POST", path, headers.toArray(String[]::new)));
            if (!trailers.isEmpty()) {
                client.data(1, /* end= */ false, (byte) 'a');
                client.headers(1, /* end= */ true, trailers.toArray(String[]::new));
            }
            return client.over(1).body.toString(ISO_8859_1);
        }
    }

    @Test
    void rawBytesAreEncodedInThePathAndKeptInTheQuery() throws IOException {
        proxy.serve(SnapshotBuilder.to(endpoint));
        String target = "/" + RAW + "/a?q=" + RAW + "?";
        String forwarded = " /" + ENCODED + "/a?q=" + RAW + "? HTTP/1.1";

        assertThat(proxy.get(target).body()).startsWith("GET" + forwarded);
        assertThat(overHttp2(target, List.of(), List.of())).startsWith("POST" + forwarded);
    }

    @Test
    void aPathThatOutgrowsTheRequestLineWhenEncodedIsRejected() throws IOException {
        proxy.serve(SnapshotBuilder.to(endpoint));

        assertThat(proxy.get("/" + RAW.repeat(1_000)).body()).isEqualTo("400 Bad Request: bad-path\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unusualNamesAreDroppedOnlyIfTheListenerIsConfiguredTo(boolean drops) throws IOException {
        SnapshotBuilder configuration = SnapshotBuilder.to(endpoint);
        proxy.serve(drops ? configuration.dropUnderscores() : configuration);
        List<String> headers = List.of("x_role: 1", "x-b3-id: 1", "x.role: 1", "x^role: 1");
        List<String> trailers = List.of("x_sum: 1", "x-sum: 1");

        String http1 = proxy.exchange("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n"
                        + String.join("\r\n", headers) + "\r\n\r\n1\r\na\r\n0\r\n"
                        + String.join("\r\n", trailers) + "\r\n\r\n")
                .body();

        for (String forwarded : List.of(http1, overHttp2("/", headers, trailers))) {
            assertThat(forwarded).contains("x-b3-id: 1", "x-sum: 1");
            for (String name : List.of("x_role", "x.role", "x^role", "x_sum")) {
                assertThat(forwarded.contains(name))
                        .as("%s in %s", name, forwarded)
                        .isEqualTo(!drops);
            }
        }
    }
}
