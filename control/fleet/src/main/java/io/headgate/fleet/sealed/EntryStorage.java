package io.headgate.fleet.sealed;

import io.headgate.fleet.secrets.Secret;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Durable entries that one node writes and all nodes read. It knows nothing of their meaning. Thread-safe.
 *
 * <p>Keys are paths of printable ASCII, such as {@code certificates/*.example.com}, of at most 400 characters.
 */
public interface EntryStorage extends AutoCloseable {
    /**
     * A stored value.
     *
     * @param json readable by everything that can read the storage
     * @param secret sealed in a store, and readable only by its owner in a directory
     */
    record Entry(String json, @Nullable Secret secret) {}

    /** Receives the entries. Called by one thread at a time, in the order of the writes, and must not block. */
    interface Listener {
        /** Reports new, changed and deleted entries. An entry that cannot be unsealed is left out. */
        void changed(Map<String, Entry> written, Set<String> deleted);

        /** Signals a change in what {@link UpdatableStorage} or {@link FleetStorage#reports} returns. */
        default void stateChanged() {}
    }

    /** The right to write, which at most one process has at a time. */
    interface Writer {
        /**
         * Changes entries durably, and returns once this node's listener has seen the change. A crash may leave only
         * some of them changed, so what must change together belongs in one entry.
         *
         * @return a version for {@link #nodesBehind}
         * @throws IOException if the right to write is lost or the outcome is unknown; discard this writer
         */
        long write(Map<String, Entry> written, Set<String> deleted) throws IOException;

        /** Returns the live nodes whose listeners have not yet returned from that version. */
        List<String> nodesBehind(long version) throws IOException;

        /** Confirms that this is still the writer. Call it before each request that changes something elsewhere. */
        void check() throws IOException;
    }

    /** Passes the entries on this node's disk to the listener before it returns, and later ones as they arrive. */
    void start(Listener listener) throws IOException;

    /**
     * Becomes or stays the writer. When this returns one, the listener has seen every earlier write.
     *
     * @return empty if another process is the writer
     * @throws IOException if the store is unreachable, or this node cannot unseal every entry
     */
    Optional<Writer> lead() throws IOException;

    /**
     * Returns whether the storage has work of its own that it does only while this node is the writer, such as
     * resealing. Never blocks.
     */
    default boolean needsLead() {
        return false;
    }

    /** Stops being the writer, so that another process can take over at once. */
    void resign();

    /** Stores an entry without a secret from any node, as a request to the writer, which deletes it. */
    void submit(String key, String json) throws IOException;

    /** Returns what is wrong with the storage and what to do about it; empty if nothing is. */
    Optional<String> problem();

    @Override
    void close();
}
