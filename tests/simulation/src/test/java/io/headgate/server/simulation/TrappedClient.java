package io.headgate.server.simulation;

import io.headgate.replica.ClusterMessage.Ask;
import io.headgate.replica.ClusterMessage.Result;
import io.headgate.simulation.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A process's store client, which can kill or delay the process at any request. Confined to its machine. */
final class TrappedClient implements StrandStore.Member {
    /** Longer than a node's lease and its candidate last. */
    static final Duration INTERRUPTION = Duration.ofSeconds(25);

    private final Environment<?> environment;
    private final StrandStore.Member client;
    private final RolloutWorld world;
    private final Runnable kill;
    private final List<Trap> traps = new ArrayList<>();
    private boolean isDead;
    private boolean isCut;
    private long cutNanos;

    /** The requests that are delayed; null unless the process is stalled. */
    private @Nullable List<Runnable> stalled;

    /** A fault that waits for a request. Several clients may share it, and it springs once. */
    static final class Trap {
        private final boolean isFatal;
        private final boolean isInPromotion;
        private int steps;

        /** @param steps the steps that succeed first; each request has two, its sending and its response */
        Trap(boolean isFatal, boolean isInPromotion, int steps) {
            this.isFatal = isFatal;
            this.isInPromotion = isInPromotion;
            this.steps = steps;
        }
    }

    /** @param kill ends the process; none of its requests returns afterwards */
    TrappedClient(Environment<?> environment, StrandStore.Member client, RolloutWorld world, Runnable kill) {
        this.environment = environment;
        this.client = client;
        this.world = world;
        this.kill = kill;
    }

    void set(Trap trap) {
        traps.add(trap);
    }

    /** Lets all requests fail for the time of an {@link #INTERRUPTION}. */
    void cut() {
        if (!isCut) {
            isCut = true;
            cutNanos = environment.nanoTime();
            var _ = environment.after(INTERRUPTION.toNanos(), "heal", () -> isCut = false);
        }
    }

    boolean isCutFor(Duration time) {
        return isCut && environment.nanoTime() - cutNanos >= time.toNanos();
    }

    boolean isInterrupted() {
        return isDead || isCut || stalled != null;
    }

    @Override
    public void ask(Ask what, Consumer<Result> then) {
        boolean isInPromotion = traps.stream().anyMatch(trap -> trap.isInPromotion && trap.steps >= 0)
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getMethodName().equals("promote")));
        step(isInPromotion, () -> {
            if (isCut) {
                var failure = new Result.Failed(/* isDefinite= */ true, "cut off");
                var _ = environment.after(Duration.ofSeconds(1).toNanos(), "cut", () -> then.accept(failure));
            } else {
                client.ask(what, result -> step(isInPromotion, () -> then.accept(result)));
            }
        });
    }

    private void step(boolean isInPromotion, Runnable step) {
        for (Trap trap : traps) {
            if (!isInterrupted() && !world.isCalm && (isInPromotion || !trap.isInPromotion) && trap.steps-- == 0) {
                spring(trap);
            }
        }
        if (stalled != null) {
            stalled.add(step);
        } else if (!isDead) {
            step.run();
        }
    }

    private void spring(Trap trap) {
        world.reach(RolloutSituation.TRAP);
        if (trap.isInPromotion) {
            world.reach(trap.isFatal ? RolloutSituation.PROMOTER_KILLED : RolloutSituation.PROMOTER_DEPOSED);
        }
        if (trap.isFatal) {
            isDead = true;
            kill.run();
            return;
        }
        List<Runnable> steps = new ArrayList<>();
        stalled = steps;
        var _ = environment.after(INTERRUPTION.toNanos(), "resume", () -> {
            stalled = null;
            steps.forEach(Runnable::run);
        });
    }
}
