package io.headgate.server;

import io.netty.channel.EventLoop;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an event loop run as soon as there is something for it: on Linux by the real-time policy {@code SCHED_RR}, if
 * the process may have that (root, {@code CAP_SYS_NICE}, or {@code LimitRTPRIO=1} for a service of systemd's). A put
 * crosses the loops of a majority of members, and waits at each for whatever else runs on its core, while the other
 * cores may have nothing to do.
 *
 * <p>Only while the loop has little to do. A busy one would take everybody else's time; and it does more at once, and
 * so more altogether, when it is not woken for each single message. Then, and without the right, it has
 * {@link ShortSlices}. Confined to the loop.
 */
final class PromptLoop {
    private static final Logger LOG = LoggerFactory.getLogger(PromptLoop.class);

    private static final Duration PERIOD = Duration.ofMillis(100);

    /** Of the time; who works for more of it is busy. */
    private static final int BUSY_PERCENT = 20;

    // sched.h
    private static final int SCHED_OTHER = 0;
    private static final int SCHED_RR = 2;
    private static final int SCHED_RESET_ON_FORK = 0x40000000;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final MethodHandle setScheduler;
    private boolean isPrompt;
    private long lookedNanos = System.nanoTime();
    private long usedNanos = THREADS.getCurrentThreadCpuTime();

    private PromptLoop(MethodHandle setScheduler) {
        this.setScheduler = setScheduler;
    }

    /** Does so from now on, where that is possible. */
    static void keep(EventLoop loop) {
        if (!System.getProperty("os.name").equals("Linux")) {
            return;
        }
        AfterStart.run("store-priority", () -> {
            MethodHandle found = SystemFunctions.find(
                    "sched_setscheduler", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS);
            ShortSlices.prepare();
            try {
                loop.execute(() -> new PromptLoop(found).begin(loop));
            } catch (RejectedExecutionException _) {
                // The member has ended already.
            }
        });
    }

    private void begin(EventLoop loop) {
        // Linux keeps them while the policy is another one.
        ShortSlices.give(0);
        if (set(SCHED_RR, 1)) {
            isPrompt = true;
            loop.scheduleAtFixedRate(this::look, PERIOD.toNanos(), PERIOD.toNanos(), TimeUnit.NANOSECONDS);
        } else {
            LOG.debug("the store has no real-time policy (expected, for prompt answers: LimitRTPRIO=1)");
        }
    }

    private void look() {
        long nowNanos = System.nanoTime();
        long nowUsedNanos = THREADS.getCurrentThreadCpuTime();
        boolean isBusy = (nowUsedNanos - usedNanos) * 100 > (nowNanos - lookedNanos) * BUSY_PERCENT;
        lookedNanos = nowNanos;
        usedNanos = nowUsedNanos;
        if (isBusy == isPrompt) {
            isPrompt = !isBusy;
            set(isPrompt ? SCHED_RR : SCHED_OTHER, isPrompt ? 1 : 0);
        }
    }

    /** For the caller's thread; not for those that it starts. */
    private boolean set(int policy, int priority) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment parameters = arena.allocateFrom(ValueLayout.JAVA_INT, priority);
            return (int) setScheduler.invokeExact(0, policy | SCHED_RESET_ON_FORK, parameters) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("sched_setscheduler", e);
        }
    }
}
