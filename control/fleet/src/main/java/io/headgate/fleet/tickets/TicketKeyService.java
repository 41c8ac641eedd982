package io.headgate.fleet.tickets;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.config.HistoryCompactor;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.store.FollowerProtocol;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.fleet.store.StoreFollower;
import io.headgate.fleet.store.StoreWatches;
import io.headgate.store.KeyRange;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import io.headgate.store.WatchRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's session ticket keys current, and shares them with its fleet while it is given sealing keys. One thread
 * at a time calls its methods, except {@link #status} and {@link #encode}, which any thread may call.
 */
public final class TicketKeyService implements AutoCloseable {
    /** Everything is watched, and keys arrive an hour ahead. Polling notices a restored store. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);

    /** After the leader's crash, a node that starts uses its own keys for this long. */
    private static final Duration LEASE = Duration.ofSeconds(15);

    private static final WatchRequest REQUESTS = WatchRequest.of(TicketKeyExchange.REQUESTS, 0);

    private final InstantSource clock;
    private final Consumer<List<byte[]>> proxy;
    private final @Nullable Fleet fleet;
    private final TicketKeySchedule schedule;

    /** Null until the keys are first shared. */
    private @Nullable StoreFollower follower;

    /** Null while the keys are not shared. */
    private volatile @Nullable SealingKeys sealing;

    /** The version of the schedule that the proxy has. Guarded by this. */
    private long published = -1;

    /** A node's connection to its fleet. */
    public record Fleet(String node, StoreAddress store, TaskSupervisor tasks) {}

    /**
     * Generates the first keys.
     *
     * @param proxy receives the secrets now and after each change, one call at a time
     * @param fleet null on a standalone node
     */
    public TicketKeyService(InstantSource clock, Consumer<List<byte[]>> proxy, @Nullable Fleet fleet) {
        this.clock = clock;
        this.proxy = proxy;
        this.fleet = fleet;
        schedule = new TicketKeySchedule(new SecureRandom(), clock.instant());
        publish();
    }

    /** Returns the keys for the next process, as one line. */
    public String encode() {
        return schedule.encode();
    }

    /** Continues with the keys that the previous process has {@linkplain #encode encoded}. */
    public void inherit(String encoded) {
        schedule.adopt(encoded);
        publish();
    }

    /** Rotates the keys when that is due. Never waits for the store. */
    public void rotate() {
        long before = schedule.version();
        schedule.advance(clock.instant());
        if (schedule.version() != before) {
            publish();
            wake();
        }
    }

    /** Shares the keys under these sealing keys from now on, or no longer if they are null. Never waits. */
    public void shareBy(@Nullable SealingKeys keys) {
        if (fleet == null || Objects.equals(keys, sealing)) {
            return;
        }
        sealing = keys;
        if (follower == null) {
            follower = new StoreFollower(
                    "ticket-keys",
                    fleet.tasks(),
                    fleet.store(),
                    StoreFollower.Schedule.every(POLL_INTERVAL),
                    new Protocol(fleet.node()));
        }
        wake();
    }

    private void wake() {
        if (follower != null) {
            follower.wake();
        }
    }

    private synchronized void publish() {
        long version = schedule.version();
        if (version != published) {
            published = version;
            proxy.accept(schedule.secrets());
        }
    }

    public TicketKeyStatus status() {
        // The status must not report keys that the proxy is still about to get.
        boolean isShared = schedule.isShared();
        publish();
        return new TicketKeyStatus(
                isShared ? TicketKeyStatus.FLEET : TicketKeyStatus.NODE,
                Duration.between(schedule.rotatedAt(), clock.instant()).toSeconds());
    }

    private final class Protocol implements FollowerProtocol {
        private final String node;
        private final HistoryCompactor compactor = new HistoryCompactor();

        Protocol(String node) {
            this.node = node;
        }

        @Override
        public boolean isNeeded() {
            return sealing != null;
        }

        @Override
        public Session open(Store store, StoreWatches watches) {
            LeaseHold lease = store.lease(LEASE);
            var exchange = new TicketKeyExchange(store, node, lease.id(), schedule, compactor);
            watches.watch(WatchRequest.of(KeyRange.of(TicketKeyExchange.LEADER), 0), _ -> {});
            watches.watch(WatchRequest.of(KeyRange.of(exchange.grantKey()), 0), _ -> {});
            return new ExchangeSession(store, watches, lease, exchange, compactor);
        }
    }

    private final class ExchangeSession implements FollowerProtocol.Session {
        private final Store store;
        private final StoreWatches watches;
        private final LeaseHold lease;
        private final TicketKeyExchange exchange;
        private final HistoryCompactor compactor;
        private final AtomicBoolean haveRequestsChanged = new AtomicBoolean();

        ExchangeSession(
                Store store,
                StoreWatches watches,
                LeaseHold lease,
                TicketKeyExchange exchange,
                HistoryCompactor compactor) {
            this.store = store;
            this.watches = watches;
            this.lease = lease;
            this.exchange = exchange;
            this.compactor = compactor;
        }

        @Override
        public void sync(boolean isPoll) {
            SealingKeys keys = sealing;
            if (keys == null) {
                return;
            }
            boolean wasLeader = exchange.isLeader();
            exchange(keys);
            if (!exchange.isLeader()) {
                watches.cancel(REQUESTS);
            } else if (!wasLeader) {
                watches.watch(REQUESTS, _ -> haveRequestsChanged.set(true));
                // A request may have arrived before the watch.
                haveRequestsChanged.set(true);
                exchange(keys);
            }
            if (isPoll) {
                compactor.maintain(store, System.nanoTime());
            }
        }

        private void exchange(SealingKeys keys) {
            if (haveRequestsChanged.getAndSet(false)) {
                exchange.requestsChanged();
            }
            try {
                exchange.sync(keys);
            } finally {
                publish();
            }
        }

        @Override
        public boolean isLive() {
            return lease.isHeld();
        }

        @Override
        public void close() {
            try (lease) {
                exchange.close();
            }
        }
    }

    @Override
    public void close() {
        if (follower != null) {
            follower.close();
        }
    }
}
