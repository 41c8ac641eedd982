package io.headgate.sql.storage;

import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The sequences of one session. It keeps the positions of temporary sequences, and of those that its transaction has
 * created or restarted, whose storage ids another transaction may get if this one does not commit.
 */
final class SessionSequences {
    private final SqlStorage storage;
    private final TransactionKeys keys;
    private final SessionCatalog catalog;
    private final SessionHooks hooks;

    /** By storage id. */
    private final Map<Integer, SequencePosition> positions = new HashMap<>();

    /** The epochs at the transaction's revision, by storage id. */
    private final Map<Integer, Long> epochs = new HashMap<>();

    /** The results of {@code currval}, by oid. */
    private final Map<Integer, Long> current = new HashMap<>();

    /** The oids of the uncommitted sequences in {@link #current}. */
    private final Set<Integer> uncommitted = new HashSet<>();

    /** The oid for {@code lastval}, or 0. */
    private int lastUsed;

    SessionSequences(SqlStorage storage, TransactionKeys keys, SessionCatalog catalog, SessionHooks hooks) {
        this.storage = storage;
        this.keys = keys;
        this.catalog = catalog;
        this.hooks = hooks;
    }

    private boolean isPrivate(SequenceDefinition sequence) {
        return sequence.isTemporary() || catalog.isCreatedHere(sequence.storageId());
    }

    private SharedSequences shared() {
        return storage.services().sequences();
    }

    long next(SequenceDefinition sequence) {
        checkMayChange(sequence);
        long value;
        if (isPrivate(sequence)) {
            SequencePosition next = position(sequence).next(sequence);
            positions.put(sequence.storageId(), next);
            value = next.last();
        } else {
            long epoch = epochs.computeIfAbsent(
                    sequence.storageId(), id -> SharedSequences.epoch(keys.peek(StoreKeys.sequenceEpoch(id))));
            value = shared().next(sequence, epoch, hooks);
        }
        setCurrent(sequence, value);
        lastUsed = sequence.oid();
        return value;
    }

    private void checkMayChange(SequenceDefinition sequence) {
        if (!sequence.isTemporary()) {
            keys.checkMayWrite();
        }
    }

    private void setCurrent(SequenceDefinition sequence, long value) {
        current.put(sequence.oid(), value);
        if (catalog.isCreatedHere(sequence.storageId())
                && catalog.base().relation(sequence.oid()).isEmpty()) {
            uncommitted.add(sequence.oid());
        }
    }

    void set(SequenceDefinition sequence, SequencePosition position) {
        checkMayChange(sequence);
        SequenceDefinition.Options options = sequence.options();
        if (position.last() < options.min() || position.last() > options.max()) {
            throw new SqlException(
                    SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                    "setval: value " + position.last() + " is out of bounds for sequence \"" + sequence.name() + "\" ("
                            + options.min() + ".." + options.max() + ")");
        }
        if (isPrivate(sequence)) {
            positions.put(sequence.storageId(), position);
        } else {
            hooks.whileWaiting(() -> StoreErrors.translating(() -> {
                shared().set(sequence, position);
                return true;
            }));
        }
        if (position.isCalled()) {
            setCurrent(sequence, position.last());
        }
    }

    SequencePosition position(SequenceDefinition sequence) {
        if (isPrivate(sequence)) {
            return positions.getOrDefault(sequence.storageId(), SequencePosition.initial(sequence));
        }
        return StoreErrors.translating(() -> shared().position(sequence));
    }

    @Nullable
    Long current(int oid) {
        return current.get(oid);
    }

    int lastUsed() {
        return lastUsed;
    }

    /** Returns the keys and values that the commit must write for the sequences that the transaction has created. */
    Map<Bytes, Bytes> createdValues() {
        var values = new TreeMap<Bytes, Bytes>();
        created()
                .forEach(sequence -> values.put(
                        StoreKeys.sequence(sequence.storageId()),
                        position(sequence).encode(sequence)));
        return values;
    }

    private List<SequenceDefinition> created() {
        return catalog.stored().all(SequenceDefinition.class).stream()
                .filter(sequence -> positions.containsKey(sequence.storageId()))
                .toList();
    }

    void committed() {
        uncommitted.clear();
        if (!catalog.isStoredChanged()) {
            return;
        }
        created().forEach(sequence -> shared().remember(sequence, position(sequence), 0));
        Set<Integer> kept = catalog.stored().all(SequenceDefinition.class).stream()
                .map(SequenceDefinition::storageId)
                .collect(Collectors.toSet());
        List<Integer> dropped = catalog.base().all(SequenceDefinition.class).stream()
                .map(SequenceDefinition::storageId)
                .filter(id -> !kept.contains(id))
                .toList();
        if (!dropped.isEmpty()) {
            shared().remove(dropped);
        }
    }

    /** Makes {@code nextval} notice the calls of {@code setval} up to the transaction's next snapshot. */
    void forgetEpochs() {
        epochs.clear();
    }

    /** Forgets all but the positions of temporary sequences that exist. */
    void ended() {
        epochs.clear();
        uncommitted.forEach(current::remove);
        uncommitted.clear();
        if (!positions.isEmpty()) {
            positions
                    .keySet()
                    .retainAll(catalog.state().temporary().all(SequenceDefinition.class).stream()
                            .map(SequenceDefinition::storageId)
                            .collect(Collectors.toSet()));
        }
    }

    void discard() {
        current.clear();
        lastUsed = 0;
    }
}
