package io.headgate.fleet.sealed;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values of one namespace, below {@code /headgate/NAMESPACE/}. All values are JSON.
 *
 * <ul>
 *   <li>{@code data/entry/KEY}: a {@link SealedEntry}.
 *   <li>{@code data/head}: the {@link Head}, which every commit writes.
 *   <li>{@code session/ID}: the number of that session's last commit.
 *   <li>{@code node/NAME/PROCESS}: an {@link Acknowledgement}, under the lease of the process.
 * </ul>
 *
 * <p>Only a change below {@code data/} wakes the nodes. They take one another's acknowledgements at their next poll.
 */
final class EntryLayout {
    private final EntryNamespace namespace;
    private final String root;

    EntryLayout(EntryNamespace namespace) {
        this.namespace = namespace;
        root = "/headgate/" + namespace.id() + "/";
    }

    /**
     * The newest commit and its predecessor; 0 for none. A commit's number is the time in milliseconds, or one more
     * than the highest number that its node has seen, so it also exceeds the numbers that a restored store has lost.
     */
    record Head(long commit, long previous) {
        static Head of(Optional<KeyValue> stored) {
            return stored.map(found -> parse(found, Head.class)).orElse(new Head(0, 0));
        }
    }

    /**
     * The progress of one process of a node.
     *
     * @param commit the newest one from which its listener has returned
     * @param keyIds its sealing keys
     * @param report see {@link FleetStorage#report}
     */
    record Acknowledgement(
            String node,
            long commit,
            List<String> keyIds,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String report) {
        Acknowledgement {
            Objects.requireNonNull(node, "node");
            keyIds = List.copyOf(keyIds);
        }
    }

    /** Returns the name of the leader lease. */
    String leadership() {
        return namespace.id();
    }

    Bytes head() {
        return Bytes.of(root + "data/head");
    }

    KeyRange watched() {
        return KeyRange.prefix(Bytes.of(root + "data/"));
    }

    KeyRange entries() {
        return KeyRange.prefix(entry(""));
    }

    KeyRange sessions() {
        return KeyRange.prefix(session(""));
    }

    KeyRange acknowledgements() {
        return KeyRange.prefix(acknowledgement(""));
    }

    Bytes entry(String key) {
        return Bytes.of(root + "data/entry/" + key);
    }

    /** The inverse of {@link #entry}. */
    String entryKey(KeyValue stored) {
        return stored.key().text().substring(entry("").size());
    }

    Bytes session(String id) {
        return Bytes.of(root + "session/" + id);
    }

    Bytes acknowledgement(String process) {
        return Bytes.of(root + "node/" + process);
    }

    /** Returns the key that announces new and deleted entries; empty if the namespace has none. */
    Optional<Bytes> notice() {
        return namespace.isAnnounced() ? Optional.of(namespace.notice()) : Optional.empty();
    }

    /** Returns null for a damaged value. */
    static <T> @Nullable T parse(KeyValue stored, Class<T> type) {
        return StoredJson.parse(stored.value().toArray(), type);
    }
}
