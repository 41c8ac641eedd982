package io.headgate.member;

import io.headgate.fleet.clock.ClockReading;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Compares this machine's clock with those of a store's members. Stateless. */
public final class MemberClocks {
    /** The fewest clocks that can outvote a wrong one. */
    private static final int MIN_VOTES = 3;

    private MemberClocks() {}

    /**
     * Returns the times by which the members' clocks are ahead of this machine's. Blocks until most of them agree, and
     * for about {@code timeout} if they are silent.
     */
    static List<Duration> read(StoreConnectionSettings store, Duration timeout) {
        Duration step = timeout.dividedBy(2);
        if (store.endpoints().size() < MIN_VOTES) {
            // The given endpoint may be the member with the wrong clock, or even this machine.
            List<StoreEndpoint> all = MemberDiscovery.oneEach(store, MemberDiscovery.list(store, step));
            List<Duration> offsets = all.size() > store.endpoints().size() ? read(store, all, step) : List.of();
            if (!offsets.isEmpty()) {
                return offsets;
            }
        }
        return read(store, store.endpoints(), step);
    }

    private static List<Duration> read(StoreConnectionSettings store, List<StoreEndpoint> endpoints, Duration timeout) {
        BlockingQueue<Optional<Duration>> responses = new LinkedBlockingQueue<>();
        for (StoreEndpoint member : endpoints) {
            var port = new MemberClientPort(
                    store, new StoreEndpoint(member.host(), member.port(), store.isTls()), timeout);
            Thread _ = Thread.ofVirtual().name("member-clock").start(() -> responses.add(offset(port)));
        }
        int members = endpoints.size();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        List<Duration> offsets = new ArrayList<>();
        try {
            for (int i = 0; i < members && support(correction(offsets), offsets) <= members / 2; i++) {
                Optional<Duration> response = responses.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (response != null) {
                    response.ifPresent(offsets::add);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return offsets;
    }

    private static Optional<Duration> offset(MemberClientPort port) {
        try {
            return Optional.of(port.clock().min());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Returns the offset with which most members agree; zero unless more agree with it than with this machine. */
    public static Duration correction(List<Duration> offsets) {
        return Stream.concat(Stream.of(Duration.ZERO), offsets.stream())
                .max(Comparator.<Duration>comparingLong(candidate -> support(candidate, offsets))
                        .thenComparing(Duration::abs, Comparator.reverseOrder()))
                .orElseThrow();
    }

    private static long support(Duration candidate, List<Duration> offsets) {
        return offsets.stream()
                .filter(offset -> offset.minus(candidate).abs().compareTo(ClockReading.TOLERANCE) <= 0)
                .count();
    }
}
