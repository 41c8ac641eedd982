package io.headgate.replica;

import io.headgate.consensus.PaxosSettings;
import io.headgate.pages.DiskWorker;
import io.headgate.pages.PageSettings;
import io.headgate.simulation.Environment;
import io.headgate.store.Keyspace;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The threads on which a simulated member waits for its page file. A task and its completion each run after a random
 * delay, so tasks overtake each other, and some take longer than an election timeout.
 */
final class SimulatedDiskThreads implements DiskWorker, Executor {
    static final String APPLY_MISSES = "an entry is applied after a cache miss";
    static final String READ_MISSES = "a read misses the cache";
    static final String SPILLS = "an entry spills the write buffer";

    /** Caches that hold nothing, a few small nodes, or most of a workload's data. */
    private static final List<PageSettings> PAGES = List.of(
            new PageSettings(/* cacheBytes= */ 0, /* bufferBytes= */ 300),
            new PageSettings(8 << 10, 1 << 10),
            new PageSettings(128 << 10, 16 << 10));

    private static final int PART_BYTES = 256;
    private static final long FAST_NANOS = 500_000;
    private static final long SLOW_NANOS = 300_000_000;
    private static final int SLOW_ODDS = 200;

    private final Environment<?> environment;
    private final Supplier<@Nullable Keyspace> keyspace;

    /** @param keyspace provides the member's store once it runs, for the probes */
    SimulatedDiskThreads(Environment<?> environment, Supplier<@Nullable Keyspace> keyspace) {
        this.environment = environment;
        this.keyspace = keyspace;
    }

    /** Returns settings under which even a small workload misses, merges, spills and is transferred in many parts. */
    static ReplicaSettings cramped(ReplicaSettings settings, RandomGenerator random) {
        return withPartBytes(settings, PART_BYTES << random.nextInt(8))
                .withPages(PAGES.get(random.nextInt(PAGES.size())));
    }

    /** Returns the same settings with another size for the parts of a state transfer. */
    static ReplicaSettings withPartBytes(ReplicaSettings settings, int partBytes) {
        PaxosSettings paxos = settings.consensus();
        PaxosSettings.Limits limits = paxos.limits();
        var smallParts = new PaxosSettings.Limits(
                limits.windowSlots(),
                limits.logSlots(),
                limits.logBytes(),
                limits.messageBytes(),
                limits.flights(),
                partBytes,
                limits.waitingReads(),
                limits.chosenPerStep());
        return new ReplicaSettings(
                new PaxosSettings(
                        paxos.heartbeatNanos(),
                        paxos.electionNanos(),
                        paxos.startNanos(),
                        paxos.noticeNanos(),
                        paxos.leaseReads(),
                        paxos.driftPpm(),
                        smallParts),
                settings.log(),
                settings.requestTimeout(),
                settings.repeatAfter(),
                settings.checkpointBytes(),
                settings.quotaBytes(),
                settings.retention(),
                settings.pages());
    }

    @Override
    public <T> void offload(Supplier<T> task, Consumer<T> completion) {
        later("disk work", () -> {
            T result = probed(task);
            later("disk work done", () -> completion.accept(result));
        });
    }

    private <T> T probed(Supplier<T> task) {
        Keyspace store = keyspace.get();
        if (store == null) {
            return task.get();
        }
        long slot = store.slot();
        long bufferedBytes = store.bufferedBytes();
        T result = task.get();
        environment.probes().sometimes(store.slot() > slot, APPLY_MISSES);
        environment.probes().sometimes(store.slot() > slot && store.bufferedBytes() < bufferedBytes / 2, SPILLS);
        return result;
    }

    @Override
    public void execute(Runnable read) {
        environment.probes().reachable(READ_MISSES);
        later("disk read", read);
    }

    private void later(String name, Runnable task) {
        RandomGenerator random = environment.random();
        var _ = environment.after(
                random.nextLong(random.nextInt(SLOW_ODDS) == 0 ? SLOW_NANOS : FAST_NANOS), name, task);
    }
}
