package io.headgate.store;

import io.headgate.pages.PageSnapshot;
import io.headgate.pages.TreeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the reads and writes of one command on an edit. Writes create versions at the next revision. Confined to the
 * applying thread.
 */
final class CommandExecution {
    /**
     * Beyond this many changes the list is dropped and all watches are woken, so a delete of any size fits in memory.
     */
    private static final int MAX_LISTED_CHANGES = Limits.MAX_COMMAND_OPERATIONS;

    private final StoreEdit edit;
    private final long revision;
    private final ResponseSizeLimit responseSize;
    private final List<KeyValue> listed = new ArrayList<>(1);
    private int changes;
    private boolean isClaimed;

    CommandExecution(StoreEdit edit) {
        this.edit = edit;
        revision = edit.summary.revision + 1;
        responseSize = ResponseSizeLimit.forCommand(edit.summary.format);
    }

    /** Returns the revision of its writes. */
    long revision() {
        return revision;
    }

    /** Takes the revision even if nothing is changed. */
    void claimRevision() {
        isClaimed = true;
    }

    boolean takesRevision() {
        return isClaimed || changes > 0;
    }

    /** Returns the change if there is exactly one. */
    @Nullable
    KeyValue onlyChange() {
        return changes == 1 ? listed.getFirst() : null;
    }

    /** Wakes the watches that the changes concern. */
    void signal(WatchIndex watches) {
        if (changes > listed.size()) {
            watches.missed(revision);
        } else {
            watches.changed(listed);
        }
    }

    @Nullable
    KeyValue get(Bytes key) {
        StoredVersion version = edit.versions.find(key, revision);
        return version == null ? null : edit.versions.load(key, version);
    }

    /** Writes a key. Returns its previous version, or null. */
    @Nullable
    StoredVersion put(Bytes key, Bytes value, long lease) {
        TreeEntry current = edit.current(key);
        StoredVersion before = current != null && current.isCounted() ? StoredVersion.of(current) : null;
        append(
                current,
                before == null
                        ? new KeyValue(key, value, revision, revision, 1, lease)
                        : new KeyValue(key, value, before.createRevision, revision, before.version + 1, lease));
        return before;
    }

    /** Deletes a key, if it exists. */
    void delete(Bytes key) {
        TreeEntry current = edit.current(key);
        if (current != null && current.isCounted()) {
            append(current, StoredVersion.tombstone(key, revision));
            edit.pages.spillIfFull();
        }
    }

    private void append(@Nullable TreeEntry current, KeyValue next) {
        edit.append(current, next, changes);
        changes = Math.incrementExact(changes);
        if (listed.size() < MAX_LISTED_CHANGES) {
            listed.add(next);
        }
    }

    /** Deletes the keys that are attached to a lease. */
    void deleteAttached(long lease) {
        withStableReader(reader -> reader.visitAttached(lease, this::delete));
    }

    /** Provides a reader whose cursors stay valid when the edit spills to disk. */
    private void withStableReader(Consumer<VersionReader> work) {
        try (PageSnapshot before = edit.pages.snapshot()) {
            work.accept(new VersionReader(before.reader(edit.pages.access())));
        }
    }

    /**
     * Executes an operation that {@link TxnPath#check} has accepted.
     *
     * @throws RefusedException if the response is too large; the edit must then be dropped
     */
    Response execute(Operation operation, TxnPath path) {
        return switch (operation) {
            case Operation.Range range ->
                RangeReader.read(
                        range,
                        edit.versions,
                        changes == 0 ? revision - 1 : revision,
                        edit.summary.compactedRevision,
                        responseSize);
            case Operation.Put put -> put(put);
            case Operation.DeleteRange delete -> delete(delete);
            case Operation.Txn txn -> path.execute(txn, nested -> execute(nested, path));
        };
    }

    private Response put(Operation.Put put) {
        Bytes value = put.value();
        long lease = put.lease();
        if (put.ignoreValue() || put.ignoreLease()) {
            KeyValue kept = Objects.requireNonNull(get(put.key()), "TxnPath has checked that the key exists");
            value = put.ignoreValue() ? kept.value() : value;
            lease = put.ignoreLease() ? kept.lease() : lease;
        }
        StoredVersion before = put(put.key(), value, lease);
        return new Response.Written(
                put.previous() && before != null ? responseSize.add(edit.versions.load(put.key(), before)) : null);
    }

    private Response delete(Operation.DeleteRange delete) {
        int changesBefore = changes;
        List<KeyValue> previous = new ArrayList<>();
        withStableReader(reader -> reader.visit(delete.range(), revision, (key, version) -> {
            if (delete.previous()) {
                previous.add(responseSize.add(reader.load(key, version)));
            }
            delete(key);
            return true;
        }));
        return new Response.Deleted((long) changes - changesBefore, previous);
    }
}
