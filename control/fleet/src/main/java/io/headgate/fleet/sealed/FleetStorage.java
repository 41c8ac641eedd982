package io.headgate.fleet.sealed;

import io.headgate.base.ErrorText;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.sealed.EntryLayout.Acknowledgement;
import io.headgate.fleet.sealed.EntryMirror.Summary;
import io.headgate.fleet.sealed.StorageSession.Batch;
import io.headgate.fleet.secrets.SealingKeyChoice;
import io.headgate.fleet.secrets.SealingKeyRow;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.store.FollowerProtocol;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.fleet.store.StoreFollower;
import io.headgate.fleet.store.StoreWatches;
import io.headgate.store.Store;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a node in a fleet: entries in the store, with their secrets sealed, and a copy on the node's disk.
 * While nothing changes, its follower only reads and renews its lease. Thread-safe.
 */
public final class FleetStorage implements UpdatableStorage {
    /** The time between checks of the store, the keys and the other nodes. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final EntryNamespace namespace;
    private final EntryNamespace.Wording wording;
    private final EntryLayout layout;
    private final String node;
    private final String process;
    private final StoreAddress address;
    private final Supplier<@Nullable SealingKeys> keys;
    private final EventLog events;

    private final LocalEntryCopy copy;
    private final EntryMirror mirror;
    private final StoreFollower follower;
    private final AtomicReference<@Nullable LeaseHolder> writer = new AtomicReference<>();

    /** Null while the node is not connected. Written by the thread, as are the next five, and read by any. */
    private volatile @Nullable StorageSession session;

    /** Null while the last attempt to connect has succeeded. */
    private volatile @Nullable String connectionProblem;

    private volatile Map<String, Set<String>> keysByNode = Map.of();
    private volatile boolean needsResealing;
    private volatile boolean hasSynchronized;
    private volatile Map<String, List<String>> reports = Map.of();

    /** Written by the owner, read by the thread. Null if the owner makes no reports. */
    private volatile @Nullable String nextReport;

    /** The last report whose entries were on the disk. Confined to the thread. */
    private @Nullable String durableReport;

    /** Set once, before the thread starts. */
    private volatile Listener listener = (_, _) -> {};

    /** The last problem with keys or entries that was logged. Confined to the thread. */
    private @Nullable String loggedProblem;

    /**
     * @param node the node's name
     * @param copyDirectory for the local copy; created by {@link #start} if it does not exist
     * @param keys polled for the node's current keys; supplies null if it has none
     */
    public FleetStorage(
            EntryNamespace namespace,
            String node,
            TaskSupervisor tasks,
            StoreAddress address,
            Path copyDirectory,
            Supplier<@Nullable SealingKeys> keys,
            EventLog events) {
        this(namespace, node, tasks, address, copyDirectory, keys, events, POLL_INTERVAL);
    }

    FleetStorage(
            EntryNamespace namespace,
            String node,
            TaskSupervisor tasks,
            StoreAddress address,
            Path copyDirectory,
            Supplier<@Nullable SealingKeys> keys,
            EventLog events,
            Duration pollInterval) {
        this.namespace = namespace;
        wording = namespace.wording();
        layout = new EntryLayout(namespace);
        this.node = node;
        this.address = address;
        this.keys = keys;
        this.events = events;

        connectionProblem = "still connecting to the store at " + address;
        process = node + "/" + UUID.randomUUID();
        copy = new LocalEntryCopy(namespace, copyDirectory, tasks, events);
        mirror = new EntryMirror(new Forwarder(), copy);
        follower = new StoreFollower(
                namespace.singular() + "-store",
                tasks,
                this::connect,
                StoreFollower.Schedule.every(pollInterval),
                new Protocol());
    }

    private final class Forwarder implements Listener {
        @Override
        public void changed(Map<String, Entry> written, Set<String> deleted) {
            listener.changed(written, deleted);
        }

        @Override
        public void stateChanged() {
            listener.stateChanged();
        }
    }

    /**
     * Reads the JSON of an entry from the store, without its secret and so without verifying its seal.
     *
     * @throws IllegalStateException if it is damaged, or from a newer release
     */
    public static Optional<String> readJson(EntryNamespace namespace, Store store, String key) {
        return store.get(new EntryLayout(namespace).entry(key)).map(stored -> {
            SealedEntry entry = EntryLayout.parse(stored, SealedEntry.class);
            if (entry == null || entry.format() > SealedEntry.FORMAT) {
                throw new IllegalStateException("the entry " + key + " is damaged, or a newer release wrote it");
            }
            return entry.json();
        });
    }

