package io.headgate.fleet.sealed;

import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.sealed.EntryStorage.Listener;
import io.headgate.fleet.secrets.SealingKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's view of the entries in the store, which outlives its connections. It unseals them for the listener and
 * passes them to the local copy. If a new value cannot be unsealed, both keep the previous one. Guarded by this, which
 * also orders the calls of the listener.
 */
final class EntryMirror {
    private final Listener listener;
    private final LocalEntryCopy copy;

    /** The entries in the store; before the first connection, those in the local copy. */
    private final Map<String, SealedEntry> stored = new HashMap<>();

    /** The entries that the listener and the local copy have. */
    private final Map<String, SealedEntry> delivered = new HashMap<>();

    private final Map<String, Long> entriesByKey = new HashMap<>();
    private final SortedSet<String> damaged = new TreeSet<>();
    private final Set<String> inNewerFormat = new HashSet<>();

    /** The keys whose stored content the listener lacks. Replaced under the lock; read by any thread. */
    private volatile Set<String> unreadable = Set.of();

    /** The highest commit ever seen. Monotone. */
    private long highestCommit;

    /** Replaced under the lock after the listener has returned; read by any thread. */
    private volatile Summary summary = new Summary(0, null, Map.of(), false, null);

    /**
     * The state of the mirror.
     *
     * @param commit the store's newest one; 0 before the first connection. It decreases if the store was restored
     * @param entriesByKey the number of entries for each sealing key that has any
     * @param damaged the key of an entry that cannot be parsed or fails authentication
     */
    record Summary(
            long commit,
            @Nullable SealingKeys keys,
            Map<String, Long> entriesByKey,
            boolean hasNewerFormat,
            @Nullable String damaged) {
        List<String> keyIds() {
            return keys == null ? List.of() : keys.ids();
        }
    }

    /** Changes to apply. A key is in at most one of the three parts. */
    record Changes(Map<String, SealedEntry> written, Set<String> deleted, Set<String> unparsable) {
        Changes() {
            this(new HashMap<>(), new HashSet<>(), new HashSet<>());
        }

        /** @param entry null if the value cannot be parsed */
        void put(String key, @Nullable SealedEntry entry) {
            forget(key);
            if (entry == null) {
                unparsable.add(key);
            } else {
                written.put(key, entry);
            }
        }

        void delete(String key) {
            forget(key);
            deleted.add(key);
        }

        private void forget(String key) {
            written.remove(key);
            deleted.remove(key);
            unparsable.remove(key);
        }
    }

    EntryMirror(Listener listener, LocalEntryCopy copy) {
        this.listener = listener;
        this.copy = copy;
    }

    /** Opens the local copy and delivers its entries. */
    synchronized void load(@Nullable SealingKeys keys) {
        apply(new Changes(copy.open(), Set.of(), Set.of()), 0, keys, /* toCopy= */ (_, _) -> {});
    }

    /** Applies the changes up to a commit. */
    synchronized void update(Changes changes, long commit) {
        apply(changes, commit, summary.keys(), copy::put);
    }

    /** Takes the complete content of the store at a commit. Entries that it does not have are deleted. */
    synchronized void replace(Changes content, long commit) {
        Set<String> deleted = new HashSet<>(stored.keySet());
        deleted.addAll(damaged);
        deleted.addAll(delivered.keySet());
        deleted.removeIf(key ->
                content.written().containsKey(key) || content.unparsable().contains(key));
        update(new Changes(content.written(), deleted, content.unparsable()), commit);
    }

    /** Switches to other keys, and delivers the entries that they unseal. */
    synchronized void use(@Nullable SealingKeys keys) {
        if (!Objects.equals(keys, summary.keys())) {
            var all = new Changes(new HashMap<>(stored), Set.of(), Set.of());
            apply(all, summary.commit(), keys, copy::put);
        }
    }

