package io.headgate.proxy.http3;

import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static io.headgate.proxy.testing.RunningProxy.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.TcpEndpoint;
import io.headgate.proxy.testing.TestPressure;
import io.headgate.proxy.upstream.Pool;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http3.Http3ErrorCode;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
final class Http3SheddingTest extends Http3TestBase {
    private static final int INITIAL_WINDOW_SIZE = 4;

    private final NodeMemory memory = proxy.proxy().memory();

    Http3SheddingTest() throws IOException {}

    private static void beginUpload(RawHttp3Connection client) {
        client.open()
                .headers(/* end= */ false, RawHttp2Connection.request("PUT", "/hold", "content-length: 100000000"));
    }

    @ParameterizedTest
    @CsvSource({"SHRINK, 196608", "NARROW, 0"})
    void anUploadReservesAllThatItsWindowCanGrow(MemoryPressure pressure, long growthBytes) throws IOException {
        TestPressure.set(memory, pressure);
        RawHttp3Connection client = connect();
        beginUpload(client);
        await("the upload", () -> memory.reservedBytes(MemoryUse.UPLOADS) > 0);
        assertServes(client);
        assertThat(memory.reservedBytes(MemoryUse.QUIC_WINDOWS)).isEqualTo(growthBytes);

        client.close();
        TestPressure.set(memory, MemoryPressure.NONE);
        await("the reservations", () -> memory.reservedBytes() == 0);
    }

    @Test
    @Tag("slow")
    void aSlowUploadIsClosedForExcessiveLoad() throws IOException {
        RawHttp3Connection client = connect();
        beginUpload(client);
        await("the upload", () -> memory.reservedBytes(MemoryUse.UPLOADS) > 0);
        TestPressure.set(memory, MemoryPressure.CLOSE);
        assertThat(client.awaitClose()).isEqualTo(Http3ErrorCode.H3_EXCESSIVE_LOAD.code());
    }

    @Test
    @Tag("slow")
    void anIdleConnectionGetsGoAwayBeforeItIsClosed() throws IOException {
        RawHttp3Connection client = connect();
        assertServes(client);

        TestPressure.set(memory, MemoryPressure.SLOW);

        assertThat(client.awaitClose()).isEqualTo(Http3ErrorCode.H3_NO_ERROR.code());
        assertThat(client.goAways()).containsExactly(4L);
    }

    /** Each idle connection that is closed marks three seconds, after which the reader's would be closed too. */
    @Test
    @Tag("slow")
    void aSlowReaderIsNotIdleWhileItReadsTheAcknowledgedEndOfItsResponse() throws Exception {
        int windowBytes = 64 << 10;
        int bodyBytes = windowBytes + windowBytes / 8;
        TestPressure.set(memory, MemoryPressure.SLOW);
        RawHttp3Connection reader = connect(new RawHttp3Connection.Options().streamWindow(windowBytes));
        RawHttp3Connection.Stream download = reader.open();
        download.reading(false);
        download.headers(/* end= */ true, RawHttp2Connection.request("GET", "/bytes/" + bodyBytes));
        awaitClosingOfAnIdleConnection();
        awaitClosingOfAnIdleConnection();
        download.readUntil(windowBytes / 2);
        await("the rest to be sent", () -> memory.reservedBytes(MemoryUse.QUEUES) == 0);

        awaitClosingOfAnIdleConnection();

        assertThat(download.isOver()).isFalse();
        assertThat(download.reading(true).awaitComplete().body()).hasSize(bodyBytes);
    }

    @Test
    @Tag("exhaustive")
    void aDrainLetsASlowReaderReadTheAcknowledgedEndOfItsResponse() throws Exception {
        int windowBytes = 64 << 10;
        int bodyBytes = windowBytes + windowBytes / 8;
        RawHttp3Connection reader = connect(new RawHttp3Connection.Options().streamWindow(windowBytes));
        RawHttp3Connection.Stream download = reader.open();
        download.reading(false);
        download.headers(/* end= */ true, RawHttp2Connection.request("GET", "/bytes/" + bodyBytes));
        await("the rest to be queued", () -> memory.reservedBytes(MemoryUse.QUEUES) > 0);
        proxy.proxy().beginDrain();
        await("the final GOAWAY", () -> reader.goAways().size() == 2);
        download.readUntil(windowBytes / 2);
        await("the rest to be sent", () -> memory.reservedBytes(MemoryUse.QUEUES) == 0);

        assertThat(proxy.proxy().awaitDrained(Duration.ofSeconds(1))).isFalse();

        assertThat(download.reading(true).awaitComplete().body()).hasSize(bodyBytes);
        assertThat(reader.awaitClose()).isEqualTo(Http3ErrorCode.H3_NO_ERROR.code());
    }

    private void awaitClosingOfAnIdleConnection() throws IOException {
        try (var idle = RawHttp3Connection.to(quicAddress(proxy))) {
            assertServes(idle);
            idle.awaitClose();
        }
    }

    @Test
    @Tag("slow")
    void aWindowThatHasGrownOnAFastEndpointStaysWithinItsReservation() throws Exception {
        int fastBytes = 12 << 20;
        TestPressure.set(memory, MemoryPressure.SHRINK);
        try (var slowing = new TcpEndpoint()) {
            proxy.serve(https(slowing.address()).protocol(Pool.Protocol.HTTP2));
            try (var client = RawHttp3Connection.to(quicAddress(proxy))) {
                RawHttp3Connection.Stream upload =
                        client.open().headers(/* end= */ false, RawHttp2Connection.request("PUT", "/"));
                upload.data(/* end= */ false, new byte[fastBytes]);
                ChannelFuture excess = upload.data(/* end= */ false, new byte[1 << 20]);
                try (var wire = RawHttp2Connection.server(slowing.take(), INITIAL_WINDOW_SIZE, fastBytes)) {
                    wire.window(0, fastBytes);
                    wire.until(() -> wire.stream(1).body.size() == fastBytes);
                    // These round trips give the client time to use any credit that it has.
                    for (int i = 0; i < 50; i++) {
                        assertThat(client.get("/%zz").awaitComplete().status()).isEqualTo(400);
                    }
                    assertThat(excess.isDone()).isFalse();
                }
            }
        }
    }
}
