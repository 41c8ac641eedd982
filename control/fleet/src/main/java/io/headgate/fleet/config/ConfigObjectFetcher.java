package io.headgate.fleet.config;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;

/**
 * Fetches many configuration objects from the store, whether their keys are scattered, form one batch, or are all there
 * are. It seeks to each wanted key and reads ahead from there: more while that finds wanted keys, less while it does
 * not. No response is large, and the cost suits both a few keys and all of them. Thread-safe; blocks.
 */
final class ConfigObjectFetcher {
    /** The maximum number of keys in one response. A value may have 1 MiB, but rarely does. */
    private static final int MAX_PAGE_SIZE = 256;

    /** The page size grows if at least one key in this many was requested. */
    private static final int MAX_KEYS_PER_HIT = 4;

    private final Store store;

    ConfigObjectFetcher(Store store) {
        this.store = store;
    }

    /** Returns the values of the requested keys that exist. */
    Map<Bytes, Bytes> read(NavigableSet<Bytes> wanted) {
        Map<Bytes, Bytes> found = new HashMap<>();
        int pageSize = Math.clamp(wanted.size(), 1, MAX_PAGE_SIZE);
        Bytes next = wanted.isEmpty() ? null : wanted.first();
        while (next != null) {
            Bytes end = readAheadEnd(next);
            List<KeyValue> page = store.range(new KeyRange(next, end), pageSize);
            if (page.isEmpty()) {
                next = wanted.ceiling(end);
                continue;
            }
            int before = found.size();
            page.stream()
                    .filter(each -> wanted.contains(each.key()))
                    .forEach(each -> found.put(each.key(), each.value()));
            boolean isDense = (found.size() - before) * MAX_KEYS_PER_HIT >= page.size();
            pageSize = Math.clamp(isDense ? pageSize * 2L : pageSize / 2, 1, MAX_PAGE_SIZE);
            next = wanted.higher(page.getLast().key());
        }
        return found;
    }

    /** Carried files are large, so they are read batch by batch, each of which has a limited total size. */
    private static Bytes readAheadEnd(Bytes key) {
        Bytes files = ConfigStoreKeys.FILES.from();
        return key.compareTo(files) < 0
                ? files
                : Objects.requireNonNull(ConfigStoreKeys.batchOf(key).to());
    }
}
