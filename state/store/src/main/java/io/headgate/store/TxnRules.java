package io.headgate.store;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rejects an etcd transaction that puts a key twice, or both puts and deletes it, on one execution path, regardless of
 * the store's contents. The rule is etcd's {@code checkIntervals}, including its gaps, because clients rely on them:
 *
 * <ul>
 *   <li>a delete nested in a later transaction may meet a put nested in an earlier one;
 *   <li>a delete of a range without end meets nothing: etcd takes the zero byte that says so for a key, and the range
 *       for an empty one.
 * </ul>
 *
 * <p>What meets is done in the order in which it is written down, all at one revision.
 */
public final class TxnRules {
    private final Set<Bytes> puts = new HashSet<>();

    /** The deleted keys as disjoint ranges from start to end, so that a put is checked in logarithmic time. */
    private final NavigableMap<Bytes, Bytes> deletes = new TreeMap<>();

    private TxnRules() {}

    /** Says why a transaction is refused: a key written twice, or nested too deeply. */
    public static Optional<Refusal> check(Operation.Txn txn) {
        try {
            for (var side : List.of(txn.success(), txn.failure())) {
                new TxnRules().side(side, 1);
            }
            return Optional.empty();
        } catch (Violation violation) {
            return Optional.of(violation.refusal);
        }
    }

    private TxnRules side(List<Operation> operations, int depth) throws Violation {
        if (depth > Limits.MAX_TXN_DEPTH) {
            throw new Violation(new Refusal.TooLarge("nested transactions", depth, Limits.MAX_TXN_DEPTH));
        }
        for (Operation operation : operations) {
            if (operation instanceof Operation.DeleteRange(var range, var _) && range.to() != null) {
                delete(range.from(), range.to());
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Operation.Txn txn) {
                nested(txn, depth + 1);
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put put) {
                put(put.key(), Set.of());
            }
        }
        return this;
    }

    private void nested(Operation.Txn txn, int depth) throws Violation {
        TxnRules success = new TxnRules().side(txn.success(), depth);
        TxnRules failure = new TxnRules().side(txn.failure(), depth);
        for (Bytes key : success.puts) {
            put(key, Set.of());
        }
        for (Bytes key : failure.puts) {
            // Both sides may put a key: only one of them is done.
            put(key, success.puts);
        }
        success.deletes.forEach(this::delete);
        failure.deletes.forEach(this::delete);
    }

    private void put(Bytes key, Set<Bytes> excused) throws Violation {
        boolean isTwice = !puts.add(key) && !excused.contains(key);
        if (isTwice || isDeleted(key)) {
            throw new Violation(new Refusal.DuplicateKey(key));
        }
    }

    /** Adds a range, and merges it with those that it overlaps. */
    private void delete(Bytes from, Bytes to) {
        if (from.compareTo(to) >= 0) {
            return;
        }
        Bytes start = from;
        Bytes end = to;
        for (var other = deletes.lowerEntry(end);
                other != null && other.getValue().compareTo(start) > 0;
                other = deletes.lowerEntry(end)) {
            start = other.getKey().compareTo(start) < 0 ? other.getKey() : start;
            end = other.getValue().compareTo(end) > 0 ? other.getValue() : end;
            deletes.remove(other.getKey());
        }
        deletes.put(start, end);
    }

    private boolean isDeleted(Bytes key) {
        Map.Entry<Bytes, Bytes> range = deletes.floorEntry(key);
        return range != null && key.compareTo(range.getValue()) < 0;
    }

    private static final class Violation extends Exception {
        @java.io.Serial
        private static final long serialVersionUID = 1;

        private final transient Refusal refusal;

        Violation(Refusal refusal) {
            super(null, null, false, false);
            this.refusal = refusal;
        }
    }
}
