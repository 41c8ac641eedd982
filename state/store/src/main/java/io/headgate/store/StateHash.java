package io.headgate.store;

import io.headgate.pages.EntryCursor;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import java.util.Objects;

/**
 * Hashes the store's versions with 64-bit FNV-1a (Fowler, Noll, Vo), to check that members agree. It does not protect
 * against forgery.
 */
final class StateHash {
    private static final long PRIME = 0x100000001b3L;
    private static final long BASIS = 0xcbf29ce484222325L;

    private long hash = BASIS;

    private StateHash() {}

    /** Hashes all versions that can be read from one revision to another. */
    static long of(VersionReader versions, long from, long to) {
        var state = new StateHash();
        EntryCursor keys = versions.pages().scan(StoreTrees.KEYS, TreeScan.ALL);
        for (TreeEntry entry = keys.next(); entry != null; entry = keys.next()) {
            state.addHistory(versions, Bytes.wrap(entry.key()), StoredVersion.of(entry), from, to);
        }
        return state.hash;
    }

    private void addHistory(VersionReader versions, Bytes key, StoredVersion newest, long from, long to) {
        VersionReader.Moment moment = versions.momentAt(newest, ChangePosition.endOf(from));
        if (moment.version() != null && !moment.version().isTombstone()) {
            add(versions.load(key, moment.version()));
        }
        for (ChangePosition next = moment.next(); next != null && next.revision() <= to; next = moment.next()) {
            moment = versions.momentAt(newest, next);
            add(versions.load(key, Objects.requireNonNull(moment.version())));
        }
    }

    private void add(KeyValue version) {
        add(version.key());
        add(version.value());
        add(version.createRevision());
        add(version.modRevision());
        add(version.version());
        add(version.lease());
    }

    private void add(Bytes bytes) {
        add(bytes.size());
        for (int i = 0; i < bytes.size(); i++) {
            hash = (hash ^ (bytes.at(i) & 0xff)) * PRIME;
        }
    }

    private void add(long number) {
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            hash = (hash ^ ((number >>> shift) & 0xff)) * PRIME;
        }
    }
}
