package io.headgate.replica;

import io.headgate.store.Alarm;
import io.headgate.store.Command;
import io.headgate.store.Keyspace;
import io.headgate.store.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keeps a member's store within its size limit: stops writes in time, compacts history automatically, and frees
 * compacted versions.
 *
 * <p>Nobody but the member knows how full its heap is. So it says so to all through the log, by the alarm of etcd's
 * that refuses whatever would make the store larger, and takes the alarm back when it has room again.
 *
 * <p>Confined to the replica's thread.
 */
final class StoreMaintenance {
    /** What is wrong with a member whose store has reached its quota, or the end of the heap. */
    static final String COMPLAINT =
            "the store is full. Compact its history, delete keys, or raise the heap size or quota.";

    /** Revisions that were compacted and are freed in one turn: a millisecond of work. */
    private static final int TIDIED_PER_TURN = 1_000;

    private final Keyspace keyspace;
    private final PendingBatches batches;
    private final MemberEnvironment environment;
    private final Function<Command, CompletableFuture<Reply>> log;
    private final StoreCapacity room;
    private final AutoCompaction compaction;
    private final Alarm alarm;

    /** Whether a change of the alarm is on its way into the log. */
    private boolean isAlarmChanging;

    private boolean isFull;

    /** Whether a task is to come that frees more. */
    private boolean isTidying;

    /**
     * Keeps this store from now on.
     *
     * @param batches what is on its way into the store
     * @param log takes what the keeper wants to be applied
     */
    StoreMaintenance(
            long member,
            ReplicaSettings settings,
            Keyspace keyspace,
            PendingBatches batches,
            MemberEnvironment environment,
            Function<Command, CompletableFuture<Reply>> log) {
        this.keyspace = keyspace;
        this.batches = batches;
        this.environment = environment;
        this.log = log;
        room = new StoreCapacity(settings.quotaBytes(), environment.heap(), environment.nanoTime());
        compaction = new AutoCompaction(settings.retention(), environment.nanoTime());
        alarm = new Alarm(member, Alarm.Kind.NO_SPACE);
    }

    StoreCapacity room() {
        return room;
    }

    boolean isFull() {
        return isFull;
    }

    /** Whether a command has to be refused. */
    boolean refuses(Command command, int commandBytes) {
        boolean isRefused = hasNoRoomFor(commandBytes) && Keyspace.needsSpace(command);
        if (isRefused) {
            raise();
        }
        return isRefused;
    }

    /** Whether the store would be too large with so much more and with all that is under way. */
    private boolean hasNoRoomFor(int commandBytes) {
        return room.isFull(keyspace.storeBytes() + batches.heapBytes() + Keyspace.footprint(commandBytes));
    }

    /** To be called when something was applied, whoever asked for it. */
    void applied() {
        if (room.isFull(keyspace.storeBytes())) {
            raise();
        }
    }

    /** To be called about every second. */
    void maintain(boolean leads) {
        long now = environment.nanoTime();
        room.measure(environment.heap(), keyspace.storeBytes(), now);
        if (room.isFull(keyspace.storeBytes())) {
            raise();
        } else if (room.hasRoomAgain(keyspace.storeBytes())) {
            clear();
        }
        long old = compaction.due(keyspace.revision(), keyspace.compactedRevision(), leads, now);
        if (old != 0) {
            environment.log("compacting to revision " + old);
            var _ = log.apply(new Command.Compact(old));
        }
        if (!isTidying) {
            tidy();
        }
    }

    private void raise() {
        isFull = true;
        if (!isAlarmChanging && !keyspace.alarms().contains(alarm)) {
            environment.warn(COMPLAINT + " It uses " + keyspace.storeBytes() + " of " + room.limitBytes() + " bytes.");
            change(/* raised= */ true);
        }
    }

    private void clear() {
        isFull = false;
        if (!isAlarmChanging && keyspace.alarms().contains(alarm)) {
            environment.warn("the store is no longer full");
            change(/* raised= */ false);
        }
    }

    private void change(boolean raised) {
        isAlarmChanging = true;
        var _ = log.apply(new Command.SetAlarm(alarm, raised)).whenComplete((_, _) -> isAlarmChanging = false);
    }

    /** Commands free some of what was compacted before them; this does it when none come. */
    private void tidy() {
        isTidying = keyspace.tidy(TIDIED_PER_TURN);
        if (isTidying) {
            environment.after(0, "tidy", this::tidy);
        }
    }
}
