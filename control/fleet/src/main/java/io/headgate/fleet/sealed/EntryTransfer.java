package io.headgate.fleet.sealed;

import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** Reads and writes the entries of a store that no node uses yet. */
public final class EntryTransfer {
    private static final int PAGE_ENTRIES = 500;

    private EntryTransfer() {}

    /**
     * Seals the entries of a standalone node's directory into a store that has none, as one commit.
     *
     * @param localCopy gets the node's copy, so that it serves them from its first request; must not exist
     * @return the number of entries
     * @throws IOException if a file cannot be used, because it may hold the only copy of a key
     */
    public static int copy(EntryNamespace namespace, Path directory, Store store, SealingKeys keys, Path localCopy)
            throws IOException {
        if (!Files.isDirectory(directory)) {
            return 0;
        }
        var layout = new EntryLayout(namespace);
        var events = new EventLog(InstantSource.system());
        String session = UUID.randomUUID().toString();
        long commit = System.currentTimeMillis();
        Map<String, EntryStorage.Entry> entries = new EntryFiles(directory, events)
                .readStrictly(namespace.wording().damagedFileAdvice());
        entries.replaceAll((key, entry) -> new EntryStorage.Entry(
                Json.line(SealedEntry.of(key, entry, keys, keys.ids().getLast()).writtenBy(session, commit)),
                /* secret= */ null));
        for (List<String> batch : StorageSession.batches(entries.keySet())) {
            boolean _ = store.run(IsolationLevel.STRICT, transaction -> {
                for (String key : batch) {
                    transaction.put(
                            layout.entry(key),
                            Bytes.of(Objects.requireNonNull(entries.get(key)).json()));
                }
                transaction.put(layout.session(session), Bytes.of(Json.line(commit)));
                transaction.put(layout.head(), Bytes.of(Json.line(new EntryLayout.Head(commit, /* previous= */ 0))));
                return true;
            });
        }
        PrivateFiles.createDirectories(localCopy);
        new EntryFiles(localCopy, events).change(entries, Set.of());
        return entries.size();
    }

    /**
     * Returns the entries of a standalone node's directory without changing it; none if it does not exist.
     *
     * @throws IOException if a file cannot be used
     */
    public static Map<String, EntryStorage.Entry> read(EntryNamespace namespace, Path directory) throws IOException {
        return Files.isDirectory(directory)
                ? new EntryFiles(directory, new EventLog(InstantSource.system()))
                        .readStrictly(namespace.wording().damagedFileAdvice())
                : Map.of();
    }

    /** Returns the ids of the sealing keys of those entries that {@code keys} cannot open. */
    public static Set<String> missingKeys(EntryNamespace namespace, Store store, SealingKeys keys) {
        Set<String> missing = new TreeSet<>();
        KeyRange range = new EntryLayout(namespace).entries();
        for (List<KeyValue> page = store.range(range, PAGE_ENTRIES);
                !page.isEmpty();
                page = store.range(range, PAGE_ENTRIES)) {
            for (KeyValue found : page) {
                SealedEntry entry = EntryLayout.parse(found, SealedEntry.class);
                // An entry that is damaged is ignored by the nodes, and must not prevent a recovery.
                if (entry != null
                        && entry.secret() != null
                        && !keys.ids().contains(entry.secret().keyId())) {
                    missing.add(entry.secret().keyId());
                }
            }
            range = new KeyRange(Bytes.of(page.getLast().key().text() + '\0'), range.to());
        }
        return missing;
    }
}
