package io.headgate.etcd;

import io.headgate.etcd.EtcdProto.TxnRequest;
import io.headgate.etcd.EtcdProto.TxnResponse;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.CommitOutcome;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.TransactionBackend;
import io.headgate.store.Unavailable;
import io.headgate.store.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The etcd backend of one transaction. It records the revisions of the keys read, which the commit compares. A commit
 * that exceeds etcd's limits uses {@code headgate.v1.Transactions} instead, if the cluster has that service. Confined
 * to the transaction's thread.
 */
final class EtcdTransaction implements TransactionBackend {
    /** How often sums are made anew because others add to the same keys: each time somebody's commit has succeeded. */
    private static final int MAX_SUMS = 64;

    private final EtcdCalls calls;
    private final EtcdReads reads;
    private final MarkerLease markers;
    private final TreeMap<Bytes, Long> revisions = new TreeMap<>();

    /** The ranges of which {@link #revisions} has all keys. */
    private final List<KeyRange> known = new ArrayList<>();

    /** Made by the first commit. */
    private @Nullable EtcdCommit plan;

    /** Whether the first commit used {@code headgate.v1.Transactions}. Its retries must, to be applied only once. */
    private boolean usesTransactionsService;

    /** Whether an attempt may have arrived whose answer did not. */
    private boolean isUncertain;

    EtcdTransaction(EtcdCalls calls, EtcdReads reads, MarkerLease markers) {
        this.calls = calls;
        this.reads = reads;
        this.markers = markers;
    }

    @Override
    public long revision() {
        return calls.newest();
    }

    @Override
    public List<KeyValue> read(KeyRange range, long revision, long limit) {
        List<KeyValue> found = reads.read(range, revision, limit);
        boolean isCut = limit != 0 && found.size() == limit;
        return remembered(
                isCut
                        ? new KeyRange(
                                range.from(), KeyRange.of(found.getLast().key()).to())
                        : range,
                found);
    }

    @Override
    public List<KeyValue> readLast(KeyRange range, long revision, long limit) {
        List<KeyValue> found = reads.readLast(range, revision, limit);
        boolean isCut = limit != 0 && found.size() == limit;
        return remembered(isCut ? new KeyRange(found.getLast().key(), range.to()) : range, found);
    }

    private List<KeyValue> remembered(KeyRange range, List<KeyValue> found) {
        known.add(range);
        found.forEach(kv -> revisions.put(kv.key(), kv.modRevision()));
        return found;
    }

    @Override
    public CommitOutcome commit(Command.Commit commit) {
        EtcdCommit planned = plan;
        if (planned == null) {
            if (usesTransactionsService || (hasTooManyKeys(commit) && calls.hasTransactionsService())) {
                return commitThroughService(commit);
            }
            try {
                planned = plan(commit);
            } catch (RefusedException refused) {
                if (refused.refusal() instanceof Refusal.Compacted compacted) {
                    return new CommitOutcome.TooOld(commit.startedAt(), compacted.compactedRevision());
                }
                if (refused.refusal() instanceof Refusal.TooLarge && calls.hasTransactionsService()) {
                    return commitThroughService(commit);
                }
                throw refused;
            }
            plan = planned;
        }
        markers.require(calls);
        return commit(commit, planned);
    }

    /** Recognizes most large commits without the reads that {@link #plan} needs. */
    private static boolean hasTooManyKeys(Command.Commit commit) {
        return Stream.of(commit.reads(), commit.promoted(), commit.writes())
                .anyMatch(keys -> keys.size() >= EtcdLimits.TXN_OPERATIONS);
    }

    private CommitOutcome commitThroughService(Command.Commit commit) {
        usesTransactionsService = true;
        try {
            return calls.commit(commit);
        } catch (RefusedException refused) {
            if (refused.refusal() instanceof Refusal.LeaseNotFound) {
                requireLeases(commit);
            }
            throw refused;
        }
    }

    /** Returns whether all keys of a range have been read. {@link #known} must be sorted. */
    private boolean isKnown(KeyRange range) {
        var rest = range;
        for (KeyRange read : known) {
            if (read.contains(rest.from())) {
                Bytes end = read.to();
                if (end == null) {
                    return true;
                }
                rest = new KeyRange(end, range.to());
            }
        }
        return rest.isEmpty();
    }

    private EtcdCommit plan(Command.Commit commit) {
        // A transaction may depend on keys that it has not read. A range with more keys than this fails anyway.
        known.sort(Comparator.comparing(KeyRange::from));
        for (KeyRange range :
                commit.reads().stream().filter(read -> !isKnown(read)).toList()) {
            read(range, commit.startedAt(), EtcdLimits.TXN_OPERATIONS);
        }
        for (Bytes key : CommitPreconditions.unread(commit)) {
            read(KeyRange.of(key), commit.startedAt(), 0);
        }
        return new EtcdCommit(commit, CommitPreconditions.of(commit, revisions), markers.id());
    }

    private CommitOutcome commit(Command.Commit commit, EtcdCommit planned) {
        EtcdCommit.Answer answer = planned.hasAdds()
                ? planned.readAnswer(calls.txn(planned.readRequest()))
                : new EtcdCommit.Answer.Sums(Map.of(), /* changed= */ null);
        int attempts = 0;
        while (answer instanceof EtcdCommit.Answer.Sums(var current, var changed)) {
            if (attempts++ == MAX_SUMS && changed != null) {
                return new CommitOutcome.Conflict(changed, calls.newest(), commit.startedAt());
            }
            TxnResponse response = send(planned.request(current, isUncertain), commit);
            if (response == null) {
                return new CommitOutcome.TooOld(commit.startedAt(), commit.startedAt());
            }
            answer = planned.answer(response);
        }
        return ((EtcdCommit.Answer.Ended) answer).outcome();
    }

    /** Null if the lease of the markers has ended, which no commit outlives. */
    private @Nullable TxnResponse send(TxnRequest request, Command.Commit commit) {
        try {
            return calls.txn(request);
        } catch (Unavailable failed) {
            isUncertain |= !failed.definite();
            throw failed;
        } catch (RefusedException refused) {
            if (!(refused.refusal() instanceof Refusal.LeaseNotFound)) {
                throw refused;
            }
            requireLeases(commit);
            markers.ended();
            if (isUncertain) {
                throw new Unavailable(
                        Unavailable.Reason.TIMEOUT,
                        /* definite= */ false,
                        "the outcome of " + commit.id() + " is no longer recorded");
            }
            return null;
        }
    }

    /** etcd does not say which lease it has not found. */
    private void requireLeases(Command.Commit commit) {
        for (Write write : commit.writes()) {
            if (write instanceof Write.Put(var _, var _, var lease) && lease != 0 && !calls.isLeaseThere(lease)) {
                throw new RefusedException(new Refusal.LeaseNotFound(lease));
            }
        }
    }
}
