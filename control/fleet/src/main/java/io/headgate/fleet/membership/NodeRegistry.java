package io.headgate.fleet.membership;

import com.fasterxml.jackson.annotation.JsonValue;
import io.headgate.base.Json;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SpellingSuggestions;
import io.headgate.fleet.store.RangeMirror;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The persistent list of the nodes that belong to a fleet, from which a dead node is detected as missing. Blocks;
 * confined to one thread.
 *
 * <p>A {@link NodeReport} expires with its node, but a registry entry stays until an operator removes it. Every node
 * maintains the registry: when it observes a change in the set of reports, it records which nodes have joined and left.
 * If nodes recorded only themselves, the time of a loss would be unknown, and nodes of a release without the registry
 * would be missing. So that a large fleet does not race for every entry, a change is at first recorded only by the node
 * itself and a few others, chosen by its name. More nodes take part at each update until the entry is right.
 *
 * <pre>
 *              report has expired              report is published
 *   THERE ------------------------> LOST ------------------------> THERE
 *         ------------------------> STOPPED ---------------------> THERE
 *              orderly shutdown
 * </pre>
 */
public final class NodeRegistry implements AutoCloseable {
    private static final String ROOT = "/headgate/roster/";
    private static final KeyRange KEYS = KeyRange.prefix(Bytes.of(ROOT));

    /** The nodes that record a change at once, and the number that joins them at each later update. */
    private static final int RECORDERS = 5;

    private final Store store;
    private final String self;
    private final RangeMirror<Listing> listings;

    /** The changes that the last update left to other nodes, by the name of the node that joined or left. */
    private Map<String, Unrecorded> unrecorded = Map.of();

    /** The reports at the last update, by node name; null before the first. */
    private @Nullable Map<String, NodeReport> seen;

    /** @param isThere whether the node's entry is parsable and has the state {@code THERE} */
    private record Listing(String node, boolean isThere) {}

    /**
     * @param last the node's report before the change; null if it had none
     * @param recorders the number of nodes that try to record the change
     */
    private record Unrecorded(@Nullable NodeReport last, int recorders) {}

    /**
     * @param self the name of this node
     * @param unparsable receives the keys of the entries that an update skips
     */
    public NodeRegistry(Store store, String self, Consumer<Bytes> unparsable) {
        this.store = store;
        this.self = self;
        listings = new RangeMirror<>(store, KEYS, found -> {
            Optional<State> state = Entry.read(found).map(Entry::state);
            if (state.isEmpty()) {
                unparsable.accept(found.key());
            }
            return new Listing(name(found.key()), state.equals(Optional.of(State.THERE)));
        });
    }

    /** A node's state, as observed by the other nodes. */
    public enum State {
        /** The node's report existed at the last update. */
        THERE,
        /** The report has expired without an orderly stop: the node has died or cannot reach the store. */
        LOST,
        /** The node has shut down in an orderly way. */
        STOPPED;

        /** Returns the name in lower case. */
        @JsonValue
        String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A node's registration.
     *
     * @param revision the last revision that it was seen to serve; 0 for none
     * @param since when {@code state} was detected, in ISO 8601; empty if no other node was running to detect it
     * @param sqlFormat from the node's last {@link NodeReport}; null if unknown
     * @param nameServers likewise
     */
    public record Entry(
            String node,
            @Nullable String site,
            long revision,
            State state,
            String since,
            @Nullable Integer sqlFormat,
            @Nullable List<String> nameServers) {

        public Entry {
            Objects.requireNonNull(node);
            Objects.requireNonNull(state);
            Objects.requireNonNull(since);
        }

        private static Optional<Entry> read(KeyValue found) {
            return UnparsableRecordException.tryParse(found, value -> Json.read(value.toArray(), Entry.class));
        }

        private static Entry of(NodeReport report, State state, Instant now) {
            return new Entry(
                    report.node(),
                    report.site(),
                    report.revision(),
                    state,
                    shown(now),
                    report.sqlFormat(),
                    nameServersOf(report));
        }

        private Entry lost(String when) {
            return new Entry(node, site, revision, State.LOST, when, sqlFormat, nameServers);
        }

        private static String shown(Instant now) {
            return now.truncatedTo(ChronoUnit.SECONDS).toString();
        }

        /** Describes the state, as in {@code lost since 2026-12-20T03:00:00Z}. */
        public String words() {
            return words(state.code(), since);
        }

        static String words(String state, String since) {
            return since.isEmpty() ? state : state + " since " + since;
        }
    }

    private static @Nullable List<String> nameServersOf(NodeReport report) {
        return report.traffic() == null ? null : report.traffic().nameServers();
    }

    private static Bytes key(String node) {
        return Bytes.of(ROOT + node);
    }

    private static String name(Bytes key) {
        return key.text().substring(ROOT.length());
    }

    private static SortedMap<String, Entry> entries(Store store, Consumer<Bytes> unparsable) {
        SortedMap<String, Entry> entries = new TreeMap<>();
        for (KeyValue found : store.range(KEYS, 0)) {
            Entry.read(found)
                    .ifPresentOrElse(entry -> entries.put(entry.node(), entry), () -> unparsable.accept(found.key()));
        }
        return entries;
    }

    /** Returns the names of all nodes that have not been removed. */
    public Set<String> names() {
        return listings.poll().stream().map(Listing::node).collect(Collectors.toSet());
    }

    /** Returns the lost and stopped nodes, sorted by name. */
    public static List<Entry> absent(Store store) {
        return absent(store, _ -> {});
    }

