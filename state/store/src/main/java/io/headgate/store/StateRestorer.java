package io.headgate.store;

import io.headgate.pages.PageAccess;
import io.headgate.pages.TreeEntry;
import io.headgate.store.auth.AuthRecords;

/** Fills an empty store from the records of a serialized state, in bounded memory. Blocks; confined to one thread. */
final class StateRestorer {
    private final StateRecord.Header header;
    private final Keyspace target;
    private final StoreEdit edit;
    private final CommitOutcomeTable outcomes;
    private final AuthRecords auth = new AuthRecords();

    /** The revision whose changes are being added, and how many of them there have been. */
    private long revision;

    private int index;
    private boolean hasRunOutOfSpace;

    /** @throws CodecException if the header is invalid */
    StateRestorer(StateRecord.Header header, Keyspace target) {
        if (header.revision() < 1
                || header.compactedRevision() < StoreSummary.NOT_COMPACTED
                || header.compactedRevision() > header.revision()
                || header.slot() < 0) {
            throw new CodecException(header + " (expected: revision 1 or more, compacted up to it)");
        }
        if (target.slot() != 0 || target.revision() != 1) {
            throw new IllegalArgumentException("the target store is not empty");
        }
        this.header = header;
        this.target = target;
        outcomes = new CommitOutcomeTable(header.forgottenThrough());
        revision = Math.max(1, header.compactedRevision());
        edit = target.edit(PageAccess.BLOCKING);
        edit.summary.slot = header.slot();
        edit.summary.revision = header.revision();
        edit.summary.compactedRevision = header.compactedRevision();
        edit.summary.logTimeMillis = header.logTimeMillis();
        edit.summary.lastFencingToken = header.lastToken();
    }

    /** @throws CodecException if the record is inconsistent with the preceding ones */
    void add(StateRecord record) {
        switch (record) {
            case StateRecord.Change(var version) -> addChange(version);
            case StateRecord.Base(var version) -> addBase(version);
            case StateRecord.Trace(var version) -> addTrace(version);
            case StateRecord.Raised(var alarm) -> edit.summary.setAlarm(alarm, /* isRaised= */ true);
            case StateRecord.Auth(var key, var value) -> decodeAuth(() -> auth.add(key.array(), value.array()));
            case StateRecord.Granted(var terms) -> target.leaseTable().add(terms, edit.pages);
            case StateRecord.Remembered(var outcome) -> outcomes.add(outcome);
            case StateRecord.Nothing(var empty) -> advance(empty);
            case StateRecord.Extension(var bytes) -> edit.summary.extensionBytes = bytes;
            case StateRecord.ExtensionEntry(var tree, var key, var value, var stamp, var isCounted) ->
                edit.pages.put(tree, TreeEntry.of(key.array(), value.array(), stamp, isCounted));
            case StateRecord.Header _, StateRecord.End _ -> throw new CodecException("unexpected " + record);
        }
        hasRunOutOfSpace |= !edit.pages.spillIfFull();
    }

    private static void decodeAuth(Runnable step) {
        try {
            step.run();
        } catch (IllegalArgumentException malformed) {
            throw new CodecException(String.valueOf(malformed.getMessage()));
        }
    }

    /** A base replaces an earlier base of its key, and a tombstone removes it. */
    private void addBase(KeyValue version) {
        TreeEntry current = edit.current(version.key());
        boolean followsBase =
                current == null || (current.stamp() <= version.modRevision() && StoredVersion.of(current).depth == 0);
        check(
                version,
                followsBase && version.modRevision() >= 0 && version.modRevision() <= header.compactedRevision());
        if (current != null) {
            edit.remove(current);
        }
        if (version.version() != 0) {
            edit.putBase(version);
        }
    }

    /** A change of the compacted revision takes the place of its key's base. */
    private void addTrace(KeyValue version) {
        check(version, version.modRevision() == revision && revision == header.compactedRevision());
        TreeEntry current = edit.current(version.key());
        if (current != null && StoredVersion.of(current).depth == 0) {
            edit.remove(current);
            current = null;
        }
        edit.append(current, version, index++);
    }

    private void addChange(KeyValue version) {
        if (version.modRevision() != revision || revision <= Math.max(1, header.compactedRevision())) {
            advance(version.modRevision());
        }
        TreeEntry current = edit.current(version.key());
        check(version, current != null || version.version() != 0);
        edit.append(current, version, index++);
    }

    private static void check(KeyValue version, boolean isConsistent) {
        if (!isConsistent) {
            throw new CodecException(version.key() + " of revision " + version.modRevision() + ", version "
                    + version.version() + ", lease " + version.lease() + ": inconsistent with the preceding records");
        }
    }

    private void advance(long next) {
        if (next != revision + 1 || next > header.revision()) {
            throw new CodecException("changes of revision " + next + " (expected: of " + (revision + 1) + ", up to "
                    + header.revision() + ")");
        }
        revision = next;
        index = 0;
    }

    /** Returns whether the disk was full at some point, so that the data since then is held in memory. */
    boolean hasRunOutOfSpace() {
        return hasRunOutOfSpace;
    }

    long storeBytes() {
        return edit.summary.storeBytes;
    }

    /**
     * Publishes the state in the target, and returns that.
     *
     * @throws CodecException if the newest revisions are missing
     */
    Keyspace finish() {
        if (revision != header.revision()) {
            throw new CodecException("the last revision is " + revision + " (expected: " + header.revision() + ")");
        }
        try (edit) {
            decodeAuth(() -> edit.setAuth(auth.build()));
            target.restored(edit, outcomes);
        }
        return target;
    }
}
