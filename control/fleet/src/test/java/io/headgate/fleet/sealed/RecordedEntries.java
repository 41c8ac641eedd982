package io.headgate.fleet.sealed;

import io.headgate.fleet.sealed.EntryStorage.Entry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records what a storage delivers. Thread-safe. */
final class RecordedEntries implements EntryStorage.Listener {
    final Map<String, Entry> entries = new ConcurrentHashMap<>();

    /** Every write as its key and JSON, and every deletion as its key. */
    final List<String> history = new CopyOnWriteArrayList<>();

    @Override
    public void changed(Map<String, Entry> written, Set<String> deleted) {
        history.addAll(written.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue().json())
                .toList());
        history.addAll(deleted);
        entries.putAll(written);
        deleted.forEach(entries::remove);
    }
}
