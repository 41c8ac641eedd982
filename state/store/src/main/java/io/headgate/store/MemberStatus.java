package io.headgate.store;

import java.util.List;

/**
 * A snapshot of a member's status: its leader, log position, sizes and alarms.
 *
 * @param leader id of the leader it knows, 0 for none
 * @param round the ballot's round, which etcd calls term
 * @param chosenSlot the highest slot known to be chosen; etcd's raft index
 * @param appliedSlot the highest slot applied
 * @param storeBytes the logical size of the store, as quotas count it
 * @param liveBytes of those what would be left after compaction
 * @param quotaBytes what the store may take; 0 for a member that has no quota
 * @param heapBytes how large the process' heap may become
 * @param heapLiveBytes what was in use of it after the last collection of old objects; 0 before the first one
 * @param format what its cluster has agreed to write
 * @param errors what is wrong with it, for people
 */
public record MemberStatus(
        long clusterId,
        long memberId,
        boolean learner,
        long leader,
        long round,
        long chosenSlot,
        long appliedSlot,
        long revision,
        long storeBytes,
        long liveBytes,
        long quotaBytes,
        long heapBytes,
        long heapLiveBytes,
        List<Alarm> alarms,
        FormatStatus format,
        List<String> errors) {
    /** A part of the error of a voter that has lost its vote. etcd's status response has no field for that. */
    public static final String DOES_NOT_VOTE = "does not vote";

    public MemberStatus {
        alarms = List.copyOf(alarms);
        errors = List.copyOf(errors);
    }
}
