package io.headgate.proxy.quic;

import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static io.headgate.proxy.testing.RunningProxy.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.testkit.Await;
import io.headgate.testkit.UdpForwarder;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Records a client's packets to one proxy, and sends them to another, as a layer 4 load balancer may. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class ForeignPacketsTest {
    @AutoClose
    private final RunningProxy first = RunningProxy.withExactly(1);

    @AutoClose
    private final RunningProxy other = RunningProxy.withExactly(1);

    @AutoClose
    private final ScriptedEndpoint endpoint = ScriptedEndpoint.echoingHeads();

    @AutoClose
    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    private final List<byte[]> recorded = new CopyOnWriteArrayList<>();

    ForeignPacketsTest() throws IOException {
        // With so few connections, every client gets a Retry packet.
        first.serve(https(endpoint.address()).maxConnections(3));
        other.serve(https(endpoint.address()));
        socket.setSoTimeout((int) Await.LIMIT.toMillis());
        try (var gateway = new UdpForwarder(quicAddress(first))) {
            gateway.observeClients(packet -> {
                var bytes = new byte[packet.remaining()];
                packet.get(bytes);
                recorded.add(bytes);
            });
            try (var client = RawHttp3Connection.to(gateway.address())) {
                assertThat(client.get("/").awaitComplete().status()).isEqualTo(200);
            }
            await("the connection to close", () -> first.listenerStats().open() == 0);
        }
    }

    private void send(RunningProxy to, byte[] packet) throws IOException {
        socket.send(new DatagramPacket(packet, packet.length, quicAddress(to)));
    }

    private byte[] receive() throws IOException {
        var packet = new DatagramPacket(new byte[2048], 2048);
        socket.receive(packet);
        return Arrays.copyOf(packet.getData(), packet.getLength());
    }

    private static boolean isLong(byte[] packet) {
        return (packet[0] & LongHeader.FORM_BIT) != 0;
    }

    private static LongHeader header(byte[] packet) {
        return requireNonNull(LongHeader.read(Unpooled.wrappedBuffer(packet)));
    }

    @Test
    void theRetryTokenOfAnotherServerOpensNoConnection() throws Exception {
        byte[] initial = recorded.stream()
                .filter(packet -> isLong(packet) && header(packet).token().length > 0)
                .findFirst()
                .orElseThrow();

        send(other, initial);
        byte[] retry = receive();
        assertThat(retry[0] & 0xf0).as("the type of a Retry packet").isEqualTo(0xf0);

        // Nor is the token valid with the connection ID that this server has now issued.
        byte[] id = header(retry).source();
        System.arraycopy(id, 0, initial, LongHeader.DESTINATION_LENGTH_AT + 1, id.length);
        send(other, initial);
        assertThat(receive()).isEqualTo(new InitialPackets().close(header(initial), InitialPackets.INVALID_TOKEN));
        assertThat(other.listenerStats().http3Connections).isZero();
    }

    @Test
    void onlyAServerWithTheKeyOfAConnectionResetsIt() throws Exception {
        byte[] packet =
                recorded.stream().filter(each -> !isLong(each)).findFirst().orElseThrow();

        // A packet of an unknown version always gets a reply. It is the first only if the packet before it got none.
        byte[] unknownVersion = recorded.getFirst();
        unknownVersion[1] = 0x0a;
        send(other, packet);
        send(other, unknownVersion);
        assertThat(receive()).isEqualTo(InitialPackets.versionNegotiation(header(unknownVersion)));

        send(first, packet);
        var ids = new ConnectionIds(first.proxy().quicKey());
        assertThat(receive()).endsWith(ids.resetToken(ByteBuffer.wrap(packet, 1, ConnectionIds.ID_BYTES)));
    }
}
