package io.headgate.autoscale.actuator;

import io.headgate.autoscale.actuator.LocalReplicaHost.Running;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Action;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Goal;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Observation;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Stage;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.configuration.model.ScalingConfig.Actuator.Local;
import io.headgate.pki.AddressText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Supervises the process of one local replica as {@link ReplicaProcessPolicy} directs, on its own thread. */
final class ReplicaProcess {
    private static final Duration SOON = Duration.ofMillis(10);
    private static final Duration LATER = Duration.ofMillis(500);

    private final Owner owner;
    private final LocalReplicaHost place;
    private final String target;
    private final int slot;
    private final List<String> command;
    private final ReplicaProcessPolicy policy;
    private final Semaphore news = new Semaphore(0);
    private final Thread thread;

    private volatile Goal wish = Goal.SERVE;
    private volatile boolean isLetGo;
    /** Null while there is none. Written by the thread. */
    private volatile @Nullable Running running;

    private volatile boolean isServing;
    private volatile boolean isGone;
    private volatile @Nullable String problem;

    /** Who has it. Called on the replica's thread. */
    interface Owner {
        /** Whether somebody listens there who takes clients. */
        boolean answers(InetSocketAddress address);

        /** Whether clients are sent there, or requests are in progress. */
        boolean isUsed(InetSocketAddress address);

        /** It serves, or does not any more. Must not wait. */
        void changed();

        /** How long other nodes may still send clients to what has left. */
        Duration grace();

        Duration stopTimeout();
    }

    /** @param left by an earlier process of the node; null: it is to be started */
    ReplicaProcess(
            Owner owner,
            LocalReplicaHost place,
            String target,
            int slot,
            List<String> command,
            @Nullable Running left) {
        this.owner = owner;
        this.place = place;
        this.target = target;
        this.slot = slot;
        this.command = List.copyOf(command);
        running = left;
        policy = new ReplicaProcessPolicy(
                owner.grace().toNanos(), owner.stopTimeout().toNanos(), left != null, System.nanoTime());
        thread = Thread.ofVirtual().name("headgate-" + target + "-" + slot).start(this::run);
    }

    int slot() {
        return slot;
    }

    /** With what stands for the port still in it. */
    List<String> command() {
        return command;
    }

    /** Where it serves; null while it does not. */
    @Nullable
    ReplicaEndpoint replica() {
        Running its = running;
        return isServing && its != null
                ? new ReplicaEndpoint(AddressText.expanded(place.host()), its.port(), wish == Goal.DRAIN)
                : null;
    }

    boolean isServing() {
        return isServing;
    }

    boolean isGone() {
        return isGone;
    }

    /** Its number in the system; null while there is none. */
    @Nullable
    Long process() {
        Running its = running;
        return its == null ? null : (Long) its.process();
    }

    /** Why it does not serve; null: nothing is wrong. */
    @Nullable
    String problem() {
        return problem;
    }

    void want(Goal next) {
        if (wish != next) {
            wish = next;
            news.release();
            owner.changed();
        }
    }

    /** Leaves the process to the next one of the node. */
    void letGo() {
        isLetGo = true;
        news.release();
        join(SOON.multipliedBy(100));
    }

    /** Waits until it has ended. */
    void join(Duration patience) {
        try {
            thread.join(patience);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!isLetGo && policy.stage() != Stage.GONE) {
                carryOut(policy.step(look(), wish, System.nanoTime()));
                show();
                place.cutLog(target, slot);
                if (news.tryAcquire(pause().toNanos(), TimeUnit.NANOSECONDS)) {
                    news.drainPermits();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        if (!isLetGo) {
            forget();
            isGone = true;
            isServing = false;
            owner.changed();
        }
    }

    /** Somebody may wait for a process that starts; what fails again and again has time. */
    private Duration pause() {
        return switch (policy.stage()) {
            case PAUSED, STARTING -> policy.failures() == 0 ? SOON : LATER;
            case LEAVING, STOPPING -> SOON.multipliedBy(5);
            case SERVING, GONE -> LATER;
        };
    }

    private Observation look() {
        Running its = running;
        boolean isAlive = its != null && its.handle().isPresent();
        if (its == null || !isAlive) {
            forget();
            return new Observation(/* isAlive= */ false, /* answers= */ false, /* isUsed= */ false);
        }
        var address = new InetSocketAddress(place.host(), its.port());
        return new Observation(
                /* isAlive= */ true,
                policy.stage() == Stage.STARTING && owner.answers(address),
                policy.stage() == Stage.LEAVING && owner.isUsed(address));
    }

    private void show() {
        boolean isNow = policy.isServing();
        if (isNow != isServing) {
            isServing = isNow;
            problem = isNow ? null : problem;
            owner.changed();
        }
    }

    private void carryOut(Action action) {
        Running its = running;
        switch (action) {
            case NOTHING -> {}
            case START -> start();
            case TERMINATE -> {
                if (its != null) {
                    its.handle().ifPresent(ProcessHandle::destroy);
                }
            }
            case KILL -> {
                if (its != null) {
                    its.handle().ifPresent(process -> {
                        process.descendants().forEach(ProcessHandle::destroyForcibly);
                        process.destroyForcibly();
                    });
                }
            }
        }
    }

    private void start() {
        try {
            int port = place.freePort();
            Path log = place.log(target, slot);
            String text = Integer.toString(port);
            List<String> words =
                    command.stream().map(word -> word.replace(Local.PORT, text)).toList();
            var builder = new ProcessBuilder(LocalReplicaHost.program(words, place.folder()))
                    .directory(place.folder().toFile())
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment()
                    .putAll(Map.of("PORT", text, "HOST", AddressText.of(place.host()), "HEADGATE_SCALING", target));
            Process process = builder.start();
            var next = new Running(
                    target, slot, process.pid(), LocalReplicaHost.startedMillis(process.toHandle()), port, command);
            running = next;
            place.add(next);
            process.onExit().thenRun(news::release);
            problem = "the replica is not ready yet; see " + log;
        } catch (IOException e) {
            problem = String.valueOf(e.getMessage());
        }
    }

    private void forget() {
        Running its = running;
        if (its != null) {
            running = null;
            place.remove(its);
        }
    }
}
