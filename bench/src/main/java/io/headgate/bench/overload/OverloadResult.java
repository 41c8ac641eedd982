package io.headgate.bench.overload;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The measurements of one subject in a cgroup of one size.
 *
 * @param hasExited whether the subject's main process ended during the run
 */
record OverloadResult(
        OverloadSubject subject,
        int mebibytes,
        long oomKills,
        boolean hasExited,
        List<String> wrongBodies,
        SteadyClient.Result steady,
        RequestTally dns,
        RequestTally ready,
        CrowdTally crowd,
        Handover handover,
        MemoryCgroup.Usage peak,
        IdleState before,
        IdleState after) {

    private static final int MIN_HANDOVER_MEBIBYTES = 512;

    enum Handover {
        /** The subject is a peer, or it exited before the middle of the run. */
        NONE,
        SUCCEEDED,
        /** The command failed, and the old process kept running. */
        REFUSED,
        /** The command did not end, or neither process survived. */
        FAILED
    }

    /** The resources of a subject without clients. */
    record IdleState(OpenDescriptors descriptors, MemoryMetrics metrics) {}

    /** Returns the conditions that the subject missed. */
    List<String> misses() {
        var misses = new ArrayList<String>();
        if (oomKills > 0 || hasExited) {
            misses.add(oomKills > 0 ? "was killed" : "exited");
        }
        if (!wrongBodies.isEmpty()) {
            misses.add("delivered a wrong body");
        }
        RequestTally requests = steady.requests();
        if (requests.succeeded() == 0 || requests.succeeded() < 999 * requests.failed()) {
            misses.add("served less than 99.9% of the steady requests");
        }
        if (!subject.isPeer() && mebibytes >= MIN_HANDOVER_MEBIBYTES && handover != Handover.SUCCEEDED) {
            misses.add("did not hand over");
        }
        if (after.descriptors().otherCount() > before.descriptors().otherCount()) {
            misses.add("kept descriptors");
        }
        OptionalLong idleBytes = before.metrics().reservedBytes();
        OptionalLong finalBytes = after.metrics().reservedBytes();
        if (idleBytes.isPresent() && !hasExited && finalBytes.orElse(Long.MAX_VALUE) > idleBytes.getAsLong()) {
            misses.add(finalBytes.isPresent() ? "kept reservations" : "no longer reported its reservations");
        }
        return misses;
    }
}