    /** Like {@link #absent(Store)}, and passes on the keys of the unparsable entries, which both skip. */
    public static List<Entry> absent(Store store, Consumer<Bytes> unparsable) {
        // Entries are read first: a node has its report before it is registered, so a new one never appears absent.
        SortedMap<String, Entry> entries = entries(store, unparsable);
        NodeReport.withPlaceholders(store, _ -> {}).forEach(node -> entries.remove(node.node()));
        return entries.values().stream()
                .map(entry -> entry.state() == State.THERE ? entry.lost("") : entry)
                .toList();
    }

    /**
     * Like {@link #absent(Store, Consumer)}, but omits nodes whose reports the caller read just before they expired.
     */
    public static List<Entry> absentBeside(List<NodeReport> listed, Store store, Consumer<Bytes> unparsable) {
        Set<String> names = listed.stream().map(NodeReport::node).collect(Collectors.toSet());
        return absent(store, unparsable).stream()
                .filter(entry -> !names.contains(entry.node()))
                .toList();
    }

    /** Returns whether all nodes can read a format of SQL tables, including lost and stopped ones, which may return. */
    public static boolean allReadSqlFormat(Store store, int format) {
        var formats = new HashMap<String, @Nullable Integer>();
        entries(store, key -> formats.put(name(key), null))
                .forEach((node, entry) -> formats.put(node, entry.sqlFormat()));
        NodeReport.withPlaceholders(store, _ -> {}).forEach(report -> formats.put(report.node(), report.sqlFormat()));
        return formats.values().stream().allMatch(newest -> newest != null && newest >= format);
    }

    /**
     * Removes a node that will not return.
     *
     * @return its last entry
     * @throws ConfigRejectedException if the node is unknown or still running
     */
    public static Entry remove(Store store, String node) {
        return store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            if (transaction.get(NodeReport.key(node)).flatMap(NodeReport::read).isPresent()) {
                throw new ConfigRejectedException(
                        List.of("node " + node + " is still running. Only lost or stopped nodes can be removed."));
            }
            Entry entry = transaction
                    .get(key(node))
                    .map(found ->
                            Entry.read(found).orElseGet(() -> new Entry(node, null, 0, State.LOST, "", null, null)))
                    .orElseThrow(() -> unknown(store, node));
            transaction.delete(key(node));
            return entry;
        });
    }

    /** Removes all nodes and their reports, from a restored store whose nodes will not return. */
    public static void clear(Store store) {
        store.delete(NodeReport.KEYS);
        store.delete(KEYS);
    }

    private static ConfigRejectedException unknown(Store store, String node) {
        List<String> names =
                store.range(KEYS, 0).stream().map(found -> name(found.key())).toList();
        return new ConfigRejectedException(
                List.of("no node " + node + ProblemCollector.didYouMean(SpellingSuggestions.to(node, names))
                        + " (headgate nodes lists the lost and stopped nodes)"));
    }

    /** Records the nodes that have joined or left. Sends no request once all changes are recorded. */
    public void update(List<NodeReport> nodes, Instant now) {
        Map<String, NodeReport> live = new HashMap<>();
        nodes.forEach(node -> live.put(node.node(), node));
        if (seen == null || !seen.keySet().equals(live.keySet()) || !unrecorded.isEmpty()) {
            recordChanges(
                    seen == null ? Map.of() : seen,
                    live.keySet().stream().sorted().toList(),
                    now);
        }
        seen = live;
    }

    private void recordChanges(Map<String, NodeReport> before, List<String> live, Instant now) {
        int position = live.indexOf(self);
        Map<String, Unrecorded> left = new HashMap<>();
        for (String name : outdated(live)) {
            Unrecorded change = unrecorded.getOrDefault(name, new Unrecorded(before.get(name), RECORDERS));
            int rank = Math.floorMod(position - name.hashCode(), Math.max(1, live.size()));
            if (name.equals(self) || rank < change.recorders()) {
                reconcile(name, change.last(), now);
            } else {
                left.put(name, new Unrecorded(change.last(), change.recorders() + RECORDERS));
            }
        }
        unrecorded = left;
    }

    /** Returns the nodes that are either live or registered as present, but not both. */
    private SortedSet<String> outdated(List<String> live) {
        SortedSet<String> names = new TreeSet<>(live);
        for (Listing listing : listings.poll()) {
            if (listing.isThere() && !names.remove(listing.node())) {
                names.add(listing.node());
            }
        }
        return names;
    }

    /** Rereads the entry and the report, because another node may have updated the entry, or the node may be back. */
    private void reconcile(String name, @Nullable NodeReport last, Instant now) {
        boolean _ = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            Optional<Entry> entry = transaction.get(key(name)).flatMap(Entry::read);
            Optional<NodeReport> report = transaction.get(NodeReport.key(name)).flatMap(NodeReport::read);
            boolean isListed = entry.isPresent() && entry.get().state() == State.THERE;
            Entry next = null;
            if (report.isPresent() && !isListed) {
                next = Entry.of(report.get(), State.THERE, now);
            } else if (report.isEmpty() && isListed) {
                next = last == null ? entry.get().lost(Entry.shown(now)) : Entry.of(last, State.LOST, now);
            }
            if (next != null) {
                transaction.put(key(name), Bytes.of(Json.line(next)));
            }
            return next != null;
        });
    }

    /**
     * Records an orderly stop and deletes the node's report. Does nothing if another process of the node has reported
     * since.
     *
     * @param lease the lease of this process's report
     */
    public void stopped(NodeReport report, long lease, Instant now) {
        boolean _ = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            boolean isOwn = transaction
                    .get(report.key())
                    .filter(live -> live.lease() == lease)
                    .isPresent();
            if (isOwn) {
                transaction.delete(report.key());
                transaction.put(key(report.node()), Bytes.of(Json.line(Entry.of(report, State.STOPPED, now))));
            }
            return isOwn;
        });
    }

    @Override
    public void close() {
        listings.close();
    }
}
