package io.headgate.proxy.resolve;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Selects which of an endpoint's addresses one worker connects to next. Sans-I/O; confined to one event loop. Times are
 * monotonic nanoseconds.
 *
 * <p>The policy is least connections, with round robin among ties, so that a host name's addresses share its load. An
 * address whose connect failed is ordered last for a backoff period. An address without a server, often ::1 for
 * localhost, is thus tried once per period instead of delaying every request.
 *
 * <p>The worker's own connections count first, because its requests rotate through them. The backoff and the order of
 * ties are those of the whole node.
 */
public final class AddressSelector {
    /** The backoff after a failed connect: long enough to make retries cheap, short enough to notice a recovery. */
    static final long BACKOFF_NANOS = 30_000_000_000L;

    /** One address. Lives as long as it belongs to the endpoint, and then until its last connection has ended. */
    public static final class AddressState {
        private final SharedAddress shared;
        private int connections;
        private boolean isGone;

        private AddressState(SharedAddress shared) {
            this.shared = shared;
        }

        public SocketAddress address() {
            return shared.address;
        }

        /** Returns whether the address has been removed from the endpoint. */
        public boolean isGone() {
            return isGone;
        }
    }

    /** The sort key of an address, read once because other workers change it. */
    private record Rank(AddressState target, boolean isBackingOff, int nodeConnections, long lastSequence) {
        static final Comparator<Rank> BEST_FIRST = Comparator.comparing(Rank::isBackingOff)
                .thenComparingInt(rank -> rank.target.connections)
                .thenComparingInt(Rank::nodeConnections)
                .thenComparingLong(Rank::lastSequence);
    }

    private List<AddressState> targets = List.of();
    private List<SharedAddress> adopted = List.of();
    /** The number of open connections to removed addresses. */
    private int staleConnections;

    public AddressSelector(List<SharedAddress> addresses) {
        adopt(addresses);
    }

    /** Replaces the endpoint's addresses. Those that remain keep their state. */
    public void adopt(List<SharedAddress> addresses) {
        if (addresses.equals(adopted)) {
            return;
        }
        adopted = addresses;
        List<AddressState> next = new ArrayList<>();
        for (SharedAddress address : addresses) {
            next.add(targets.stream()
                    .filter(target -> target.shared.equals(address))
                    .findFirst()
                    .orElseGet(() -> new AddressState(address)));
        }
        for (AddressState target : targets) {
            if (!next.contains(target)) {
                target.isGone = true;
                staleConnections += target.connections;
            }
        }
        targets = List.copyOf(next);
    }

    /** Returns the state of one of the endpoint's current addresses. */
    public Optional<AddressState> find(SocketAddress address) {
        return targets.stream()
                .filter(target -> target.address().equals(address))
                .findFirst();
    }

    public boolean isEmpty() {
        return targets.isEmpty();
    }

    public boolean hasSeveral() {
        return targets.size() > 1;
    }

    /** Returns whether any connection to a removed address is still open. */
    public boolean hasStaleConnections() {
        return staleConnections > 0;
    }

    /** Returns all addresses in the order in which one connection tries them. Does not allocate for a single one. */
    public List<AddressState> order(long nowNanos) {
        if (targets.size() <= 1) {
            return targets;
        }
        return targets.stream()
                .map(target -> new Rank(
                        target,
                        target.shared.isBackingOff(nowNanos),
                        target.shared.connections.get(),
                        target.shared.lastSequence))
                .sorted(Rank.BEST_FIRST)
                .map(Rank::target)
                .toList();
    }

    /**
     * Returns whether an address has fewer than half the connections of another, typically because it is new or has
     * recovered. With keep-alive, it would get no connections unless the pool rebalances.
     */
    public boolean isUneven(long nowNanos) {
        int fewest = Integer.MAX_VALUE;
        int most = 0;
        for (int i = 0; i < targets.size(); i++) {
            AddressState target = targets.get(i);
            if (!target.shared.isBackingOff(nowNanos)) {
                fewest = Math.min(fewest, target.connections);
                most = Math.max(most, target.connections);
            }
        }
        return fewest < most && 2L * fewest < most;
    }

    /** Returns the connect timeout for one address: half of the remaining time, or all of it for the last address. */
    public static long attemptTimeoutNanos(long leftNanos, boolean isLast) {
        return isLast ? leftNanos : leftNanos / 2;
    }

    /** Records the start of a connection to {@code target}. */
    public void opened(AddressState target) {
        target.connections++;
        target.shared.connections.incrementAndGet();
        long sequence = 0;
        for (int i = 0; i < adopted.size(); i++) {
            sequence = Math.max(sequence, adopted.get(i).lastSequence);
        }
        target.shared.lastSequence = sequence + 1;
        staleConnections += target.isGone ? 1 : 0;
    }

    /** Records that an {@link #opened} connection has closed or failed to connect. */
    public void closed(AddressState target) {
        target.connections--;
        target.shared.connections.decrementAndGet();
        staleConnections -= target.isGone ? 1 : 0;
    }

    /** Records a failed connect to {@code target}, and starts its backoff. */
    public void refused(AddressState target, long nowNanos) {
        target.shared.backoffUntilNanos = nowNanos + BACKOFF_NANOS;
    }

    public void accepted(AddressState target) {
        target.shared.backoffUntilNanos = null;
    }
}
