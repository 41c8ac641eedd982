package io.headgate.autoscale.control;

import io.headgate.autoscale.control.PoolLoad.Minute;
import io.headgate.autoscale.metrics.UsageReading;
import io.headgate.autoscale.recommend.FailoverReserve;
import io.headgate.autoscale.recommend.Recommendation;
import io.headgate.autoscale.recommend.Recommender;
import io.headgate.autoscale.recommend.RecommenderInput;
import io.headgate.autoscale.recommend.RecommenderState;
import io.headgate.autoscale.recommend.RequestCounts;
import io.headgate.autoscale.recommend.ScalingResource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes the size that a target needs: the {@link Recommender}'s recommendation, or zero while a pool that may scale
 * to zero is idle. Sans-I/O; confined to the scaling leader.
 */
final class TargetSizer {
    private static final long MINUTE_MILLIS = 60_000;

    /** Whoever measures tells twice a minute, and nodes every two seconds: who is silent for so long is missed. */
    private static final long SILENCE_MILLIS = 3 * MINUTE_MILLIS;

    private final ScalingPlan plan;
    private final Recommender recommender;

    /** The last minute whose samples the recommender has, as minutes since 1970. */
    private long heardMinute;

    /** What nodes had counted when they were last looked at. */
    private final Map<String, NodeLoad> before = new HashMap<>();

    private ReportedLoad heard = new ReportedLoad(Map.of(), Map.of(), /* allTell= */ false);

    private @Nullable Recommendation latest;

    /** What is missing of what was measured last; null: nothing. */
    private @Nullable String doubt;

    /** When replicas were measured last, well or not. */
    private long measuredMillis;

    /** When all nodes have told last. */
    private long toldMillis;

    /** What a person wants at the moment; null: the load decides. */
    private @Nullable ManualOverride wish;

    /** Whether the recommender knows of a wish. */
    private boolean isWished;

    /** What has to be there for another site; 0 for nothing. */
    private double reserved;

    /** Looks in a row at which more requests were in progress than the replicas can bear. */
    private int crowded;

    /**
     * What nodes have said last.
     *
     * @param pool of it what is about the target
     * @param allTell whether none is missing
     */
    private record ReportedLoad(Map<String, NodeLoad> uses, Map<String, PoolLoad> pool, boolean allTell) {}

    /** @param known null: nothing is known of it, or by other settings */
    TargetSizer(ScalingPlan plan, @Nullable RecommenderState known, int size, long nowMillis) {
        this.plan = plan;
        recommender = known == null
                ? new Recommender(plan.target(), plan.settings(), Math.max(plan.leastAwake(), size))
                : new Recommender(plan.target(), plan.settings(), known);
        String held = plan.held();
        recommender.step(held == null ? new RecommenderInput.HoldEnd() : new RecommenderInput.Hold(held), nowMillis);
        isWished = known != null && known.manual() != null;
        reserved = known == null ? 0 : known.reserved();
        measuredMillis = nowMillis;
        toldMillis = nowMillis;
        heardMinute = Math.floorDiv(nowMillis, MINUTE_MILLIS) - PoolLoad.MINUTES - 1;
    }

    ScalingPlan plan() {
        return plan;
    }

    /** What another one can go on with. */
    RecommenderState state() {
        return recommender.state();
    }

    /** Hears what replicas use, and who of them has died of it. */
    void measured(UsageReading reading, List<RecommenderInput.Kill> kills, long nowMillis) {
        measuredMillis = nowMillis;
        String next = reading.problems().isEmpty() ? null : reading.problems().getFirst();
        // Another time in the same words is no news.
        boolean isSame = next != null && doubt != null && withoutDigits(next).equals(withoutDigits(doubt));
        doubt = isSame ? doubt : next;
        reading.samples().forEach(sample -> recommender.step(sample, nowMillis));
        kills.forEach(kill -> take(recommender.step(kill, nowMillis).orElse(null)));
    }

    private static String withoutDigits(String text) {
        return text.replaceAll("[0-9]+", "");
    }

    /** A person wants a size, or nobody does any more. */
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

    /** The greatest load of late, by resource. */
    Map<ScalingResource, Double> peaks(long nowMillis) {
        return recommender.peaks(nowMillis);
    }

    /** What one replica can do. */
    double unit(ScalingResource resource) {
        return plan.target().unit().getOrDefault(resource, 1.0);
    }

    /** @param load that it may have to bear when another site is lost, in replicas that are full */
    void reserve(double load, long nowMillis) {
        double next = FailoverReserve.floor(load, reserved);
        if (next != reserved) {
            reserved = next;
            recommender.step(new RecommenderInput.Reserved(next), nowMillis);
        }
    }

    /**
     * Hears what clients want. Only when this is known of all targets anybody knows how much is to be kept at each.
     *
     * @param uses of the nodes that tell
     * @param nodes that are there, of the target's site
     */
    void hear(ScalingDecision order, Map<String, NodeLoad> uses, Set<String> nodes, long nowMillis) {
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
     * Says what follows from what was heard.
     *
     * @param restMillis by how much nodes may be wrong about when they were last used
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
            // Nobody is there to be stopped: so many will start when the pool wakes.
            resized((int) Math.round(latest.size()), nowMillis);
        }
        // Nobody wakes a pool because its site is drained, and none falls asleep then.
        return plan.config().maySleep() && (plan.held() == null || order.size() == 0)
                ? asleepOrNot(order, heard.pool(), heard.allTell(), restMillis, nowMillis)
                : recommended(order, nowMillis);
    }

    private void resized(int size, long nowMillis) {
        if (latest != null && latest.before() != size) {
            latest = null;
        }
        recommender.step(new RecommenderInput.Resized(size), nowMillis);
    }

    private void take(@Nullable Recommendation next) {
        latest = next == null ? latest : next;
    }

    /** Only whole minutes, of which all nodes tell: a part of the load would look like little of it. */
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
                return; // somebody may tell a little later
            }
            heardMinute = minute;
        }
    }

    /** Refusals, and more requests in progress than replicas can bear, ask for more at once. */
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
        int known = unknown == null || wish != null ? wanted : Math.max(wanted, order.size());
        int within = Math.clamp(known, plan.leastAwake(), plan.config().most());
        String why = last == null ? "required by the configured bounds" : last.why();
        return wish == null
                ? new RequiredSize(within, why, unknown, plan.held())
                : new RequiredSize(
                        within, why + "; set by " + wish.by() + " until " + wish.until(), unknown, /* held= */ null);
    }

    /** Why nobody can be sure of the load; null if everything is known. */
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

    /** How many there are to be after sleeping. */
    private int awake() {
        return (int) Math.round(recommender.state().size());
    }
}
