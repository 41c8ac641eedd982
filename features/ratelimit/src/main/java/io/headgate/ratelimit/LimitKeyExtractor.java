package io.headgate.ratelimit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.read.AddressReader;
import io.headgate.http.HeaderNameAliases;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.net.InetAddress;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Extracts one part of a rate limit key, such as the client address or a header, from a request. Immutable; allocates
 * only for the authenticated user, query parameters and maps.
 *
 * <p>What a client can write in several ways is one key: a host in capitals, a header name that some endpoints treat
 * as the configured one, a cookie in quotes. Otherwise a client would have a quota for each spelling.
 */
@FunctionalInterface
interface LimitKeyExtractor {
    /** Octets of an IPv6 address that name a network, in which a client may choose its address. */
    int NETWORK_BYTES = 8;

    /** The index with which {@link #read} only counts. */
    int NO_VALUE = -1;

    /** Writes the value with this index to {@code sink}, and returns how many values the request has. */
    int read(LimitRequest request, int index, LimitKeySink sink);

    static LimitKeyExtractor of(KeyPart part) {
        return switch (part) {
            case KeyPart.Client() -> single((request, sink) -> client(request.clientAddress(), sink));
            case KeyPart.Host() -> single((request, sink) -> host(request.head(), sink));
            case KeyPart.Route() ->
                single((request, sink) -> {
                    sink.text(request.route(), 0, request.route().length);
                    return true;
                });
            case KeyPart.All() -> (_, _, _) -> 1;
            case KeyPart.Header(var name) -> {
                byte[] wanted = name.getBytes(ISO_8859_1);
                yield (request, index, sink) -> header(request.head(), wanted, index, sink);
            }
            case KeyPart.Cookie(var name) -> {
                byte[] wanted = name.getBytes(ISO_8859_1);
                yield (request, index, sink) -> cookie(request.head(), wanted, index, sink);
            }
            case KeyPart.Query(var name) -> new QueryKey(name);
            case KeyPart.Path(var segments) -> single(new PathTemplateKey(segments)::read);
            case KeyPart.User() -> (request, index, sink) -> user(request.user(), index, sink);
            case KeyPart.Claim(var name) -> (request, index, sink) -> claim(request.user(), name, index, sink);
            case KeyPart.Mapped(var _, var map) -> new MappedKey(map);
        };
    }

    /** Adapts the reader of a part that a request has at most once. */
    private static LimitKeyExtractor single(BiPredicate<LimitRequest, LimitKeySink> reader) {
        return (request, index, sink) -> index == NO_VALUE || reader.test(request, sink) ? 1 : 0;
    }

    /**
     * Writes to {@code sink} the key data of a request whose {@code part} has this value. The value comes from the
     * configuration or from the external proxy that handles the request.
     */
    static void written(KeyPart part, String value, LimitKeySink sink) {
        byte[] octets = value.getBytes(UTF_8);
        switch (part) {
            case KeyPart.Client() -> {
                InetAddress address = AddressReader.unbracketed(value);
                if (address != null) {
                    client(address.getAddress(), sink);
                } else {
                    sink.text(octets, 0, octets.length); // a network, say
                }
            }
            case KeyPart.Host() -> sink.host(octets, 0, octets.length);
            case KeyPart.Path _ -> {
                for (String segment : value.split("/", -1)) {
                    byte[] its = segment.getBytes(UTF_8);
                    sink.text(its, 0, its.length);
                }
            }
            case KeyPart.Mapped(var _, var map) -> new MappedKey(map).write(octets, sink);
            case KeyPart.Header _, KeyPart.Claim _ -> sink.secret(octets, 0, octets.length);
            case KeyPart.Query _ -> QueryKey.write(octets, sink);
            case KeyPart.Cookie _ -> unquoted(octets, 0, octets.length, sink);
            case KeyPart.Route _, KeyPart.User _, KeyPart.All _ -> sink.text(octets, 0, octets.length);
        }
    }

    private static boolean client(byte[] address, LimitKeySink sink) {
        sink.address(address, Math.min(address.length, NETWORK_BYTES));
        return true;
    }

    private static boolean host(RequestHead head, LimitKeySink sink) {
        sink.host(head.bytes(), head.hostStart(), head.hostEnd());
        return true;
    }

    private static int user(@Nullable AuthenticatedUser user, int index, LimitKeySink sink) {
        if (user == null || user.name().isEmpty()) {
            return 0;
        }
        if (index == 0) {
            byte[] name = user.name().getBytes(UTF_8);
            sink.text(name, 0, name.length);
        }
        return 1;
    }

    private static int claim(@Nullable AuthenticatedUser user, String name, int index, LimitKeySink sink) {
        List<String> values = user == null ? List.of() : user.claim(name);
        if (index >= 0 && index < values.size()) {
            byte[] value = values.get(index).getBytes(UTF_8);
            sink.secret(value, 0, value.length);
        }
        return values.size();
    }

    private static int header(RequestHead head, byte[] name, int index, LimitKeySink sink) {
        int count = 0;
        for (int i = 0; i < head.headerCount(); i++) {
            if (HeaderNameAliases.isTakenFor(name, head.bytes(), head.nameStart(i), head.nameEnd(i))
                    && count++ == index) {
                sink.secret(head.bytes(), head.valueStart(i), head.valueEnd(i));
            }
        }
        return count;
    }

    private static int cookie(RequestHead head, byte[] name, int index, LimitKeySink sink) {
        int count = 0;
        for (long at = RequestHeaderLookup.cookie(head, name, 0);
                at >= 0;
                at = RequestHeaderLookup.cookie(head, name, (int) at)) {
            if (count++ == index) {
                unquoted(head.bytes(), (int) (at >>> 32), (int) at, sink);
            }
        }
        return count;
    }

    /** Most servers strip the double quotes that RFC 6265 allows around a cookie's value. */
    private static void unquoted(byte[] bytes, int from, int to, LimitKeySink sink) {
        int quotes = to - from >= 2 && bytes[from] == '"' && bytes[to - 1] == '"' ? 1 : 0;
        sink.secret(bytes, from + quotes, to - quotes);
    }
}
