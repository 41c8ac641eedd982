package io.headgate.proxy.resolve;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.dns.wire.ServiceQuery;
import io.headgate.dns.wire.ServiceQuery.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One DNS lookup of a name's SRV records, with the servers and the search list of resolv.conf(5). Blocking; confined to
 * one virtual thread.
 *
 * <p>TCP is tried first. Over UDP, Consul by default returns only some records without marking the response as
 * truncated, and endpoints would come and go with each lookup.
 */
final class ServiceLookup {
    /** Short, so that a firewall that drops TCP does not delay the first endpoints of a starting node for long. */
    private static final Duration FIRST_TCP_TIMEOUT = Duration.ofMillis(500);

    /** The outcome of a lookup. */
    sealed interface Result {
        /** The records; none if the name does not exist or has no SRV record. */
        record Definite(List<ServiceQuery.ServiceRecord> records, Duration ttl) implements Result {}

        /** A timeout or a server failure. */
        record Inconclusive(String problem) implements Result {}
    }

    private final ResolvConf settings;
    private final int port;
    /** The most recent timeout or server failure, as a message. */
    private String problem = "";
    /** Whether any server has responded. */
    private boolean hasResponse;

    private ServiceLookup(ResolvConf settings, int port) {
        this.settings = settings;
        this.port = port;
    }

    /** Follows the search list like {@link AddressLookup#find}. */
    static Result find(String name, ResolvConf settings, int port) {
        Result otherwise = new Result.Definite(List.of(), Duration.ZERO);
        for (String candidate : settings.candidates(name)) {
            var lookup = new ServiceLookup(settings, port);
            Response.Records found = lookup.query(candidate);
            if (found == null) {
                otherwise = new Result.Inconclusive(lookup.problem);
                if (!lookup.hasResponse) {
                    break;
                }
            } else if (!found.records().isEmpty()) {
                return new Result.Definite(found.records(), Duration.ofSeconds(found.ttlSeconds()));
            }
        }
        return otherwise;
    }

    private Response.@Nullable Records query(String name) {
        for (int attempt = 0; attempt < settings.attempts(); attempt++) {
            for (InetAddress address : settings.servers()) {
                String server = "DNS server " + AddressText.of(address);
                try {
                    var query = new ServiceQuery(NameServerSocket.randomId(), name);
                    Response response = exchange(query, new InetSocketAddress(address, port));
                    hasResponse = true;
                    switch (response) {
                        case Response.Records records -> {
                            return records;
                        }
                        case Response.Failed(var code) -> problem = server + " returned error code " + code;
                        case Response.Truncated() -> problem = server + " truncated its response over TCP";
                    }
                } catch (SocketTimeoutException _) {
                    problem = "no response from " + server;
                } catch (IOException e) {
                    problem = server + ": " + ErrorText.of(e);
                }
            }
        }
        return null;
    }

    private Response exchange(ServiceQuery query, InetSocketAddress server) throws IOException {
        try {
            return overTcp(query, server, FIRST_TCP_TIMEOUT);
        } catch (IOException _) {
            Response response = overUdp(query, server);
            return response instanceof Response.Truncated ? overTcp(query, server, settings.timeout()) : response;
        }
    }

    private static Response overTcp(ServiceQuery query, InetSocketAddress server, Duration timeout) throws IOException {
        byte[] message = NameServerSocket.exchangeOverTcp(query.octets(), server, timeout);
        return query.read(message, message.length);
    }

    private Response overUdp(ServiceQuery query, InetSocketAddress server) throws IOException {
        try (var socket = new NameServerSocket(server, settings.timeout())) {
            socket.send(query.octets());
            while (true) {
                byte[] message = socket.receive();
                if (query.isAnsweredBy(message, message.length)) {
                    return query.read(message, message.length);
                }
            }
        }
    }
}
