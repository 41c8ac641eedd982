package io.headgate.fleet.sealed;

import static io.headgate.fleet.sealed.EntryLayout.parse;

import io.headgate.base.Json;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.sealed.EntryLayout.Acknowledgement;
import io.headgate.fleet.sealed.EntryLayout.Head;
import io.headgate.fleet.sealed.EntryMirror.Changes;
import io.headgate.fleet.store.RangeMirror;
import io.headgate.fleet.store.StoreWatches;
import io.headgate.store.Bytes;
import io.headgate.store.Event;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One connection's use of the store: it reads all entries into the mirror, follows their changes and commits new ones.
 * A session ends as soon as the mirror may have missed something or the outcome of a commit is unknown, and the next
 * one reads everything again. Blocks, and passes the store's exceptions on. Thread-safe, except that one thread opens,
 * polls, acknowledges and closes.
 */
final class StorageSession implements AutoCloseable {
    /** The time for the watch to deliver a commit. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Below etcd's limits for a transaction, 128 operations and 1.5 MiB, with entries of up to 30 KB. */
    static final int BATCH_ENTRIES = 50;

    /** A few megabytes for each response. */
    private static final int PAGE_ENTRIES = 500;

    /** The same as that of a node's report. */
    private static final Duration LEASE_TTL = Duration.ofSeconds(10);

    /** A node that is down while this many other sessions commit may write deleted entries back. */
    private static final int MAX_SESSION_RECORDS = 1_000;

    private final Store store;
    private final EntryLayout layout;
    private final String node;
    private final String process;
    private final EntryMirror mirror;
    private final Runnable wakeUp;
    private final LeaseHold lease;
    private final RangeMirror<Optional<Acknowledgement>> acknowledgements;
    private final RangeMirror<Optional<Acknowledgement>> reports;
    private final String id = UUID.randomUUID().toString();
    private final Object commitLock = new Object();

    /** The last commit of this session; 0 for none. Guarded by {@code commitLock}. */
    private long lastCommit;

    /** The store revision that the mirror has reached. */
    private volatile long revision;

    private volatile boolean hasEnded;

    private @Nullable Acknowledgement acknowledged;
    private volatile @Nullable String ownReport;

    /** The entries at one revision. */
    private record Snapshot(long revision, long commit, Changes content, List<KeyValue> sessions) {}

    /** The changes of one commit. */
    record Batch(Map<String, SealedEntry> written, Set<String> deleted) {}

    /**
     * @param process the node's name and a suffix that distinguishes its two processes during a handover
     * @param wakeUp called when the session has ended
     */
    StorageSession(Store store, EntryLayout layout, String node, String process, EntryMirror mirror, Runnable wakeUp) {
        this.store = store;
        this.layout = layout;
        this.node = node;
        this.process = process;
        this.mirror = mirror;
        this.wakeUp = wakeUp;
        acknowledgements = new RangeMirror<>(store, layout.acknowledgements(), this::ofOtherProcess);
        reports = new RangeMirror<>(store, NodeReport.KEYS, StorageSession::ofReport);
        lease = store.lease(LEASE_TTL);
    }

    /** Brings the mirror up to date and starts the watch. Returns the number of lost entries that it wrote back. */
    int open(StoreWatches watches) {
        Snapshot snapshot = read();
        Map<String, SealedEntry> lost = lostFrom(snapshot);
        int restored = 0;
        if (!lost.isEmpty()) {
            for (List<String> keys : batches(lost.keySet())) {
                restored += restore(keys, lost);
            }
            snapshot = read();
        }
        mirror.replace(snapshot.content(), snapshot.commit());
        revision = snapshot.revision();
        watches.watchGapless(WatchRequest.of(layout.watched(), snapshot.revision() + 1), events -> {
            if (!hasEnded && !apply(events)) {
                end();
            }
        });
        prune(snapshot.sessions());
        return restored;
    }

    static List<List<String>> batches(Set<String> keys) {
        return keys.stream().gather(Gatherers.windowFixed(BATCH_ENTRIES)).toList();
    }

    private Snapshot read() {
        long at = store.begin(IsolationLevel.STRICT).startedAt();
        var content = new Changes();
        readPages(at, layout.entries(), found -> content.put(layout.entryKey(found), parse(found, SealedEntry.class)));
        List<KeyValue> sessions = new ArrayList<>();
        readPages(at, layout.sessions(), sessions::add);
        return new Snapshot(at, Head.of(store.getAt(at, layout.head())).commit(), content, sessions);
    }

    private void readPages(long at, KeyRange range, Consumer<KeyValue> reader) {
        List<KeyValue> page = store.rangeAt(at, range, PAGE_ENTRIES);
        page.forEach(reader);
        while (page.size() == PAGE_ENTRIES) {
            Bytes last = page.getLast().key();
            Bytes next = Bytes.wrap(Arrays.copyOf(last.toArray(), last.size() + 1));
            page = store.rangeAt(at, new KeyRange(next, range.to()), PAGE_ENTRIES);
            page.forEach(reader);
        }
    }

