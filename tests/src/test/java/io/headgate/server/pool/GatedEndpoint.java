package io.headgate.server.pool;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A keep-alive HTTP endpoint that holds each response until the test releases it. Thread-safe. */
final class GatedEndpoint implements AutoCloseable {
    private final Semaphore mayRespond = new Semaphore(0);
    private final BlockingQueue<String> arrivals = new LinkedBlockingQueue<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger peak = new AtomicInteger();
    private final StubEndpoint server;

    GatedEndpoint() throws IOException {
        server = StubEndpoint.tcp(this::serve);
    }

    private void serve(InputStream in, OutputStream out) throws IOException, InterruptedException {
        while (true) {
            String head = StubEndpoint.readHead(in);
            peak.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            arrivals.add(head);
            mayRespond.acquire();
            inFlight.decrementAndGet();
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(ISO_8859_1));
        }
    }

    String address() {
        return server.address;
    }

    void release(int responses) {
        mayRespond.release(responses);
    }

    /** Waits for the next request in the order of arrival, and checks its path. */
    void expect(String path) throws InterruptedException {
        assertThat(arrivals.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).startsWith("GET " + path + " ");
    }

    void awaitInFlight(int requests) throws Exception {
        Await.until(() -> requests + " requests in flight, not " + inFlight, () -> inFlight.get() == requests);
    }

    int peakInFlight() {
        return peak.get();
    }

    @Override
    public void close() throws IOException {
        server.close();
        release(inFlight.get());
    }
}
