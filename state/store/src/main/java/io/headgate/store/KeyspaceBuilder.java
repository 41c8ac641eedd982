package io.headgate.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Keyspace} from the data of an etcd-like store: its leases, and its versions in revision order.
 * Confined to one thread.
 *
 * <p>Versions that the last compaction superseded may be among them. They are forgotten as soon as the next one of
 * their key comes, so that this takes hardly more memory than the store that it makes.
 */
public final class KeyspaceBuilder {
    private final long compactedRevision;
    private final long mostBytes;

    /** Keys that were absent when the store was compacted, though a version came before. */
    private final List<Bytes> deleted = new ArrayList<>();

    /** Null once it would be too large. */
    private StateReader.@Nullable Rebuilding state;

    /** What the store would take, once it is too large. */
    private long neededBytes;

    /**
     * Begins a store.
     *
     * @param revision the newest one
     * @param compactedRevision the oldest that can be read; -1 if nothing was compacted
     * @param leases the time to live of each, in seconds, by id; they get their fencing tokens in that order
     * @param mostBytes what the store may take, see {@link Keyspace#storeBytes}
     */
    public KeyspaceBuilder(long revision, long compactedRevision, SortedMap<Long, Long> leases, long mostBytes) {
        this.compactedRevision = compactedRevision;
        this.mostBytes = mostBytes;
        var header = new StateRecord.Header(
                /* slot= */ 0,
                revision,
                compactedRevision,
                /* logTimeMillis= */ 0,
                /* lastToken= */ leases.size(),
                /* forgottenThrough= */ 0);
        state = new StateReader.Rebuilding(header);
        long token = 0;
        for (Map.Entry<Long, Long> lease : leases.entrySet()) {
            state.add(new StateRecord.Granted(new LeaseTable.Terms(lease.getKey(), lease.getValue(), ++token)));
        }
    }

    /**
     * Adds the next change of a key. After the compacted revision none may be left out, and each revision has one at
     * least.
     *
     * @throws CodecException if it does not fit to those before
     */
    public void put(KeyValue version) {
        if (version.version() < 1) {
            throw new IllegalArgumentException("version: " + version.version() + " (expected: 1 or more)");
        }
        add(version);
    }

    /**
     * Adds the next change, by which a key became absent.
     *
     * @throws CodecException if it does not fit to those before
     */
    public void delete(Bytes key, long revision) {
        add(KeyVersions.tombstone(key, revision));
    }

    private void add(KeyValue version) {
        StateReader.Rebuilding store = state;
        if (store == null) {
            neededBytes += HeapFootprint.of(version) + (version.version() == 1 ? HeapFootprint.of(version.key()) : 0);
            return;
        }
        if (version.modRevision() > compactedRevision) {
            store.add(new StateRecord.Change(version));
        } else {
            addCompacted(store, version);
        }
        neededBytes = store.keyspace().storeBytes();
        if (neededBytes > mostBytes) {
            state = null;
        }
    }

    private void addCompacted(StateReader.Rebuilding store, KeyValue version) {
        boolean isTombstone = KeyVersions.isTombstone(version);
        if (!isTombstone || store.has(version.key())) {
            store.add(new StateRecord.Base(version));
            if (isTombstone) {
                deleted.add(version.key());
            }
        }
        if (version.modRevision() == compactedRevision) {
            store.add(new StateRecord.Trace(version));
        }
    }

    /** What the store takes so far; about that if it is more than it may take. */
    public long storeBytes() {
        return neededBytes;
    }

    /**
     * The store; this builder is of no more use.
     *
     * @throws CodecException if changes of the newest revisions are missing
     * @throws IllegalStateException if it takes more than it may
     */
    public Keyspace build() {
        StateReader.Rebuilding store = state;
        if (store == null) {
            throw new IllegalStateException(neededBytes + " bytes (expected: at most " + mostBytes + ")");
        }
        store.end();
        deleted.forEach(store.keyspace()::trim);
        return store.keyspace();
    }
}
