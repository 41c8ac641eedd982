package io.headgate.proxy.resolve;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.WildcardAddresses;
import io.headgate.dns.wire.AddressQuery;
import io.headgate.dns.wire.AddressQuery.Answer;
import io.headgate.dns.wire.AddressQuery.Family;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One DNS lookup of a host name's addresses: queries the name servers as resolv.conf(5) specifies until one gives a
 * definite response. Blocking; confined to one virtual thread.
 *
 * <p>The A and AAAA queries are sent together.
 */
final class AddressLookup {
    /**
     * The time to wait for the second family once the first has addresses. Some networks drop AAAA queries (RFC 8305,
     * section 3).
     */
    private static final Duration SECOND_FAMILY_TIMEOUT = Duration.ofMillis(500);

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
                    problem = name + ": " + AddressText.of(server) + ": " + ErrorText.of(e);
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
        try (var socket = new NameServerSocket(server, settings.timeout())) {
            for (Family family : Family.values()) {
                if (!found.containsKey(family)) {
                    AddressQuery dnsQuery = new AddressQuery(NameServerSocket.randomId(), name, family);
                    socket.send(dnsQuery.octets());
                    open.put(family, dnsQuery);
                }
            }
            while (!open.isEmpty()) {
                byte[] message = socket.receive();
                for (AddressQuery dnsQuery : List.copyOf(open.values())) {
                    if (dnsQuery.isAnsweredBy(message, message.length)) {
                        open.remove(dnsQuery.family());
                        handleResponse(dnsQuery, dnsQuery.read(message, message.length), server);
                    }
                }
                if (hasAddresses()) {
                    socket.shortenTimeout(SECOND_FAMILY_TIMEOUT);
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
        byte[] message = NameServerSocket.exchangeOverTcp(dnsQuery.octets(), server, settings.timeout());
        Answer answer = dnsQuery.read(message, message.length);
        if (answer instanceof Answer.Truncated) {
            throw new IOException("truncated response over TCP");
        }
        return answer;
    }
}
