package io.headgate.ratelimit.share;

import static io.headgate.fleet.store.UnparsableRecordException.parse;

import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.ratelimit.share.ShareDivider.Node;
import io.headgate.store.Bytes;
import io.headgate.store.Event;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.WatchRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The divider's copy of all reports and grants, through which it also writes. Blocks; confined to one thread, except
 * for {@link #changed}.
 *
 * <p>The copy is loaded at the start of a term, and then follows the divider's own writes and the events of {@link
 * #WATCHES}. A missed event leaves an older report, which is safe (see {@link ShareDivider}), until the next periodic
 * load. An older grant would not be safe, so the copy is loaded again after any write that may have failed.
 */
final class ShareRecords {
    static final String GIVEN_ROOT = "/headgate/share/given/";
    static final String WANTED_ROOT = "/headgate/share/wanted/";
    static final Bytes REGISTRY = Bytes.of("/headgate/share/limits");
    static final KeyRange ALL_WANTED = KeyRange.prefix(Bytes.of(WANTED_ROOT));
    private static final KeyRange ALL_GIVEN = KeyRange.prefix(Bytes.of(GIVEN_ROOT));

    /** The changes that other nodes make: they write their reports, and delete their grants when they exit. */
    static final List<WatchRequest> WATCHES = List.of(
            WatchRequest.of(ALL_WANTED, 0),
            new WatchRequest(ALL_GIVEN, 0, /* previous= */ false, /* puts= */ false, /* deletes= */ true));

    /** The maximum number of grants per transaction; etcd allows 128 operations. */
    private static final int MAX_BATCH_WRITES = 50;

    /** Their maximum size, unless a single grant is larger; etcd accepts requests of 1.5 MiB. */
    private static final int MAX_BATCH_BYTES = 512 << 10;

    /** Periodic loads read about this much, within the following intervals. */
    private static final int RELOAD_BYTES_PER_SECOND = 16 << 10;

    private static final int MIN_RELOAD_SECONDS = 1;
    private static final int MAX_RELOAD_SECONDS = 30;

    /** @param demand null if the value is unparsable */
    private record Report(Bytes value, long lease, @Nullable ShareDemand demand) {}

    private record Grant(Bytes value, ShareGrant parsed) {}

    /** A conditional write. Null stands for an absent key. */
    private record Change(
            Bytes key, @Nullable Bytes expected, @Nullable Bytes value) {
        int size() {
            return value == null ? 0 : value.size();
        }
    }

    private final Store store;
    private final Consumer<Bytes> unparsable;
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final Map<String, Report> reports = new HashMap<>();
    private final NavigableMap<Bytes, Grant> grants = new TreeMap<>();
    private @Nullable KeyValue registry;

    /** The term for which the copy is valid; 0 for none. */
    private long loadedTerm;

    /** The term in which a division has completed, after which the caller runs the watches; 0 for none. */
    private long watchedTerm;

    private long loadedRevision;
    private long reloadIntervalNanos;
    private long reloadNanos;

    /** @param unparsable receives the key of an unparsable report, once for each value */
    ShareRecords(Store store, Consumer<Bytes> unparsable) {
        this.store = store;
        this.unparsable = unparsable;
    }

    /** Queues events of {@link #WATCHES}. Any thread may call it. */
    void changed(List<Event> more) {
        events.addAll(more);
    }

    boolean hasChanges() {
        return !events.isEmpty();
    }

    /** Returns the number of nodes with a report. */
    int size() {
        return reports.size();
    }

    /** Makes the next {@link #view} load all records. */
    void invalidate() {
        loadedTerm = 0;
        watchedTerm = 0;
        events.clear();
    }

    ShareDivider.View view(long term, long wallMillis, long nowNanos) {
        applyEvents();
        if (term != loadedTerm || nowNanos - reloadNanos >= 0) {
            load(term, nowNanos);
            applyEvents();
        }
        SortedMap<String, Node> nodes = nodes();
        if (nodes.values().stream().anyMatch(Node::isAhead)) {
            // A write that timed out may have been applied after the last load.
            loadedTerm = 0;
            load(term, nowNanos);
            nodes = nodes();
        }
        registry = store.get(REGISTRY).orElse(null);
        return new ShareDivider.View(
                nodes, registry == null ? DividerRecord.EMPTY : parse(registry, DividerRecord::of), term, wallMillis);
    }

    private void load(long term, long nowNanos) {
        // The watches start after the first load of a term, so the second one follows soon.
        int maxSeconds = term == watchedTerm ? MAX_RELOAD_SECONDS : MIN_RELOAD_SECONDS;
        // If the store is too slow for a periodic load, the copy stays in use until the next one.
        reloadNanos = nowNanos + reloadIntervalNanos;
        Transaction snapshot = store.begin(IsolationLevel.STRICT);
        List<KeyValue> wanted = snapshot.range(ALL_WANTED);
        List<KeyValue> given = snapshot.range(ALL_GIVEN);
        loadedTerm = 0;
        reports.keySet().retainAll(wanted.stream().map(each -> node(each.key())).collect(Collectors.toSet()));
        grants.keySet().retainAll(given.stream().map(KeyValue::key).collect(Collectors.toSet()));
        wanted.forEach(this::putReport);
        for (KeyValue each : given) {
            grants.compute(
                    each.key(),
                    (_, known) -> known != null && known.value.equals(each.value())
                            ? known
                            : new Grant(each.value(), parse(each, ShareGrant::of)));
        }
        long bytes = Stream.concat(wanted.stream(), given.stream())
                .mapToLong(each -> each.value().size())
                .sum();
        reloadIntervalNanos =
                TimeUnit.SECONDS.toNanos(Math.clamp(bytes / RELOAD_BYTES_PER_SECOND, MIN_RELOAD_SECONDS, maxSeconds));
        reloadNanos = nowNanos + reloadIntervalNanos;
        loadedRevision = snapshot.startedAt();
        loadedTerm = term;
    }

    private void applyEvents() {
        for (Event event = events.poll(); event != null; event = events.poll()) {
            if (event.current().modRevision() > loadedRevision) {
                apply(event);
            }
        }
    }

    private void apply(Event event) {
        Bytes key = event.current().key();
        switch (event) {
            case Event.Put put -> putReport(put.current());
            case Event.Delete _ when ALL_WANTED.contains(key) -> reports.remove(node(key));
            case Event.Delete _ -> grants.computeIfPresent(key, (_, grant) -> isLeased(key, grant) ? grant : null);
        }
    }

    /** The event of a deletion may arrive after the node has returned and been given a new grant, which must count. */
    private boolean isLeased(Bytes key, Grant grant) {
        Report report = reports.get(node(key));
        return report != null && report.lease == grant.parsed.lease();
    }

    private void putReport(KeyValue stored) {
        Report known = reports.get(node(stored.key()));
        if (known == null || known.lease != stored.lease() || !known.value.equals(stored.value())) {
            ShareDemand demand =
                    UnparsableRecordException.tryParse(stored, ShareDemand::of).orElse(null);
            reports.put(node(stored.key()), new Report(stored.value(), stored.lease(), demand));
            if (demand == null) {
                unparsable.accept(stored.key());
            }
        }
    }

    private SortedMap<String, Node> nodes() {
        SortedMap<String, Node> nodes = new TreeMap<>();
        // A node whose report is unparsable may still use its grant, and counts as one that has confirmed nothing.
        grants.forEach((key, grant) -> nodes.put(
                node(key),
                new Node(grant.parsed, reports.containsKey(node(key)) ? grant.parsed.lease() : 0, Node.SILENT)));
        reports.forEach((name, report) -> {
            if (report.demand != null && report.lease != 0) {
                nodes.compute(
                        name,
                        (_, known) -> new Node(
                                known == null ? ShareGrant.NOTHING : known.given(), report.lease, report.demand));
            }
        });
        return nodes;
    }

    /**
     * Writes a decision on the last view, in batches. Skips a node whose grant has changed since, and stops if the
     * registry has.
     *
     * @throws LeaderLease.LostException if this node is no longer the divider
     */
    void write(LeaderLease leaderLease, ShareDivider.View view, ShareDivider.Decision decision) {
        loadedTerm = 0;
        Deque<Change> changes = new ArrayDeque<>();
        if (!decision.registry().equals(view.registry())) {
            changes.add(new Change(
                    REGISTRY,
                    registry == null ? null : registry.value(),
                    decision.registry().value()));
        }
        decision.given().forEach((node, grant) -> changes.add(replace(node, new Grant(grant.value(), grant))));
        decision.forgotten().forEach(node -> changes.add(replace(node, /* next= */ null)));
        boolean isComplete = true;
        while (!changes.isEmpty()) {
            List<Change> batch = takeBatch(changes);
            int written = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
                leaderLease.check(transaction);
                return writeBatch(transaction, batch);
            });
            if (written == 0) {
                return;
            }
            isComplete &= written == batch.size();
        }
        loadedTerm = isComplete ? view.term() : 0;
        watchedTerm = view.term();
    }

    private Change replace(String node, @Nullable Grant next) {
        Bytes key = Bytes.of(GIVEN_ROOT + node);
        Grant before = next == null ? grants.remove(key) : grants.put(key, next);
        return new Change(key, before == null ? null : before.value, next == null ? null : next.value);
    }

    private static List<Change> takeBatch(Deque<Change> changes) {
        List<Change> batch = new ArrayList<>();
        int bytes = 0;
        do {
            batch.add(changes.remove());
            bytes += batch.getLast().size();
        } while (!changes.isEmpty()
                && batch.size() < MAX_BATCH_WRITES
                && bytes + changes.element().size() <= MAX_BATCH_BYTES);
        return batch;
    }

    /** Returns the number of changes whose conditions held. */
    private int writeBatch(Transaction transaction, List<Change> batch) {
        Map<Bytes, Bytes> stored = read(transaction, batch);
        int written = 0;
        for (Change change : batch) {
            if (Objects.equals(stored.get(change.key), change.expected) && tryWrite(transaction, change)) {
                written++;
            } else if (change.key.equals(REGISTRY)) {
                // The tokens of a new limit may be delivered only by the divider that registers it.
                break;
            }
        }
        return written;
    }

    /** Reads adjacent grants with one request. On etcd, that costs one comparison more for each range. */
    private Map<Bytes, Bytes> read(Transaction transaction, List<Change> batch) {
        Map<Bytes, Bytes> stored = new HashMap<>();
        int first = 0;
        for (int i = 0; i < batch.size(); i++) {
            Bytes key = batch.get(i).key;
            if (i + 1 == batch.size() || !batch.get(i + 1).key.equals(grants.higherKey(key))) {
                transaction
                        .range(new KeyRange(
                                batch.get(first).key, KeyRange.of(key).to()))
                        .forEach(each -> stored.put(each.key(), each.value()));
                first = i + 1;
            }
        }
        return stored;
    }

    private static boolean tryWrite(Transaction transaction, Change change) {
        if (change.value != null) {
            transaction.put(change.key, change.value);
            return true;
        }
        boolean isAbsent =
                transaction.get(Bytes.of(WANTED_ROOT + node(change.key))).isEmpty();
        if (isAbsent) {
            transaction.delete(change.key);
        }
        return isAbsent;
    }

    private static String node(Bytes key) {
        return key.text().substring((ALL_WANTED.contains(key) ? WANTED_ROOT : GIVEN_ROOT).length());
    }
}
