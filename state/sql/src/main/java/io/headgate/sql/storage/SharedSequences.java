package io.headgate.sql.storage;

import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyValue;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The values of committed sequences. A node reserves a block of values in a transaction of its own, so inserts do not
 * conflict. Thread-safe, and holds no lock while it waits for the store.
 *
 * <p>{@code setval} increments the sequence's epoch in the store. A transaction uses no block from an epoch before the
 * one at its revision, so no node returns reserved values after {@code setval} has been acknowledged.
 */
final class SharedSequences {
    private static final int BLOCK = 100;

    /** A block takes at most one in so many remaining values, so that restarts do not exhaust a short sequence. */
    private static final int REMAINING_PER_RESERVED = 1_000;

    private final Store store;

    /** By storage id. Guarded by this. */
    private final Map<Integer, Block> blocks = new HashMap<>();

    /**
     * Reserved values.
     *
     * @param left the number of values after {@code position}
     * @param stored the value in the store after the reservation. While it is unchanged, no other node has reserved
     *     any, and the sequence continues from {@code position} without a gap.
     */
    private record Block(
            SequenceDefinition.Options options, SequencePosition position, int left, Bytes stored, long epoch) {}

    SharedSequences(Store store) {
        this.store = store;
    }

    long next(SequenceDefinition sequence, long epoch, SessionHooks hooks) {
        OptionalLong reserved = takeReserved(sequence, epoch);
        return reserved.isPresent()
                ? reserved.getAsLong()
                : hooks.whileWaiting(() -> StoreErrors.translating(() -> reserve(sequence, epoch)));
    }

    private synchronized OptionalLong takeReserved(SequenceDefinition sequence, long epoch) {
        Block block = blocks.get(sequence.storageId());
        if (block == null
                || block.left() == 0
                || block.epoch() < epoch
                || !block.options().equals(sequence.options())) {
            return OptionalLong.empty();
        }
        SequencePosition next = block.position().next(sequence);
        blocks.put(
                sequence.storageId(),
                new Block(block.options(), next, block.left() - 1, block.stored(), block.epoch()));
        return OptionalLong.of(next.last());
    }

    /** Reserves a block, and returns its first value. */
    private long reserve(SequenceDefinition sequence, long epoch) {
        Bytes key = StoreKeys.sequence(sequence.storageId());
        Block previous = retire(sequence);
        var taken = new long[1];
        Optional<Block> reserved = store.run(IsolationLevel.STRICT, transaction -> {
            // After a conflict, another session of this node has usually reserved a block.
            OptionalLong value = takeReserved(sequence, epoch);
            if (value.isPresent()) {
                taken[0] = value.getAsLong();
                return Optional.empty();
            }
            long currentEpoch = epoch(transaction, sequence);
            SequencePosition first = position(
                            sequence,
                            previous,
                            transaction.get(key).map(KeyValue::value).orElse(null),
                            currentEpoch)
                    .next(sequence);
            SequencePosition end = first;
            int left = (int) Math.min(
                    BLOCK - 1, Long.divideUnsigned(first.remaining(sequence.options()), REMAINING_PER_RESERVED));
            for (int i = 0; i < left; i++) {
                end = end.next(sequence);
            }
            transaction.put(key, end.encode(sequence));
            return Optional.of(new Block(sequence.options(), first, left, end.encode(sequence), currentEpoch));
        });
        reserved.ifPresent(block -> install(sequence, block));
        return reserved.map(block -> block.position().last()).orElse(taken[0]);
    }

    /** Takes a block out of use, so that its unused values can be reserved again. */
    private synchronized @Nullable Block retire(SequenceDefinition sequence) {
        return blocks.remove(sequence.storageId());
    }

    private synchronized void install(SequenceDefinition sequence, Block block) {
        blocks.merge(sequence.storageId(), block, (old, fresh) -> old.epoch() > fresh.epoch() ? old : fresh);
    }

    private static SequencePosition position(
            SequenceDefinition sequence, @Nullable Block block, @Nullable Bytes stored, long epoch) {
        return block != null && Objects.equals(block.stored(), stored) && block.epoch() == epoch
                ? block.position()
                : SequencePosition.decode(sequence, stored);
    }

    private static long epoch(Transaction transaction, SequenceDefinition sequence) {
        return epoch(
                transaction.get(StoreKeys.sequenceEpoch(sequence.storageId())).orElse(null));
    }

    static long epoch(@Nullable KeyValue stored) {
        return stored == null ? 0 : Long.parseLong(stored.value().text());
    }

    /** Returns a position that is not before any value that a node has returned. */
    SequencePosition position(SequenceDefinition sequence) {
        Transaction transaction = store.begin(IsolationLevel.STRICT);
        Bytes stored = transaction
                .get(StoreKeys.sequence(sequence.storageId()))
                .map(KeyValue::value)
                .orElse(null);
        long epoch = epoch(transaction, sequence);
        synchronized (this) {
            return position(sequence, blocks.get(sequence.storageId()), stored, epoch);
        }
    }

    void set(SequenceDefinition sequence, SequencePosition position) {
        long epoch = store.run(IsolationLevel.STRICT, transaction -> {
            long next = epoch(transaction, sequence) + 1;
            transaction.put(StoreKeys.sequenceEpoch(sequence.storageId()), Bytes.of(Long.toString(next)));
            transaction.put(StoreKeys.sequence(sequence.storageId()), position.encode(sequence));
            return next;
        });
        remember(sequence, position, epoch);
    }

    /** Records the position that this node has just stored. */
    void remember(SequenceDefinition sequence, SequencePosition position, long epoch) {
        install(sequence, new Block(sequence.options(), position, 0, position.encode(sequence), epoch));
    }

    /** Removes the keys of dropped sequences. If that fails, two short keys per sequence remain. */
    void remove(List<Integer> storageIds) {
        synchronized (this) {
            storageIds.forEach(blocks::remove);
        }
        try {
            store.run(IsolationLevel.SERIALIZABLE, transaction -> {
                for (int id : storageIds) {
                    transaction.delete(StoreKeys.sequence(id));
                    transaction.delete(StoreKeys.sequenceEpoch(id));
                }
                return true;
            });
        } catch (Unavailable | RefusedException | AbortedException _) {
            // The statement is committed, and storage ids are not used again.
        }
    }
}
