package io.headgate.store;

import io.headgate.pages.TreeEntry;
import org.jspecify.annotations.Nullable;

/**
 * An entry of {@link StoreTrees#CHANGES}: the key that was changed, and the version that the change superseded.
 *
 * <pre>
 * is a delete 1 · length of the key (varint) · key · if there is a previous version: its revision (varint) · itself
 * </pre>
 *
 * @param previous null if the key was new, or if that version was compacted
 */
record StoredChange(
        ChangePosition position,
        Bytes key,
        boolean isDelete,
        @Nullable StoredVersion previous) {
    static StoredChange of(TreeEntry entry) {
        var source = new CodecInput(entry.data(), entry.from(), entry.to());
        boolean isDelete = source.flag();
        Bytes key = source.bytes();
        StoredVersion previous = source.position() == entry.to()
                ? null
                : new StoredVersion(source.signed(), entry.data(), source.position(), entry.to());
        return new StoredChange(ChangePosition.ofKey(entry.key()), key, isDelete, previous);
    }

    TreeEntry toEntry() {
        return TreeEntry.of(position.key(), CodecOutput.toArray(sink -> {
            sink.flag(isDelete);
            sink.bytes(key);
            if (previous != null) {
                sink.signed(previous.revision);
                previous.copyTo(sink);
            }
        }));
    }
}
