package io.headgate.replica;

import io.headgate.consensus.PaxosStatus;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a member has applied the log that it found at its start, and describes the damage that prevents it.
 * Until then its state may lack writes that it has acknowledged. A member that has lost its whole state, or that is
 * alone with its damage, serves no clients. Confined to the replica's thread.
 */
final class LogReplay {
    static final String REMEDY_ALONE = "No other member has the data. Check the disk, and restore a backup, or stop"
            + " the member and save what is intact with headgate store salvage.";

    private static final String REMEDY_IN_CLUSTER = "The member is waiting for a leader that has the data. Check the"
            + " disk. If the other members are lost, stop it and save what is intact with headgate store salvage.";

    /** A salvage needs a page file that can be opened, so this does not suggest one. */
    private static final String STATE_LOST = "the member has lost its data, so it rejects reads and writes until a"
            + " leader sends the data. Check the disk. If no other member has the data, restore a backup.";

    private final AppliedState state;
    private final long lastSlot;
    private final boolean isAlone;
    private @Nullable String damage;

    /** @param start the state of consensus before its first step */
    LogReplay(MemberIdentity identity, AppliedState state, PaxosStatus start) {
        this.state = state;
        lastSlot = start.lastSlot();
        isAlone = state.directory().isEmpty()
                ? identity.others().isEmpty() && !identity.isJoining()
                : state.membership().voters().equals(Set.of(identity.memberId()));
        String remedy = isAlone ? REMEDY_ALONE : REMEDY_IN_CLUSTER;
        if (start.hasAmnesia() && state.slot() == 0) {
            damage = STATE_LOST;
        } else if (start.hasAmnesia()) {
            damage = "the member's files are damaged or incomplete, so it may lack writes that it has acknowledged. "
                    + remedy;
        } else if (start.firstFaulty() != 0) {
            damage = "the log is damaged at slot " + start.firstFaulty()
                    + ", so the member lacks the writes from there on. " + remedy;
        }
        clientRejection().ifPresent(state.keyspace()::rejectReads);
    }

    /** Returns the reason why the member serves neither reads nor writes, if there is one. */
    Optional<String> clientRejection() {
        return damage().filter(_ -> isAlone || state.slot() == 0);
    }

    /** Returns the status error about the damage. */
    Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    /** Records that there is a leader, which has all chosen entries and sends those that this member lacks. */
    void leaderFound() {
        if (state.slot() > 0) {
            endDamage();
        }
    }

    /** Records that the member has installed the state of another one. */
    void stateReplaced() {
        endDamage();
    }

    private void endDamage() {
        damage = null;
        state.keyspace().acceptReads();
    }

    /** Returns whether the member started as the only voter, so that every entry in its log is chosen. */
    boolean isAlone() {
        return isAlone;
    }

    /** Returns whether the state has reached the end of that log. */
    boolean isComplete() {
        return state.slot() >= Math.max(lastSlot, ReplicaLoader.FOUNDING_SLOT);
    }
}
