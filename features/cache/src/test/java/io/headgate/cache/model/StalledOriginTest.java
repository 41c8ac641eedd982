package io.headgate.cache.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.filter.CacheTestbed;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An endpoint that goes silent within a body, in a pool that has no read timeout. */
@Tag("slow")
class StalledOriginTest {
    private static final ModelHead REQUEST = new ModelHead("GET /file HTTP/1.1", Map.of("host", "localhost"));

    private final ServerSocket origin = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final CacheTestbed testbed =
            new CacheTestbed(/* workers= */ 1, /* memoryBytes= */ 8 << 20, IoTransport.AUTO);

    StalledOriginTest() throws IOException {
        origin.setSoTimeout((int) Await.LIMIT.toMillis());
        testbed.serve("""
                pools:
                  app: { endpoints: ["127.0.0.1:%d"] }
                hosts:
                  localhost:
                    routes:
                      - { pool: app, cache: { lock-timeout: 1s } }
                """.formatted(origin.getLocalPort()));
    }

    @AfterEach
    void close() throws IOException {
        testbed.close();
        origin.close();
    }

    /** Requests would join the larger body, and wait for the end of the smaller one. */
    @ParameterizedTest
    @ValueSource(ints = {1 << 10, 100 << 10})
    void laterRequestsFetchForThemselvesAndTheFirstClientKeepsItsResponse(int length) throws Exception {
        try (ModelConnection first = request();
                Socket stalled = acceptAndSendHead(length)) {
            first.readHead();
            Await.until("the fill has ended", () -> testbed.cache.stats().fills() == 0);

            try (ModelConnection second = request();
                    Socket healthy = acceptAndSendHead(length)) {
                healthy.getOutputStream().write(new byte[length]);
                second.readHead();
                assertThat(second.readWholeBody()).hasSize(length);
            }

            stalled.getOutputStream().write(new byte[length]);
            assertThat(first.readWholeBody()).hasSize(length);
        }
    }

    @Test
    @Tag("exhaustive")
    void aFetchWithoutReadersIsCancelled() throws Exception {
        ModelConnection client = request();
        try (Socket stalled = acceptAndSendHead(100 << 10)) {
            client.readHead();
            client.close();

            stalled.setSoTimeout(120_000);
            assertThat(stalled.getInputStream().read()).isEqualTo(-1);
            Await.until("the body is freed", () -> testbed.cache.stats().memoryBytes() == 0);
        }
    }

    private ModelConnection request() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), testbed.port);
        socket.setSoTimeout((int) Await.LIMIT.toMillis());
        // A FIN would only half-close the connection.
        socket.setSoLinger(true, 0);
        var client = new ModelHttp1Connection(socket);
        client.send(List.of(REQUEST));
        return client;
    }

    private Socket acceptAndSendHead(int length) throws IOException {
        Socket fetch = origin.accept();
        ModelHead.read(fetch.getInputStream());
        var headers = Map.of("cache-control", "max-age=60", "content-length", Integer.toString(length));
        fetch.getOutputStream().write(new ModelHead("HTTP/1.1 200 OK", headers).toHttp1());
        return fetch;
    }
}
