package io.headgate.proxy.quic;

import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static io.headgate.proxy.testing.RunningProxy.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that packets with a third party's source address neither direct a download at it nor stall one. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class AmplificationTest {
    private static final int BODY_BYTES = 1 << 20;

    /** The bystander's packets usually reach another worker than the client's. */
    @AutoClose
    private final RunningProxy proxy = new RunningProxy(4);

    @AutoClose
    private final DatagramChannel inside = open();

    @AutoClose
    private final DatagramChannel outside = open();

    /** Never answers. */
    @AutoClose
    private final DatagramChannel bystander = open();

    private final AtomicLong bytesFromBystander = new AtomicLong();
    private volatile @Nullable SocketAddress client;
    private volatile boolean isEstablished;

    AmplificationTest() throws IOException {}

    private static DatagramChannel open() throws IOException {
        return DatagramChannel.open()
                .setOption(StandardSocketOptions.SO_RCVBUF, 4 << 20)
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    /** The copies of the client's packets that come from the bystander. */
    enum Copies {
        LATE,
        DAMAGED,
        /** The first few overtake their originals, and so look like a migration. */
        EARLY
    }

    private interface Handler {
        void handle(SocketAddress sender, ByteBuffer packet) throws IOException;
    }

    private static void read(DatagramChannel channel, Handler handler) {
        Thread.ofVirtual().start(() -> {
            ByteBuffer packet = ByteBuffer.allocate(2048);
            try {
                while (true) {
                    handler.handle(channel.receive(packet.clear()), packet.flip());
                }
            } catch (IOException _) {
                // The test has ended.
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void aBystanderGetsAtMostThreeTimesTheBytesThatCameFromIt(Copies copies) throws IOException {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("x".repeat(BODY_BYTES))) {
            InetSocketAddress server = quicAddress(proxy.serve(https(endpoint.address())));
            read(outside, (_, packet) -> inside.send(packet, client));
            read(inside, (sender, packet) -> {
                client = sender;
                if (isEstablished && copies == Copies.EARLY && bytesFromBystander.get() < 200) {
                    bytesFromBystander.addAndGet(bystander.send(packet, server));
                }
                outside.send(packet.rewind(), server);
                if (isEstablished && copies != Copies.EARLY) {
                    int last = packet.limit() - 1;
                    packet.put(last, (byte) (packet.get(last) ^ (copies == Copies.DAMAGED ? 1 : 0)));
                    bytesFromBystander.addAndGet(bystander.send(packet.rewind(), server));
                }
            });
            try (var connection = RawHttp3Connection.to((InetSocketAddress) inside.getLocalAddress())) {
                connection.settings();
                isEstablished = true;

                assertThat(connection.get("/").text()).hasSize(BODY_BYTES);
            }
            await("the connection to close", () -> proxy.listenerStats().open() == 0);
        }

        long received = 0;
        ByteBuffer packet = ByteBuffer.allocate(2048);
        for (bystander.configureBlocking(false); bystander.receive(packet.clear()) != null; ) {
            received += packet.position();
        }
        assertThat(bytesFromBystander).hasPositiveValue();
        assertThat(received).isLessThanOrEqualTo(3 * bytesFromBystander.get());
        assertThat(proxy.listenerStats().quicMigrations).isZero();
    }
}
