package io.headgate.store;

import io.headgate.pages.EntryCursor;
import io.headgate.pages.PageEditor;
import io.headgate.pages.PageReader;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The leases of a store, cached in memory because the leader tracks the expiry of all of them. They are stored in
 * {@link StoreTrees#LEASES}. Written by the applying thread, read by any thread.
 */
final class LeaseTable {
    /** A lease as it was granted. */
    record Terms(long id, long ttlSeconds, long fencingToken) {
        static Terms of(TreeEntry entry) {
            var source = new CodecInput(entry.data(), entry.from(), entry.to());
            return new Terms(StoreTrees.numberOf(entry.key()), source.signed(), source.signed());
        }
    }

    private final ConcurrentSkipListMap<Long, Terms> leases = new ConcurrentSkipListMap<>();

    /** Fills this table from the trees. */
    void load(PageReader pages) {
        EntryCursor cursor = pages.scan(StoreTrees.LEASES, TreeScan.ALL);
        for (TreeEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
            Terms terms = Terms.of(entry);
            leases.put(terms.id(), terms);
        }
    }

    boolean contains(long id) {
        return id != 0 && leases.containsKey(id);
    }

    int count() {
        return leases.size();
    }

    /** Adds a lease. This cannot be undone, so it is the last step of its command. */
    void add(Terms terms, PageEditor pages) {
        pages.put(StoreTrees.LEASES, TreeEntry.of(StoreTrees.numberKey(terms.id()), CodecOutput.toArray(sink -> {
            sink.signed(terms.ttlSeconds());
            sink.signed(terms.fencingToken());
        })));
        leases.put(terms.id(), terms);
    }

    /** Removes a lease. This cannot be undone, so it is the last step of its command. */
    void remove(long id, PageEditor pages) {
        pages.delete(StoreTrees.LEASES, StoreTrees.numberKey(id));
        leases.remove(id);
    }

    List<Long> ids() {
        return List.copyOf(leases.keySet());
    }

    List<Terms> terms() {
        return List.copyOf(leases.values());
    }
}
