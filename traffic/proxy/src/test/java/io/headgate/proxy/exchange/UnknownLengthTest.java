package io.headgate.proxy.exchange;

import static io.headgate.proxy.testing.RunningProxy.await;
import static io.headgate.proxy.testing.ScriptedEndpoint.ok;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.spool.SpoolStorage;
import io.headgate.proxy.testing.RawHttp1Connection.Message;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestPressure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests request bodies of unknown length on a route without {@code buffer}. */
@Tag("slow")
final class UnknownLengthTest {
    private static final int MIB = 1 << 20;
    private static final String CHUNKED = "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n";
    private static final String END = "0\r\n\r\n";

    private final SharedResources shared = new SharedResources(SharedResources.BASE_HEAP_BYTES);

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(shared);

    @AutoClose
    private final ScriptedEndpoint endpoint = ScriptedEndpoint.answering(_ -> ok("done"));

    UnknownLengthTest() throws IOException {}

    private void serve() throws IOException {
        proxy.serve(SnapshotBuilder.to(endpoint).bufferingByDefault());
    }

    private static String chunks(String data) {
        var text = new StringBuilder();
        for (int from = 0; from < data.length(); from += 50_000) {
            String part = data.substring(from, Math.min(data.length(), from + 50_000));
            text.append(Integer.toHexString(part.length()))
                    .append("\r\n")
                    .append(part)
                    .append("\r\n");
        }
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0       | NONE   | .       | true
            7       | NONE   | .       | true
            1048576 | NONE   | missing | true
            1048577 | NONE   | missing | false
            6000000 | NONE   | .       | false
            700000  | SHRINK | .       | true
            6000000 | SHRINK | .       | false
            700000  | SHRINK | missing | false
            """)
    void aBodyArrivesWholeAndWithItsLengthIfItIsShortAndHasRoom(
            int length, MemoryPressure pressure, String subdirectory, boolean hasLength, @TempDir Path directory)
            throws Exception {
        var storage = new SpoolStorage(
                directory.resolve(subdirectory),
                16 * MIB,
                32 * MIB,
                TestPressure.set(shared.memory(), pressure),
                ForkJoinPool.commonPool());
        shared.get(SpoolStorage.class, SpoolStorage.OF_REQUESTS, () -> storage);
        serve();
        byte[] bytes = new byte[length];
        new Random(0).nextBytes(bytes);
        String body = new String(bytes, ISO_8859_1);
        String request = CHUNKED + chunks(body) + END;

        try (var client = proxy.connect()) {
            for (int i = 0; i < 2; i++) {
                assertThat(client.send(request).read().body()).isEqualTo("done");
                Message received = endpoint.awaitRequest();
                assertThat(received.body().equals(body)).isTrue();
                assertThat(received.field("content-length").isPresent()).isEqualTo(hasLength);
            }
        }
        await(
                "the budgets",
                () -> storage.memory().reservedBytes(MemoryUse.SPOOLS)
                                + storage.disk().used()
                        == 0);
    }

    @Test
    void aBodyStreamsAfterAPause() throws Exception {
        serve();
        try (var client = proxy.connect()) {
            client.send(CHUNKED.replace("Host:", "Expect: 100-continue\r\nHost:"));
            assertThat(client.readHead()).startsWith("HTTP/1.1 100");
            client.send(chunks("first"));
            await("the attempt", () -> endpoint.accepted() == 1);

            assertThat(client.send(chunks("second") + END).read().body()).isEqualTo("done");
        }
        Message received = endpoint.awaitRequest();
        assertThat(received.field("transfer-encoding")).contains("chunked");
        assertThat(received.body()).startsWith("firstsecond");
    }

    @Test
    void aBodyWithTrailersKeepsItsChunks() throws Exception {
        serve();

        assertThat(proxy.exchange(CHUNKED + chunks("a") + "0\r\nSum: 1\r\n\r\n").body())
                .isEqualTo("done");

        assertThat(endpoint.awaitRequest().field("transfer-encoding")).contains("chunked");
    }

    @Test
    void anHttp2BodyGetsItsLength() throws Exception {
        serve();
        try (var client = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.headers(1, /* end= */ false, RawHttp2Connection.request("POST", "/"));
            client.data(1, /* end= */ true, (byte) 'a');
            assertThat(client.over(1).text()).isEqualTo("done");
        }
        assertThat(endpoint.awaitRequest().field("content-length")).contains("1");
    }
}
