package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Nodes that synchronise on their own schedules in simulated time, and one more node without requests.
 *
 * <p>Under load, the nodes together serve 20 requests per second for each key. Besides, in every tick one node counts a
 * new probe key, which is timed until all nodes know it, and all nodes get a request of a key that has a quota.
 */
final class TimedUsageFleet implements AutoCloseable {
    private static final int TICKS_PER_SECOND = 20;
    private static final long TICK_NANOS = 1_000_000_000 / TICKS_PER_SECOND;

    /** The time after which a key with a quota is no longer requested. It uses its quota in the first second. */
    private static final int LIMITED_KEY_SECONDS = 4;

    record Member(CountingProcess process, TimedUsageStorage storage) {}

    private record Probe(int key, long atNanos, Member origin) {}

    private final SimulatedThreads threads = new SimulatedThreads();
    private final Random random = new Random(1);
    private final int keys;
    private final Map<Integer, Long> admitted = new HashMap<>();
    private final List<Probe> probes = new ArrayList<>();
    private final List<Long> delaysNanos = new ArrayList<>();
    private int loadedTicks;
    private long maxExcess;
    final MemoryUsageStorage store = new MemoryUsageStorage();
    final List<Member> serving = new ArrayList<>();
    final Member idle;
    int failedRounds;

    /** The number of keys, from 0, that every node also serves five times per second. */
    int commonKeys;

    TimedUsageFleet(int nodes, int keys, CountingProcess.Factory factory) {
        this.keys = keys;
        for (int number = 1; number <= nodes; number++) {
            serving.add(start(factory, number));
        }
        idle = start(factory, nodes + 1);
        rest(2);
    }

    /** Starts a node, which gets no requests unless it is added to {@link #serving}. */
    Member start(CountingProcess.Factory factory, int number) {
        var storage = new TimedUsageStorage(store, threads, random);
        CountingProcess process = factory.start(storage, number);
        threads.start(random.nextLong(TimeUnit.SECONDS.toNanos(1)), () -> {
            while (true) {
                try {
                    process.roundAt(threads.nowNanos());
                } catch (IOException _) {
                    failedRounds++;
                }
                threads.pause(process.pauseNanos(threads.nowNanos(), random));
            }
        });
        return new Member(process, storage);
    }

    void serve(int seconds) {
        for (int i = 0; i < seconds * TICKS_PER_SECOND; i++, loadedTicks++) {
            List<Member> connected = serving.stream()
                    .filter(member -> !member.storage().isCutOff)
                    .toList();
            for (int key = 0; key < keys; key++) {
                request(serving.get(random.nextInt(serving.size())), key, Long.MAX_VALUE);
            }
            for (int key = loadedTicks % 4; key < commonKeys; key += 4) {
                for (Member member : serving) {
                    request(member, key, Long.MAX_VALUE);
                }
            }
            var probe =
                    new Probe(keys + loadedTicks, threads.nowNanos(), connected.get(random.nextInt(connected.size())));
            request(probe.origin(), probe.key(), Long.MAX_VALUE);
            probes.add(probe);
            int second = loadedTicks / TICKS_PER_SECOND;
            for (int began = Math.max(0, second - LIMITED_KEY_SECONDS + 1); began <= second; began++) {
                for (Member member : connected) {
                    request(member, -1 - began, quota());
                }
            }
            tick();
        }
    }

    void rest(int seconds) {
        for (int i = 0; i < seconds * TICKS_PER_SECOND; i++) {
            tick();
        }
    }

    private long quota() {
        return (long) serving.size() * TICKS_PER_SECOND;
    }

    private void request(Member member, int key, long limit) {
        if (member.process().tryCount(key, 1, limit)) {
            maxExcess = Math.max(maxExcess, admitted.merge(key, 1L, Long::sum) - limit);
        } else if (admitted.getOrDefault(key, 0L) < limit) {
            throw new AssertionError("key " + key + " was rejected below its quota");
        }
    }

    private void tick() {
        threads.pause(TICK_NANOS);
        probes.removeIf(probe -> probe.origin().storage().isCutOff);
        List<Probe> known = probes.stream().filter(this::isKnownEverywhere).toList();
        known.forEach(probe -> delaysNanos.add(threads.nowNanos() - probe.atNanos()));
        probes.removeAll(known);
    }

    private boolean isKnownEverywhere(Probe probe) {
        return serving.stream()
                .allMatch(
                        member -> member.storage().isCutOff || member.process().used(probe.key()) > 0);
    }

    /** Returns the writer of the last sum, or any node if there was none. */
    Member aggregator() {
        return members()
                .max(Comparator.comparingLong(member -> member.storage().lastSumNanos))
                .orElseThrow();
    }

    /** Returns a quantile of the time until all connected nodes knew of a request. */
    double delaySeconds(double quantile) {
        return delaysNanos.stream().sorted().toList().get((int) (quantile * (delaysNanos.size() - 1))) / 1e9;
    }

    /** Returns the largest excess over a quota, in seconds of its key's traffic. */
    double excessSeconds() {
        return (double) maxExcess / quota();
    }

    /** Returns how long the oldest request that some node does not know of has waited. */
    double backlogSeconds() {
        return probes.isEmpty() ? 0 : (threads.nowNanos() - probes.getFirst().atNanos()) / 1e9;
    }

    long total(ToLongFunction<TimedUsageStorage.Traffic> amount) {
        return members()
                .map(member -> member.storage().traffic)
                .mapToLong(amount)
                .sum();
    }

    Stream<Member> members() {
        return Stream.concat(serving.stream(), Stream.of(idle));
    }

    void clearAccuracy() {
        delaysNanos.clear();
        maxExcess = 0;
    }

    void clearTraffic() {
        serving.forEach(member -> member.storage().traffic = new TimedUsageStorage.Traffic());
        idle.storage().traffic = new TimedUsageStorage.Traffic();
    }

    void assertEveryRequestIsCountedOnce() {
        assertThat(store.inbox()).isEmpty();
        for (Member member : serving) {
            assertThat(admitted.entrySet())
                    .allMatch(count -> member.process().used(count.getKey()) == count.getValue());
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