    @Override
    public void start(Listener listener) {
        this.listener = listener;
        mirror.load(keys.get());
        follower.wake();
    }

    /** New keys must open the local copy even while the store is unreachable. */
    private Store connect(Duration timeout) throws IOException {
        mirror.use(keys.get());
        logProblem();
        return address.connect(timeout);
    }

    private final class Protocol implements FollowerProtocol {
        @Override
        public FollowerProtocol.Session open(Store store, StoreWatches watches) {
            var opened = new StorageSession(store, layout, node, process, mirror, follower::wake);
            int restored = opened.open(watches);
            if (!hasSynchronized) {
                hasSynchronized = true;
                listener.stateChanged();
            }
            if (restored > 0) {
                events.publish(
                        namespace.eventKind(),
                        "the store had lost " + restored + " " + namespace.singular()
                                + " entries, which this node has written back");
            }
            opened.acknowledge(durableReport());
            return new Following(opened);
        }

        @Override
        public void failed(Throwable failure) {
            String reason = ErrorText.of(failure);
            connectionProblem = "cannot synchronize " + wording.content() + " with the store at " + address + ": "
                    + reason + ". This node serves the " + wording.content() + " that it has.";
        }
    }

    private final class Following implements FollowerProtocol.Session {
        private final StorageSession current;

        Following(StorageSession current) {
            this.current = current;
        }

        @Override
        public void sync(boolean isPoll) throws IOException, InterruptedException {
            if (isPoll) {
                poll(current);
                connectionProblem = null;
                session = current;
            }
            current.acknowledge(durableReport());
            if (isPoll && nextReport != null) {
                pollReports(current);
            }
            resealBatch();
        }

        @Override
        public boolean isLive() {
            return current.isLive();
        }

        @Override
        public boolean toleratesOverload() {
            return current.isLive();
        }

        @Override
        public void close() {
            session = null;
            needsResealing = false;
            current.close();
        }
    }

    private void resealBatch() throws IOException, InterruptedException {
        Summary summary = mirror.summary();
        SealingKeys own = summary.keys();
        String keyId = choice(summary).active().orElse(null);
        if (own == null
                || keyId == null
                || summary.entriesByKey().keySet().stream().allMatch(keyId::equals)
                || reasonNotToWrite(summary).isPresent()) {
            needsResealing = false;
            return;
        }
        Set<String> outdated = mirror.notSealedWith(keyId, StorageSession.BATCH_ENTRIES);
        needsResealing = !outdated.isEmpty();
        LeaseHolder leader = writer.get();
        if (needsResealing && leader != null && leader.isLive()) {
            leader.reseal(outdated, own, keyId);
        }
    }

    private void poll(StorageSession current) throws IOException, InterruptedException {
        mirror.use(keys.get());
        current.catchUp();
        Map<String, Set<String>> found = new HashMap<>();
        current.pollLiveNodes().forEach((name, its) -> found.put(name, Set.copyOf(its.keyIds())));
        keysByNode = Map.copyOf(found);
        logProblem();
    }

    private @Nullable String durableReport() {
        String next = nextReport;
        if (copy.isComplete()) {
            durableReport = next;
        }
        return durableReport;
    }

    private void pollReports(StorageSession current) {
        Map<String, List<String>> found = current.pollReports();
        if (!found.equals(reports)) {
            reports = found;
            listener.stateChanged();
        }
    }

    private void logProblem() {
        Summary summary = mirror.summary();
        String problem = reasonNotToWrite(summary).or(() -> damage(summary)).orElse(null);
        if (problem != null && !problem.equals(loggedProblem)) {
            events.publish(NodeEvent.Kind.PROBLEM, problem);
        }
        loggedProblem = problem;
    }

    private SealingKeyChoice choice(Summary summary) {
        return new SealingKeyChoice(summary.keyIds(), summary.entriesByKey(), keysByNode);
    }

    private Optional<String> reasonNotToWrite(Summary summary) {
        if (summary.keys() == null) {
            return Optional.of("this node has no sealing keys, so it cannot use " + wording.feature()
                    + ". Set node.sealing-keys in its node file.");
        }
        if (summary.hasNewerFormat()) {
            return Optional.of(
                    "a newer release has stored " + wording.content() + " that this node cannot read. Upgrade it.");
        }
        List<String> missing = choice(summary).missing();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(summary.keys().file() + " lacks the sealing key " + String.join(", ", missing)
                        + ", so this node cannot read all " + wording.content() + " and " + wording.noDutyBriefly()
                        + ". Copy the key from another node, or from the file that was saved with the store's backup.");
    }

