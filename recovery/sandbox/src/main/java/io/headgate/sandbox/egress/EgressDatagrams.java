package io.headgate.sandbox.egress;

import io.headgate.sandbox.egress.EgressCall.Kind;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Receives the outbound UDP datagrams that were redirected to the egress stub. The counts per address and port come
 * from the kernel.
 */
final class EgressDatagrams {
    private static final int MAX_DATAGRAM = 64 << 10;
    private static final int MAX_ADDRESSES = 10_000;
    /** Who has sent to an address first, and what. */
    private record Heard(Instant at, String application, String content) {}

    private final Map<InetAddress, Heard> heard = new ConcurrentHashMap<>();

    /** Takes them for ever. */
    void take(DatagramSocket socket) throws IOException {
        var packet = new DatagramPacket(new byte[MAX_DATAGRAM], MAX_DATAGRAM);
        while (true) {
            packet.setLength(MAX_DATAGRAM);
            socket.receive(packet);
            InetAddress meant = packet.getAddress();
            if (!heard.containsKey(meant) && heard.size() < MAX_ADDRESSES) {
                String application = SocketOwners.of("udp", (InetSocketAddress) packet.getSocketAddress())
                        .application();
                int length = Math.min(packet.getLength(), PayloadText.MAX_OCTETS);
                heard.put(meant, new Heard(Instant.now(), application, PayloadText.text(packet.getData(), length)));
            }
        }
    }

    /** A call for each address and port. */
    List<EgressCall> calls(Map<InetSocketAddress, Long> counted, SandboxNameTable names) {
        List<EgressCall> calls = new ArrayList<>();
        counted.forEach((meant, times) -> {
            InetAddress address = meant.getAddress();
            Heard its = heard.getOrDefault(address, new Heard(Instant.now(), "", ""));
            calls.add(new EgressCall(
                    its.at(),
                    its.application(),
                    Kind.UDP,
                    names.nameOf(address),
                    meant,
                    /* proxiedPort= */ 0,
                    "",
                    its.content(),
                    times));
        });
        return calls;
    }
}
