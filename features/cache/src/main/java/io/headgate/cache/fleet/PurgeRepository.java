package io.headgate.cache.fleet;

import io.headgate.base.Json;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgePosition;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Reads and writes a fleet's purges and acknowledgements. Blocks; confined to one thread. */
final class PurgeRepository {
    static final Bytes HEAD = Bytes.of("/headgate/cache/head");
    private static final String ENTRIES = "/headgate/cache/purges/";
    private static final String ACKS = "/headgate/cache/acks/";

    /** About 30,000 purges of one URL. It also bounds what a returning node reads. */
    static final long RETAINED_BYTES = 8 << 20;

    static final Duration RETAINED_AGE = Duration.ofDays(7);
    private static final int PRUNED_AT_ONCE = 64;

    /** @param bytes the size of all entries that the list has ever had */
    private record Head(PurgePosition position, long bytes) {
        Head {
            Objects.requireNonNull(position);
        }
    }

    /** @param bytes the size of the stored entry */
    record Appended(PurgePosition position, long bytes) {}

    /**
     * The store as one node needs it.
     *
     * @param purges those that take the node to {@code head}
     * @param acknowledged the node's stored acknowledgement; null for none
     */
    record Backlog(
            PurgePosition head,
            List<Purge> purges,
            @Nullable PurgePosition acknowledged) {}

    /** @param byNode empty for an unparsable acknowledgement */
    record Acknowledgements(@Nullable PurgePosition head, SortedMap<String, Optional<PurgePosition>> byNode) {}

    private final Store store;
    private final RandomGenerator random;

    PurgeRepository(Store store, RandomGenerator random) {
        this.store = store;
        this.random = random;
    }

    private static Bytes entryKey(long number) {
        return Bytes.of(ENTRIES + String.format(Locale.ROOT, "%019d", number));
    }

    private static <T> Optional<T> parse(KeyValue found, Class<T> type) {
        return UnparsableRecordException.tryParse(
                found, value -> Objects.requireNonNull(Json.read(value.toArray(), type)));
    }

    private String newId() {
        return HexFormat.of().toHexDigits(random.nextLong());
    }

    private static Optional<Head> head(Transaction transaction) {
        return transaction.get(HEAD).flatMap(found -> parse(found, Head.class));
    }

    /** Begins a new list if the head is missing or damaged. Every node then purges everything. */
    private Head headOrNew(Transaction transaction) {
        return head(transaction).orElseGet(() -> {
            var first = new Head(new PurgePosition(newId(), 0, ""), 0);
            transaction.put(HEAD, Bytes.of(Json.line(first)));
            return first;
        });
    }

    Appended append(List<Purge> purges, long nowMillis) {
        return store.run(IsolationLevel.STRICT, transaction -> {
            Head head = headOrNew(transaction);
            PurgeEntry entry = PurgeEntry.of(head.position(), newId(), nowMillis, head.bytes(), purges);
            Bytes value = Bytes.of(Json.line(entry));
            transaction.put(entryKey(entry.position().number()), value);
            transaction.put(HEAD, Bytes.of(Json.line(new Head(entry.position(), head.bytes() + value.size()))));
            return new Appended(entry.position(), value.size());
        });
    }

    /** @param applied the node's position; null if it has none, so that it cannot know what it has missed */
    Backlog backlog(String node, @Nullable PurgePosition applied) {
        return store.run(IsolationLevel.STRICT, transaction -> {
            PurgePosition head = headOrNew(transaction).position();
            PurgePosition acknowledged = transaction
                    .get(Bytes.of(ACKS + node))
                    .flatMap(found -> parse(found, PurgePosition.class))
                    .orElse(null);
            if (applied == null) {
                return new Backlog(head, List.of(new Purge.All()), acknowledged);
            }
            var missed = new KeyRange(entryKey(applied.number() + 1), entryKey(head.number() + 1));
            List<PurgeEntry> entries = transaction.range(missed).stream()
                    .flatMap(found -> parse(found, PurgeEntry.class).stream())
                    .toList();
            return new Backlog(head, PurgeEntry.between(applied, head, entries), acknowledged);
        });
    }

    /** Stores a node's position, unless the store has been restored and no longer has it. Returns whether it did. */
    boolean acknowledge(String node, PurgePosition applied) {
        // At this level, a concurrent purge is no conflict.
        return store.run(IsolationLevel.SNAPSHOT, transaction -> {
            boolean isKnown = head(transaction).map(Head::position).equals(Optional.of(applied))
                    || transaction
                            .get(entryKey(applied.number() + 1))
                            .flatMap(found -> parse(found, PurgeEntry.class))
                            .filter(next -> next.previous().equals(applied))
                            .isPresent();
            if (isKnown) {
                transaction.put(Bytes.of(ACKS + node), Bytes.of(Json.line(applied)));
            }
            return isKnown;
        });
    }

    Acknowledgements acknowledgements() {
        return store.run(IsolationLevel.STRICT, transaction -> {
            SortedMap<String, Optional<PurgePosition>> byNode = new TreeMap<>();
            for (KeyValue found : transaction.range(KeyRange.prefix(Bytes.of(ACKS)))) {
                byNode.put(found.key().text().substring(ACKS.length()), parse(found, PurgePosition.class));
            }
            return new Acknowledgements(head(transaction).map(Head::position).orElse(null), byNode);
        });
    }

    /**
     * Returns whether a purge may be lost, because the store has been restored or replaced since. That includes one
     * whose entry is pruned or damaged: another purge may have had its number.
     */
    boolean isLost(PurgePosition purge, @Nullable PurgePosition head) {
        if (head == null || !head.list().equals(purge.list()) || head.number() <= purge.number()) {
            return !purge.equals(head);
        }
        return store.get(entryKey(purge.number()))
                .flatMap(found -> parse(found, PurgeEntry.class))
                .filter(entry -> entry.position().equals(purge))
                .isEmpty();
    }

    /** Deletes the acknowledgement of a node that has left or has no cache. A node with one writes it again. */
    void forget(String node) {
        store.delete(KeyRange.of(Bytes.of(ACKS + node)));
    }

    /** Deletes the entries that are too old, too far from the head, or left from another list. */
    void prune(long retainedBytes, long nowMillis) {
        List<KeyValue> oldest;
        int expired;
        do {
            // The head is read last, so that it is at least as new as these entries.
            oldest = store.range(KeyRange.prefix(Bytes.of(ENTRIES)), PRUNED_AT_ONCE);
            Head head =
                    store.get(HEAD).flatMap(found -> parse(found, Head.class)).orElse(null);
            if (head == null) {
                return;
            }
            expired = (int) oldest.stream()
                    .takeWhile(found -> parse(found, PurgeEntry.class)
                            .filter(entry -> entry.previous()
                                            .list()
                                            .equals(head.position().list())
                                    && head.bytes() - entry.offset() <= retainedBytes
                                    && nowMillis - entry.millis() <= RETAINED_AGE.toMillis())
                            .isEmpty())
                    .count();
            if (expired > 0) {
                store.delete(new KeyRange(
                        oldest.getFirst().key(),
                        KeyRange.of(oldest.get(expired - 1).key()).to()));
            }
        } while (expired == PRUNED_AT_ONCE);
    }
}
