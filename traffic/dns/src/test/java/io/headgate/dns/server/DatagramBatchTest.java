package io.headgate.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.dns.steering.ClientAddress;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.LinuxSocket;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DatagramBatchTest {
    private static final int ROOM = 100;

    @BeforeAll
    static void onlyOnLinux() {
        assumeTrue(Epoll.isAvailable(), "no epoll here");
    }

    /** More than one batch of all lengths around the room there is, each sent back to the socket it came from. */
    @ParameterizedTest
    @CsvSource({"127.0.0.1, AT_ONCE", "127.0.0.1, SOON", "127.0.0.1, ONE", "::1, AT_ONCE", "::1, ONE"})
    void everyDatagramIsReadCutToItsRoomAndAnsweredToItsSender(String literal, Receiving receiving) throws IOException {
        InetAddress address = InetAddress.ofLiteral(literal);
        LinuxSocket server = LinuxSocket.newSocketDgram(literal.contains(":"));
        var batch = new DatagramBatch(ROOM, ROOM);
        try (var odd = new DatagramSocket(0, address);
                var even = new DatagramSocket(0, address)) {
            server.bind(new InetSocketAddress(address, 0));
            int count = DatagramBatch.SIZE + ROOM;
            for (int length = 0; length < count; length++) {
                var octets = new byte[length];
                Arrays.fill(octets, (byte) length);
                // On loopback a datagram has arrived when it has been sent.
                (length % 2 == 0 ? even : odd).send(new DatagramPacket(octets, length, server.localAddress()));
            }
            assertThat(answerAll(server, batch, receiving, address)).isEqualTo(count);
            for (int length = 0; length < count; length++) {
                var packet = new DatagramPacket(new byte[ROOM + 1], ROOM + 1);
                (length % 2 == 0 ? even : odd).receive(packet);
                var expected = new byte[Math.min(length, ROOM)];
                Arrays.fill(expected, (byte) length);
                assertThat(Arrays.copyOf(packet.getData(), packet.getLength())).isEqualTo(expected);
                assertThat(packet.getSocketAddress()).isEqualTo(server.localAddress());
            }
        } finally {
            server.close();
        }
    }

    /** At sockets that wait for nothing, as here, all take what is there. */
    enum Receiving {
        AT_ONCE,
        SOON,
        ONE;

        int from(LinuxSocket server, DatagramBatch batch) {
            return switch (this) {
                case AT_ONCE -> batch.receive(server.intValue());
                case SOON -> batch.await(server.intValue());
                case ONE -> batch.awaitOne(server.intValue());
            };
        }
    }

    private static int answerAll(LinuxSocket server, DatagramBatch batch, Receiving receiving, InetAddress expected) {
        var octets = new byte[ROOM];
        var client = new ClientAddress();
        var sender = new ClientAddress();
        sender.set(expected.getAddress());
        int total = 0;
        for (int received = receiving.from(server, batch); received > 0; received = receiving.from(server, batch)) {
            for (int i = 0; i < received; i++) {
                int length = batch.read(i, octets, client);
                assertThat(client.high()).isEqualTo(sender.high());
                assertThat(client.low()).isEqualTo(sender.low());
                batch.reply(i, octets, length);
            }
            assertThat(batch.send(server.intValue())).isZero();
            total += received;
        }
        assertThat(receiving.from(server, batch)).isZero();
        return total;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void whatTheKernelRefusesIsCountedAndTheOthersLeave(int refused) throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        LinuxSocket server = LinuxSocket.newSocketDgram(false);
        var batch = new DatagramBatch(ROOM, 1 << 16);
        try (var client = new DatagramSocket(0, loopback)) {
            server.bind(new InetSocketAddress(loopback, 0));
            for (int i = 0; i < 3; i++) {
                client.send(new DatagramPacket(new byte[] {(byte) i}, 1, server.localAddress()));
            }
            assertThat(batch.receive(server.intValue())).isEqualTo(3);
            for (int i = 0; i < 3; i++) {
                // One octet more than a datagram of IPv4 can hold.
                batch.reply(i, new byte[1 << 16], i == 1 && refused == 1 ? 65_508 : 1 + i);
            }
            assertThat(batch.send(server.intValue())).isEqualTo(refused);
            for (int length : refused == 1 ? new int[] {1, 3} : new int[] {1, 2, 3}) {
                var packet = new DatagramPacket(new byte[ROOM], ROOM);
                client.receive(packet);
                assertThat(packet.getLength()).isEqualTo(length);
            }
        } finally {
            server.close();
        }
    }
}
