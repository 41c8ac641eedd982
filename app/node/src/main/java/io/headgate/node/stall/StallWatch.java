package io.headgate.node.stall;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Probes the event loops that serve clients, and makes the node unready while one is stalled. Thread-safe. */
public final class StallWatch implements NodeComponent {
    private static final String TASK = "stall-watch";
    private static final Duration TICK = Duration.ofSeconds(1);

    /** Enough to get from a lock or an allocator, through Netty, to Headgate's code. */
    private static final int LOGGED_FRAMES = 20;

    private final Supplier<List<EventLoop>> loops;
    private final EventLog events;
    private final SupervisedTask ticks;

    /** Separate from {@link #ticks}, because the listener may block. */
    private final SupervisedTask notifications;

    private final Executor queries;

    /** The actions that cancel the queries in flight. */
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();

    /** Confined to {@link #ticks}. */
    private final Map<EventLoop, WatchedLoop> watched = new LinkedHashMap<>();

    /** Confined to the thread that changes the configuration. */
    private boolean isStarted;

    /** Null while no loop is stalled. Written by {@link #ticks}, read by any thread. */
    private volatile @Nullable String stall;

    /**
     * @param loops returns the current event loops, without waiting for any
     * @param listener receives whether a loop is stalled, whenever that changes
     */
    public StallWatch(
            Supplier<List<EventLoop>> loops, Consumer<Boolean> listener, TaskSupervisor tasks, EventLog events) {
        this.loops = loops;
        this.events = events;
        ticks = tasks.platformTask(TASK, () -> {
            tick();
            return TICK;
        });
        notifications = tasks.platformTask(TASK, () -> {
            listener.accept(isStalled());
            return SupervisedTask.UNTIL_WOKEN;
        });
        queries = tasks.executor("status-requests");
    }

    /** Starts before the first swap, which already waits for the loops. */
    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        // Each wake-up is a tick, so further ones would shorten the timeout.
        if (!isStarted) {
            isStarted = true;
            ticks.wake();
        }
        return Change.NONE;
    }

    private void tick() {
        List<EventLoop> current = loops.get();
        watched.keySet().retainAll(current);
        String reason = null;
        for (EventLoop loop : current) {
            WatchedLoop each = watched.computeIfAbsent(loop, WatchedLoop::new);
            each.tick();
            if (reason == null && each.detector.isStalled()) {
                reason = "event loop " + each.thread + " is stalled";
            }
        }
        boolean hasChanged = isStalled() != (reason != null);
        stall = reason;
        if (hasChanged) {
            notifications.wake();
        }
        if (reason != null) {
            cancellations.forEach(Runnable::run);
        }
    }

    @Override
    public @Nullable String unreadyReason() {
        return stall;
    }

    public boolean isStalled() {
        return stall != null;
    }

    /**
     * Returns the result of a query that waits for the event loops. If one is stalled, or stalls meanwhile, it throws
     * what {@code failure} makes of the reason. The query then ends on its own thread, when the loop continues.
     */
    public <T> T query(Supplier<T> query, Function<String, RuntimeException> failure) {
        String reason = stall;
        if (reason != null) {
            throw failure.apply(reason);
        }
        CompletableFuture<T> result = CompletableFuture.supplyAsync(query, queries);
        Runnable cancellation = () -> result.cancel(/* mayInterruptIfRunning= */ false);
        cancellations.add(cancellation);
        try {
            return result.join();
        } catch (CancellationException _) {
            throw failure.apply(Objects.requireNonNullElse(stall, "an event loop was stalled"));
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            cancellations.remove(cancellation);
        }
    }

    @Override
    public void close() {
        ticks.close();
        notifications.close();
    }

    private final class WatchedLoop {
        private final EventLoop loop;
        private final StallDetector detector = new StallDetector();

        /** The name of the loop's thread, from its first stall on. */
        private String thread = "(exited)";

        /** Set by the watch, cleared by the loop. */
        private volatile boolean isProbePending;

        WatchedLoop(EventLoop loop) {
            this.loop = loop;
        }

        void tick() {
            long seconds = TICK.multipliedBy(detector.missedTicks() + 1).toSeconds();
            switch (detector.tick(isProbePending)) {
                case PROBE -> probe();
                case WAIT -> {}
                case STALLED -> logStall(seconds);
                case RECOVERED -> {
                    probe();
                    events.publish(
                            NodeEvent.Kind.STALL,
                            "event loop " + thread + " continues after " + seconds + " s",
                            fields(entry("thread", thread), entry("state", "recovered"), entry("seconds", seconds)));
                }
            }
        }

        private void probe() {
            isProbePending = true;
            try {
                loop.execute(() -> isProbePending = false);
            } catch (RejectedExecutionException _) {
                // A loop that has exited serves no clients either, so its probe stays pending.
            } catch (OutOfMemoryError e) {
                isProbePending = false; // Otherwise the loop would count as stalled for good.
                throw e;
            }
        }

        private void logStall(long seconds) {
            String stack = "";
            for (Map.Entry<Thread, StackTraceElement[]> each :
                    Thread.getAllStackTraces().entrySet()) {
                if (loop.inEventLoop(each.getKey())) {
                    thread = each.getKey().getName();
                    stack = Arrays.stream(each.getValue())
                            .limit(LOGGED_FRAMES)
                            .map(frame -> " at " + frame)
                            .collect(Collectors.joining());
                }
            }
            events.publish(
                    NodeEvent.Kind.STALL,
                    "event loop " + thread + " has been stalled for " + seconds + " s, so the node is not ready"
                            + (stack.isEmpty() ? "" : ". It is" + stack),
                    fields(entry("thread", thread), entry("state", "stalled"), entry("seconds", seconds)));
        }
    }
}
