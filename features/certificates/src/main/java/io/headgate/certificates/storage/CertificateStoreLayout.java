package io.headgate.certificates.storage;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values below {@code /headgate/certificates/}. All values are JSON.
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
final class CertificateStoreLayout {
    private static final String ROOT = "/headgate/certificates/";
    private static final String ENTRY = ROOT + "data/entry/";
    private static final String SESSION = ROOT + "session/";
    private static final String NODE = ROOT + "node/";

    /** The name of the leader lease. */
    static final String LEADERSHIP = "certificates";

    static final Bytes HEAD = Bytes.of(ROOT + "data/head");
    static final KeyRange WATCHED = KeyRange.prefix(Bytes.of(ROOT + "data/"));
    static final KeyRange ENTRIES = KeyRange.prefix(Bytes.of(ENTRY));
    static final KeyRange SESSIONS = KeyRange.prefix(Bytes.of(SESSION));
    static final KeyRange ACKNOWLEDGEMENTS = KeyRange.prefix(Bytes.of(NODE));

    private CertificateStoreLayout() {}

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
     */
    record Acknowledgement(String node, long commit, List<String> keyIds) {
        Acknowledgement {
            Objects.requireNonNull(node, "node");
            keyIds = List.copyOf(keyIds);
        }
    }

    static Bytes entry(String key) {
        return Bytes.of(ENTRY + key);
    }

    /** The inverse of {@link #entry}. */
    static String entryKey(KeyValue stored) {
        return stored.key().text().substring(ENTRY.length());
    }

    static Bytes session(String id) {
        return Bytes.of(SESSION + id);
    }

    static Bytes acknowledgement(String process) {
        return Bytes.of(NODE + process);
    }

    /** Returns null for a damaged value. */
    static <T> @Nullable T parse(KeyValue stored, Class<T> type) {
        return StoredJson.parse(stored.value().toArray(), type);
    }
}
