package io.headgate.steering.node;

import io.headgate.base.Backoff;
import io.headgate.base.task.SupervisedTask;
import io.headgate.dns.steering.SiteStates;
import io.headgate.fleet.config.HistoryCompactor;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.steering.load.ConfiguredMap;
import io.headgate.steering.load.FleetReports;
import io.headgate.steering.store.MapRepository;
import io.headgate.store.AbortedException;
import io.headgate.store.LeaseHold;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Competes for the leadership of all measured maps, and steps each once per period while it leads. It has its own
 * thread and store lease, because a step computes for too long to run beside the configuration. Confined to that
 * thread.
 */
final class MapLeader implements SupervisedTask.Step {
    static final String LEASE = "maps";

    private static final Duration LEASE_TTL = Duration.ofSeconds(10);
    private static final Duration LONGEST_POLL = Duration.ofSeconds(5);
    private static final Duration INELIGIBLE_POLL = Duration.ofMillis(500);
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(1), LONGEST_POLL);

    /** A leader keeps its lease and its measurements while it activates a revision. */
    private static final long INELIGIBLE_GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** If no node does better, each leads for this long. */
    private static final long RESIGNATION_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** The measurements of a former leader are discarded after this time. */
    private static final long RETENTION_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final StoreAddress address;
    private final Supplier<Collection<ConfiguredMap>> steerable;
    private final ServedMaps served;
    private final MapReporter reporter;
    private final Supplier<@Nullable SiteStates> states;
    private final HistoryCompactor compactor = new HistoryCompactor();
    private final EventLog events;

    private final Map<String, MapPublisher> publishers = new HashMap<>();
    private final Map<String, Long> dueNanos = new HashMap<>();

    private @Nullable Store store;
    private @Nullable LeaseHold hold;
    private @Nullable LeaderLease lease;

    private long ledNanos = System.nanoTime();
    private long mayResignNanos = ledNanos;
    private long mayLeadNanos = ledNanos;

    /** @param steerable supplies the maps as the fleet's configuration has them; none while this node must not lead */
    MapLeader(
            StoreAddress address,
            Supplier<Collection<ConfiguredMap>> steerable,
            ServedMaps served,
            MapReporter reporter,
            Supplier<@Nullable SiteStates> states,
            EventLog events) {
        this.address = address;
        this.steerable = steerable;
        this.served = served;
        this.reporter = reporter;
        this.states = states;

        this.events = events;
    }

    @Override
    public Duration run() throws IOException, InterruptedException {
        try {
            return step();
        } catch (LeaderLease.LostException _) {
            resign();
            return INELIGIBLE_POLL;
        } catch (Unavailable | AbortedException | RefusedException expected) {
            stop();
            throw new IOException(expected.getMessage(), expected);
        } catch (RuntimeException | Error failure) {
            // The controller's state may be the cause, and another node may do better.
            publishers.clear();
            stop();
            throw failure;
        }
    }

    private Duration step() throws IOException, InterruptedException {
        long idleNanos = System.nanoTime() - ledNanos;
        if (lease == null && idleNanos > RETENTION_NANOS) {
            publishers.clear();
        }
        Collection<ConfiguredMap> scopes = steerable.get();
        if (scopes.isEmpty() || System.nanoTime() - mayLeadNanos < 0) {
            if (idleNanos > INELIGIBLE_GRACE_NANOS) {
                resign();
            }
            return INELIGIBLE_POLL;
        }
        Duration poll = scopes.stream().map(ConfiguredMap::period).reduce(LONGEST_POLL, MapLeader::shorter);
        Store connected = store == null ? address.connect(StoreAddress.DEFAULT_TIMEOUT) : store;
        store = connected;
        LeaderLease held = acquire(connected);
        if (held == null) {
            return poll;
        }
        List<String> names = scopes.stream().map(ConfiguredMap::name).toList();
        publishers.keySet().retainAll(names);
        dueNanos.keySet().retainAll(names);
        for (ConfiguredMap scope : scopes) {
            if (!stepIfDue(connected, held, scope)) {
                resign();
                // Long enough for the other nodes to poll.
                mayLeadNanos = System.nanoTime() + 3 * poll.toNanos();
                mayResignNanos = System.nanoTime() + RESIGNATION_INTERVAL_NANOS;
                return poll;
            }
        }
        ledNanos = System.nanoTime();
        compactor.maintain(connected, ledNanos);
        return dueNanos.values().stream()
                .map(due -> Duration.ofNanos(due - System.nanoTime()))
                .reduce(poll, MapLeader::shorter);
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private @Nullable LeaderLease acquire(Store connected) {
        if (hold != null && !hold.isHeld()) {
            resign();
        }
        if (lease == null) {
            String holder = LeaderLease.holder(connected, LEASE);
            // Only a candidate takes a store lease, so that the other nodes renew none.
            if (holder == null || holder.equals(reporter.node())) {
                LeaseHold taken = connected.lease(LEASE_TTL);
                hold = taken;
                lease = LeaderLease.tryAcquire(connected, LEASE, reporter.node(), taken.id(), Instant.now());
                if (lease == null) {
                    resign();
                }
            }
        }
        return lease;
    }

    /** Returns false if this node should resign. */
    private boolean stepIfDue(Store connected, LeaderLease held, ConfiguredMap scope) throws InterruptedException {
        long startNanos = System.nanoTime();
        if (startNanos - dueNanos.getOrDefault(scope.name(), startNanos) < 0) {
            return true;
        }
        dueNanos.put(scope.name(), startNanos + scope.period().toNanos());
        FleetReports reports = reporter.collect(scope);
        ServedMap own = served.get(scope.name());
        SiteStates current = states.get();
        // The configuration may have changed while the reports were collected.
        ConfiguredMap fresh = steerable.get().stream()
                .filter(each -> each.name().equals(scope.name()))
                .findFirst()
                .orElse(null);
        if (own == null || current == null || fresh == null) {
            return true;
        }
        MapPublisher publisher =
                publishers.computeIfAbsent(scope.name(), _ -> new MapPublisher(reporter.node(), events));
        boolean continues = publisher.step(
                new MapRepository(connected, scope.name()),
                held,
                new MapPublisher.Input(fresh, own.copy(), reports, current, startNanos - mayResignNanos >= 0),
                System.nanoTime());
        compactor.written(publisher.takeWrittenBytes());
        return continues;
    }

    /** Revokes the store lease, and with it the leadership. */
    private void resign() {
        LeaseHold held = hold;
        hold = null;
        lease = null;
        if (held != null) {
            held.close();
        }
    }

    @Override
    public Backoff backoff() {
        return RETRY;
    }

    @Override
    public void stop() {
        try (var _ = store) {
            store = null;
            resign();
        }
    }
}
