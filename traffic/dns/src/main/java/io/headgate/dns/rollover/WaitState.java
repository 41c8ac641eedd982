package io.headgate.dns.rollover;

import java.util.List;

/**
 * The progress of a zone's current wait. Stored as part of {@link KeyState}; only this package interprets it.
 *
 * <p>Times in milliseconds are on the zone's own clock, which advances with the monotonic clock of the leader and
 * stands still between leaders.
 *
 * @param clockId the {@link RolloverTime#clockId} of the last leader that stored a step
 * @param monotonicMillis that leader's monotonic clock at the time
 * @param zoneMillis the zone's clock at the same time
 * @param startedMillis the start of the wait for caches, or {@link #NEVER}
 * @param longest the longest TTLs with which records may still be cached
 * @param recent the longest TTLs seen in this generation
 * @param serversBlockEpochSecond since when a node or name server has held up the next step, or {@link #NEVER}
 * @param parentBlocksEpochSecond the same for the parent
 */
public record WaitState(
        String clockId,
        long monotonicMillis,
        long zoneMillis,
        long startedMillis,
        CacheTtls longest,
        CacheTtls recent,
        List<Participant> participants,
        long serversBlockEpochSecond,
        long parentBlocksEpochSecond) {
    static final long NEVER = -1;

    static final WaitState INITIAL =
            new WaitState("", 0, 0, NEVER, CacheTtls.NONE, CacheTtls.NONE, List.of(), NEVER, NEVER);

    /**
     * A node or name server that resolvers may query.
     *
     * @param name a node's name, or a server's address
     * @param current whether it was last seen to serve this generation
     * @param leftMillis when it was first missing from the fleet or from the NS records, or {@link #NEVER}
     */
    public record Participant(String name, boolean node, boolean current, long leftMillis) {}

    public WaitState {
        participants = List.copyOf(participants);
    }

    /** Returns the state at the start of a generation, which no participant serves yet. */
    WaitState restarted() {
        List<Participant> behind = participants.stream()
                .map(known -> new Participant(known.name(), known.node(), /* current= */ false, known.leftMillis()))
                .toList();
        return new WaitState(clockId, monotonicMillis, zoneMillis, NEVER, longest, recent, behind, NEVER, NEVER);
    }

    WaitState including(CacheTtls served) {
        return new WaitState(
                clockId,
                monotonicMillis,
                zoneMillis,
                startedMillis,
                longest.max(served),
                recent.max(served),
                participants,
                serversBlockEpochSecond,
                parentBlocksEpochSecond);
    }

    WaitState withParticipants(List<Participant> others) {
        return new WaitState(
                clockId,
                monotonicMillis,
                zoneMillis,
                startedMillis,
                longest,
                recent,
                others,
                serversBlockEpochSecond,
                parentBlocksEpochSecond);
    }

    WaitState withClock(String id, long monotonic, long zone) {
        return new WaitState(
                id,
                monotonic,
                zone,
                startedMillis,
                longest,
                recent,
                participants,
                serversBlockEpochSecond,
                parentBlocksEpochSecond);
    }
}
