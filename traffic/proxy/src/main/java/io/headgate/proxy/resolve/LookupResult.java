package io.headgate.proxy.resolve;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of one lookup of a host name's addresses. Immutable.
 *
 * @param four addresses of IPv4; null: nobody could say
 * @param six as {@code four}, of IPv6
 * @param ttl how long it may be believed; of no meaning without addresses
 * @param problem why there is nothing, or only a part; null if nothing is wrong
 */
public record LookupResult(
        @Nullable List<InetAddress> four,
        @Nullable List<InetAddress> six,
        Duration ttl,
        @Nullable String problem) {

    /** Everybody who could know has said that there is no address. */
    public static LookupResult nothing(String why) {
        return new LookupResult(List.of(), List.of(), Duration.ZERO, why);
    }

    /** Nobody could say. */
    static LookupResult silence(String why) {
        return new LookupResult(null, null, Duration.ZERO, why);
    }

    /** All addresses, those of IPv4 first. */
    public List<InetAddress> addresses() {
        return Stream.of(four, six)
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .toList();
    }

    boolean hasAddresses() {
        return (four != null && !four.isEmpty()) || (six != null && !six.isEmpty());
    }

    /** Whether this is about all addresses that there are. */
    boolean isWhole() {
        return four != null && six != null;
    }
}
