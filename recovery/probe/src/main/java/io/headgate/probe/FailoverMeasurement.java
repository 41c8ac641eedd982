package io.headgate.probe;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The impact of a failover on a service's clients, computed from a canary log: recovery time (RTO), lost writes and
 * outages.
 *
 * @param clients how each fared
 * @param rtoMillis of the client that waited longest, from its last success at the old site to the first steady one at
 *     the new site; null if one of them does not get there. The truth is at most one probe less at either end
 * @param rtoAtLeastMillis from that client's first failure to its last; 0 if it had none
 * @param phaseMillis what {@code rtoMillis} was spent on, by {@link FailoverPhase}; their sum is the same
 * @param lost writes that were acknowledged and are gone
 * @param outages times in which a client was not served
 * @param errorSeconds in which a client had an error
 * @param slowSeconds in which no client had an error, and one had a slow answer
 * @param readOnlySeconds of the {@code errorSeconds}, those in which reads were served
 * @param stalePercent of the probes of clients that keep an address, those that went to the old one when DNS had given
 *     up that one for longer than its time to live; null if DNS has not moved
 */
public record FailoverMeasurement(
        List<Client> clients,
        @Nullable Long rtoMillis,
        @Nullable Long rtoAtLeastMillis,
        SequencedMap<FailoverPhase, Long> phaseMillis,
        Lost lost,
        List<Outage> outages,
        double errorSeconds,
        double slowSeconds,
        double readOnlySeconds,
        @Nullable Double stalePercent) {
    /**
     * One client.
     *
     * @param lastAtOld when it was last served at the old site; null: never
     * @param steadyAtNew when it was first served steadily at the new one; null: not since {@code lastAtOld}
     * @param rtoMillis from the one to the other
     * @param rtoAtLeastMillis from its first failure in between to its last; 0 if it had none
     */
    public record Client(
            String name,
            @Nullable Instant lastAtOld,
            @Nullable Instant steadyAtNew,
            @Nullable Long rtoMillis,
            @Nullable Long rtoAtLeastMillis) {}

    /**
     * Writes that were acknowledged, and looked for when the move was over.
     *
     * @param acknowledged their number, without those from before or after the audits that the move cannot have lost
     * @param ids those that are gone, the oldest first
     * @param unknown how many were not read back since; unless it is 0, {@code ids} and the RPO are lower bounds
     * @param rpoMillis from the last write before the first that is gone to the last that was acknowledged at the old
     *     site; 0 if all were read back and none is gone; null if that was not measured
     */
    public record Lost(
            int acknowledged,
            List<String> ids,
            int unknown,
            @Nullable Long rpoMillis) {
        public Lost {
            ids = List.copyOf(ids);
            if (ids.isEmpty() && (unknown > 0 || acknowledged == 0)) {
                rpoMillis = null;
            }
        }

        /** Returns the result for writes that do not cover the failure: they can show a loss, but not its absence. */
        Lost inconclusive() {
            return ids.isEmpty() ? new Lost(acknowledged, ids, unknown, /* rpoMillis= */ null) : this;
        }
    }

    /**
     * A time in which every probe of a client failed.
     *
     * @param begin of the first that failed
     * @param end begin of the first that passed after that; null: the log ends before
     * @param problem what the first one met
     */
    public record Outage(
            String client, Instant begin, @Nullable Instant end, int probes, String problem) {}

    public FailoverMeasurement {
        clients = List.copyOf(clients);
        phaseMillis = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(phaseMillis));
        outages = List.copyOf(outages);
    }

    /** Returns the measurement of a canary that started after the failure, which cannot show an RPO of 0. */
    public FailoverMeasurement startedLate() {
        return new FailoverMeasurement(
                clients,
                rtoMillis,
                rtoAtLeastMillis,
                phaseMillis,
                lost.inconclusive(),
                outages,
                errorSeconds,
                slowSeconds,
                readOnlySeconds,
                stalePercent);
    }

    /** Computes it. Pure: the same log and move give the same. */
    public static FailoverMeasurement of(CanaryLog log, FailoverFacts move) {
        List<ClientFailover> moves = ClientFailover.all(log, move);
        ClientFailover slowest = moves.stream()
                .filter(client -> client.rtoMillis() != null)
                .max(Comparator.comparing(client -> Objects.requireNonNull(client.rtoMillis())))
                .orElse(null);
        boolean isOver = slowest != null && moves.stream().allMatch(client -> client.rtoMillis() != null);
        ClientFailover told = isOver ? slowest : null;
        var seconds = DegradedSeconds.of(log, move);
        return new FailoverMeasurement(
                moves.stream().map(client -> client.shown(log)).toList(),
                told == null ? null : told.rtoMillis(),
                told == null ? null : told.rtoAtLeastMillis(),
                told == null ? new LinkedHashMap<>() : told.phases(log, move),
                LostWrites.find(log, move, moves),
                Outages.find(log),
                seconds.failed(),
                seconds.slow(),
                seconds.readOnly(),
                StaleClients.percent(log));
    }
}
