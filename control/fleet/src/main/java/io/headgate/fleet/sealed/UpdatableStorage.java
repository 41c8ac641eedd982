package io.headgate.fleet.sealed;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A storage for entries that cannot be created again, and so are only ever changed conditionally. Thread-safe. */
public interface UpdatableStorage extends EntryStorage {
    /**
     * Writes an entry if the stored one is still the expected one, and returns once this node's listener has seen it.
     * In a fleet, any node may call it. In a directory, only the writer may.
     *
     * @param expectedJson null if there must be no entry, not even an unreadable one
     * @return false if another value is stored
     * @throws IOException if the entry was not written, or the outcome is unknown
     */
    boolean replace(String key, @Nullable String expectedJson, Entry entry) throws IOException;

    /** Returns whether a value is stored that this node cannot read, so that the listener lacks it. Never blocks. */
    boolean isUnreadable(String key);

    /** Returns whether the listener has seen the stored entries, and not only a local copy. Never blocks. */
    boolean hasSynchronized();
}
