package io.headgate.replica;

import io.headgate.consensus.PaxosStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports the damage that a start has found in a member's files, until it is repaired. A state file is repaired by the
 * state of another member. A log segment keeps its damaged bytes even after the leader has sent their entries again, so
 * it is repaired by a checkpoint that allows the log to delete it. Confined to the replica's thread.
 */
final class StartupDamage {
    /** The pause between checkpoints, if the first one has not covered the damaged segments. */
    private static final long RETRY_NANOS = 10_000_000_000L;

    private final List<String> inState;
    private final List<String> inLog;
    private final MemberStorage storage;
    private final MemberEnvironment environment;
    private final Runnable checkpoint;
    private boolean hasRetiredSegments;
    private long nextCheckpointNanos;

    StartupDamage(
            ReplicaLoader.Opened opened, MemberStorage storage, MemberEnvironment environment, Runnable checkpoint) {
        inState = new ArrayList<>(opened.stateErrors());
        inLog = new ArrayList<>(opened.logErrors());
        this.storage = storage;
        this.environment = environment;
        this.checkpoint = checkpoint;
        nextCheckpointNanos = environment.nanoTime();
    }

    /** Adds the status errors about what has not been repaired. */
    void addErrorsTo(List<String> errors) {
        errors.addAll(inState);
        errors.addAll(inLog);
    }

    /** Records that the member has installed the state of another one. */
    void stateReplaced() {
        repaired(inState);
    }

    /**
     * To be called about every second.
     *
     * @param hasReplayed whether the state has reached the end of the log that the start found
     */
    void maintain(PaxosStatus consensus, boolean hasReplayed) {
        if (inLog.isEmpty()) {
            return;
        }
        if (hasRetiredSegments && !storage.hasRetiredSegments()) {
            repaired(inLog);
            return;
        }
        // A member that has lost its votes has to be replaced, and no checkpoint changes that.
        boolean hasAllEntries =
                hasReplayed && consensus.leader() != 0 && consensus.firstFaulty() == 0 && !consensus.hasAmnesia();
        long now = environment.nanoTime();
        if (hasAllEntries && now - nextCheckpointNanos >= 0) {
            if (!hasRetiredSegments) {
                hasRetiredSegments = true;
                storage.retireSegments();
            }
            nextCheckpointNanos = now + RETRY_NANOS;
            checkpoint.run();
        }
    }

    private void repaired(List<String> errors) {
        errors.forEach(error -> environment.warn("repaired the damaged file: " + error));
        errors.clear();
    }
}
