package io.headgate.ratelimit.share;

import io.headgate.ratelimit.share.ShareDivider.Limit;
import io.headgate.ratelimit.share.ShareDivider.Node;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The divider's index of one limit's keys: which are negotiated, which of those are yielded, which nodes each involves,
 * and which have to be divided again. A new divider rebuilds it from the store. Sans-I/O; confined to one thread.
 *
 * <p>With equal parts, all nodes list a negotiated key. A large fleet can afford that for {@link #MIN_KEYS} keys. If
 * there are more, those that are hot at a minority of the nodes become {@link YieldedKeys}. No other key does, because
 * equal parts serve a client better that spreads its requests.
 */
final class NegotiatedKeys {
    /** The number of keys that every limit may negotiate, whatever they cost. */
    static final int MIN_KEYS = 64;

    /** The most keys of one limit. */
    static final int MAX_KEYS = 2_000;

    /** No key is added while all grants together list this many parts of the limit, at about 50 bytes each. */
    private static final int MAX_PARTS = 65_536;

    /** Up to this many nodes can all list 1,000 keys. */
    private static final int MEDIUM_FLEET = 64;

    /** A key stays negotiated for this long after the last node wanted more than its default part. */
    private static final long COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A key that some node lists or wants. The bits are positions in {@link NegotiatedKeys#nodes}. */
    static final class Key {
        private final String text;
        private final BitSet involved = new BitSet();
        private final BitSet listing = new BitSet();
        private final BitSet needingMore = new BitSet();
        private final BitSet hot = new BitSet();
        private long neededNanos;
        private boolean isNegotiated;
        private boolean hasCooledDown;
        private boolean isSettled;

        /** Stays set after the key has left the yielded keys, until no node lists it. */
        private boolean isYielded;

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
    private long presentNodes;
    private YieldedKeys yielded = YieldedKeys.NONE;

    /** The earliest time at which {@link #yielded} may change. */
    private long nextBatchNanos;

    /** Indexes the records that have changed since the last call. */
    void update(String limit, SortedMap<String, Node> byName, long nowNanos) {
        if (nodes.isEmpty()) {
            yielded = storedYieldedKeys(limit, byName.values());
            nextBatchNanos = nowNanos;
        }
        if (!nodes.stream().map(NodeShare::name).toList().equals(List.copyOf(byName.keySet()))) {
            reset(limit, byName.keySet());
        }
        presentNodes = byName.values().stream().filter(Node::isThere).count();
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
            boolean isInSet = yielded.contains(key.text);
            boolean isLeaving = key.isYielded && !isInSet;
            key.isYielded = isInSet || (isLeaving && !key.listing.isEmpty());
            if (key.isYielded ? isLocal(key) : !key.needingMore.isEmpty()) {
                key.neededNanos = nowNanos;
            }
            boolean hasCooledDown = isLeaving || nowNanos - key.neededNanos >= COOLDOWN_NANOS;
            key.isSettled = key.isSettled && !haveDefaultsChanged && hasCooledDown == key.hasCooledDown;
            key.hasCooledDown = hasCooledDown;
            key.isNegotiated = isInSet || !key.listing.isEmpty() || (key.isNegotiated && !hasCooledDown);
        }
        count = negotiated().size();
    }

    /** The grants of absent nodes may be hours old, so they count only after an outage. */
    private static YieldedKeys storedYieldedKeys(String limit, Collection<Node> all) {
        boolean isOutage = all.stream().noneMatch(Node::hasValidShare);
        return YieldedKeys.of(all.stream()
                .filter(node -> isOutage || node.hasValidShare())
                .map(node -> node.given().limit(limit).yielded())
                .distinct()
                .flatMapToLong(YieldedKeys::keys));
    }

    private boolean isLocal(Key key) {
        return !key.hot.isEmpty() && key.needingMore.cardinality() <= presentNodes / 2;
    }

    private void reset(String limit, Set<String> names) {
        nodes.clear();
        names.forEach(name -> nodes.add(NodeShare.of(name, new Node(ShareGrant.NOTHING, 0, Node.SILENT), limit)));
        for (Key key : keys.values()) {
            key.involved.clear();
            key.listing.clear();
            key.needingMore.clear();
            key.hot.clear();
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
            key.hot.set(position, node.isHot(text, presentNodes));
            key.isSettled = false;
        }
    }

    /** Returns all nodes, sorted by name. */
    List<NodeShare> nodes() {
        return nodes;
    }

    /** Chooses the layout for the current nodes. */
    ShareLayout layOut(Limit limit, ShareFraction floor, ShareFraction leased, boolean isRecovering) {
        ShareLayout next = ShareLayout.of(limit, nodes, floor, leased, isRecovering);
        if (!next.equals(layout)) {
            keys.values().forEach(key -> key.isSettled = false);
        }
        layout = next;
        return next;
    }

    /**
     * Starts to negotiate more keys, and updates the yielded keys if that is due.
     *
     * @param room the number of keys that the other limits leave for this one
     */
    void admit(ShareLayout layout, int room, long nowNanos) {
        int holders = layout.holders().cardinality();
        boolean mayYield = holders > MEDIUM_FLEET
                && keys.size() > MIN_KEYS
                && nodes.stream().noneMatch(NodeShare::ignoresYieldedKeys);
        boolean isBatchDue = nowNanos - nextBatchNanos >= 0 && !layout.isRecovering();
        int parts = 0;
        int unyielded = 0;
        for (Key key : negotiated()) {
            parts += Math.max(key.isYielded ? 0 : holders, key.involved.cardinality());
            unyielded += key.isYielded ? 0 : 1;
        }
        for (Key key : candidates()) {
            if (count >= MIN_KEYS && (count >= Math.min(room, MAX_KEYS) || parts >= MAX_PARTS)) {
                break;
            }
            boolean willYield = mayYield && isLocal(key);
            if (willYield ? isBatchDue : (!mayYield || unyielded < MIN_KEYS)) {
                key.isNegotiated = true;
                key.isSettled = false;
                count++;
                parts += willYield ? key.involved.cardinality() : key.nodesWith(layout.holders()).length;
                unyielded += willYield ? 0 : 1;
            }
        }
        if (isBatchDue) {
            setYielded(
                    negotiated().stream()
                            .filter(key -> (mayYield && isLocal(key)) || staysYielded(key))
                            .toList(),
                    nowNanos);
        }
    }

    /** Returns the keys that wait for negotiation, highest demand first. */
    private List<Key> candidates() {
        return keys.values().stream()
                .filter(key -> !key.isNegotiated && !key.needingMore.isEmpty())
                .map(key -> Map.entry(key, unmetDemand(key)))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private long unmetDemand(Key key) {
        return key.needingMore.stream()
                .mapToLong(i -> nodes.get(i).wanted().getOrDefault(key.text, 0L))
                .sum();
    }

    /** A key stays until the default parts are free again. Otherwise all nodes would have to list smaller ones. */
    private boolean staysYielded(Key key) {
        return yielded.contains(key.text)
                && (!key.hasCooledDown
                        || key.listing.stream()
                                .mapToObj(i -> nodes.get(i).inUse())
                                .anyMatch(share -> !share.rest().covers(share.leased(key.text))));
    }

    private void setYielded(List<Key> members, long nowNanos) {
        YieldedKeys next = YieldedKeys.of(members.stream().mapToLong(key -> GlobalLimit.key(key.text)));
        if (!next.equals(yielded)) {
            yielded = next;
            nextBatchNanos = nowNanos + GrantPacer.batchNanos(next, nodes.size());
            keys.values().forEach(key -> key.isSettled = false);
        }
    }

    /** Returns the keys that the next grants yield. */
    YieldedKeys yielded() {
        return yielded;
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
