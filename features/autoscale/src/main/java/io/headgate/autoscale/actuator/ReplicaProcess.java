package io.headgate.autoscale.actuator;

import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Action;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Goal;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Liveness;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Observation;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Stage;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.subprocess.ProcessEntry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises the processes of one local replica as {@link ReplicaProcessPolicy} directs, on its own thread. Any thread
 * may call its methods.
 */
final class ReplicaProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaProcess.class);

    private static final Duration FAST_POLL = Duration.ofMillis(10);
    private static final Duration STOP_POLL = Duration.ofMillis(50);
    private static final Duration SLOW_POLL = Duration.ofMillis(500);
    private static final Duration THREAD_EXIT = Duration.ofSeconds(1);

    private final Owner owner;
    private final LocalReplicaHost host;
    private final String target;
    private final int slot;
    private final List<String> command;
    private final ReplicaProcessPolicy policy;
    private final long createdNanos = System.nanoTime();
    private final SupervisedTask task;
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile Goal goal;
    private volatile boolean isLetGo;

    /** Null while the replica has no process. Only the supervising thread writes this and the fields below. */
    private volatile @Nullable ReplicaRun run;

    private volatile boolean isServing;
    private volatile boolean hasServed;
    private volatile boolean isGone;
    private volatile @Nullable String failure;

    /** The actuator of the replica. Called on the supervising thread. */
    interface Owner {
        /** Returns whether the replica at this address is ready for clients. */
        boolean answers(InetSocketAddress address);

        /** Returns whether clients are sent to this address, or requests to it are in flight. */
        boolean isUsed(InetSocketAddress address);

        /** Signals a change of the replica's state. Must not block. */
        void changed();

        /** Returns how long other nodes may send clients to a replica that has left the pool. */
        Duration grace();

        Duration stopTimeout();
    }

    private ReplicaProcess(
            Owner owner,
            LocalReplicaHost host,
            String target,
            int slot,
            List<String> command,
            @Nullable ReplicaRun adopted,
            Goal goal) {
        this.owner = owner;
        this.host = host;
        this.target = target;
        this.slot = slot;
        this.command = List.copyOf(command);
        this.goal = goal;
        run = adopted;
        policy = new ReplicaProcessPolicy(
                owner.grace().toNanos(), owner.stopTimeout().toNanos(), adopted != null, createdNanos);
        task = host.tasks().task("scaling-replicas", this::supervise);
        task.wake();
    }

    static ReplicaProcess start(Owner owner, LocalReplicaHost host, String target, int slot, List<String> command) {
        return new ReplicaProcess(owner, host, target, slot, command, /* adopted= */ null, Goal.SERVE);
    }

    /** Supervises a replica that an earlier process of the node has started. */
    static ReplicaProcess adopt(Owner owner, LocalReplicaHost host, ReplicaRun run, Goal goal) {
        ReplicaRun.Entry entry = run.entry();
        return new ReplicaProcess(owner, host, entry.target(), entry.slot(), entry.command(), run, goal);
    }

    String name() {
        return target + "-" + slot;
    }

    int slot() {
        return slot;
    }

    /** Returns the command as configured, with the placeholder for the port. */
    List<String> command() {
        return command;
    }

    /** Returns the replica's address; null while it does not serve. */
    @Nullable
    ReplicaEndpoint replica() {
        ReplicaRun current = run;
        return isServing && current != null
                ? new ReplicaEndpoint(
                        AddressText.expanded(host.address()), current.entry().port(), goal == Goal.DRAIN)
                : null;
    }

    boolean isServing() {
        return isServing;
    }

    boolean isGone() {
        return isGone;
    }

    /** Returns the PIDs of the replica's processes, the oldest first. Reads the system's process table. */
    List<Long> pids() {
        ReplicaRun current = run;
        return current == null
                ? List.of()
                : current.family().members().stream().map(ProcessEntry::pid).toList();
    }

    /** Describes the last exit or failed start; null if there was none since the replica last became ready. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Describes a replica that has been starting for at least this long; null otherwise. */
    @Nullable
    String slowStart(Duration threshold) {
        return !hasServed && goal != Goal.END && System.nanoTime() - createdNanos >= threshold.toNanos()
                ? "replica " + name() + " is running but not ready yet; see " + host.logFile(target, slot)
                : null;
    }

    void want(Goal next) {
        if (goal != next) {
            goal = next;
            task.wake();
            owner.changed();
        }
    }

    /** Stops supervising, and leaves the processes to the next process of the node. */
    void letGo() {
        isLetGo = true;
        task.wake();
        join(THREAD_EXIT);
    }

    /** Waits for a replica with the goal {@code END} to stop, and kills it if that takes longer. */
    void awaitEnd(Duration timeout) {
        join(timeout);
        ReplicaRun current = run;
        if (current != null) {
            current.family().kill();
            join(THREAD_EXIT);
        }
    }

    private void join(Duration timeout) {
        try {
            boolean _ = ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration supervise() {
        if (!isLetGo) {
            step();
            if (policy.stage() != Stage.GONE) {
                host.rotateLog(target, slot);
                return pollInterval();
            }
            isGone = true;
            owner.changed();
        }
        task.finish(Duration.ZERO);
        ended.countDown();
        return Duration.ZERO;
    }

    private void step() {
        ReplicaRun current = run;
        Goal wanted = goal;
        boolean shouldRun = policy.shouldRun();
        Observation seen = current == null
                ? new Observation(Liveness.EXITED, /* answers= */ false, /* isUsed= */ false)
                : observe(current, wanted);
        Action action = policy.step(seen, wanted, System.nanoTime());
        if (current != null && shouldRun && !seen.isAlive()) {
            fail("replica " + name() + " " + current.describeExit()
                    + (policy.failures() > 1 ? " (" + policy.failures() + " exits in a row)" : "")
                    + "; see " + host.logFile(target, slot));
        }
        publishServing();
        execute(action, current);
        if (current != null && (policy.stage() == Stage.PAUSED || policy.stage() == Stage.GONE)) {
            run = null;
            host.remove(current);
        }
    }

    /** A request may be waiting for a first start. A replica that keeps failing is in no hurry. */
    private Duration pollInterval() {
        return switch (policy.stage()) {
            case PAUSED, STARTING -> policy.failures() == 0 ? FAST_POLL : SLOW_POLL;
            case CLEANING, LEAVING, STOPPING -> STOP_POLL;
            case SERVING, GONE -> SLOW_POLL;
        };
    }

    private Observation observe(ReplicaRun current, Goal wanted) {
        Stage stage = policy.stage();
        if (stage == Stage.CLEANING || stage == Stage.STOPPING) {
            return new Observation(current.checkStopping(), /* answers= */ false, /* isUsed= */ false);
        }
        ReplicaRun.Entry before = current.entry();
        var address = new InetSocketAddress(host.address(), before.port());
        Liveness liveness = current.check(() -> stage == Stage.SERVING && ReplicaReadinessProbe.refuses(address));
        if (!current.entry().equals(before)) {
            host.save();
        }
        boolean isAlive = liveness == Liveness.ALIVE;
        return new Observation(
                liveness,
                isAlive && stage == Stage.STARTING && owner.answers(address),
                isAlive && wanted == Goal.END && owner.isUsed(address));
    }

    private void publishServing() {
        if (policy.isServing() == isServing) {
            return;
        }
        ReplicaRun current = run;
        if (policy.isServing() && current != null) {
            current.ready();
            hasServed = true;
            failure = null;
        }
        isServing = policy.isServing();
        owner.changed();
    }

    private void execute(Action action, @Nullable ReplicaRun current) {
        if (current == null) {
            if (action == Action.START) {
                startRun();
            }
            return;
        }
        switch (action) {
            case NOTHING, START -> {}
            case TERMINATE -> current.family().terminate();
            case KILL -> current.family().kill();
            case ABANDON ->
                LOG.warn("Could not kill the processes {} of replica {}. Stop them manually.", pids(), name());
        }
    }

    private void startRun() {
        try {
            ReplicaRun next = host.start(target, slot, command);
            run = next;
            next.family().process().onExit().thenRun(task::wake);
        } catch (IOException e) {
            fail("replica " + name() + " could not be started: " + ErrorText.of(e));
        }
    }

    /** Logs a series of failures with decreasing frequency. */
    private void fail(String message) {
        if (Integer.bitCount(policy.failures()) <= 1) {
            LOG.warn("{}", message);
        }
        failure = message;
        owner.changed();
    }
}
