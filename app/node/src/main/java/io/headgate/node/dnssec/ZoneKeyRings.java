package io.headgate.node.dnssec;

import io.headgate.dns.rollover.KeyRing;
import io.headgate.dns.wire.DnsName;
import io.headgate.fleet.sealed.EntryStorage;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.sealed.UpdatableStorage;
import io.headgate.node.dnssec.DnssecEntries.Progress;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest keys that this process has seen for each zone. It never drops a zone's keys and never returns to older
 * ones, whatever happens to the storage. The storage's thread changes it; any thread reads it.
 */
final class ZoneKeyRings implements EntryStorage.Listener {
    private final UpdatableStorage storage;
    private final Runnable onChange;
    private final Map<DnsName, Held> byZone = new ConcurrentHashMap<>();
    private final Map<DnsName, Progress> progress = new ConcurrentHashMap<>();

    /** The keys with which this node signed before it had a store. Those in the store take precedence. */
    private final Map<DnsName, KeyRing> standalone = new ConcurrentHashMap<>();

    /**
     * One zone's keys.
     *
     * @param ring null if no readable ring has been seen
     * @param storedJson the entry in the storage, on which a write is conditional; null if there is none
     * @param isStored false if the storage has lost {@code ring}
     * @param isUndecodable whether the stored entry is damaged or has a newer format
     */
    record Held(@Nullable KeyRing ring, @Nullable String storedJson, boolean isStored, boolean isUndecodable) {
        static final Held NONE = new Held(null, null, /* isStored= */ true, /* isUndecodable= */ false);
    }

    /** @param onChange must not block */
    ZoneKeyRings(UpdatableStorage storage, Runnable onChange) {
        this.storage = storage;
        this.onChange = onChange;
    }

    /** Adds the entries of a standalone node's directory, for the zones that have none in the storage. */
    void inherit(Map<String, Entry> entries) {
        entries.forEach((key, entry) -> DnssecEntries.zone(DnssecEntries.KEYS, key)
                .flatMap(apex -> DnssecEntries.decode(apex, entry))
                .ifPresent(ring -> standalone.put(ring.state().apex(), ring)));
    }

    /** Returns the {@linkplain #inherit inherited} keys of the zones for which the storage has shown no entry. */
    Map<DnsName, KeyRing> inherited() {
        standalone.keySet().removeIf(apex -> held(apex).ring() != null || isUnreadable(apex));
        return Map.copyOf(standalone);
    }

    @Override
    public void changed(Map<String, Entry> written, Set<String> deleted) {
        written.forEach((key, entry) -> {
            DnssecEntries.zone(DnssecEntries.KEYS, key).ifPresent(apex -> byZone.put(apex, next(apex, entry)));
            DnssecEntries.zone(DnssecEntries.STATUS, key)
                    .ifPresent(apex ->
                            progress.compute(apex, (_, _) -> DnssecEntries.parse(entry.json(), Progress.class)));
        });
        for (String key : deleted) {
            DnssecEntries.zone(DnssecEntries.KEYS, key).ifPresent(apex -> {
                KeyRing ring = held(apex).ring();
                byZone.put(apex, new Held(ring, null, /* isStored= */ ring == null, /* isUndecodable= */ false));
            });
            DnssecEntries.zone(DnssecEntries.STATUS, key).ifPresent(progress::remove);
        }
        onChange.run();
    }

    private Held next(DnsName apex, Entry entry) {
        KeyRing own = held(apex).ring();
        KeyRing found = DnssecEntries.decode(apex, entry).orElse(null);
        if (found == null) {
            return new Held(own, entry.json(), /* isStored= */ true, /* isUndecodable= */ true);
        }
        boolean isOlder = own != null && found.state().revision() < own.state().revision();
        return new Held(isOlder ? own : found, entry.json(), /* isStored= */ !isOlder, /* isUndecodable= */ false);
    }

    @Override
    public void stateChanged() {
        onChange.run();
    }

    Set<DnsName> zones() {
        return Set.copyOf(byZone.keySet());
    }

    Held held(DnsName apex) {
        return byZone.getOrDefault(apex, Held.NONE);
    }

    /** Returns whether the storage has keys for a zone that this node cannot read. */
    boolean isUnreadable(DnsName apex) {
        return held(apex).isUndecodable() || storage.isUnreadable(DnssecEntries.key(DnssecEntries.KEYS, apex));
    }

    /** Returns the leader's last result for the keys that this node serves; null until there is one. */
    @Nullable
    Progress progress(DnsName apex) {
        KeyRing ring = held(apex).ring();
        Progress last = progress.get(apex);
        return ring != null && last != null && last.generation() == ring.state().generation() ? last : null;
    }

    /** Stores a zone's next keys, and returns false if its entry has changed since {@code read}. */
    boolean store(DnsName apex, Held read, KeyRing next) throws IOException {
        return storage.replace(
                DnssecEntries.key(DnssecEntries.KEYS, apex), read.storedJson(), DnssecEntries.encode(next));
    }
}
