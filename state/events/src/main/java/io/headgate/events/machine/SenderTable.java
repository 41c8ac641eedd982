package io.headgate.events.machine;

import static io.headgate.events.machine.RowKeys.field;
import static io.headgate.events.machine.RowKeys.key;

import io.headgate.events.ConsumerId;
import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.SenderEntry;
import io.headgate.events.codec.DerivedCodec;
import io.headgate.pages.EntryCursor;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The registered senders. Confined to one command or query. */
final class SenderTable {
    /**
     * A sender.
     *
     * @param sequence of its last sync
     * @param rejected the commits that its last sync had rejected, for a repetition to report again
     */
    record Row(String node, long token, long renewals, long renewedMillis, long sequence, List<ConsumerId> rejected) {}

    private static final DerivedCodec<Row> CODEC = DerivedCodec.of(Row.class);

    /**
     * Senders expire one another, which takes a live one. If dead ones fill the table, as after a crash loop, a join
     * removes those that have been silent for this long, which is far longer than a lease.
     */
    private static final Duration ABANDONED = Duration.ofMinutes(10);

    private final EventStoreState state;

    /** The rows that were found or saved, because each holding of each subscription looks up its sender. */
    private final Map<Long, Row> cache = new HashMap<>();

    SenderTable(EventStoreState state) {
        this.state = state;
    }

    @Nullable
    Row find(long id) {
        return cache.computeIfAbsent(id, _ -> state.rows.get(EventTree.SENDERS, key(id), CODEC));
    }

    List<SenderEntry> entries() {
        return oldest(Integer.MAX_VALUE);
    }

    List<SenderEntry> oldest(int limit) {
        return read(limit).entrySet().stream()
                .map(sender -> entry(sender.getKey(), sender.getValue()))
                .toList();
    }

    List<SenderEntry> entriesFor(EventCommand.BriefSync command) {
        if (!isKnownTo(command)) {
            return entries();
        }
        List<SenderEntry> watched = new ArrayList<>();
        for (long id : command.watched()) {
            Row sender = find(id);
            if (sender != null) {
                watched.add(entry(id, sender));
            }
        }
        return watched;
    }

    private boolean isKnownTo(EventCommand.BriefSync command) {
        int count = 0;
        long newest = 0;
        EntryCursor cursor = state.rows.scan(EventTree.SENDERS, TreeScan.ALL);
        for (TreeEntry row = cursor.next(); row != null; row = cursor.next()) {
            count++;
            newest = field(row, 0);
        }
        return count == command.knownSenders() && newest == command.newestSender();
    }

    private Map<Long, Row> read(int limit) {
        Map<Long, Row> senders = new TreeMap<>();
        EntryCursor cursor = state.rows.scan(EventTree.SENDERS, TreeScan.ALL);
        for (TreeEntry row = cursor.next(); row != null && senders.size() < limit; row = cursor.next()) {
            senders.put(field(row, 0), CODEC.decode(EventRows.value(row)));
        }
        return senders;
    }

    private static SenderEntry entry(long id, Row sender) {
        return new SenderEntry(id, sender.node, sender.renewals);
    }

    long join(EventCommand.Join command) {
        Map<Long, Row> senders = read(Integer.MAX_VALUE);
        for (Map.Entry<Long, Row> sender : senders.entrySet()) {
            if (sender.getValue().token == command.token()
                    && sender.getValue().node.equals(command.node())) {
                return sender.getKey();
            }
        }
        if (senders.size() >= EventLimits.MAX_SENDERS) {
            List<Long> abandoned = senders.entrySet().stream()
                    .filter(sender -> sender.getValue().renewedMillis + ABANDONED.toMillis() <= state.nowMillis)
                    .map(Map.Entry::getKey)
                    .toList();
            if (abandoned.isEmpty()) {
                throw EventCommandChecks.invalid(
                        "the store has " + EventLimits.MAX_SENDERS + " senders, which is its limit");
            }
            abandoned.forEach(this::remove);
        }
        // Taken from the time, so that a store restored from a backup does not repeat the id of a running sender.
        state.lastSender = Math.max(state.lastSender + 1, state.nowMillis);
        save(state.lastSender, new Row(command.node(), command.token(), 0, state.nowMillis, 0, List.of()));
        return state.lastSender;
    }

    void renew(long id, Row old, long sequence, List<ConsumerId> rejected) {
        save(id, new Row(old.node, old.token, old.renewals + 1, state.nowMillis, sequence, rejected));
    }

    /** Removes a sender unless it has renewed its lease since it was seen. */
    void expire(SenderEntry seen) {
        Row sender = find(seen.id());
        if (sender != null && sender.renewals == seen.renewals()) {
            remove(seen.id());
        }
    }

    boolean remove(long id) {
        cache.remove(id);
        return state.rows.delete(EventTree.SENDERS, key(id)) != null;
    }

    private void save(long id, Row sender) {
        cache.put(id, sender);
        state.rows.put(EventTree.SENDERS, key(id), CODEC.encode(sender));
    }
}
