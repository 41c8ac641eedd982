package io.headgate.replica;

import io.headgate.replica.lock.LockRouter;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerMessage;
import java.util.function.BooleanSupplier;

/** Connects a {@link LockRouter} to the parts of its replica. */
record MemberLocks(
        MemberEnvironment environment,
        AppliedState state,
        CommandAdmission admission,
        PeerTracker peers,
        BooleanSupplier isAlone,
        Runnable scheduleStep)
        implements LockRouter.Host {
    @Override
    public LockRouter.Support support() {
        if (state.format() >= ClusterFormats.LOCKS) {
            return LockRouter.Support.PRESENT;
        }
        if (!admission.awaits(ClusterFormats.LOCKS) || peers.hasReportBelow(ClusterFormats.LOCKS)) {
            return LockRouter.Support.ABSENT;
        }
        // A sole member sends no messages, so its first statements need not wait for the format.
        return isAlone.getAsBoolean() ? LockRouter.Support.PRESENT : LockRouter.Support.EXPECTED;
    }

    @Override
    public long nanoTime() {
        return environment.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        environment.soon(task);
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        environment.after(delayNanos, "lock poll", task);
    }

    @Override
    public void send(long to, PeerMessage message) {
        peers.send(to, message);
        scheduleStep.run();
    }
}
