package io.headgate.store;

import io.headgate.pages.PageEditor;
import io.headgate.pages.TreeEntry;
import io.headgate.store.auth.AuthRecords;
import io.headgate.store.auth.AuthState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An unpublished change of a store: its trees and a copy of its summary. Keeps the trees and the sizes consistent with
 * each other. Closing it without publishing it undoes everything. Confined to the applying thread.
 */
final class StoreEdit implements AutoCloseable {
    private static final byte[] NO_VALUE = {};

    final PageEditor pages;
    final StoreSummary summary;
    final VersionReader versions;
    private final LeaseTable leases;

    StoreEdit(PageEditor pages, StoreSummary summary, LeaseTable leases) {
        this.pages = pages;
        this.summary = summary;
        this.leases = leases;
        versions = new VersionReader(pages);
    }

    /** Returns the key's entry, whose version may be a tombstone, or null. */
    @Nullable
    TreeEntry current(Bytes key) {
        return pages.get(StoreTrees.KEYS, key.array());
    }

    /**
     * Adds a version, and moves the one that it supersedes into the history.
     *
     * @param current as {@link #current} returns it
     * @param index the number of earlier changes in the same revision
     */
    void append(@Nullable TreeEntry current, KeyValue next, int index) {
        StoredVersion previous = current == null ? null : StoredVersion.of(current);
        var position = new ChangePosition(next.modRevision(), index);
        pages.put(StoreTrees.CHANGES, new StoredChange(position, next.key(), next.version() == 0, previous).toEntry());
        if (previous == null) {
            install(null, next, StoredVersion.encode(next, index, /* depth= */ 1, storeValue(next), List.of()));
            attach(next.key(), 0, next.lease());
        } else {
            long valueId = storeValue(next);
            install(
                    current,
                    next,
                    StoredVersion.encode(next, index, previous.depth + 1, valueId, previous.ancestorsOfNext()));
            attach(next.key(), previous.lease, next.lease());
            summary.liveBytes -= liveBytes(next.key(), previous);
        }
    }

    /** Adds the only version of a key that has none, without an entry in the history. */
    void putBase(KeyValue base) {
        install(null, base, StoredVersion.encode(base, /* index= */ 0, /* depth= */ 0, storeValue(base), List.of()));
        attach(base.key(), 0, base.lease());
    }

    /** Removes a key whose newest version is its only one, without an entry in the history. */
    void remove(TreeEntry current) {
        Bytes key = Bytes.wrap(current.key());
        StoredVersion version = StoredVersion.of(current);
        pages.remove(StoreTrees.KEYS, current);
        discard(version);
        attach(key, version.lease, 0);
        summary.storeBytes -= StoreSummary.keyBytes(key);
        summary.liveBytes -= liveBytes(key, version);
        summary.isFormatHeld &= !key.equals(Keyspace.FORMAT_HOLD);
    }

    /** Replaces the users and roles. */
    void setAuth(AuthState auth) {
        AuthRecords.diff(
                summary.auth,
                auth,
                (key, value) -> pages.put(StoreTrees.AUTH, TreeEntry.of(key, value)),
                key -> pages.delete(StoreTrees.AUTH, key));
        summary.auth = auth;
    }

    /** Frees a version that the caller has removed from its tree. */
    void discard(StoredVersion version) {
        if (!version.isInline()) {
            pages.delete(StoreTrees.VALUES, StoreTrees.numberKey(version.valueId));
        }
        summary.countVersion(version.valueSize, -1);
    }

    private void install(@Nullable TreeEntry current, KeyValue next, byte[] encoded) {
        Bytes key = next.key();
        boolean isLive = next.version() != 0;
        pages.replace(StoreTrees.KEYS, current, TreeEntry.of(key.array(), encoded, next.modRevision(), isLive));
        summary.countVersion(next.value().size(), 1);
        summary.storeBytes += current == null ? StoreSummary.keyBytes(key) : 0;
        summary.liveBytes += isLive
                ? StoreSummary.keyBytes(key)
                        + StoreSummary.versionBytes(next.value().size())
                : 0;
        if (key.equals(Keyspace.FORMAT_HOLD)) {
            summary.isFormatHeld = isLive;
        }
    }

    private static long liveBytes(Bytes key, StoredVersion version) {
        return version.isTombstone() ? 0 : StoreSummary.keyBytes(key) + StoreSummary.versionBytes(version.valueSize);
    }

    /** Stores a value that is too large to be inline, and returns its id. */
    private long storeValue(KeyValue version) {
        if (version.value().size() <= StoredVersion.MAX_INLINE_BYTES) {
            return 0;
        }
        long id = ++summary.lastValueId;
        pages.put(
                StoreTrees.VALUES,
                TreeEntry.of(StoreTrees.numberKey(id), version.value().array()));
        return id;
    }

    /** Moves a key between leases; 0 is none. A restored version may name a lease that was revoked. */
    private void attach(Bytes key, long from, long to) {
        if (from != to && from != 0) {
            pages.delete(StoreTrees.LEASE_KEYS, StoreTrees.numberKey(from, key));
        }
        if (from != to && leases.contains(to)) {
            pages.put(StoreTrees.LEASE_KEYS, TreeEntry.of(StoreTrees.numberKey(to, key), NO_VALUE));
        }
    }

    @Override
    public void close() {
        pages.close();
    }
}
