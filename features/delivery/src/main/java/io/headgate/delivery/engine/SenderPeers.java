package io.headgate.delivery.engine;

import static io.headgate.delivery.engine.EngineContext.SECOND;

import io.headgate.delivery.policy.SenderAssignment;
import io.headgate.events.EventCommand;
import io.headgate.events.SenderEntry;
import io.headgate.events.SyncResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * One sender's view of the registered senders, and of the time for which each has not renewed its lease.
 *
 * <p>In a large fleet, a sender watches the renewals of only a few peers, so that its traffic does not grow with their
 * number. One live watcher is enough to expire a dead sender. A dead sender may have none if most of the fleet is lost,
 * so a sender watches all peers unless it sees most of its own renew.
 */
final class SenderPeers {
    /** If half of the senders die, a given one has lost all its watchers with a probability of 1 in 65,536. */
    private static final int WATCHED = 16;

    /** Longer than the time between two renewals. */
    private static final long SUSPECT_NANOS = 3 * SECOND;

    private List<SenderEntry> registered = List.of();

    /** Empty in a small fleet. */
    private List<Long> watched = List.of();

    /** The senders in the latest result. */
    private Map<Long, Observation> observations = Map.of();

    /** @param hasRenewed whether any renewal was observed */
    private record Observation(SenderEntry entry, long unchangedNanos, boolean hasRenewed) {
        Observation next(SenderEntry current, long elapsedNanos) {
            return current.equals(entry)
                    ? new Observation(entry, unchangedNanos + elapsedNanos, hasRenewed)
                    : new Observation(current, 0, /* hasRenewed= */ true);
        }

        boolean isRenewing() {
            return hasRenewed && unchangedNanos < SUSPECT_NANOS;
        }
    }

    /** Returns all senders by id. Their renewals may be outdated. */
    List<SenderEntry> registered() {
        return registered;
    }

    /** Returns the brief form of a Sync, or the Sync itself if all peers have to be watched. */
    EventCommand<SyncResult> abbreviate(EventCommand.Sync sync) {
        long renewing = watched.stream()
                .map(observations::get)
                .filter(Objects::nonNull)
                .filter(Observation::isRenewing)
                .count();
        return renewing > WATCHED / 2
                ? new EventCommand.BriefSync(
                        sync, registered.size(), registered.getLast().id(), watched)
                : sync;
    }

    /** Records the senders in a result of either form, some time after the previous result. */
    void observe(long self, List<SenderEntry> listed, long elapsedNanos) {
        Map<Long, Observation> next = new LinkedHashMap<>();
        for (SenderEntry entry : listed) {
            Observation last = observations.get(entry.id());
            next.put(
                    entry.id(),
                    last == null ? new Observation(entry, 0, /* hasRenewed= */ false) : last.next(entry, elapsedNanos));
        }
        observations = next;
        if (next.containsKey(self)) {
            registered = listed;
            watched =
                    listed.size() > WATCHED + 1 ? SenderAssignment.watchedBy(self, next.keySet(), WATCHED) : List.of();
        }
    }

    long longestUnchangedNanos() {
        return observations.values().stream()
                .mapToLong(Observation::unchangedNanos)
                .max()
                .orElse(0);
    }

    List<SenderEntry> unchangedFor(long nanos) {
        return observations.values().stream()
                .filter(observation -> observation.unchangedNanos >= nanos)
                .map(Observation::entry)
                .toList();
    }
}
