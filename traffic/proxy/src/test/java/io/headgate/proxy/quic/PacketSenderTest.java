package io.headgate.proxy.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.l4.UdpSockets;
import io.headgate.proxy.stats.DropReason;
import io.netty.buffer.Unpooled;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class PacketSenderTest {
    @AutoClose
    private final DatagramSocket first = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    @AutoClose
    private final DatagramSocket second = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    private final InetSocketAddress toFirst = (InetSocketAddress) first.getLocalSocketAddress();
    private final InetSocketAddress toSecond = (InetSocketAddress) second.getLocalSocketAddress();
    private final List<String> drops = new ArrayList<>();
    private final Socket socket;
    private final PacketSender sender;

    PacketSenderTest() throws IOException {
        Epoll.ensureAvailability();
        socket = UdpSockets.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), /* isIpv4Only= */ true);
        sender = new PacketSender(socket, (reason, count) -> drops.add(count + " " + reason));
    }

    @AfterEach
    void close() throws IOException {
        sender.close();
        socket.close();
    }

    private static byte[] packet(int number, int length) {
        var bytes = new byte[length];
        Arrays.fill(bytes, (byte) number);
        return bytes;
    }

    private void add(InetSocketAddress to, int... lengths) {
        for (int i = 0; i < lengths.length; i++) {
            sender.add(Unpooled.wrappedBuffer(packet(i, lengths[i])), to, /* from= */ null);
        }
    }

    private static void assertReceives(DatagramSocket receiver, int... lengths) throws IOException {
        receiver.setSoTimeout(20_000);
        for (int i = 0; i < lengths.length; i++) {
            var datagram = new DatagramPacket(new byte[2048], 2048);
            receiver.receive(datagram);
            assertThat(Arrays.copyOf(datagram.getData(), datagram.getLength())).isEqualTo(packet(i, lengths[i]));
        }
    }

    @Test
    void packetsOfAnySizeKeepTheirBoundariesAndTheirRecipient() throws IOException {
        int[] lengths = {1200, 1200, 300, 300, 1200, 1232, 1232, 40, 1232};

        add(toFirst, lengths);
        add(toSecond, 1232, 1232);
        sender.flush();

        assertReceives(first, lengths);
        assertReceives(second, 1232, 1232);
        assertThat(drops).isEmpty();
    }

    @Test
    void morePacketsThanAMessageOrABatchHoldsArriveInOrder() throws IOException {
        int[] equal = IntStream.generate(() -> 50).limit(140).toArray();
        int[] growing = IntStream.range(1, 100).toArray();

        add(toFirst, equal);
        add(toSecond, growing);
        sender.flush();

        assertReceives(first, equal);
        assertReceives(second, growing);
    }

    @Test
    void rejectedPacketsAreCountedAndTheFollowingOnesAreSent() throws IOException {
        add(toFirst, 100);
        add(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100, 100);
        add(toSecond, 100);
        sender.flush();

        assertReceives(first, 100);
        assertReceives(second, 100);
        assertThat(drops).containsExactly("2 " + DropReason.SEND_ERROR);
    }
}