    /** Returns this node's entries whose commits the store does not know, unless the store has newer content. */
    private Map<String, SealedEntry> lostFrom(Snapshot snapshot) {
        Map<Bytes, Long> lastCommits = new HashMap<>();
        snapshot.sessions().forEach(found -> lastCommits.put(found.key(), lastCommit(found)));
        Map<String, SealedEntry> lost = mirror.delivered();
        lost.entrySet().removeIf(each -> {
            SealedEntry own = each.getValue();
            SealedEntry there = snapshot.content().written().get(each.getKey());
            return own.commit() <= lastCommits.getOrDefault(layout.session(own.session()), 0L)
                    || (there != null && !own.isNewerThan(there));
        });
        return lost;
    }

    private static long lastCommit(KeyValue session) {
        return Objects.requireNonNullElse(parse(session, Long.class), 0L);
    }

    /** Other nodes may be doing the same, so each entry is compared again. */
    private int restore(List<String> keys, Map<String, SealedEntry> lost) {
        Map<String, SealedEntry> restored = new HashMap<>();
        commit(transaction -> {
            restored.clear();
            for (String key : keys) {
                SealedEntry own = Objects.requireNonNull(lost.get(key));
                if (entry(transaction, key).map(own::isNewerThan).orElse(true)) {
                    restored.put(key, own);
                }
            }
            if (!restored.isEmpty()) {
                LeaderLease.end(transaction, layout.leadership());
            }
            return new Batch(restored, Set.of());
        });
        return restored.size();
    }

    /** Reads an entry; empty if it is absent or cannot be parsed. */
    Optional<SealedEntry> entry(Transaction transaction, String key) {
        return transaction.get(layout.entry(key)).map(found -> parse(found, SealedEntry.class));
    }

    private void prune(List<KeyValue> sessions) {
        sessions.stream()
                .sorted(Comparator.comparingLong(KeyValue::modRevision).reversed())
                .skip(MAX_SESSION_RECORDS)
                .forEach(old -> store.delete(KeyRange.of(old.key())));
    }

    /** Returns false, and applies nothing, if the events do not continue the mirror's chain of commits. */
    private boolean apply(List<Event> events) {
        var changes = new Changes();
        long commit = mirror.summary().commit();
        for (Event event : events) {
            KeyValue current = event.current();
            if (current.key().equals(layout.head())) {
                Head head = event instanceof Event.Put ? parse(current, Head.class) : null;
                if (head == null || head.previous() != commit) {
                    return false;
                }
                commit = head.commit();
            } else if (layout.entries().contains(current.key())) {
                switch (event) {
                    case Event.Put _ -> changes.put(layout.entryKey(current), parse(current, SealedEntry.class));
                    case Event.Delete _ -> changes.delete(layout.entryKey(current));
                }
            }
        }
        mirror.update(changes, commit);
        revision = events.getLast().current().modRevision();
        return true;
    }

    /**
     * Returns when the listener has seen every commit that the store has now.
     *
     * @throws IOException if the store has lost commits or the watch does not deliver; the session has then ended
     */
    void catchUp() throws IOException, InterruptedException {
        long seenRevision = revision;
        long seenCommit = mirror.summary().commit();
        Transaction now = store.begin(IsolationLevel.STRICT);
        long commit = Head.of(now.get(layout.head())).commit();
        if (now.startedAt() < seenRevision || commit < seenCommit) {
            end();
            throw new IOException("the store was restored or replaced");
        }
        await(commit);
    }

    /** Returns when the listener has seen a commit, and ends the session if that takes too long. */
    void await(long commit) throws IOException, InterruptedException {
        if (!mirror.await(commit, TIMEOUT)) {
            end();
            throw new IOException("the store's watch did not deliver a change within " + TIMEOUT.toSeconds() + " s");
        }
    }

    /**
     * Commits a batch of at most {@link #BATCH_ENTRIES} changes, and returns this session's last commit. An empty batch
     * writes nothing.
     *
     * @param body checks its preconditions and returns the batch; may be called several times
     */
    long commit(Function<Transaction, Batch> body) {
        long floor = Math.max(System.currentTimeMillis(), mirror.highestCommit() + 1);
        synchronized (commitLock) {
            try {
                lastCommit = store.run(IsolationLevel.STRICT, transaction -> write(transaction, body, floor));
                return lastCommit;
            } catch (Unavailable e) {
                end();
                throw e;
            }
        }
    }

    private long write(Transaction transaction, Function<Transaction, Batch> body, long floor) {
        Bytes ownRecord = layout.session(id);
        if (transaction.get(ownRecord).map(StorageSession::lastCommit).orElse(0L) != lastCommit) {
            // Another commit of this session would make the store seem to know the lost ones.
            end();
            throw new IllegalStateException("the store was restored or replaced");
        }
        long previous = Head.of(transaction.get(layout.head())).commit();
        Batch batch = body.apply(transaction);
        if (batch.written().isEmpty() && batch.deleted().isEmpty()) {
            return lastCommit;
        }
        var head = new Head(Math.max(floor, previous + 1), previous);
        layout.notice()
                .filter(_ -> addsOrDeletes(transaction, batch))
                .ifPresent(notice -> transaction.put(notice, json(head.commit())));
        batch.written()
                .forEach((key, entry) -> transaction.put(layout.entry(key), json(entry.writtenBy(id, head.commit()))));
        batch.deleted().forEach(key -> transaction.delete(layout.entry(key)));
        transaction.put(ownRecord, json(head.commit()));
        transaction.put(layout.head(), json(head));
        return head.commit();
    }

