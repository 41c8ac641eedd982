package io.headgate.sql.storage.transaction;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes that have left the heap because they exceed one commit, in one {@link Overlay} for each table or index.
 * Confined to the session's thread.
 */
final class SpilledWrites {
    private final StagedStorage staged;

    /** By the storage id of their target. */
    private final Map<Integer, Overlay> overlays = new TreeMap<>();

    /** The latest command that may have a version in an overlay. */
    private int lastCommand;

    SpilledWrites(StagedStorage staged) {
        this.staged = staged;
    }

    Collection<Overlay> overlays() {
        return overlays.values();
    }

    boolean contains(StorageId target) {
        return overlays.containsKey(target.number());
    }

    /** Returns the layer with the spilled writes to a key's storage, or null if there are none. */
    StoreReader.@Nullable Layer layerOf(Bytes key, int snapshot) {
        Overlay overlay = overlays.get(StoreKeys.storageNumber(key));
        return overlay == null ? null : new StoreReader.Layer(overlay, staged.revision(), snapshot);
    }

    Overlay.@Nullable Version get(Bytes key, int snapshot) {
        Overlay overlay = overlays.get(StoreKeys.storageNumber(key));
        Bytes stored = overlay == null ? null : staged.get(overlay.sourceKey(key));
        return overlay == null || stored == null ? null : overlay.visible(stored, snapshot);
    }

    /**
     * Moves the writes to one storage from the heap into its overlay.
     *
     * @param settled the first command that a savepoint or a running statement may not see
     */
    void take(StorageId target, PendingWrites writes, int command, int settled) {
        Overlay overlay = overlays.get(target.number());
        if (overlay == null) {
            overlay = new Overlay(target, staged.create(target.isIndex()), List.of());
            overlays.put(target.number(), overlay);
        }
        lastCommand = command;
        for (Map.Entry<Bytes, PendingWrites.Version> write :
                writes.within(target.range()).entrySet()) {
            Bytes key = overlay.sourceKey(write.getKey());
            Bytes value = Overlay.encodeVersions(versions(overlay, key, write.getValue(), settled));
            if (value.size() > SqlLimits.MAX_SPILLED_ROW_BYTES) {
                throw new SqlException(
                                SqlState.PROGRAM_LIMIT_EXCEEDED,
                                "a row of a large transaction takes more than " + SqlLimits.MAX_SPILLED_ROW_BYTES
                                        + " bytes with the versions that savepoints need")
                        .withHint("Change such rows in a smaller transaction.");
            }
            staged.put(key, value);
        }
        staged.flush();
        writes.evict(target.range());
    }

    /** Returns the versions of a key in the heap and in the overlay, down to the first that all snapshots see. */
    private List<Overlay.Version> versions(Overlay overlay, Bytes key, PendingWrites.Version newest, int settled) {
        var versions = new ArrayList<Overlay.Version>(1);
        for (PendingWrites.Version each = newest; each != null; each = each.older()) {
            if (append(versions, new Overlay.Version(each.command(), each.value()), settled)) {
                return versions;
            }
        }
        Bytes stored = staged.get(key);
        for (Overlay.Version each : stored == null ? List.<Overlay.Version>of() : overlay.versions(stored)) {
            if (append(versions, each, settled)) {
                break;
            }
        }
        return versions;
    }

    /** Adds a version unless its command wrote a later one, and returns whether no older one is needed. */
    private static boolean append(List<Overlay.Version> versions, Overlay.Version version, int settled) {
        if (versions.isEmpty() || versions.getLast().command() != version.command()) {
            versions.add(version);
        }
        return version.command() < settled;
    }

    /** Hides the writes of the commands {@code first..last}, of which the last is the running one. */
    void undo(int first, int last) {
        if (first <= lastCommand) {
            overlays.replaceAll((_, overlay) -> overlay.without(new Overlay.Commands(first, last)));
            lastCommand = first - 1;
        }
    }
}
