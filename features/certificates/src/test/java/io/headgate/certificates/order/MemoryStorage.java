package io.headgate.certificates.order;

import io.headgate.fleet.sealed.EntryKeys;
import io.headgate.fleet.sealed.EntryStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of entries in memory, which it shares with the nodes that {@link #join} it. Deterministic: it has no
 * thread or clock, and calls the listeners before a write returns. Guarded by the shared state.
 */
public final class MemoryStorage implements EntryStorage {
    private final Shared shared;
    private final String node;
    private Map<String, Entry> seen = Map.of();
    private long seenVersion;
    private @Nullable Listener listener;
    private boolean isReachable = true;
    private boolean isLagging;

    private static final class Shared {
        final SortedMap<String, Entry> entries = new TreeMap<>();
        final List<MemoryStorage> live = new ArrayList<>();
        long version;

        @Nullable
        MemoryWriter writer;
    }

    /** Creates the first node, {@code a}, of an empty storage. */
    public MemoryStorage() {
        this(new Shared(), "a");
    }

    private MemoryStorage(Shared shared, String node) {
        this.shared = shared;
        this.node = node;
    }

    /** Returns the view of another node, or of a restarted one. It is live from {@link #start} to {@link #close}. */
    public MemoryStorage join(String name) {
        return new MemoryStorage(shared, name);
    }

    /** Closes this view, and returns that of the node's next process, which starts with the entries on its disk. */
    public MemoryStorage restart() {
        close();
        MemoryStorage next = join(node);
        next.seen = seen;
        return next;
    }

    /** Returns the stored entries. */
    public SortedMap<String, Entry> entries() {
        synchronized (shared) {
            return new TreeMap<>(shared.entries);
        }
    }

    /** Disconnects or reconnects this node. A disconnected node loses the right to write and is not live. */
    public void setReachable(boolean reachable) {
        synchronized (shared) {
            isReachable = reachable;
            if (!reachable) {
                resign();
            }
            deliver();
        }
    }

    /** Holds back or releases the changes for this node, which stays live and is therefore reported as behind. */
    public void setLagging(boolean lagging) {
        synchronized (shared) {
            isLagging = lagging;
            deliver();
        }
    }

    /** Ends the right to write of whichever node has it, as an expired lease does. */
    public void depose() {
        synchronized (shared) {
            shared.writer = null;
        }
    }

    @Override
    public void start(Listener listener) {
        synchronized (shared) {
            this.listener = listener;
            shared.live.add(this);
            if (!seen.isEmpty()) {
                listener.changed(seen, Set.of());
            }
            deliver();
        }
    }

    @Override
    public Optional<Writer> lead() throws IOException {
        synchronized (shared) {
            requireReachable();
            if (shared.writer == null && !isLagging) {
                shared.writer = new MemoryWriter();
            }
            return Optional.<Writer>ofNullable(shared.writer).filter(_ -> isWriter());
        }
    }

    @Override
    public void resign() {
        synchronized (shared) {
            if (isWriter()) {
                shared.writer = null;
            }
        }
    }

    @Override
    public void submit(String key, String json) throws IOException {
        synchronized (shared) {
            requireReachable();
            change(Map.of(key, new Entry(json, null)), Set.of());
        }
    }

    @Override
    public Optional<String> problem() {
        synchronized (shared) {
            return isReachable ? Optional.empty() : Optional.of("the store is unavailable");
        }
    }

    @Override
    public void close() {
        synchronized (shared) {
            resign();
            shared.live.remove(this);
            listener = null;
        }
    }

    private boolean isWriter() {
        return shared.writer != null && shared.writer.owner().equals(this);
    }

    private void requireReachable() throws IOException {
        if (!isReachable) {
            throw new IOException("the store is unavailable");
        }
    }

    private void change(Map<String, Entry> written, Set<String> deleted) {
        written.keySet().forEach(EntryKeys::check);
        shared.entries.keySet().removeAll(deleted);
        shared.entries.putAll(written);
        shared.version++;
        List.copyOf(shared.live).forEach(MemoryStorage::deliver);
    }

    private void deliver() {
        if (listener == null || !isReachable || isLagging) {
            return;
        }
        Map<String, Entry> written = new TreeMap<>(shared.entries);
        written.entrySet().removeIf(entry -> entry.getValue().equals(seen.get(entry.getKey())));
        Set<String> deleted = new TreeSet<>(seen.keySet());
        deleted.removeAll(shared.entries.keySet());
        seen = Map.copyOf(shared.entries);
        seenVersion = shared.version;
        if (!written.isEmpty() || !deleted.isEmpty()) {
            listener.changed(written, deleted);
        }
    }

    private final class MemoryWriter implements Writer {
        MemoryStorage owner() {
            return MemoryStorage.this;
        }

        @Override
        public long write(Map<String, Entry> written, Set<String> deleted) throws IOException {
            synchronized (shared) {
                check();
                change(written, deleted);
                return shared.version;
            }
        }

        @Override
        public List<String> nodesBehind(long version) throws IOException {
            synchronized (shared) {
                requireReachable();
                return shared.live.stream()
                        .filter(each -> each.isReachable && each.seenVersion < version)
                        .map(each -> each.node)
                        .toList();
            }
        }

        @Override
        public void check() throws IOException {
            synchronized (shared) {
                if (!equals(shared.writer)) {
                    throw new IOException(node + " is no longer the writer");
                }
            }
        }
    }
}
