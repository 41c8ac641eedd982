package io.headgate.ratelimit.share;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.fleet.store.FollowerProtocol;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.fleet.store.StoreFollower;
import io.headgate.fleet.store.StoreWatches;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.store.AbortedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's shares of the global rate limits up to date. It starts with the first global limit, and sends no
 * request to the store while there is none. Thread-safe.
 */
public final class ShareFollower implements AutoCloseable {
    /** A poll also finds out that the divider is gone. A tick measures the demand. */
    private static final StoreFollower.Schedule SCHEDULE =
            new StoreFollower.Schedule(Duration.ofSeconds(1), Duration.ofMillis(250));

    private final String node;
    private final GlobalLimits limits;
    private final Consumer<String> problems;
    private final StoreFollower follower;

    /** Confined to the follower's thread, except for its status row. */
    private final ShareSync.Memory memory = new ShareSync.Memory();

    private volatile boolean isClosed;

    /**
     * @param node a name that no other running process has
     * @param problems receives messages for the operator, on the follower's thread
     */
    public ShareFollower(
            String node, TaskSupervisor tasks, StoreAddress store, GlobalLimits limits, Consumer<String> problems) {
        this.node = node;
        this.limits = limits;
        this.problems = problems;
        follower = new StoreFollower("limit-shares", tasks, store, SCHEDULE, new Protocol());
        limits.onChange(this::wakeIfUsed);
        wakeIfUsed();
    }

    /** A session notices the removal of the last limit at its next tick. */
    private void wakeIfUsed() {
        if (!limits.isEmpty()) {
            follower.wake();
        }
    }

    /** Returns the state of this node's shares; null if there are no global limits. */
    public @Nullable ShareSyncRow row() {
        return limits.isEmpty() ? null : memory.row(System.nanoTime());
    }

    /** Returns this process's shares to the other nodes, at once if the store responds. */
    @Override
    public void close() {
        isClosed = true;
        follower.finish();
    }

    private final class Protocol implements FollowerProtocol {
        /** A process that has only tunnels left may run for hours, and must not hold a share meanwhile. */
        @Override
        public boolean isNeeded() {
            return !limits.isEmpty() && !limits.isFrozen();
        }

        @Override
        public FollowerProtocol.Session open(Store store, StoreWatches watches) {
            return new ShareSession(store, watches);
        }

        @Override
        public void failed(Throwable failure) {
            limits.cutOff(true);
        }
    }

    private final class ShareSession implements FollowerProtocol.Session {
        private final ShareSync sync;
        private final ShareScheduler scheduler;

        ShareSession(Store store, StoreWatches watches) {
            sync = new ShareSync(node, store, limits, memory, System::nanoTime, InstantSource.system());
            scheduler = new ShareScheduler(node, sync, watches::watch, watches::cancel, System::nanoTime);
            sync.loadSecret(new SecureRandom());
            limits.cutOff(false);
        }

        @Override
        public void sync(boolean isPoll) {
            scheduler.run(isPoll);
            memory.smallBursts().forEach(problems);
            Set<String> drifting = memory.drifting();
            if (!drifting.isEmpty()) {
                problems.accept("the clock of "
                        + ProblemCollector.listed(drifting.stream().sorted().toList())
                        + " or of this node drifts by more than 0.1%, so global rate limits"
                        + " may admit too many requests. Check their time synchronisation.");
            }
            for (String key : memory.unparsable()) {
                problems.accept(
                        "cannot parse the value of " + key + " in the store, so that node's shares of global rate"
                                + " limits cannot change. Restart the node, or delete the key if the node is gone.");
            }
        }

        @Override
        public boolean isLive() {
            return sync.isHeld();
        }

        /** The shares stay valid as long as the lease, even if no node can divide the limits. */
        @Override
        public boolean survives(Throwable failure) {
            return sync.isHeld()
                    && (failure instanceof Unavailable
                            || failure instanceof AbortedException
                            || failure instanceof UnparsableRecordException);
        }

        @Override
        public void leave() {
            if (isClosed || limits.isFrozen()) {
                sync.leave();
            } else {
                sync.retire();
            }
        }

        @Override
        public void close() {
            sync.close();
        }
    }
}
