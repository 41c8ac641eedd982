package io.headgate.sql.storage.transaction;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes in the heap, each with the number of its command, that can be undone in reverse order. */
final class PendingWrites {
    /** The bytes that a write takes in a commit beyond its key and value. */
    private static final int OVERHEAD = 16;

    private final TreeMap<Bytes, Version> newest = new TreeMap<>();
    private final ArrayList<Undo> undo = new ArrayList<>();
    private long bytes;
    private long undoBytes;

    /** A value of a key, which is null if the key was deleted. */
    record Version(
            @Nullable Bytes value, int command, @Nullable Version older) {
        /** Returns the version that a snapshot sees, or null if all are newer. */
        @Nullable
        Version at(int snapshot) {
            Version version = this;
            while (version != null && version.command >= snapshot) {
                version = version.older;
            }
            return version;
        }
    }

    private record Undo(Bytes key, int command, @Nullable Version before) {
        long size() {
            return PendingWrites.size(key, before == null ? null : before.value());
        }
    }

    NavigableMap<Bytes, Version> all() {
        return newest;
    }

    /** Returns the size of the newest versions. */
    long bytes() {
        return bytes;
    }

    /** Returns the size of the versions that are kept for {@link #undoTo}. */
    long undoBytes() {
        return undoBytes;
    }

    void put(Bytes key, @Nullable Bytes value, int command) {
        Version before = newest.get(key);
        change(new Undo(key, command, before), new Version(value, command, before));
    }

    /** Forgets the writes in a range, undoably. */
    void discard(KeyRange range, int command) {
        for (Bytes key : List.copyOf(within(range).keySet())) {
            change(new Undo(key, command, newest.get(key)), null);
        }
    }

    /** Forgets the writes in a range, whose versions are kept elsewhere now. */
    void evict(KeyRange range) {
        NavigableMap<Bytes, Version> evicted = within(range);
        evicted.forEach((key, version) -> bytes -= size(key, version.value()));
        evicted.clear();
        undo.removeIf(each -> range.contains(each.key()));
        undoBytes = undo.stream().mapToLong(Undo::size).sum();
    }

    NavigableMap<Bytes, Version> within(KeyRange range) {
        return newest.subMap(range.from(), true, Objects.requireNonNull(range.to()), false);
    }

    private void change(Undo inverse, @Nullable Version after) {
        undo.add(inverse);
        undoBytes += inverse.size();
        set(inverse.key(), after);
    }

    private void set(Bytes key, @Nullable Version version) {
        Version before = version == null ? newest.remove(key) : newest.put(key, version);
        bytes += (version == null ? 0 : size(key, version.value())) - (before == null ? 0 : size(key, before.value()));
    }

    static long size(Bytes key, @Nullable Bytes value) {
        return (long) OVERHEAD + key.size() + (value == null ? 0 : value.size());
    }

    boolean hasUndo() {
        return !undo.isEmpty();
    }

    /** Undoes the changes of a command and of all later ones. */
    void undoTo(int command) {
        while (!undo.isEmpty() && undo.getLast().command() >= command) {
            Undo last = undo.removeLast();
            undoBytes -= last.size();
            set(last.key(), last.before());
        }
    }

    /** Keeps only the newest versions, as visible to every snapshot, and no deletions if nothing is beneath them. */
    void settle(boolean keepsDeletions) {
        for (Undo each : undo) {
            Version version = newest.get(each.key());
            if (version != null && version.command() != 0) {
                set(
                        each.key(),
                        keepsDeletions || version.value() != null ? new Version(version.value(), 0, null) : null);
            }
        }
        forgetUndo();
    }

    void clear() {
        newest.clear();
        bytes = 0;
        forgetUndo();
    }

    private void forgetUndo() {
        undo.clear();
        undoBytes = 0;
    }
}