    private Optional<String> damage(Summary summary) {
        return Optional.ofNullable(summary.damaged())
                .map(key -> "the value of " + layout.entry(key).text() + " in the store is damaged and is ignored. "
                        + wording.damagedValueAdvice());
    }

    @Override
    public Optional<Writer> lead() throws IOException {
        return call(() -> {
            StorageSession current = requireSession();
            requireWritable();
            LeaderLease lease = current.takeLeadership();
            LeaseHolder last = writer.get();
            if (lease == null) {
                writer.set(null);
                return Optional.empty();
            }
            if (last != null && last.isLive() && last.lease.token() == lease.token()) {
                return Optional.of(last);
            }
            try {
                current.catchUp();
            } catch (InterruptedException | RuntimeException e) {
                // Otherwise this process would hold a leadership that it cannot resign.
                current.end();
                throw e;
            }
            var next = new LeaseHolder(current, lease);
            writer.set(next);
            requireWritable();
            follower.wake();
            return Optional.of(next);
        });
    }

    private StorageSession requireSession() throws IOException {
        awaitFirstConnection();
        StorageSession current = session;
        if (current == null || !current.isLive()) {
            throw new IOException(
                    Objects.requireNonNullElse(connectionProblem, "reconnecting to the store at " + address));
        }
        return current;
    }

    /** Returns the state that allows this node to write, or resigns and throws. */
    private Summary requireWritable() throws IOException {
        Summary summary = mirror.summary();
        Optional<String> reason = reasonNotToWrite(summary);
        if (reason.isPresent()) {
            resign();
            throw new IOException(reason.get());
        }
        return summary;
    }

    @Override
    public boolean needsLead() {
        return needsResealing;
    }

    @Override
    public void resign() {
        LeaseHolder last = writer.getAndSet(null);
        if (last != null && last.session.isLive()) {
            try {
                last.lease.resign();
            } catch (RuntimeException _) {
                // The leadership then ends with the session's lease.
                last.session.end();
            }
        }
    }

    @Override
    public void submit(String key, String json) throws IOException {
        EntryKeys.check(key);
        long _ = call(() -> {
            StorageSession current = requireSession();
            long commit = current.commit(_ -> new Batch(Map.of(key, SealedEntry.of(json)), Set.of()));
            current.await(commit);
            return commit;
        });
    }

    @Override
    public boolean replace(String key, @Nullable String expectedJson, Entry entry) throws IOException {
        EntryKeys.check(key);
        return call(() -> {
            StorageSession current = requireSession();
            SealedEntry sealed = seal(key, entry);
            var isExpected = new AtomicBoolean();
            long commit = current.commit(transaction -> {
                isExpected.set(
                        expectedJson == null
                                ? transaction.get(layout.entry(key)).isEmpty()
                                : current.entry(transaction, key)
                                        .filter(stored -> stored.json().equals(expectedJson))
                                        .isPresent());
                return new Batch(isExpected.get() ? Map.of(key, sealed) : Map.of(), Set.of());
            });
            if (isExpected.get()) {
                current.await(commit);
            } else {
                current.catchUp();
            }
            return isExpected.get();
        });
    }

    private SealedEntry seal(String key, Entry entry) throws IOException {
        Summary summary = requireWritable();
        return SealedEntry.of(
                key,
                entry,
                Objects.requireNonNull(summary.keys()),
                choice(summary).active().orElseThrow());
    }

    @Override
    public boolean isUnreadable(String key) {
        return mirror.isUnreadable(key);
    }

    /**
     * Publishes a text for {@link #reports}, as soon as the local copy has all entries that the listener has seen.
     * Never blocks.
     */
    public void report(String text) {
        if (!text.equals(nextReport)) {
            nextReport = text;
            follower.pollNow();
        }
    }

    /**
     * Returns the reports of each live node's processes, as of the last poll. The report of a process that has made
     * none is empty. Never blocks.
     */
    public Map<String, List<String>> reports() {
        return reports;
    }

    /** Returns the registered nodes that have died or cannot reach the store. Blocks. */
    public List<String> lostNodes() throws IOException {
        return call(() -> requireSession().lostNodes());
    }

    @Override
    public boolean hasSynchronized() {
        return hasSynchronized;
    }