    private void apply(
            Changes changes, long commit, @Nullable SealingKeys keys, BiConsumer<String, SealedEntry> toCopy) {
        Map<String, Entry> written = new TreeMap<>();
        Set<String> deleted = new TreeSet<>();
        changes.written().forEach((key, entry) -> {
            store(key, entry);
            unsealIfChanged(key, entry, keys).ifPresent(content -> {
                toCopy.accept(key, entry);
                SealedEntry before = delivered.put(key, entry);
                if (before == null || !before.hasSameContentAs(entry)) {
                    written.put(key, content);
                }
            });
        });
        for (String key : changes.unparsable()) {
            store(key, null);
            damaged.add(key);
        }
        for (String key : changes.deleted()) {
            store(key, null);
            if (delivered.remove(key) != null) {
                copy.remove(key);
                deleted.add(key);
            }
        }
        boolean hasReadabilityChanged = updateUnreadable(changes);
        if (!written.isEmpty() || !deleted.isEmpty()) {
            listener.changed(written, deleted);
        }
        if (hasReadabilityChanged) {
            listener.stateChanged();
        }
        highestCommit = Math.max(highestCommit, commit);
        summary = new Summary(
                commit,
                keys,
                Map.copyOf(entriesByKey),
                !inNewerFormat.isEmpty(),
                damaged.isEmpty() ? null : damaged.first());
        notifyAll();
    }

    private Optional<Entry> unsealIfChanged(String key, SealedEntry entry, @Nullable SealingKeys keys) {
        if (entry.equals(delivered.get(key))) {
            // Keeps one instance in memory for both maps.
            delivered.put(key, entry);
            return Optional.empty();
        }
        Optional<Entry> content = entry.unseal(key, keys);
        if (entry.format() > SealedEntry.FORMAT) {
            inNewerFormat.add(key);
        } else if (content.isEmpty() && keys != null && keys.ids().contains(keyId(entry))) {
            damaged.add(key);
        }
        return content;
    }

    /** A damaged value is no newer content, so it counts only if the listener has no other. */
    private boolean updateUnreadable(Changes changes) {
        Set<String> next = new HashSet<>(unreadable);
        next.removeAll(changes.deleted());
        Stream.concat(changes.written().keySet().stream(), changes.unparsable().stream())
                .forEach(key -> {
                    SealedEntry own = delivered.get(key);
                    if (own != null
                            && (damaged.contains(key)
                                    || own.hasSameContentAs(Objects.requireNonNull(stored.get(key))))) {
                        next.remove(key);
                    } else {
                        next.add(key);
                    }
                });
        boolean hasChanged = !next.equals(unreadable);
        unreadable = next;
        return hasChanged;
    }

    /** Never blocks. */
    boolean isUnreadable(String key) {
        return unreadable.contains(key);
    }

    private void store(String key, @Nullable SealedEntry entry) {
        damaged.remove(key);
        inNewerFormat.remove(key);
        count(entry == null ? stored.remove(key) : stored.put(key, entry), -1);
        count(entry, 1);
        if (entry != null) {
            highestCommit = Math.max(highestCommit, entry.commit());
        }
    }

    private void count(@Nullable SealedEntry entry, long change) {
        if (entry != null && entry.secret() != null) {
            String id = entry.secret().keyId();
            entriesByKey.merge(id, change, Long::sum);
            entriesByKey.remove(id, 0L);
        }
    }

    private static String keyId(SealedEntry entry) {
        return entry.secret() == null ? "" : entry.secret().keyId();
    }

    /** Never blocks. */
    Summary summary() {
        return summary;
    }

    synchronized long highestCommit() {
        return highestCommit;
    }

    /** Returns the entries that the listener has. */
    synchronized Map<String, SealedEntry> delivered() {
        return new TreeMap<>(delivered);
    }

    /** Returns the keys of up to {@code limit} intact entries that are sealed with another key than this one. */
    synchronized Set<String> notSealedWith(String keyId, int limit) {
        return stored.entrySet().stream()
                .filter(each -> each.getValue().secret() != null
                        && !keyId(each.getValue()).equals(keyId)
                        && !damaged.contains(each.getKey()))
                .limit(limit)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Waits until the listener has returned from a commit, and returns false after the timeout. */
    synchronized boolean await(long commit, Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (summary.commit() < commit) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        return true;
    }
}
