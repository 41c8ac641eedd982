package io.headgate.autoscale.control;

import io.headgate.autoscale.control.PoolLoad.Minute;
import io.headgate.autoscale.metrics.UsageReading;
import io.headgate.autoscale.recommend.FailoverReserve;
import io.headgate.autoscale.recommend.ForecastSnapshot;
import io.headgate.autoscale.recommend.Recommendation;
import io.headgate.autoscale.recommend.Recommender;
import io.headgate.autoscale.recommend.RecommenderInput;
import io.headgate.autoscale.recommend.RecommenderState;
import io.headgate.autoscale.recommend.RequestCounts;
import io.headgate.autoscale.recommend.ScalingResource;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Computes the size that a target needs: the {@link Recommender}'s recommendation, or zero while a pool that may scale
 * to zero is idle. Sans-I/O; confined to the scaling leader.
 */
final class TargetSizer {
    private static final long MINUTE_MILLIS = 60_000;

    /** Usage arrives twice a minute and node reports every two seconds; after this long, a source is missing. */
    private static final long SILENCE_MILLIS = 3 * MINUTE_MILLIS;

    private final ScalingPlan plan;
    private final Recommender recommender;

    /** The last minute whose samples the recommender has, as minutes since 1970. */
    private long heardMinute;

    /** The nodes' counters at the previous check. */
    private final Map<String, NodeLoad> before = new HashMap<>();

    private ReportedLoad heard = new ReportedLoad(Map.of(), Map.of(), /* allTell= */ false);

    private @Nullable Recommendation latest;

    /** The problem with the last usage reading; null if it was complete. */
    private @Nullable String doubt;

    /** When the last usage reading arrived, complete or not. */
    private long measuredMillis;

    /** When all nodes last reported. */
    private long toldMillis;

    /** The active manual override; null if the load decides. */
    private @Nullable ManualOverride wish;

    /** Whether the recommender has a manual override. */
    private boolean isWished;

    /** The size reserved for the load of another site; 0 for none. */
    private double reserved;

    /** When the last hold ended; null if there has been none. A change of the hold replaces the sizer. */
    private final @Nullable Long heldUntilMillis;

    /** The size of the last decision. */
    private int decided;

    /** Consecutive checks at which more requests were in flight than the replicas can serve. */
    private int crowded;

    /**
     * The nodes' latest reports.
     *
     * @param pool the load of the target's pool, by node
     * @param allTell whether every node has reported
     */
    private record ReportedLoad(Map<String, NodeLoad> uses, Map<String, PoolLoad> pool, boolean allTell) {}

    /** Creates a sizer without a stored forecast. */
    TargetSizer(ScalingPlan plan, @Nullable RecommenderState known, int size, long nowMillis) {
        this(plan, known, /* forecast= */ null, size, nowMillis);
    }

    /**
     * @param known the stored state; null if there is none that is valid under this plan
     * @throws IllegalArgumentException if the forecast is damaged
     */
    TargetSizer(
            ScalingPlan plan,
            @Nullable RecommenderState known,
            @Nullable ForecastSnapshot forecast,
            int size,
            long nowMillis) {
        this.plan = plan;
        recommender =
                new Recommender(plan.target(), plan.settings(), Math.max(plan.leastAwake(), size), known, forecast);
        String held = plan.isWriter() ? null : plan.held();
        recommender.step(held == null ? new RecommenderInput.HoldEnd() : new RecommenderInput.Hold(held), nowMillis);
        heldUntilMillis = recommender.state().heldUntilMillis();
        isWished = known != null && known.manual() != null;
        reserved = known == null ? 0 : known.reserved();
        measuredMillis = nowMillis;
        toldMillis = nowMillis;
        heardMinute = Math.floorDiv(nowMillis, MINUTE_MILLIS) - PoolLoad.MINUTES - 1;
    }

    ScalingPlan plan() {
        return plan;
    }

    /** Returns the state that a successor needs. */
    RecommenderState state() {
        return recommender.state();
    }

    /** See {@link Recommender#forecastSnapshot}. */
    Optional<ForecastSnapshot> forecastSnapshot(long storedMinute) {
        return recommender.forecastSnapshot(storedMinute);
    }

