package io.headgate.fleet.sealed;

import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The parts of a fleet's entries that can be read without sealing keys.
 *
 * @param json by the entry's key; without damaged entries and those of a newer format
 * @param sealingKeys the ids of the keys that seal the entries' secrets
 */
public record UnsealedParts(Map<String, String> json, Set<String> sealingKeys) {
    /** Reads all entries. Blocks. */
    public static UnsealedParts read(EntryNamespace namespace, Store store) {
        var layout = new EntryLayout(namespace);
        Map<String, String> json = new HashMap<>();
        Set<String> sealingKeys = new HashSet<>();
        for (KeyValue stored : store.range(layout.entries(), 0)) {
            SealedEntry entry = EntryLayout.parse(stored, SealedEntry.class);
            if (entry != null && entry.format() <= SealedEntry.FORMAT) {
                json.put(layout.entryKey(stored), entry.json());
                if (entry.secret() != null) {
                    sealingKeys.add(entry.secret().keyId());
                }
            }
        }
        return new UnsealedParts(json, sealingKeys);
    }
}
