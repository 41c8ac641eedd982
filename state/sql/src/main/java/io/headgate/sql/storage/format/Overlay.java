package io.headgate.sql.storage.format;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one large transaction to a table or index, in a storage of their own. Each key of the source has the
 * suffix of the key that it replaces.
 *
 * <p>A value is a list of versions, the newest first. A version has four bytes for the command that wrote it, a varint
 * that is 0 for a deletion and otherwise the length plus 1, and the bytes of the row or entry.
 *
 * @param undone the commands that were rolled back to a savepoint, in ascending order
 */
public record Overlay(StorageId target, StorageId source, List<Overlay.Commands> undone) {
    /** The commands with the numbers {@code first..last}. */
    public record Commands(int first, int last) {}

    /** A value of a key, which is null if the command deleted the key. */
    public record Version(int command, @Nullable Bytes value) {}

    public Overlay {
        undone = List.copyOf(undone);
    }

    public Bytes sourceKey(Bytes targetKey) {
        return source.key(StoreKeys.suffix(targetKey));
    }

    public Bytes targetKey(Bytes sourceKey) {
        return target.key(StoreKeys.suffix(sourceKey));
    }

    /** Returns the keys of the source that replace those of a range within the target. */
    public KeyRange sourceRange(KeyRange range) {
        Bytes to = Objects.requireNonNull(range.to());
        return new KeyRange(
                sourceKey(range.from()),
                target.range().contains(to) ? sourceKey(to) : source.range().to());
    }

    /** Returns this overlay without the writes of some commands, which include the latest one. */
    public Overlay without(Commands latest) {
        return new Overlay(
                target,
                source,
                Stream.concat(undone.stream().filter(each -> each.first() < latest.first()), Stream.of(latest))
                        .toList());
    }

    /** Returns the versions in a value of the source that have not been rolled back. */
    public List<Version> versions(Bytes stored) {
        var versions = new ArrayList<Version>(1);
        for (ByteSource in = new ByteSource().reset(stored); in.remaining() > 0; ) {
            int command = in.int32();
            int length = (int) in.varint() - 1;
            Bytes value = length < 0 ? null : Bytes.wrap(in.bytes(length));
            if (!isUndone(command)) {
                versions.add(new Version(command, value));
            }
        }
        return versions;
    }

    private boolean isUndone(int command) {
        int found = Collections.binarySearch(
                undone, new Commands(command, command), Comparator.comparingInt(Commands::first));
        return found >= 0 || (found < -1 && command <= undone.get(-found - 2).last());
    }

    /** Returns the newest version from a command before {@code snapshot}, or null if the target's value applies. */
    public @Nullable Version visible(Bytes stored, int snapshot) {
        for (Version version : versions(stored)) {
            if (version.command() < snapshot) {
                return version;
            }
        }
        return null;
    }

    public static Bytes encodeVersions(List<Version> versions) {
        var out = new EncodingBuffer();
        for (Version version : versions) {
            Bytes value = version.value();
            out.int32(version.command());
            out.varint(value == null ? 0 : value.size() + 1L);
            if (value != null) {
                out.bytes(value.toArray());
            }
        }
        return out.toBytes();
    }

    void encode(EncodingBuffer out) {
        out.bool(target.isIndex());
        out.int32(target.number());
        out.int32(source.number());
        out.varint(undone.size());
        for (Commands commands : undone) {
            out.varint(commands.first());
            out.varint(commands.last());
        }
    }

    static Overlay decode(ByteSource in) {
        boolean isIndex = in.bool();
        var target = new StorageId(isIndex, in.int32());
        var source = new StorageId(isIndex, in.int32());
        var undone = new ArrayList<Commands>();
        for (long count = in.varint(); count > 0; count--) {
            undone.add(new Commands((int) in.varint(), (int) in.varint()));
        }
        return new Overlay(target, source, undone);
    }
}
