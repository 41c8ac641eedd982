package io.headgate.demo;

import io.headgate.dns.wire.AddressQuery;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.membership.DeferredCallbacks;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A DNS stub resolver for the clients of one network. It queries name servers until one responds, sends the network as
 * EDNS Client Subnet (RFC 7871), and caches the response for its TTL, as real resolvers do. Synchronized on itself;
 * concurrent lookups wait for earlier ones.
 */
public final class StubResolver {
    /** About what resolvers wait before they ask the next server. */
    private static final int ANSWER_TIMEOUT_MILLIS = 400;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_MESSAGE_OCTETS = 512;

    private final Network network;
    private final List<InetSocketAddress> servers;
    private final String name;
    private final Consumer<InetAddress> moved;
    private final DeferredCallbacks news = new DeferredCallbacks();
    /** The index of the name server that responded last, which is queried first. */
    private int preferred;

    private InetAddress address;
    private long goodUntilNanos = System.nanoTime();

    /** Clients that belong together, by their /24; {@code site} is the one that they are next to. */
    public enum Network {
        EAST("east", "192.0.2.0"),
        WEST("west", "198.51.100.0");

        private final String site;

        @SuppressWarnings("ImmutableEnumChecker") // a record of one int
        private final IpAddress.V4 address;

        Network(String site, String address) {
            this.site = site;
            this.address = (IpAddress.V4) IpAddress.parse(address);
        }

        public String site() {
            return site;
        }

        /** As a map of sites has it. */
        public String cidr() {
            return address + "/24";
        }
    }

    /**
     * Has asked nothing yet.
     *
     * @param servers the name's, where clients are sent to their own addresses until one has answered
     * @param moved told of each answer that differs from the one before
     */
    public StubResolver(Network network, List<InetSocketAddress> servers, String name, Consumer<InetAddress> moved) {
        this.network = network;
        this.servers = List.copyOf(servers);
        this.name = name;
        this.moved = moved;
        address = servers.getFirst().getAddress();
    }

    public Network network() {
        return network;
    }

    /** The name's address. When DNS does not answer, the last one it gave. */
    public InetAddress address() {
        InetAddress found = find();
        news.run();
        return found;
    }

    private synchronized InetAddress find() {
        if (goodUntilNanos - System.nanoTime() <= 0) {
            // A resolver that hears nothing goes on with what it has (RFC 8767).
            goodUntilNanos = System.nanoTime() + PAUSE_NANOS;
            for (int attempt = 0; attempt < servers.size(); attempt++) {
                try {
                    ask(servers.get(preferred));
                    break;
                } catch (IOException _) {
                    preferred = (preferred + 1) % servers.size();
                }
            }
        }
        return address;
    }

    private void ask(InetSocketAddress server) throws IOException {
        var query = new AddressQuery((short) ThreadLocalRandom.current().nextInt(), name, AddressQuery.Family.IPV4);
        byte[] sent = query.octets(network.address);
        var response = new DatagramPacket(new byte[MAX_MESSAGE_OCTETS], MAX_MESSAGE_OCTETS);
        try (var socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout(ANSWER_TIMEOUT_MILLIS);
            socket.send(new DatagramPacket(sent, sent.length));
            socket.receive(response);
        }
        AddressQuery.Answer answer = query.read(response.getData(), response.getLength());
        if (!(answer instanceof AddressQuery.Answer.Addresses(var addresses, int ttlSeconds)) || addresses.isEmpty()) {
            throw new IOException(name + ": no address in the response: " + answer);
        }
        goodUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds);
        InetAddress answered = addresses.getFirst();
        if (!answered.equals(address)) {
            address = answered;
            news.add(() -> moved.accept(answered));
        }
    }
}
