package io.headgate.ratelimit.share;

import io.headgate.ratelimit.share.ShareDivider.Limit;
import io.headgate.ratelimit.share.ShareDivider.Node;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The divider's index of one limit's keys: which are negotiated, which nodes each involves, and which have to be
 * divided again. A new divider rebuilds it from the store. Sans-I/O; confined to one thread.
 */
final class NegotiatedKeys {
    /** The number of keys that every limit may negotiate, whatever they cost. */
    static final int MIN_KEYS = 64;

    /** The most keys of one limit. */
    static final int MAX_KEYS = 2_000;

    /** No key is added while all grants together list this many parts of the limit, at about 50 bytes each. */
    private static final int MAX_PARTS = 65_536;

    /** A key stays negotiated for this long after the last node wanted more than its default part. */
    private static final long COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A key that some node lists or wants. The bits are positions in {@link NegotiatedKeys#nodes}. */
    static final class Key {
        private final String text;
        private final BitSet involved = new BitSet();
        private final BitSet listing = new BitSet();
        private final BitSet needingMore = new BitSet();
        private long neededNanos;
        private boolean isNegotiated;
        private boolean hasCooledDown;
        private boolean isSettled;

        private Key(String text, long nowNanos) {
            this.text = text;
            neededNanos = nowNanos;
        }

        String text() {
            return text;
        }

        /** Returns the nodes that list or want this key, together with the given ones. */
        int[] nodesWith(BitSet others) {
            var all = (BitSet) involved.clone();
            all.or(others);
            return all.stream().toArray();
        }

        /** Returns whether the key may return to default parts. A new divider first waits for a full cooldown. */
        boolean hasCooledDown() {
            return hasCooledDown;
        }

        /** Records that a division changed nothing. The key is skipped until one of its inputs changes. */
        void settle() {
            isSettled = true;
        }
    }

    private final SortedMap<String, Key> keys = new TreeMap<>();
    private final List<NodeShare> nodes = new ArrayList<>();
    private @Nullable ShareLayout layout;
    private int count;

    /** Indexes the records that have changed since the last call. */
    void update(String limit, SortedMap<String, Node> byName, long nowNanos) {
        if (!nodes.stream().map(NodeShare::name).toList().equals(List.copyOf(byName.keySet()))) {
            reset(limit, byName.keySet());
        }
        boolean haveDefaultsChanged = false;
        int position = 0;
        for (Node node : byName.values()) {
            NodeShare before = nodes.get(position);
            if (!before.node().equals(node)) {
                NodeShare after = NodeShare.of(before.name(), node, limit);
                nodes.set(position, after);
                Set<String> changed = after.changedKeys(before);
                if (!after.hasSameDefaults(before)) {
                    haveDefaultsChanged = true;
                    changed.addAll(after.wanted().keySet());
                }
                index(position, changed, nowNanos);
            }
            position++;
        }
        keys.values().removeIf(key -> key.involved.isEmpty());
        for (Key key : keys.values()) {
            if (!key.needingMore.isEmpty()) {
                key.neededNanos = nowNanos;
            }
            boolean hasCooledDown = nowNanos - key.neededNanos >= COOLDOWN_NANOS;
            key.isSettled = key.isSettled && !haveDefaultsChanged && hasCooledDown == key.hasCooledDown;
            key.hasCooledDown = hasCooledDown;
            key.isNegotiated = !key.listing.isEmpty() || (key.isNegotiated && !hasCooledDown);
        }
        count = negotiated().size();
    }

    private void reset(String limit, Set<String> names) {
        nodes.clear();
        names.forEach(name -> nodes.add(NodeShare.of(name, new Node(ShareGrant.NOTHING, 0, Node.SILENT), limit)));
        for (Key key : keys.values()) {
            key.involved.clear();
            key.listing.clear();
            key.needingMore.clear();
        }
    }

    private void index(int position, Set<String> changed, long nowNanos) {
        NodeShare node = nodes.get(position);
        for (String text : changed) {
            Key key = keys.computeIfAbsent(text, _ -> new Key(text, nowNanos));
            boolean isListed = node.lists(text);
            key.listing.set(position, isListed);
            key.involved.set(position, isListed || node.wanted().containsKey(text));
            key.needingMore.set(position, node.needsMoreThanDefault(text));
            key.isSettled = false;
        }
    }

    /** Returns all nodes, sorted by name. */
    List<NodeShare> nodes() {
        return nodes;
    }

    /** Chooses the layout for the current nodes and keys. */
    ShareLayout layOut(Limit limit, ShareFraction floor, ShareFraction leased, boolean isRecovering) {
        ShareLayout next = ShareLayout.of(limit, nodes, floor, leased, keys.size(), isRecovering, layout);
        if (!next.equals(layout)) {
            keys.values().forEach(key -> key.isSettled = false);
        }
        layout = next;
        return next;
    }

    /**
     * Starts to negotiate more keys, highest demand first.
     *
     * @param holders the nodes that will list every key
     * @param room the number of keys that the other limits leave for this one
     */
    void admit(BitSet holders, int room) {
        Map<Key, Long> candidates = new LinkedHashMap<>();

        int parts = 0;
        for (Key key : keys.values()) {
            if (key.isNegotiated) {
                parts += Math.max(holders.cardinality(), key.involved.cardinality());
            } else if (!key.needingMore.isEmpty()) {
                candidates.put(
                        key,
                        key.needingMore.stream()
                                .mapToLong(i -> nodes.get(i).wanted().getOrDefault(key.text, 0L))
                                .sum());
            }
        }
        var ranked = new ArrayList<>(candidates.entrySet());
        ranked.sort(Map.Entry.comparingByValue(Comparator.reverseOrder()));
        for (var candidate : ranked) {
            if (count >= MIN_KEYS && (count >= Math.min(room, MAX_KEYS) || parts >= MAX_PARTS)) {
                return;
            }
            candidate.getKey().isNegotiated = true;
            count++;
            parts += candidate.getKey().nodesWith(holders).length;
        }
    }

    /** Returns the number of negotiated keys. */
    int count() {
        return count;
    }

    List<Key> negotiated() {
        return keys.values().stream().filter(key -> key.isNegotiated).toList();
    }

    List<Key> unsettled() {
        return keys.values().stream()
                .filter(key -> key.isNegotiated && !key.isSettled)
                .toList();
    }
}
