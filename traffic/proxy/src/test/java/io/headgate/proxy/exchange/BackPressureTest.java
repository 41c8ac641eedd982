package io.headgate.proxy.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks backpressure: a slow peer slows down the other side, so the data buffered in the proxy is bounded for any body
 * size.
 */
class BackPressureTest {
    /** {@code -Dheadgate.test.upload-mebibytes=4096} for a long run. */
    private static final int UPLOAD_MEBIBYTES = Integer.getInteger("headgate.test.upload-mebibytes", 256);

    private static final int MEBIBYTE = 1 << 20;

    /**
     * What the allocator may hold beyond what it held before: for one exchange a write buffer up to its high-water mark
     * of 256 KiB and a read of 128 KiB, and what the allocator keeps around that in whole chunks.
     */
    private static final long BOUND_BYTES = 8L * MEBIBYTE;

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @AutoClose
    private final ExecutorService client = Executors.newVirtualThreadPerTaskExecutor();

    private final AtomicLong sent = new AtomicLong();

    @Test
    void aLargeUploadToASlowEndpointTakesLittleMemory() throws Exception {
        Semaphore mayRead = new Semaphore(0);
        try (ScriptedEndpoint slow = new ScriptedEndpoint((self, wire) -> {
                    self.receiveHead(wire);
                    byte[] into = new byte[64 * 1024];
                    long left = (long) UPLOAD_MEBIBYTES * MEBIBYTE;
                    while (left > 0) {
                        mayRead.acquire();
                        long until = Math.max(0, left - MEBIBYTE);
                        while (left > until) {
                            left -= wire.discard(into);
                        }
                    }
                    wire.send(ScriptedEndpoint.ok("all"));
                });
                RawHttp1Connection upload =
                        proxy.serve(SnapshotBuilder.to(slow)).connect()) {
            long before = directBytes();
            Future<?> sending = client.submit(() -> {
                byte[] block = new byte[64 * 1024];
                upload.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + (long) UPLOAD_MEBIBYTES * MEBIBYTE
                        + "\r\n\r\n");
                while (sent.get() < (long) UPLOAD_MEBIBYTES * MEBIBYTE) {
                    upload.send(block, 0, block.length);
                    sent.addAndGet(block.length);
                }
                return null;
            });
            slow.awaitRequest();
            awaitStall();
            assertThat(sent.get())
                    .as("what a client gets rid of while nobody reads, the kernel's buffers included")
                    .isLessThan(64L * MEBIBYTE);
            long most = directBytes();
            for (int mebibyte = 1; mebibyte <= UPLOAD_MEBIBYTES; mebibyte++) {
                long wanted = (long) mebibyte * MEBIBYTE;
                RunningProxy.await("the client to be ahead", () -> sent.get() >= wanted);
                most = Math.max(most, directBytes());
                mayRead.release();
            }
            assertThat(upload.read().body()).isEqualTo("all");
            sending.get();
            assertThat(most - before).isLessThan(BOUND_BYTES);
        }
    }

    @Test
    void aLargeResponseToASlowClientTakesLittleMemoryAndHoldsTheEndpointBack() throws Exception {
        long size = 256L * MEBIBYTE;
        try (ScriptedEndpoint eager = new ScriptedEndpoint((self, wire) -> {
                    self.receive(wire);
                    byte[] block = new byte[64 * 1024];
                    wire.send("HTTP/1.1 200 OK\r\ncontent-length: " + size + "\r\n\r\n");
                    while (sent.get() < size) {
                        wire.send(block, 0, block.length);
                        sent.addAndGet(block.length);
                    }
                });
                RawHttp1Connection slow = proxy.serve(SnapshotBuilder.to(eager)).connect()) {
            long before = directBytes();
            slow.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n").readHead();
            long received = 0;
            awaitStall();
            long most = directBytes();
            for (int i = 0; i < 64; i++) {
                long read = received;
                RunningProxy.await("the endpoint to be ahead", () -> sent.get() > read);
                most = Math.max(most, directBytes());
                received += slow.read(64 * 1024).length();
            }
            assertThat(most - before).isLessThan(BOUND_BYTES);
            assertThat(sent.get() - received)
                    .as("on its way, the kernel's buffers included")
                    .isLessThan(64L * MEBIBYTE);
            byte[] into = new byte[64 * 1024];
            while (received < size) {
                received += slow.discard(into);
            }
            assertThat(received).isEqualTo(size);
        }
    }

    /** The upload either ends, or is paused because the endpoint does not read it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 64 * MEBIBYTE})
    @Tag("slow")
    void aClientThatUploadsButDoesNotReadTimesOut(int uploadBytes) throws Exception {
        byte[] block = new byte[64 * 1024];
        Duration minute = Duration.ofMinutes(1);
        try (ScriptedEndpoint endless = new ScriptedEndpoint((self, wire) -> {
                    self.receiveHead(wire);
                    wire.send("HTTP/1.1 200 OK\r\ncontent-length: 1000000000000\r\n\r\n");
                    while (true) {
                        wire.send(block, 0, block.length);
                        sent.addAndGet(block.length);
                    }
                });
                RawHttp1Connection stalled = proxy.serve(
                                SnapshotBuilder.to(endless).listenerTimeouts(minute, minute, minute))
                        .connect()) {
            stalled.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + uploadBytes + "\r\n\r\n")
                    .readHead();
            awaitStall();
            // Shortened only now, so that it cannot expire before the response has stalled.
            proxy.serve(SnapshotBuilder.to(endless).listenerTimeouts(minute, minute, Duration.ofMillis(300)));
            Future<?> _ = client.submit(() -> {
                for (int left = uploadBytes; left > 0; left -= block.length) {
                    stalled.send(block, 0, Math.min(left, block.length));
                }
                return null;
            });
            RunningProxy.await("the write timeout", () -> proxy.listenerStats().bodyTimeouts() == 1);
        }
    }

    /** The response is held back either by the stream's window or by the socket. */
    @ParameterizedTest
    @ValueSource(ints = {65_535, 1024 * MEBIBYTE})
    void aSlowHttp2ClientTakesLittleMemoryAndHoldsTheEndpointBack(int windowBytes) throws Exception {
        try (ScriptedEndpoint eager = serveLargeResponse();
                RawHttp2Connection slow = connectHttp2(windowBytes)) {
            long before = directBytes();
            slow.get(1, "/");
            eager.awaitRequest();
            for (int round = 1; round <= 2; round++) {
                int wanted = round * 8 * MEBIBYTE;
                slow.window(1, 8 * MEBIBYTE);
                slow.until(() -> slow.stream(1).body.size() >= wanted);
                awaitStall();
                assertThat(directBytes() - before).isLessThan(BOUND_BYTES);
                assertThat(sent.get() - wanted)
                        .as("in flight, the kernel's buffers included")
                        .isLessThan(64L * MEBIBYTE);
            }
        }
    }

    @Test
    void aSlowHttp2StreamIsResetOnlyWhenItStopsMakingProgress() throws Exception {
        try (ScriptedEndpoint _ = serveLargeResponse();
                RawHttp2Connection slow = connectHttp2(/* windowBytes= */ 1)) {
            slow.get(1, "/");
            RawHttp2Connection.Seen response = slow.stream(1);
            slow.until(() -> response.body.size() == 1);
            for (int hours = 1; hours <= 3; hours++) {
                int received = response.body.size();
                slow.window(1, 1);
                slow.until(() -> response.body.size() > received);
                fireTimersDueIn(Duration.ofHours(hours));
                slow.roundTrip();
                assertThat(response.over()).isFalse();
            }
            fireTimersDueIn(Duration.ofHours(4));
            assertThat(slow.over(1).reset).isEqualTo(Http2Error.CANCEL.code());
        }
    }

    @Test
    void anAbortedHttp1DownloadCountsAsOneConnectionError() throws Exception {
        try (ScriptedEndpoint eager = serveLargeResponse()) {
            for (int aborted = 1; aborted <= 2; aborted++) {
                try (RawHttp1Connection download = proxy.connect()) {
                    download.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n").readHead();
                    awaitStall();
                    download.reset();
                }
                assertThat(connectionErrorsAfterCancellation(eager)).isEqualTo(aborted);
            }
        }
    }

    @Test
    void anAbortedHttp2DownloadCountsAsOneConnectionError() throws Exception {
        try (ScriptedEndpoint eager = serveLargeResponse()) {
            // Closing a socket with unread data resets the connection.
            try (RawHttp2Connection download = connectHttp2(1024 * MEBIBYTE)) {
                download.get(1, "/");
                download.until(() -> download.stream(1).body.size() > 0);
                awaitStall();
            }
            assertThat(connectionErrorsAfterCancellation(eager)).isOne();
        }
    }

    private long connectionErrorsAfterCancellation(ScriptedEndpoint endpoint) {
        RunningProxy.await(
                "the cancellation", () -> proxy.endpointStats(endpoint).inFlight() == 0);
        return proxy.proxy().stats().connectionErrors();
    }

    /** Serves 256 MiB as fast as the proxy reads. Only the body and write timeouts are shorter than a day. */
    private ScriptedEndpoint serveLargeResponse() throws IOException {
        int size = 256 * MEBIBYTE;
        var eager = new ScriptedEndpoint((self, wire) -> {
            self.receive(wire);
            byte[] block = new byte[64 * 1024];
            wire.send("HTTP/1.1 200 OK\r\ncontent-length: " + size + "\r\n\r\n");
            for (int left = size; left > 0; left -= block.length) {
                wire.send(block, 0, block.length);
                sent.addAndGet(block.length);
            }
        });
        Duration day = Duration.ofDays(1);
        proxy.serve(SnapshotBuilder.to(eager)
                .timeout(day)
                .poolTimeouts(new Pool.Timeouts(day, day, day))
                .listenerTimeouts(day, day, Duration.ofMinutes(1)));
        return eager;
    }

    private RawHttp2Connection connectHttp2(int windowBytes) throws IOException {
        RawHttp2Connection wire = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
        wire.sendSettings(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, windowBytes);
        wire.window(0, 1024 * MEBIBYTE);
        return wire;
    }

    private void fireTimersDueIn(Duration time) throws Exception {
        for (ProxyWorker worker : proxy.workerList()) {
            worker.loop()
                    .submit(() -> worker.wheel().advance(System.nanoTime() + time.toNanos()))
                    .get();
        }
    }

    /** Waits until the sender has been stuck for two hundred looks. */
    private void awaitStall() {
        long[] seen = {-1, 0};
        RunningProxy.await("the sender to be held back", () -> {
            long now = sent.get();
            seen[1] = now == seen[0] ? seen[1] + 1 : 0;
            seen[0] = now;
            return seen[1] == 200;
        });
    }

    private static long directBytes() {
        return ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT)
                .metric()
                .usedDirectMemory();
    }
}
