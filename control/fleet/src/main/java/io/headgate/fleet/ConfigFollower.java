package io.headgate.fleet;

import io.headgate.base.ErrorText;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.clock.FleetClock;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NameConflicts;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.sealed.EntryNamespace;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.secrets.SecretRepository;
import io.headgate.fleet.store.FollowerProtocol;
import io.headgate.fleet.store.StoreFollower;
import io.headgate.fleet.store.StoreWatches;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.writer.WriterRepository;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the shared configuration in the store, publishes this node's report, runs the controllers, and passes the
 * list of nodes to its owner. Thread-safe.
 */
public final class ConfigFollower implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private static final Duration MEMBER_CLOCK_TIMEOUT = Duration.ofSeconds(4);

    /** The polls after which a name conflict is logged. They outlast the lease of a node that was moved here. */
    private static final int NAME_CONFLICT_POLLS = 8;

    /** Bounds the memory and the log lines that unparsable records can take. */
    private static final int MAX_LOGGED_KEYS = 100;

    private static final Bytes ROLLOUT_KEYS = Bytes.of(ConfigRepository.ROLLOUT_ROOT);
    private static final Bytes DNSSEC_NOTICE = EntryNamespace.DNSSEC.notice();

    private final NodeIdentity node;
    private final EventLog events;
    private final TaskSupervisor tasks;
    private final Owner owner;
    private final FleetTraffic traffic;
    private final CloneDetector clones;
    private final StoreFollower follower;

    /** Only grows. They run on the follower's thread, and keep their state from one session to the next. */
    private final List<SingletonController<?>> controllers;

    /** Written by the follower's thread, read by any. */
    private volatile @Nullable LocalConfigCopy newest;

    /** Written by the follower's thread, read by any. Null until the first attempt has ended. */
    private volatile @Nullable Link link;

    /** Written by the node, read by the follower's thread. */
    private volatile NodeReport report;

    /** Whether the node's other process of a handover publishes the report and runs the controllers. */
    private volatile boolean isSilent;

    /** The unparsable records that have been logged. Confined to the follower's thread. */
    private final Set<Bytes> loggedKeys = new HashSet<>();

    /** Whether this node has a configuration and the store has none. Confined to the follower's thread. */
    private boolean isConfigurationLost;

    /** The other processes that want this node's name, as problems. Confined to the follower's thread. */
    private List<String> conflictProblems = List.of();

    /** Receives the results, on the follower's thread. Must not block. */
    interface Owner {
        /** Receives a newer configuration. */
        void accept(LocalConfigCopy newest);

        /** Signals that the keys that direct rollouts may have been written. Called on any thread. */
        default void onRolloutNotice() {}

        /** Receives the keys of the DNSSEC entries in the store, before the first configuration of a connection. */
        default void onDnssecEntries(List<String> keys) {}

        /** Receives the reports of all live nodes. */
        void onNodes(List<NodeReport> nodes);

        /** Activates the fleet's secrets before it returns. */
        void accept(FleetSecrets secrets);

        /** Returns the secrets that are active on this node, for its report. */
        FleetSecrets.Known knownSecrets();

        /** Returns the space that is left for the node's data directory, for its report. */
        default long freeDiskBytes() {
            return Long.MAX_VALUE;
        }

        /** Returns the node's sealing keys, for its report; null if it has none. */
        default @Nullable SealingKeys sealingKeys() {
            return null;
        }
    }

    /**
     * The state of the connection to the store.
     *
     * @param isDenied whether the store responds, but rejects the node's login or one of its requests
     * @param why the reason why it is not up
     */
    record Link(boolean isUp, boolean isDenied, String why) {
        static final Link UP = new Link(/* isUp= */ true, /* isDenied= */ false, "");
    }

    /** @param saved the copy in the node's data directory; null if there is none */
    ConfigFollower(
            NodeIdentity node,
            List<? extends SingletonController<?>> controllers,
            @Nullable LocalConfigCopy saved,
            NodeReport report,
            TaskSupervisor tasks,
            EventLog events,
            FleetTraffic traffic,
            CloneDetector clones,
            Owner owner) {
        this.traffic = traffic;
        this.clones = clones;
        this.node = node;
        this.controllers = new CopyOnWriteArrayList<>(controllers);
        this.newest = saved;
        this.report = report;
        this.events = events;
        this.tasks = tasks;
        this.owner = owner;
        follower = new StoreFollower(
                "configuration", tasks, node.store(), StoreFollower.Schedule.every(POLL_INTERVAL), new Protocol());
    }

    /** Starts following, if necessary, and suspends or resumes reporting. The last report stays in the store. */
    void follow(boolean silently) {
        isSilent = silently;
        follower.wake();
    }

    void addController(SingletonController<?> controller) {
        controllers.add(controller);
        pollNow();
    }

    /** Runs the controllers at once. Does not wait. */
    void pollNow() {
        follower.pollNow();
    }

    /** Returns the newest known configuration, or null. */
    @Nullable
    LocalConfigCopy newest() {
        return newest;
    }

    /** Returns null until the first attempt has ended. */
    @Nullable
    Link link() {
        return link;
    }

    /** Returns the node's latest report. */
    NodeReport report() {
        return report;
    }

    /** Publishes another report soon. */
    void report(NodeReport next) {
        report = next;
        follower.wake();
    }

    @Override
    public void close() {
        follower.close();
    }

    private final class Protocol implements FollowerProtocol {
        @Override
        public FollowerProtocol.Session open(Store store, StoreWatches watches) {
            return new ConfigSession(store, watches);
        }

        @Override
        public void failed(Throwable failure) {
            traffic.storeLost();
            boolean isDenied =
                    failure instanceof Unavailable unavailable && unavailable.reason() == Unavailable.Reason.DENIED;
            String diagnosis =
                    failure instanceof Unavailable && !isDenied ? node.store().leaderless() : null;
            String message = ErrorText.of(failure);
            updateLink(new Link(/* isUp= */ false, isDenied, diagnosis == null ? message : diagnosis));
        }
    }

    private final class ConfigSession implements FollowerProtocol.Session {
        private final ConfigSync sync;
        private final StoreWatches watches;

        /** The newest revision that the watch has delivered, until it is read; otherwise null. */
        private final AtomicReference<ConfigRepository.@Nullable WatchUpdate> watched = new AtomicReference<>();

        private final AtomicBoolean hasDnssecNotice = new AtomicBoolean(true);
        private List<KeyRange> urgent = List.of();
        private int addedControllers;
        private final NameConflicts conflicts;
        private final AtomicBoolean haveClaimsChanged = new AtomicBoolean(true);
        private boolean hasClaimed;
        private int nameConflicts;

        /** Whether the last report was published. If not, the next one needs a new reading of the clock. */
        private boolean wasListed;

        ConfigSession(Store store, StoreWatches watches) {
            this.watches = watches;
            watches.watch(ConfigRepository.CHANGES, changes -> {
                ConfigRepository.WatchUpdate update = ConfigRepository.WatchUpdate.of(changes);
                if (update != null) {
                    watched.set(update);
                }
                if (changes.stream().anyMatch(change -> change.current().key().equals(DNSSEC_NOTICE))) {
                    hasDnssecNotice.set(true);
                }
                if (changes.stream().anyMatch(change -> change.current().key().startsWith(ROLLOUT_KEYS))) {
                    owner.onRolloutNotice();
                    pollNow();
                }
            });
            watches.watch(SecretRepository.CHANGES, _ -> pollNow());
            owner.onRolloutNotice();
            conflicts = new NameConflicts(store, node.name());
            watches.watch(WatchRequest.of(conflicts.keys(), 0), _ -> haveClaimsChanged.set(true));
            sync = new ConfigSync(node.name(), store, List.of(), new SecureRandom(), tasks);
        }

        @Override
        public void sync(boolean isPoll) {
            while (addedControllers < controllers.size()) {
                sync.addController(controllers.get(addedControllers++), node.name());
            }
            watchUrgentKeys();
            if (isPoll) {
                owner.accept(sync.secrets());
            }
            if (hasDnssecNotice.getAndSet(false)) {
                readDnssecEntries();
            }
            ConfigRepository.WatchUpdate update = watched.getAndSet(null);
            if (isPoll || update != null) {
                readConfiguration(update);
            }
            boolean reports = !isSilent && !clones.rejection().isDone();
            if (reports && !(sync.isLeaseHeld() && wasListed)) {
                traffic.clock().connect(NodeReport.clocks(sync.nodes()));
            }
            boolean isListed = !reports || publishReport(isPoll);
            wasListed = isListed && reports;
            if (isPoll) {
                nameConflicts = isListed ? 0 : nameConflicts + 1;
                if (nameConflicts == NAME_CONFLICT_POLLS) {
                    logNameConflict();
                }
                if (isSilent) {
                    sync.releaseLeadership();
                } else {
                    runControllers();
                }
                updateLink(Link.UP);
            }
        }

        /** Publishes the report, or claims the name if another node has it. Returns whether this node is listed. */
        private boolean publishReport(boolean isPoll) {
            boolean isListed = sync.report(currentReport());
            try {
                if (isListed) {
                    clones.listed();
                    respondToClaims(isPoll);
                } else {
                    claimName(isPoll);
                }
            } catch (Unavailable failed) {
                if (failed.reason() != Unavailable.Reason.DENIED) {
                    haveClaimsChanged.set(true);
                    throw failed;
                }
            }
            return isListed;
        }

        private NodeReport currentReport() {
            NodeReport own = FullDiskReport.addTo(report, owner.freeDiskBytes());
            return own.withProblems(Stream.concat(own.problems().stream(), conflictProblems.stream())
                            .toList())
                    .withSecrets(owner.knownSecrets())
                    .withTraffic(traffic.report())
                    .withClock(traffic.clock().reading())
                    .sealingWith(owner.sealingKeys());
        }

        private void claimName(boolean isPoll) {
            switch (conflicts.responseTo(clones.claim())) {
                case REJECTED -> clones.rejected();
                case NOTED -> {}
                case NONE -> {
                    if (isPoll) {
                        hasClaimed = true;
                        conflicts.submit(clones.claim(), sync.leaseId());
                    }
                }
            }
        }

        private void respondToClaims(boolean isPoll) {
            if (hasClaimed) {
                conflicts.withdraw(clones.claim());
                hasClaimed = false;
            }
            if (haveClaimsChanged.getAndSet(false) || (isPoll && !conflictProblems.isEmpty())) {
                List<String> before = conflictProblems;
                List<NameConflicts.Claim> claims = conflicts.respond(clones.claim());
                if (claims.stream().anyMatch(clones::isFromOriginal)) {
                    clones.rejected();
                    return;
                }
                conflictProblems = claims.stream()
                        .map(NameConflicts.Claim::problem)
                        .distinct()
                        .toList();
                conflictProblems.stream()
                        .filter(problem -> !before.contains(problem))
                        .forEach(problem -> events.publish(NodeEvent.Kind.PROBLEM, problem));
                if (!conflictProblems.equals(before)) {
                    follower.wake();
                }
            }
        }

        private void readDnssecEntries() {
            try {
                owner.onDnssecEntries(sync.dnssecEntries());
            } catch (RuntimeException e) {
                hasDnssecNotice.set(true);
                throw e;
            }
        }

        /** Watches the keys whose changes cannot wait for the next poll. */
        private void watchUrgentKeys() {
            List<KeyRange> next = new ArrayList<>();
            controllers.forEach(controller -> next.addAll(controller.watchedKeys()));
            if (traffic.writers().followsAny()) {
                next.add(WriterRepository.KEYS);
            }
            if (!next.equals(urgent)) {
                urgent.forEach(range -> watches.cancel(WatchRequest.of(range, 0)));
                urgent = next;
            }
            urgent.forEach(range -> watches.watch(WatchRequest.of(range, 0), _ -> pollNow()));
        }

        private void readConfiguration(ConfigRepository.@Nullable WatchUpdate update) {
            LocalConfigCopy found = sync.newest(newest, update);
            if (found != null) {
                if (sync.isStoreEmpty() && !isConfigurationLost) {
                    logEmptyStore(found);
                }
                isConfigurationLost = sync.isStoreEmpty();
                traffic.readWriters(sync, found);
                if (!found.equals(newest)) {
                    newest = found;
                    owner.accept(found);
                }
            }
            traffic.storeRead();
            // Every attempt gets this far if the failure comes later, so only a whole poll ends an outage.
            if (link == null) {
                updateLink(Link.UP);
            }
        }

        private void runControllers() {
            List<NodeReport> all = sync.nodes();
            owner.onNodes(all);
            traffic.updateNodes(sync, all, newest);
            FleetClock clock = traffic.clock();
            if (clock.poll(NodeReport.clocks(all), () -> node.store().memberClocks(MEMBER_CLOCK_TIMEOUT))) {
                follower.wake();
            }
            sync.updateRegistry(all, clock.instant());
            sync.takeUnparsableKeys().forEach(ConfigFollower.this::logUnparsable);
            if (!clock.isSettled()) {
                return;
            }
            sync.advanceSecretRotation(all, clock.instant());
            LocalConfigCopy known = newest;
            if (known != null) {
                sync.runControllers(known, all, System.nanoTime(), clock.instant());
            }
        }

        @Override
        public boolean toleratesOverload() {
            return sync.isLeaseHeld();
        }

        /** Records an orderly stop, unless another process continues the node or the store is unreachable. */
        @Override
        public void leave() {
            Link last = link;
            if (!isSilent && last != null && last.isUp()) {
                sync.leave(traffic.clock().instant());
            }
        }

        @Override
        public void close() {
            if (isSilent) {
                sync.leaveLeaseToSuccessor();
            }
            sync.close();
        }
    }

    private void logUnparsable(Bytes key) {
        if (loggedKeys.size() < MAX_LOGGED_KEYS && loggedKeys.add(key)) {
            events.publish(NodeEvent.Kind.PROBLEM, UnparsableRecordException.describe(key));
        }
    }

    private void logEmptyStore(LocalConfigCopy known) {
        long active = report.revision();
        events.publish(
                NodeEvent.Kind.PROBLEM,
                "the store has no configuration. This node keeps serving revision "
                        + (active == 0 ? known.revision().number() : active)
                        + ". Restore the store from a backup, or run headgate apply.");
    }

    private void logNameConflict() {
        events.publish(
                NodeEvent.Kind.PROBLEM,
                "another node is already named " + node.name()
                        + ". This node is not listed by headgate nodes and does not share health checks. Stop the"
                        + " other one if it is a clone, or give this one a unique node.name.");
    }

    private void updateLink(Link now) {
        Link before = link;
        link = now;
        if (before != null && before.isUp() == now.isUp() && before.isDenied() == now.isDenied()) {
            return;
        }
        events.publish(
                NodeEvent.Kind.STORE,
                node.store() + (now.isUp() ? " is reachable" : " is unavailable: " + now.why()) + revisionSuffix(now));
    }

    private String revisionSuffix(Link now) {
        LocalConfigCopy found = newest;
        if (found == null) {
            return "; no configuration yet" + (now.isUp() ? " (run headgate apply)" : "");
        }
        return now.isUp() && isConfigurationLost
                ? ""
                : "; revision " + found.revision().number() + " is the newest known";
    }
}