    /** Records the replicas' usage and out-of-memory kills. */
    void measured(UsageReading reading, List<RecommenderInput.Kill> kills, long nowMillis) {
        measuredMillis = nowMillis;
        String next = reading.problems().isEmpty() ? null : reading.problems().getFirst();
        // A message that differs only in its timestamps is the same problem.
        boolean isSame = next != null && doubt != null && withoutDigits(next).equals(withoutDigits(doubt));
        doubt = isSame ? doubt : next;
        reading.samples().forEach(sample -> recommender.step(sample, nowMillis));
        kills.forEach(kill -> take(recommender.step(kill, nowMillis).orElse(null)));
    }

    private static String withoutDigits(String text) {
        return text.replaceAll("[0-9]+", "");
    }

    /** Sets the manual override; null ends it. */
    void want(@Nullable ManualOverride next, long nowMillis) {
        ManualOverride now = next == null || next.isOver(nowMillis) ? null : next;
        if (now == null && isWished) {
            take(recommender.step(new RecommenderInput.ManualEnd(), nowMillis).orElse(null));
        } else if (now != null && !now.equals(wish)) {
            order(now, nowMillis);
        }
        wish = now;
        isWished = now != null;
    }

    private void order(ManualOverride next, long nowMillis) {
        take(recommender
                .step(new RecommenderInput.Manual(next.size(), next.untilMillis()), nowMillis)
                .orElse(null));
    }

    /** Returns the peak load of the large window, by resource. */
    Map<ScalingResource, Double> peaks(long nowMillis) {
        return recommender.peaks(nowMillis);
    }

    /**
     * Returns the unsmoothed load of the last minutes, by resource and minute since 1970. The requests of the current
     * minute are those in flight now. A resource without data is absent, and so is memory.
     */
    Map<ScalingResource, Map<Long, Double>> recentLoads(long nowMillis) {
        Map<ScalingResource, Map<Long, Double>> loads = new EnumMap<>(ScalingResource.class);
        BinaryOperator<Double> combine = plan.config().isResized() ? Math::max : Double::sum;
        long now = Math.floorDiv(nowMillis, MINUTE_MILLIS);
        for (RecommenderInput.Usage usage : recommender.state().recent()) {
            long minute = Math.floorDiv(usage.atMillis(), MINUTE_MILLIS);
            if (usage.resource() != ScalingResource.MEMORY && minute >= now - PoolLoad.MINUTES) {
                loads.computeIfAbsent(usage.resource(), _ -> new TreeMap<>()).merge(minute, usage.amount(), combine);
            }
        }
        // The reports take precedence: the recommender drops a held site's samples, and keeps the spike of a shortage.
        Map<Long, Double> reported = new TreeMap<>();
        for (PoolLoad load : heard.pool().values()) {
            load.minutes().forEach(each -> reported.merge(each.minute(), each.requests(), Double::sum));
            reported.merge(now, load.requests(), Double::sum);
        }
        reported.forEach((minute, requests) -> loads.computeIfAbsent(ScalingResource.REQUESTS, _ -> new TreeMap<>())
                .put(minute, requests));
        return loads;
    }

    /** Returns whether any node reports the target's load. */
    boolean hasNodes() {
        return !heard.pool().isEmpty();
    }

    /** Returns the size of the last decision. */
    int size() {
        return decided;
    }

    /** Returns the targets of the same pool, including this one. */
    List<TargetSizer> pool(Collection<TargetSizer> all) {
        return all.stream()
                .filter(each -> each.plan.config().pool().equals(plan.config().pool()))
                .toList();
    }

    /** Returns the capacity of one replica. */
    double unit(ScalingResource resource) {
        return plan.target().unit().getOrDefault(resource, 1.0);
    }

    /** Returns whether the large window includes a time when other sites may have served this one's clients. */
    boolean wasHeld(long nowMillis) {
        return heldUntilMillis != null
                && nowMillis - heldUntilMillis
                        < plan.config().behavior().largeWindow().toMillis();
    }

    /**
     * @param load the load if another site is lost, in fully used replicas
     * @param confirmed the part of that load for which an existing reserve may grow
     */
    void reserve(double load, double confirmed, long nowMillis) {
        double next = FailoverReserve.floor(load, reserved);
        if (reserved > 0 && next > reserved) {
            next = Math.clamp(FailoverReserve.floor(confirmed, reserved), reserved, next);
        }
        if (next != reserved) {
            reserved = next;
            recommender.step(new RecommenderInput.Reserved(next), nowMillis);
        }
    }

