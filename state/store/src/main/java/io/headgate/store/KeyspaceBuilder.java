package io.headgate.store;

import io.headgate.store.auth.AuthRecords;
import io.headgate.store.auth.AuthState;
import java.util.Map;
import java.util.SortedMap;

/**
 * Fills an empty {@link Keyspace} with the data of an etcd-like store: its leases, and its versions in revision order.
 * Versions that the last compaction superseded may be among them. Blocks; confined to one thread.
 */
public final class KeyspaceBuilder {
    private final long compactedRevision;
    private final StateRestorer state;

    /**
     * Starts to fill a store.
     *
     * @param revision the newest revision
     * @param compactedRevision the oldest that can be read; -1 if nothing was compacted
     * @param leases the TTL of each lease in seconds, by id; they get their fencing tokens in that order
     */
    public KeyspaceBuilder(Keyspace target, long revision, long compactedRevision, SortedMap<Long, Long> leases) {
        this.compactedRevision = compactedRevision;
        var header = new StateRecord.Header(
                /* slot= */ 0,
                revision,
                compactedRevision,
                /* logTimeMillis= */ 0,
                /* lastToken= */ leases.size(),
                /* forgottenThrough= */ 0);
        state = new StateRestorer(header, target);
        long token = 0;
        for (Map.Entry<Long, Long> lease : leases.entrySet()) {
            state.add(new StateRecord.Granted(new LeaseTable.Terms(lease.getKey(), lease.getValue(), ++token)));
        }
    }

    /**
     * Adds the next change of a key. No revision after the compacted one may be left out.
     *
     * @throws CodecException if it is inconsistent with the preceding changes
     */
    public void put(KeyValue version) {
        if (version.version() < 1) {
            throw new IllegalArgumentException("version: " + version.version() + " (expected: 1 or more)");
        }
        add(version);
    }

    /** Like {@link #put}, for a change that deleted a key. */
    public void delete(Bytes key, long revision) {
        add(StoredVersion.tombstone(key, revision));
    }

    /** Like {@link #put}, for a revision after the compacted one that changed no key. */
    public void emptyRevision(long revision) {
        state.add(new StateRecord.Nothing(revision));
    }

    /** Adds users and roles. Called at most once. */
    public void auth(AuthState auth) {
        AuthRecords.of(auth)
                .forEach((key, value) -> state.add(new StateRecord.Auth(Bytes.wrap(key), Bytes.wrap(value))));
    }

    private void add(KeyValue version) {
        if (version.modRevision() > compactedRevision) {
            state.add(new StateRecord.Change(version));
        } else if (version.modRevision() == compactedRevision) {
            state.add(new StateRecord.Trace(version));
        } else {
            state.add(new StateRecord.Base(version));
        }
    }

    /** Returns {@link Keyspace#storeBytes} of the data so far. */
    public long storeBytes() {
        return state.storeBytes();
    }

    /** Returns whether the target's disk was full at some point, so that the data since then is held in memory. */
    public boolean hasRunOutOfSpace() {
        return state.hasRunOutOfSpace();
    }

    /**
     * Completes the target, and returns it.
     *
     * @throws CodecException if changes of the newest revisions are missing
     */
    public Keyspace build() {
        return state.finish();
    }
}
