package io.headgate.autoscale.activation;

import io.headgate.autoscale.control.PoolLoad;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Samples the in-flight requests of scaled pools ten times a second, on its own thread, and signals immediately when
 * requests are queued or rejected for lack of capacity. Thread-safe.
 */
public final class DemandSampler {
    private static final Duration SAMPLE = Duration.ofMillis(100);

    /** How often it is said that requests are refused, which may go on for long: the loop looks by itself, too. */
    private static final long REFUSALS_MILLIS = 1_000;

    private final ActivationQueues doors;
    private final InstantSource clock;
    private final Runnable isShort;
    private final Map<String, PoolLoadMeter> meters = new ConcurrentHashMap<>();
    private final Semaphore news;
    private final SupervisedTask task;

    /** Written by any thread, read by the task. */
    private volatile Map<String, QueueLoad> otherProcesses = Map.of();

    // Confined to the task.
    private long refused;
    private long toldMillis;
    private boolean wasWaitedFor;

    /**
     * Creates a sampler that is idle until {@link #start}.
     *
     * @param news receives a permit when a request waits in an activation queue
     * @param isShort run when requests are waiting or being rejected; must not block
     */
    public DemandSampler(
            ActivationQueues doors, InstantSource clock, Semaphore news, Runnable isShort, TaskSupervisor tasks) {
        this.doors = doors;
        this.clock = clock;
        this.news = news;
        this.isShort = isShort;
        task = tasks.platformTask("scaling-demand", this::sample);
    }

    /** Goes on if it has begun. */
    public void start() {
        task.wake();
    }

    /** Counts the load of the node's replaced processes as its own from now on, by queue. */
    public void addOtherProcesses(Map<String, QueueLoad> loads) {
        otherProcesses = Map.copyOf(loads);
    }

    /** Returns the current load of this process, by queue. */
    public Map<String, QueueLoad> ownLoads() {
        Map<String, QueueLoad> loads = new TreeMap<>();
        for (ActivationQueue door : doors.all()) {
            PoolLoadMeter.Counts counts = door.counts();
            PoolLoad sampled = use(door.name());
            // While requests are in flight, the time would change with every sample.
            long lastMillis = sampled == null || counts.inProgress() > 0 ? 0 : sampled.lastMillis();
            loads.put(door.name(), new QueueLoad(counts.inProgress(), counts.waiting(), lastMillis));
        }
        return loads;
    }

    private Duration sample() throws InterruptedException {
        long nowMillis = clock.millis();
        long refusedNow = 0;
        boolean isWaitedFor = false;
        for (ActivationQueue door : doors.all()) {
            QueueLoad others = otherProcesses.getOrDefault(door.name(), QueueLoad.NONE);
            PoolLoadMeter.Counts counts = door.counts().plus(others);
            PoolLoadMeter meter = meters.getOrDefault(door.name(), new PoolLoadMeter());
            meter.usedAt(others.lastMillis());
            meter.sample(counts, nowMillis);
            // Only now, because a meter without a sample reports an idle pool.
            meters.put(door.name(), meter);
            refusedNow += counts.refused();
            isWaitedFor |= counts.waiting() > 0;
        }
        boolean isRefusing = refusedNow > refused && nowMillis - toldMillis >= REFUSALS_MILLIS;
        if (isRefusing || (isWaitedFor && !wasWaitedFor)) {
            toldMillis = nowMillis;
            isShort.run();
        }
        refused = refusedNow;
        wasWaitedFor = isWaitedFor;
        if (news.tryAcquire(SAMPLE.toNanos(), TimeUnit.NANOSECONDS)) {
            news.drainPermits();
        }
        return Duration.ZERO;
    }

    /** Returns this node's untied load on a target's pool plus its tied load on the target; null before a sample. */
    public @Nullable PoolLoad use(ScalingPlan plan) {
        return PoolLoad.sum(use(plan.config().pool()), tiedUse(plan));
    }

    private @Nullable PoolLoad use(String name) {
        PoolLoadMeter meter = meters.get(name);
        return meter == null ? null : meter.use();
    }

    private @Nullable PoolLoad tiedUse(ScalingPlan plan) {
        String name = plan.tiedLoad();
        return name != null && doors.isTied(plan.config().pool()) ? use(name) : null;
    }

    /** Returns the loads to report: untied ones by pool, and tied ones by {@link ScalingPlan#tiedLoad}. */
    public Map<String, PoolLoad> uses(List<ScalingPlan> plans) {
        Map<String, PoolLoad> uses = new TreeMap<>();
        for (ScalingPlan plan : plans) {
            uses.compute(plan.config().pool(), (pool, _) -> use(pool));
            PoolLoad tied = tiedUse(plan);
            if (tied != null) {
                uses.put(Objects.requireNonNull(plan.tiedLoad()), tied);
            }
        }
        return uses;
    }

    public void end() {
        task.close(Duration.ZERO);
    }
}
