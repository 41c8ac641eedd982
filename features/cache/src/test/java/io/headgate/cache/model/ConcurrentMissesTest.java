package io.headgate.cache.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.filter.CacheTestbed;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.Await;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ConcurrentMissesTest {
    private static final int CLIENTS = 1_000;
    private static final int WORKERS = 32;

    /** The larger body is one that clients join while it arrives. */
    @ParameterizedTest
    @ValueSource(ints = {1 << 10, 100 << 10})
    void aThousandConcurrentMissesCauseOneFetch(int length) throws Exception {
        String body = "0123456789abcdef".repeat(length / 16);
        var fetches = new AtomicInteger();
        var mayRespond = new CountDownLatch(1);
        var clients = new ArrayList<ModelConnection>();
        try (var origin = StubBackend.start(_ -> {
                    fetches.incrementAndGet();
                    mayRespond.await();
                    return Reply.of(200, body).header("cache-control", "max-age=60");
                });
                var testbed = new CacheTestbed(WORKERS, /* memoryBytes= */ 8 << 20, IoTransport.AUTO)) {
            testbed.serve("""
                    pools:
                      app: { endpoints: ["127.0.0.1:%d"] }
                    hosts:
                      localhost:
                        routes:
                          - { name: all, pool: app, cache: { lock-timeout: 1m } }
                    """.formatted(origin.port()));
            while (clients.size() < CLIENTS) {
                clients.add(new ModelHttp1Connection(new Socket(InetAddress.getLoopbackAddress(), testbed.port)));
            }

            for (ModelConnection client : clients) {
                client.send(List.of(new ModelHead("GET /popular HTTP/1.1", Map.of("host", "localhost"))));
            }
            Await.until("all requests have arrived", () -> openRequests(testbed) == CLIENTS);
            mayRespond.countDown();

            for (ModelConnection client : clients) {
                assertThat(client.readHead().status()).isEqualTo(200);
                assertThat(client.readWholeBody()).asString(ISO_8859_1).isEqualTo(body);
            }
            assertThat(fetches).hasValue(1);
        } finally {
            for (ModelConnection client : clients) {
                client.close();
            }
        }
    }

    private static long openRequests(CacheTestbed testbed) {
        return Arrays.stream(testbed.proxy
                        .statsWithOpenRequests()
                        .route("localhost", "all")
                        .openBuckets())
                .sum();
    }
}
