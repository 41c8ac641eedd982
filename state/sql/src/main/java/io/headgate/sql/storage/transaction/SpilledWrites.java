package io.headgate.sql.storage.transaction;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.Limits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes that have left the heap because they exceed one commit, in one {@link Overlay} for each table or index.
 * Confined to the session's thread.
 */
final class SpilledWrites {
    /** The share of a commit's bytes that corresponds to one of its keys. */
    private static final int BYTES_PER_KEY = Limits.MAX_REQUEST_BYTES / Limits.MAX_COMMIT_WRITES;

    private final PendingWrites writes;
    private final TableDirectory tables;
    private final Supplier<StagedStorage> staging;
    private final SessionHooks hooks;

    /** By the storage id of their target. */
    private final Map<Integer, Overlay> overlays = new TreeMap<>();

    /** The latest command that may have a version in an overlay. */
    private int lastCommand;

    private int count;

    /** The transaction's staged storage, or null before its first spill. */
    private @Nullable StagedStorage staged;

    SpilledWrites(PendingWrites writes, TableDirectory tables, Supplier<StagedStorage> staging, SessionHooks hooks) {
        this.writes = writes;
        this.tables = tables;
        this.staging = staging;
        this.hooks = hooks;
    }

    private StagedStorage staged() {
        if (staged == null) {
            staged = staging.get();
        }
        return staged;
    }

    /** Returns a number that changes whenever writes leave the heap. */
    int count() {
        return count;
    }

    boolean isEmpty() {
        return overlays.isEmpty();
    }

    boolean contains(StorageId target) {
        return overlays.containsKey(target.number());
    }

    /** Returns the layer with the spilled writes to a key's storage, or null if there are none. */
    StoreReader.@Nullable Layer layerOf(Bytes key, int snapshot) {
        Overlay overlay = overlays.get(StoreKeys.storageNumber(key));
        return overlay == null ? null : new StoreReader.Layer(overlay, staged().revision(), snapshot);
    }

    Overlay.@Nullable Version get(Bytes key, int snapshot) {
        Overlay overlay = overlays.get(StoreKeys.storageNumber(key));
        Bytes stored = overlay == null ? null : staged().get(overlay.sourceKey(key));
        return overlay == null || stored == null ? null : overlay.visible(stored, snapshot);
    }

    /**
     * Spills if the writes in the heap exceed one commit, and returns whether they fit into one afterwards.
     *
     * @param settled the first command that a savepoint or a running statement may not see
     */
    boolean makeRoom(int command, int settled) {
        if (exceeds(Limits.MAX_COMMIT_WRITES, Limits.MAX_REQUEST_BYTES)) {
            takeLargest(command, settled);
        }
        return !exceeds(Limits.MAX_COMMIT_WRITES, Limits.MAX_REQUEST_BYTES);
    }

    /** Moves the remaining writes into their overlays, leaves room in the commit for more keys, and returns all. */
    List<Overlay> complete(int moreKeys, int command, int settled) {
        if (writes.all().size() + moreKeys + overlays.size() > Limits.MAX_COMMIT_WRITES) {
            takeLargest(command, settled);
        }
        if (overlays.isEmpty()) {
            return List.of();
        }
        List<Overlay> all = List.copyOf(overlays.values());
        all.forEach(overlay -> take(overlay.target(), command, settled));
        return all;
    }

    private boolean exceeds(int keys, int bytes) {
        return writes.all().size() > keys || writes.bytes() > bytes;
    }

    /** Spills to each overlay, and gives the largest other storages one until half of a commit is free. */
    private void takeLargest(int command, int settled) {
        var sizes = new HashMap<StorageId, Long>();
        writes.all().forEach((key, version) -> {
            StorageId storage = StorageId.ofKey(key);
            if (storage != null) {
                sizes.merge(storage, BYTES_PER_KEY + PendingWrites.size(key, version.value()), Long::sum);
            }
        });
        List<StorageId> spilledThenLargest = sizes.keySet().stream()
                .sorted(Comparator.<StorageId, Boolean>comparing(this::contains)
                        .thenComparingLong(storage -> sizes.getOrDefault(storage, 0L))
                        .reversed()
                        .thenComparingInt(StorageId::number))
                .toList();
        for (StorageId storage : spilledThenLargest) {
            if (contains(storage)
                    || (exceeds(Limits.MAX_COMMIT_WRITES / 2, Limits.MAX_REQUEST_BYTES / 2)
                            && tables.prepareSpill(storage))) {
                take(storage, command, settled);
            }
        }
    }

    /** Moves the writes to one storage from the heap into its overlay. */
    private void take(StorageId target, int command, int settled) {
        Overlay overlay = overlays.get(target.number());
        if (overlay == null) {
            overlay = new Overlay(target, staged().create(target.isIndex()), List.of());
            overlays.put(target.number(), overlay);
        }
        lastCommand = command;
        Map<Bytes, PendingWrites.Version> taken = writes.within(target.range());
        for (Map.Entry<Bytes, PendingWrites.Version> write : taken.entrySet()) {
            Bytes key = overlay.sourceKey(write.getKey());
            Bytes value = Overlay.encodeVersions(versions(overlay, key, write.getValue(), settled));
            if (value.size() > SqlLimits.MAX_SPILLED_ROW_BYTES) {
                throw new SqlException(
                                SqlState.PROGRAM_LIMIT_EXCEEDED,
                                "a row of a large transaction takes more than " + SqlLimits.MAX_SPILLED_ROW_BYTES
                                        + " bytes with the versions that savepoints need")
                        .withHint("Change such rows in a smaller transaction.");
            }
            staged().put(key, value);
        }
        staged().flush();
        hooks.countSpilledRows(target.isIndex() ? 0 : taken.size());
        writes.evict(target.range());
        count++;
    }

    /** Returns the versions of a key in the heap and in the overlay, down to the first that all snapshots see. */
    private List<Overlay.Version> versions(Overlay overlay, Bytes key, PendingWrites.Version newest, int settled) {
        var versions = new ArrayList<Overlay.Version>(1);
        for (PendingWrites.Version each = newest; each != null; each = each.older()) {
            if (append(versions, new Overlay.Version(each.command(), each.value()), settled)) {
                return versions;
            }
        }
        Bytes stored = staged().get(key);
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

    void clear() {
        overlays.clear();
        lastCommand = 0;
        staged = null;
    }
}