    private boolean addsOrDeletes(Transaction transaction, Batch batch) {
        return !batch.deleted().isEmpty()
                || batch.written().keySet().stream()
                        .anyMatch(key -> transaction.get(layout.entry(key)).isEmpty());
    }

    private static Bytes json(Object value) {
        return Bytes.of(Json.line(value));
    }

    /** Publishes the mirror's commit and keys and the owner's report, if they have changed. */
    void acknowledge(@Nullable String report) {
        ownReport = report;
        Acknowledgement now = ownAcknowledgement();
        if (!now.equals(acknowledged)) {
            store.put(layout.acknowledgement(process), json(now), lease.id());
            acknowledged = now;
        }
    }

    private Acknowledgement ownAcknowledgement() {
        EntryMirror.Summary summary = mirror.summary();
        return new Acknowledgement(node, summary.commit(), summary.keyIds(), ownReport);
    }

    /**
     * Returns, for each live node, the commit and the keys that all of its processes have. A node that reports its
     * status but acknowledges nothing, such as one of an older release, has neither. Witnesses do not report,
     * and a node that has rejected its only revision is left out.
     */
    SortedMap<String, Acknowledgement> liveNodes() {
        return byNode(
                store.range(layout.acknowledgements(), 0).stream().map(this::ofOtherProcess),
                store.range(NodeReport.KEYS, 0).stream().map(StorageSession::ofReport));
    }

    /** Like {@link #liveNodes}, but may lag by the latency of a watch, and does not read every node's keys. */
    SortedMap<String, Acknowledgement> pollLiveNodes() {
        return byNode(acknowledgements.poll().stream(), reports.poll().stream());
    }

    /** Returns the reports of each live node's processes, with the same lag as {@link #pollLiveNodes}. */
    Map<String, List<String>> pollReports() {
        Map<String, List<String>> byNode = new TreeMap<>();
        Stream.concat(
                        Stream.of(ownAcknowledgement()),
                        acknowledgements.poll().stream().flatMap(Optional::stream))
                .forEach(each -> byNode.computeIfAbsent(each.node(), _ -> new ArrayList<>())
                        .add(Objects.requireNonNullElse(each.report(), "")));
        reports.poll().stream().flatMap(Optional::stream).forEach(each -> byNode.putIfAbsent(each.node(), List.of("")));
        return byNode;
    }

    List<String> lostNodes() {
        return NodeRegistry.absent(store).stream()
                .filter(entry -> entry.state() == NodeRegistry.State.LOST)
                .map(NodeRegistry.Entry::node)
                .toList();
    }

    private SortedMap<String, Acknowledgement> byNode(
            Stream<Optional<Acknowledgement>> stored, Stream<Optional<Acknowledgement>> defaults) {
        SortedMap<String, Acknowledgement> nodes = new TreeMap<>();
        nodes.put(node, ownAcknowledgement());
        stored.flatMap(Optional::stream).forEach(other -> nodes.merge(other.node(), other, StorageSession::common));
        defaults.flatMap(Optional::stream).forEach(other -> nodes.putIfAbsent(other.node(), other));
        return nodes;
    }

    private Optional<Acknowledgement> ofOtherProcess(KeyValue found) {
        return found.key().equals(layout.acknowledgement(process))
                ? Optional.empty()
                : Optional.ofNullable(parse(found, Acknowledgement.class));
    }

    /** Returns the default for a node that acknowledges nothing; empty if the node has no listeners. */
    private static Optional<Acknowledgement> ofReport(KeyValue found) {
        return NodeReport.read(found)
                .filter(report -> report.revision() != 0 || report.refused() == 0)
                .map(report -> new Acknowledgement(report.node(), 0, List.of(), /* report= */ null));
    }

    private static Acknowledgement common(Acknowledgement one, Acknowledgement other) {
        List<String> keyIds =
                one.keyIds().stream().filter(other.keyIds()::contains).toList();
        return new Acknowledgement(one.node(), Math.min(one.commit(), other.commit()), keyIds, /* report= */ null);
    }

    /** Takes or confirms the leadership; null if another process has it. */
    @Nullable
    LeaderLease takeLeadership() {
        return LeaderLease.tryAcquire(store, layout.leadership(), process, lease.id(), Instant.now());
    }

    boolean isLive() {
        return !hasEnded && lease.isHeld();
    }

    /** Makes the owner close this session and open another. */
    void end() {
        hasEnded = true;
        wakeUp.run();
    }

    /** Revokes the lease with the acknowledgement and the leadership. */
    @Override
    public void close() {
        hasEnded = true;
        acknowledgements.close();
        reports.close();
        boolean wasInterrupted = Thread.interrupted();
        try {
            lease.close();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