    /**
     * Records the nodes' request load. The failover reserves can be computed once this is done for all targets.
     *
     * @param uses the reports, by node
     * @param nodes the live nodes whose clients the target serves
     */
    void hear(ScalingDecision order, Map<String, NodeLoad> uses, Set<String> nodes, long nowMillis) {
        decided = order.size();
        if (order.stage() == ScalingDecision.Stage.SETTLED && order.size() > 0) {
            resized(order.size(), nowMillis);
        }
        Map<String, PoolLoad> pool = new HashMap<>();
        uses.forEach((node, use) -> {
            PoolLoad its = use.pools().get(plan.config().pool());
            if (its != null && nodes.contains(node)) {
                pool.put(node, its);
            }
        });
        boolean allTell = pool.keySet().containsAll(nodes);
        toldMillis = allTell ? nowMillis : toldMillis;
        hearMinutes(pool, allTell, nowMillis);
        heard = new ReportedLoad(uses, pool, allTell);
    }

    /**
     * Returns the size that the recorded load requires.
     *
     * @param restMillis how stale a node's time of the last request may be
     */
    RequiredSize need(ScalingDecision order, long restMillis, long nowMillis) {
        take(recommender.step(new RecommenderInput.Tick(), nowMillis).orElse(null));
        hearShortage(order, heard.pool(), heard.uses(), nowMillis);
        ManualOverride wanted = wish;
        if (wanted != null) {
            if (latest == null) {
                order(wanted, nowMillis);
            }
            return recommended(order, nowMillis);
        }
        if (order.size() == 0 && latest != null && latest.isChange()) {
            // No replica runs, so the change only sets how many start when the pool wakes.
            resized((int) Math.round(latest.size()), nowMillis);
        }
        // A hold neither wakes a pool nor lets it scale to zero.
        return plan.config().maySleep() && (plan.held() == null || order.size() == 0)
                ? asleepOrNot(order, heard.pool(), heard.allTell(), restMillis, nowMillis)
                : recommended(order, nowMillis);
    }

    private void resized(int size, long nowMillis) {
        // After a partial scale-up, the rest is still needed.
        boolean isPartial = latest != null && latest.before() < size && size < latest.size();
        if (latest != null && latest.before() != size && !isPartial) {
            latest = null;
        }
        recommender.step(new RecommenderInput.Resized(size), nowMillis);
    }

    private void take(@Nullable Recommendation next) {
        latest = next == null ? latest : next;
    }

    /** Records the minutes that all nodes have reported: a part of the load would look like a low load. */
    private void hearMinutes(Map<String, PoolLoad> pool, boolean allTell, long nowMillis) {
        long now = Math.floorDiv(nowMillis, MINUTE_MILLIS);
        while (heardMinute < now - 1) {
            long minute = heardMinute + 1;
            Map<String, Double> found = new HashMap<>();
            boolean isWhole = allTell && !pool.isEmpty();
            for (Map.Entry<String, PoolLoad> each : pool.entrySet()) {
                PoolLoad its = each.getValue();
                Minute known = its.minutes().stream()
                        .filter(one -> one.minute() == minute)
                        .findFirst()
                        .orElse(null);
                if (known != null) {
                    found.put(each.getKey(), known.requests());
                } else {
                    isWhole &= minute < its.begunMinute();
                }
            }
            if (isWhole) {
                found.forEach((node, requests) -> recommender.step(
                        new RecommenderInput.Usage(node, ScalingResource.REQUESTS, requests, minute * MINUTE_MILLIS),
                        nowMillis));
            } else if (minute >= now - 2) {
                return; // a report may still arrive
            }
            heardMinute = minute;
        }
    }

