package io.headgate.proxy.resolve;

import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The state of one address of an endpoint that the {@link AddressSelector}s of all workers share. Thread-safe. */
public final class SharedAddress {
    final SocketAddress address;
    final AtomicInteger connections = new AtomicInteger();

    /** The end of the backoff after a failed connect; null for none. */
    volatile @Nullable Long backoffUntilNanos;

    /** The sequence number of the last connection to this address; 0 if there was none. */
    volatile long lastSequence;

    private SharedAddress(SocketAddress address) {
        this.address = address;
    }

    /** Returns the states of an endpoint's new addresses. Those that remain keep theirs. */
    public static List<SharedAddress> update(List<SharedAddress> before, List<? extends SocketAddress> addresses) {
        return addresses.stream()
                .map(address -> before.stream()
                        .filter(known -> known.address.equals(address))
                        .findFirst()
                        .orElseGet(() -> new SharedAddress(address)))
                .toList();
    }

    boolean isBackingOff(long nowNanos) {
        Long untilNanos = backoffUntilNanos;
        return untilNanos != null && untilNanos - nowNanos > 0;
    }
}
