package io.headgate.store;

import io.headgate.pages.MemoryFile;
import io.headgate.pages.PageFile;
import io.headgate.pages.PageSettings;
import io.headgate.pages.PageSnapshot;
import java.util.ArrayDeque;
import java.util.Queue;

/** A keyspace whose cache and write buffer are so small that commands and reads miss, and edits spill, all the time. */
final class SmallCacheStore {
    final PageFile file;
    final Keyspace keyspace;

    /** The reads that wait for a reader thread. */
    final Queue<Runnable> reads = new ArrayDeque<>();

    SmallCacheStore(PageSettings settings) {
        PageFile.Opened empty = PageFile.create(new MemoryFile(), settings);
        file = empty.file();
        keyspace = new Keyspace(empty.snapshot(), reads::add);
    }

    /** Applies a command as a member does: first from the cache alone, and again after a miss. */
    Reply apply(Command command) {
        long slot = keyspace.slot() + 1;
        Reply reply = keyspace.applyCached(slot, 0, command);
        return reply == null ? keyspace.apply(slot, 0, command) : reply;
    }

    long put(Bytes key, Bytes value) {
        return apply(new Command.Execute(Operation.Put.of(key, value))).revision();
    }

    /** Empties the write buffer. */
    void merge() {
        try (KeyspaceView view = keyspace.view();
                PageSnapshot merged = view.pages().merge()) {
            keyspace.rebase(view, merged);
        }
    }

    void runReads() {
        while (!reads.isEmpty()) {
            reads.remove().run();
        }
    }

    /** Returns how many nodes some work reads from the file. */
    long nodeReads(Runnable work) {
        long before = file.statistics().nodeReads();
        work.run();
        return file.statistics().nodeReads() - before;
    }
}