    @Override
    public Optional<String> problem() {
        Summary summary = mirror.summary();
        return reasonNotToWrite(summary)
                .or(() -> Optional.ofNullable(connectionProblem))
                .or(() -> damage(summary))
                .or(copy::problem);
    }

    /** Returns why this node cannot read every entry; empty if it can. Never blocks. */
    public Optional<String> keyProblem() {
        return reasonNotToWrite(mirror.summary());
    }

    /** Waits, for a bounded time, until the first attempt to connect to the store has succeeded or failed. */
    public void awaitFirstConnection() throws IOException {
        awaitFirstConnection(StoreAddress.DEFAULT_TIMEOUT);
    }

    /** Like {@link #awaitFirstConnection()}, for at most this long. */
    public void awaitFirstConnection(Duration timeout) throws IOException {
        boolean _ = call(() -> {
            follower.awaitFirstAttempt(timeout);
            return true;
        });
    }

    /** Returns the state of each sealing key, as of the last contact with the store. Never blocks. */
    public List<SealingKeyRow> sealingKeys() {
        return choice(mirror.summary()).rows();
    }

    @Override
    public void close() {
        writer.set(null);
        follower.close();
        copy.close();
    }

    @FunctionalInterface
    private interface StoreCall<T> {
        T run() throws IOException, InterruptedException;
    }

    /** Translates the store's unchecked exceptions, whose types differ between its backends. */
    private <T> T call(StoreCall<T> call) throws IOException {
        try {
            return call.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the store");
        } catch (RuntimeException e) {
            throw new IOException("a request to the store at " + address + " failed: " + ErrorText.of(e), e);
        }
    }

    /** One leadership of this process. Each of its commits checks in the store that the leadership has not ended. */
    private final class LeaseHolder implements Writer {
        private final StorageSession session;
        private final LeaderLease lease;

        LeaseHolder(StorageSession session, LeaderLease lease) {
            this.session = session;
            this.lease = lease;
        }

        boolean isLive() {
            return equals(writer.get()) && session.isLive();
        }

        private void requireLive() throws IOException {
            if (!isLive()) {
                throw deposed();
            }
        }

        private IOException deposed() {
            return new IOException(node + " is no longer the node that " + wording.duty());
        }

        @Override
        public long write(Map<String, Entry> written, Set<String> deleted) throws IOException {
            written.keySet().forEach(EntryKeys::check);
            Set<String> changed = new LinkedHashSet<>(written.keySet());
            changed.addAll(deleted);
            requireLive();
            return call(() -> {
                long commit = mirror.summary().commit();
                for (List<String> batchKeys : StorageSession.batches(changed)) {
                    Batch batch = seal(batchKeys, written);
                    commit = session.commit(transaction -> {
                        lease.check(transaction);
                        return batch;
                    });
                }
                session.await(commit);
                return commit;
            });
        }

        private Batch seal(List<String> batchKeys, Map<String, Entry> written) throws IOException {
            Summary summary = requireWritable();
            SealingKeys own = Objects.requireNonNull(summary.keys());
            String keyId = choice(summary).active().orElseThrow();
            var batch = new Batch(new HashMap<>(), new HashSet<>());
            for (String key : batchKeys) {
                Entry entry = written.get(key);
                if (entry == null) {
                    batch.deleted().add(key);
                } else {
                    batch.written().put(key, SealedEntry.of(key, entry, own, keyId));
                }
            }
            return batch;
        }

        /** Moves entries to another key. The commit wakes the thread for the next batch. */
        void reseal(Set<String> outdated, SealingKeys own, String keyId) throws IOException, InterruptedException {
            try {
                session.await(session.commit(transaction -> {
                    lease.check(transaction);
                    Map<String, SealedEntry> resealed = new HashMap<>();
                    for (String key : outdated) {
                        session.entry(transaction, key)
                                .flatMap(entry -> entry.resealed(key, own, keyId))
                                .ifPresent(entry -> resealed.put(key, entry));
                    }
                    return new Batch(resealed, Set.of());
                }));
            } catch (LeaderLease.LostException _) {
                writer.compareAndSet(this, null);
            }
        }

        @Override
        public List<String> nodesBehind(long version) throws IOException {
            requireLive();
            return call(() -> session.liveNodes().values().stream()
                    .filter(each -> each.commit() < version)
                    .map(Acknowledgement::node)
                    .toList());
        }

        @Override
        public void check() throws IOException {
            requireLive();
            if (!call(lease::isHeld)) {
                throw deposed();
            }
        }
    }
}
