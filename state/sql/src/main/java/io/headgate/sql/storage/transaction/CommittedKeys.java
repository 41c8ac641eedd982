package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.StorageId;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's access to what others have committed, for use after it has acquired locks. It ignores the
 * transaction's own writes. Confined to the session's thread.
 */
public final class CommittedKeys {
    private final StoreSnapshot snapshot;

    CommittedKeys(StoreSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    /** Returns the view of a command, or of {@link TransactionKeys#LATEST}. */
    public StoreView viewOf(int command) {
        return snapshot.viewOf(command);
    }

    /** Returns the view at a revision, or the transaction's latest one if that is later. */
    public StoreView viewAtLeast(long revision) {
        return snapshot.viewAtLeast(revision);
    }

    public @Nullable Bytes get(StoreView view, Bytes key) {
        return snapshot.reader().get(view, key);
    }

    /** Returns the keys of one table that have been written between two views, as far as the store can tell. */
    public List<Bytes> changed(List<Bytes> keys, StoreView since, StoreView through) {
        if (through.revision() <= since.revision()) {
            return List.of();
        }
        if (since.overlays().isEmpty() && through.overlays().isEmpty()) {
            Optional<Boolean> isUnchanged = isUnchanged(keys, since, through);
            if (isUnchanged.isPresent()) {
                return isUnchanged.get()
                        ? List.of()
                        : keys.stream()
                                .filter(key -> keys.size() == 1
                                        || !isUnchanged(List.of(key), since, through)
                                                .orElse(false))
                                .toList();
            }
        }
        return keys.stream()
                .filter(key -> !Objects.equals(get(since, key), get(through, key)))
                .toList();
    }

    private Optional<Boolean> isUnchanged(List<Bytes> keys, StoreView since, StoreView through) {
        var ranges = new ArrayList<KeyRange>(keys.size());
        keys.forEach(key -> ranges.add(KeyRange.of(key)));
        return snapshot.reader().isKnownUnchanged(ranges, since.revision(), through.revision());
    }

    /** Returns whether a storage is known to be the same in a later view as in the transaction's latest one. */
    public boolean isUnchanged(StorageId storage, StoreView through) {
        return !through.overlays().containsKey(storage.number())
                && snapshot.reader()
                        .isKnownUnchanged(
                                List.of(storage.range()), snapshot.latest().revision(), through.revision())
                        .orElse(false);
    }

    /** Returns the key that a row has in a later view, or an empty one if another row has moved to its place. */
    public Bytes follow(Bytes key, StoreView since, StoreView through) {
        return MovedRows.follow(snapshot.reader(), key, since.revision(), through.revision());
    }

    /** Makes the commit depend on a range even after a rollback to a savepoint. */
    public void dependOnPermanently(KeyRange range) {
        snapshot.dependOn(range, /* isPermanent= */ true);
    }

    // The following methods are for READ COMMITTED.

    /** Makes a later view the transaction's latest one. Running commands keep theirs. */
    public void moveTo(StoreView view) {
        snapshot.moveTo(view);
    }

    /** Continues with the catalog of the latest view, and throws if a table that is in use has changed. */
    public void moveCatalog() {
        snapshot.moveCatalog();
    }

    /** Makes a change of a range after a view run a check, which throws if the change matters. Null always fails. */
    public void recheckOnChange(KeyRange range, StoreView since, @Nullable Runnable recheck) {
        snapshot.locked().add(range, since.revision(), recheck, /* isPermanent= */ false);
    }

    /** Verifies the dependencies since the last call in the latest view. */
    public void verifyNew() {
        snapshot.locked().verifyNew(snapshot.latest());
    }

    // The following methods are for the other levels.

    /** Keeps the reads from now on apart, because the statement may be started again. */
    public void beginTentativeReads() {
        snapshot.dependencies().beginTentativeReads();
    }

    public void keepTentativeReads() {
        snapshot.dependencies().keepTentativeReads();
    }

    public void forgetTentativeReads() {
        snapshot.dependencies().forgetTentativeReads();
    }
}