    /** Scales up at once if requests are rejected, or more are in flight than the replicas can serve. */
    private void hearShortage(
            ScalingDecision order, Map<String, PoolLoad> pool, Map<String, NodeLoad> uses, long nowMillis) {
        long admitted = 0;
        long refused = 0;
        long overQuota = 0;
        double requests = 0;
        for (Map.Entry<String, PoolLoad> one : pool.entrySet()) {
            PoolLoad now = one.getValue();
            PoolLoad last = last(one.getKey(), uses);
            requests += now.requests();
            if (last != null) {
                admitted += Math.max(0, now.admitted() - last.admitted());
                refused += Math.max(0, now.refused() - last.refused());
                overQuota += Math.max(0, now.overQuota() - last.overQuota());
            }
        }
        before.clear();
        before.putAll(uses);
        Integer each = plan.config().replica().requests();
        long waiting = each == null ? 0 : (long) Math.ceil(requests - (double) order.size() * each);
        crowded = waiting > 0 ? crowded + 1 : 0;
        boolean isShort = refused > 0 || crowded > 1;
        if (!isShort || order.size() == 0 || order.stage() != ScalingDecision.Stage.SETTLED) {
            return;
        }
        pool.forEach((node, use) -> recommender.step(
                new RecommenderInput.Usage(node, ScalingResource.REQUESTS, use.requests(), nowMillis), nowMillis));
        var found = new RequestCounts(admitted, refused, Math.max(0, waiting), overQuota);
        Recommendation answer = recommender
                .step(new RecommenderInput.Shortage(found), nowMillis)
                .orElse(null);
        if (answer != null && answer.isChange()) {
            take(answer);
        }
    }

    private @Nullable PoolLoad last(String node, Map<String, NodeLoad> uses) {
        NodeLoad last = before.get(node);
        NodeLoad now = uses.get(node);
        return last == null || now == null || last.process() != now.process()
                ? null
                : last.pools().get(plan.config().pool());
    }

    private RequiredSize recommended(ScalingDecision order, long nowMillis) {
        Recommendation last = latest;
        int size = Math.max(order.size(), plan.leastAwake());
        int wanted = last == null ? size : (int) Math.round(last.size());
        String unknown = unknown(order, nowMillis);
        boolean mayShrink = unknown == null && !plan.isWriter();
        int known = mayShrink || wish != null ? wanted : Math.max(wanted, order.size());
        int within = Math.clamp(known, plan.leastAwake(), plan.config().most());
        String why = last == null ? "required by the configured bounds" : last.reason();
        String held = plan.isWriter() && within > order.size() ? null : plan.held();
        return wish == null
                ? new RequiredSize(within, why, unknown, held, last == null ? null : limit(last))
                : new RequiredSize(
                        within,
                        why + "; set by " + wish.by() + " until " + wish.until(),
                        unknown,
                        /* held= */ null,
                        RequiredSize.Limit.OVERRIDE);
    }

    private static RequiredSize.@Nullable Limit limit(Recommendation recommendation) {
        if (recommendation.limits().contains(Recommendation.Limit.MOST)) {
            return RequiredSize.Limit.MAXIMUM;
        }
        return recommendation.limits().contains(Recommendation.Limit.COOL_DOWN) ? RequiredSize.Limit.COOL_DOWN : null;
    }

    /** Returns why the load is uncertain; null if all data is present. */
    private @Nullable String unknown(ScalingDecision order, long nowMillis) {
        if (order.size() == 0) {
            return null;
        }
        String what = "scale-down is paused because the load is unknown: ";
        if (plan.isMeasured() && nowMillis - measuredMillis >= SILENCE_MILLIS) {
            return what + "no replica usage has been reported for minutes";
        }
        if (plan.isMeasured() && doubt != null) {
            return what + doubt;
        }
        return nowMillis - toldMillis >= SILENCE_MILLIS
                ? what + "a node has not reported its requests for minutes"
                : null;
    }

    private RequiredSize asleepOrNot(
            ScalingDecision order, Map<String, PoolLoad> pool, boolean allTell, long restMillis, long nowMillis) {
        long lastMillis =
                pool.values().stream().mapToLong(PoolLoad::lastMillis).max().orElse(0);
        boolean isWaitedFor = pool.values().stream().anyMatch(use -> use.waiting() > 0);
        if (order.size() == 0) {
            return isWaitedFor || lastMillis > order.sinceMillis()
                    ? new RequiredSize(Math.max(1, awake()), "a request arrived")
                    : new RequiredSize(0, "no requests");
        }
        long after = plan.config().sleep().after().toMillis();
        boolean isIdle =
                allTell && !isWaitedFor && nowMillis - Math.max(lastMillis, order.sinceMillis()) >= after + restMillis;
        return isIdle
                ? new RequiredSize(
                        0,
                        "no requests for "
                                + ScalingPlan.shown(plan.config().sleep().after()))
                : recommended(order, nowMillis);
    }

    /** Returns the number of replicas to start when the pool wakes. */
    private int awake() {
        return (int) Math.round(recommender.size());
    }
}
