package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.limit.KeyBans;
import io.headgate.limit.PriorityPolicy;
import io.headgate.limit.SecretHash;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One rate limit at run time, with its counters and its current {@link CompiledRateLimit}. It outlives configuration
 * reloads. Any thread may query it; the thread that activates configurations changes it.
 */
final class RunningRateLimit {
    private final String name;
    /** Written by the configuration's thread, read by all event loops. */
    private volatile CompiledRateLimit plan;

    /** Written by the configuration's thread, read by all event loops. */
    private volatile PriorityShares leastShares;

    /** Null if the limit has no plans. Written by the configuration's thread, read by all event loops. */
    private volatile @Nullable Plans plans;

    private record Plans(PlanSelector<RunningRateLimit> selector, List<RunningRateLimit> all) {}

    private final LongAdder admitted = new LongAdder();
    private final LongAdder delayed = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final TopRejectedKeys top = new TopRejectedKeys(System::nanoTime);

    /** @param ranks of requests that it is for, as {@link PriorityPolicy#ranks} has them */
    RunningRateLimit(RateLimitConfig config, int ranks, SecretHash hash, long nowNanos) {
        name = config.name();
        plan = new CompiledRateLimit(config, /* before= */ null, hash, nowNanos);
        leastShares = leastShares(PriorityShares.NONE, config, ranks, nowNanos);
    }

    /** @param ranks of requests that it is for from here on */
    void become(RateLimitConfig config, int ranks, SecretHash hash, long nowNanos) {
        CompiledRateLimit before = plan;
        if (!before.config().equals(config)) {
            plan = new CompiledRateLimit(config, before, hash, nowNanos);
        }
        leastShares = leastShares(leastShares, config, ranks, nowNanos);
    }

    private static PriorityShares leastShares(PriorityShares before, RateLimitConfig config, int ranks, long nowNanos) {
        var precedence = new PriorityPolicy(ranks, config.minSharePercent() / 100.0);
        return before.become(precedence, config.quota().perSecond(), nowNanos);
    }

    /** Connects the limit with the limits that count the requests of its plans, which it looks up in {@code limits}. */
    void linkPlans(Map<String, RunningRateLimit> limits) {
        RateLimitConfig config = plan.config();
        Map<String, RunningRateLimit> byPlan = new LinkedHashMap<>();
        config.planLimits()
                .forEach((planName, limit) -> byPlan.put(planName, Objects.requireNonNull(limits.get(limit.name()))));
        plans = config.plans() == null
                ? null
                : new Plans(new PlanSelector<>(config.plans().selector(), byPlan), List.copyOf(byPlan.values()));
    }

    /** Returns the limits of its plans. */
    List<RunningRateLimit> planLimits() {
        Plans linked = plans;
        return linked == null ? List.of() : linked.all();
    }

    /** Returns the limit of a request's plan, or this one if it has no plan. */
    RunningRateLimit select(LimitRequest request) {
        Plans linked = plans;
        return linked == null
                ? this
                : Objects.requireNonNullElse(linked.selector().select(request), this);
    }

    /** Returns the remaining time of a key's ban, or 0. A ban in any plan counts, so changing plans does not end it. */
    long banNanos(long key, long nowNanos) {
        long nanos = plan.banNanos(key, nowNanos);
        for (RunningRateLimit limit : planLimits()) {
            nanos = Math.max(nanos, limit.plan.banNanos(key, nowNanos));
        }
        return nanos;
    }

    /** Returns the priority shares, which apply if this limit represents a pool's capacity. */
    PriorityShares leastShares() {
        return leastShares;
    }

    String name() {
        return name;
    }

    CompiledRateLimit plan() {
        return plan;
    }

    void countAdmitted() {
        admitted.increment();
    }

    void countDelayed() {
        delayed.increment();
    }

    /** Counts a rejection that is not due to a key's quota. */
    void countRefused() {
        refused.increment();
    }

    /** Counts a rejection, or what would be one if the limit were not a shadow. */
    void countRefused(long key, Supplier<TopRejectedKeys.Label> label) {
        refused.increment();
        top.refused(key, label);
        KeyBans bans = plan.quotas().bans();
        if (bans != null) {
            bans.describe(key, () -> label.get().text());
        }
    }

    /** Counts a rejection by a manual ban. */
    void countBanned(long key, Supplier<TopRejectedKeys.Label> label) {
        refused.increment();
        top.banned(key, label);
    }

    long admitted() {
        return admitted.sum();
    }

    long delayed() {
        return delayed.sum();
    }

    long refused() {
        return refused.sum();
    }

    TopRejectedKeys top() {
        return top;
    }

    /** Requests whose key had to share a quota, because there were too many. */
    long crowdedOut() {
        return plan.quotas().common().crowdedOut();
    }

    /** Keys that have used some of their quota. */
    long keysInUse(long nowNanos) {
        return plan.quotas().inUse(nowNanos);
    }
}
