package io.headgate.proxy.resolve;

import io.headgate.base.AddressText;
import io.headgate.base.WildcardAddresses;
import io.headgate.dns.wire.AddressQuery;
import io.headgate.dns.wire.AddressQuery.Answer;
import io.headgate.dns.wire.AddressQuery.Family;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One DNS lookup of a host name's addresses: queries the name servers as resolv.conf(5) specifies until one gives a
 * definite response. Blocking; confined to one virtual thread.
 *
 * <p>The A and AAAA queries are sent together. Each attempt uses a new socket and each query a random id, so that an
 * attacker must guess both port and id to spoof a response.
 */
final class AddressLookup {
    /**
     * The time to wait for the second family once the first has addresses. Some networks drop AAAA queries (RFC 8305,
     * section 3).
     */
    private static final Duration SECOND_FAMILY_TIMEOUT = Duration.ofMillis(500);

    /** The maximum size of a DNS message over UDP without EDNS. */
    static final int DATAGRAM_OCTETS = 512;

    static final SecureRandom IDS = new SecureRandom();

    private final ResolvConf settings;
    private final int port;
    private final Map<Family, Answer.Addresses> found = new EnumMap<>(Family.class);
    /** The most recent timeout or server failure, as a message. */
    private String problem = "";
    /** Whether any server has responded. */
    private boolean hasResponse;

    private AddressLookup(ResolvConf settings, int port) {
        this.settings = settings;
        this.port = port;
    }

    /**
     * Resolves {@code name} through the search list. Like the C library, it continues with the next candidate after a
     * server error, and stops if no server responds.
     */
    static LookupResult find(String name, ResolvConf settings, int port) {
        String lastFailure = null;
        for (String candidate : settings.candidates(name)) {
            AddressLookup lookup = new AddressLookup(settings, port);
            LookupResult result = lookup.query(candidate);
            if (result.hasAddresses() || !lookup.hasResponse) {
                return result;
            }
            if (!result.isDefinite()) {
                lastFailure = result.problem();
            }
        }
        return lastFailure == null
                ? LookupResult.notFound(name + ": no address found in DNS")
                : LookupResult.inconclusive(lastFailure);
    }

    /** Queries one server, without retries or search domains. */
    static LookupResult query(String name, InetSocketAddress server, Duration timeout) {
        if (!AddressQuery.isValidName(name)) {
            return LookupResult.notFound(name + " is not a valid DNS name");
        }
        ResolvConf only = new ResolvConf(
                List.of(WildcardAddresses.toLoopback(server.getAddress())), List.of(), 0, timeout, /* attempts= */ 1);
        return new AddressLookup(only, server.getPort()).query(name);
    }

    private LookupResult query(String name) {
        for (int attempt = 0; attempt < settings.attempts(); attempt++) {
            for (InetAddress server : settings.servers()) {
                try {
                    query(name, new InetSocketAddress(server, port));
                } catch (SocketTimeoutException _) {
                    problem = name + ": no response from DNS server " + AddressText.of(server);
                } catch (IOException e) {
                    problem = name + ": " + AddressText.of(server) + ": " + e.getMessage();
                }
                if (found.size() == Family.values().length || hasAddresses()) {
                    return result();
                }
            }
        }
        return result();
    }

    private boolean hasAddresses() {
        return found.values().stream().anyMatch(answer -> !answer.addresses().isEmpty());
    }

    private LookupResult result() {
        int ttlSeconds = found.values().stream()
                .filter(answer -> !answer.addresses().isEmpty())
                .mapToInt(Answer.Addresses::ttlSeconds)
                .min()
                .orElse(0);
        return new LookupResult(
                addresses(Family.IPV4),
                addresses(Family.IPV6),
                Duration.ofSeconds(ttlSeconds),
                found.size() == Family.values().length ? null : problem);
    }

    private @Nullable List<InetAddress> addresses(Family family) {
        Answer.Addresses answer = found.get(family);
        return answer == null ? null : answer.addresses();
    }

    /** Queries one server for the families that have no result yet. */
    private void query(String name, InetSocketAddress server) throws IOException {
        Map<Family, AddressQuery> open = new EnumMap<>(Family.class);
        try (DatagramSocket socket = new DatagramSocket()) {
            // A connected socket accepts datagrams only from this server, and reports ICMP port unreachable.
            socket.connect(server);
            for (Family family : Family.values()) {
                if (!found.containsKey(family)) {
                    AddressQuery dnsQuery = new AddressQuery((short) IDS.nextInt(), name, family);
                    byte[] octets = dnsQuery.octets();
                    socket.send(new DatagramPacket(octets, octets.length));
                    open.put(family, dnsQuery);
                }
            }
            long deadlineNanos = System.nanoTime() + settings.timeout().toNanos();
            byte[] message = new byte[DATAGRAM_OCTETS];
            while (!open.isEmpty()) {
                long leftMillis = (deadlineNanos - System.nanoTime()) / 1_000_000;
                if (leftMillis <= 0) {
                    throw new SocketTimeoutException();
                }
                socket.setSoTimeout((int) leftMillis);
                DatagramPacket packet = new DatagramPacket(message, message.length);
                socket.receive(packet);
                for (AddressQuery dnsQuery : List.copyOf(open.values())) {
                    if (dnsQuery.isAnsweredBy(message, packet.getLength())) {
                        open.remove(dnsQuery.family());
                        handleResponse(dnsQuery, dnsQuery.read(message, packet.getLength()), server);
                    }
                }
                if (hasAddresses()) {
                    long secondNanos = System.nanoTime() + SECOND_FAMILY_TIMEOUT.toNanos();
                    deadlineNanos = secondNanos - deadlineNanos < 0 ? secondNanos : deadlineNanos;
                }
            }
        }
    }

    private void handleResponse(AddressQuery dnsQuery, Answer answer, InetSocketAddress server) throws IOException {
        hasResponse = true;
        switch (answer) {
            case Answer.Addresses addresses -> found.put(dnsQuery.family(), addresses);
            case Answer.NoName() -> found.put(dnsQuery.family(), new Answer.Addresses(List.of(), 0));
            case Answer.Failed(var code) ->
                problem = dnsQuery.name() + ": " + AddressText.of(server.getAddress()) + " returned DNS error code "
                        + code;
            case Answer.Truncated() -> handleResponse(dnsQuery, queryOverTcp(dnsQuery, server), server);
        }
    }

    /** Repeats a query over TCP after a truncated response. */
    private Answer queryOverTcp(AddressQuery dnsQuery, InetSocketAddress server) throws IOException {
        byte[] message = exchangeOverTcp(dnsQuery.octets(), server, settings.timeout());
        Answer answer = dnsQuery.read(message, message.length);
        if (answer instanceof Answer.Truncated) {
            throw new IOException("truncated response over TCP");
        }
        return answer;
    }

    /** Sends a query on a new connection, and returns the response. The timeout applies to each step. */
    static byte[] exchangeOverTcp(byte[] query, InetSocketAddress server, Duration timeout) throws IOException {
        int timeoutMillis = (int) timeout.toMillis();
        try (Socket socket = new Socket()) {
            socket.connect(server, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(2 + query.length)
                            .putShort((short) query.length)
                            .put(query)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] message = new byte[in.readUnsignedShort()];
            in.readFully(message);
            return message;
        }
    }
}
