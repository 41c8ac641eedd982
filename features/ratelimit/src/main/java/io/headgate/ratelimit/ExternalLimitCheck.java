package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks a request that another proxy is handling against this node's rate limits. The caller supplies the values of
 * each limit's key. Used for one rate limit request; confined to one thread.
 *
 * <pre>{@code
 * ExternalLimitCheck inquiry = limits.inquire(nowNanos);
 * inquiry.about("per-client", List.of("192.0.2.7"), ExternalLimitCheck.CountingMode.ALL_OR_NOTHING, 1);
 * if (!inquiry.passes()) {
 *     return refuse(inquiry.standings());
 * }
 * }</pre>
 *
 * <p>It is counted where requests to this node are: a client has one quota, whichever proxy it comes to.
 */
public final class ExternalLimitCheck {
    /** How hits are counted. */
    public enum CountingMode {
        /** They are returned to the bucket. */
        REFUND,
        /**
         * They are the cost of a request. After a check of the same key they have been used already, and are taken in
         * any case: the bucket owes what it lacks, up to what it refills in the quota's period. Without such a check
         * they are {@link #ALL_OR_NOTHING}.
         */
        COST,
        /** Nothing is taken. */
        LOOK,
        /** They are taken if every limit lets all of this pass; otherwise nothing is. */
        ALL_OR_NOTHING
    }

    /** The time in a quota that is in no configuration. */
    public enum Period {
        SECOND(1),
        MINUTE(60),
        HOUR(3_600),
        DAY(86_400),
        WEEK(7 * 86_400),
        MONTH(30 * 86_400),
        YEAR(365 * 86_400);

        private final int seconds;

        Period(int seconds) {
            this.seconds = seconds;
        }

        int seconds() {
            return seconds;
        }
    }

    /** One of the things that are asked. */
    private sealed interface Part {
        /** What is known without a look. */
        record Known(LimitKeyStatus standing) implements Part {}

        record Looked(KeyCheck key) implements Part {}
    }

    private final Map<String, RunningRateLimit> limits;
    private final CallerQuotas given;
    private final PendingCostChecks checks;
    private final WorkerLimitContext desk;
    private final long nowNanos;
    private final List<Part> parts = new ArrayList<>();

    /** The keys whose cost may be reported later. */
    private final List<Long> checked = new ArrayList<>();

    ExternalLimitCheck(
            Map<String, RunningRateLimit> limits,
            CallerQuotas given,
            PendingCostChecks checks,
            WorkerLimitContext desk,
            long nowNanos) {
        this.limits = limits;
        this.given = given;
        this.checks = checks;
        this.desk = desk;
        this.nowNanos = nowNanos;
    }

    /**
     * Asks about a limit of the configuration. One that is not there any more, or has another key meanwhile, lets
     * everything pass.
     *
     * @param values as many as {@link RateLimitConfig#keyValues} says
     * @param hits {@code 1..}; without a meaning for {@link CountingMode#LOOK}
     */
    public void about(String limit, List<String> values, CountingMode way, long hits) {
        RunningRateLimit running = limits.get(limit);
        CompiledRateLimit plan = running == null ? null : running.plan();
        if (running == null
                || plan == null
                || plan.config().keyValues() != values.size()
                || !plan.counts(values, begun(desk.sink(plan)))) {
            aboutNothing();
            return;
        }
        long key = desk.sink(plan).hash().end();
        RejectionResponses told = plan.refusals(key);
        if (plan.sharesOverrides()) {
            // Limits that all nodes keep together count a key by another number than the one its quota is found by.
            plan.counts(values, begun(desk.sink()));
            told = plan.refusals(desk.sink().hash().end());
        }
        var named = new KeyCheck.Named(running, plan, told, values, desk.manualBans());
        long banNanos = way == CountingMode.REFUND ? 0 : desk.manualBans().leftNanos(plan, values, nowNanos);
        if (banNanos > 0) {
            parts.add(new Part.Known(named.rejectBanned(key, banNanos)));
            return;
        }
        if (!told.quota().isMetered()) {
            parts.add(new Part.Known(named.decideWithoutBucket(key, way, nowNanos)));
            return;
        }
        add(new KeyCheck(
                named,
                plan.quotas().buckets(key),
                key,
                resolve(way, key ^ limit.hashCode()),
                hits,
                /* price= */ 1,
                Duration.ofSeconds(told.quota().periodSeconds())));
    }

    /**
     * Asks about a quota that is in no configuration: so many requests in each period, and as many at once.
     *
     * @param requests {@code 0..}
     * @param values what tells one key from another
     * @param hits as above
     */
    public void about(long requests, Period period, List<String> values, CountingMode way, long hits) {
        if (requests == 0) {
            parts.add(new Part.Known(LimitKeyStatus.FORBIDDEN));
            return;
        }
        LimitKeySink.Hashing by = begun(desk.sink());
        values.forEach(value -> LimitKeyExtractor.written(new KeyPart.All(), value, by));
        long key = by.hash().end();
        add(new KeyCheck(
                /* named= */ null,
                given.buckets(period, nowNanos),
                key,
                resolve(way, key),
                hits,
                CallerQuotas.price(requests, period),
                Duration.ofSeconds(period.seconds())));
    }

    /** Asks about something that no limit is for, so that it has its place among the {@link #standings}. */
    public void aboutNothing() {
        parts.add(new Part.Known(LimitKeyStatus.UNLIMITED));
    }

    private static LimitKeySink.Hashing begun(LimitKeySink.Hashing by) {
        by.hash().begin();
        return by;
    }

    /** Returns how to count hits, given the earlier checks of a key. */
    private CountingMode resolve(CountingMode way, long key) {
        if (way != CountingMode.ALL_OR_NOTHING && !checks.isEnabled()) {
            checks.enable(nowNanos);
        }
        if (way == CountingMode.LOOK || way == CountingMode.ALL_OR_NOTHING) {
            checked.add(key);
        }
        return way == CountingMode.COST && !checks.close(key, nowNanos) ? CountingMode.ALL_OR_NOTHING : way;
    }

    private void add(KeyCheck key) {
        parts.add(new Part.Looked(key));
    }

    /** Counts, and says whether every limit lets it pass. To be called once. */
    public boolean passes() {
        boolean passes = true;
        List<KeyCheck> keys = new ArrayList<>();
        for (Part part : parts) {
            switch (part) {
                case Part.Known(var standing) -> passes &= standing.isWithin();
                case Part.Looked(var key) -> keys.add(key);
            }
        }
        // In the order of the ways: what is taken only if all pass is the last to be asked about.
        for (CountingMode way : CountingMode.values()) {
            for (KeyCheck key : keys) {
                passes = key.way() == way ? key.ask(passes, nowNanos) && passes : passes;
            }
        }
        for (KeyCheck key : keys) {
            key.end(passes, nowNanos);
        }
        if (passes) {
            checked.forEach(key -> checks.open(key, nowNanos));
        }
        return passes;
    }

    /** How each stands, in the order in which they were asked about. To be called after {@link #passes}. */
    public List<LimitKeyStatus> standings() {
        return parts.stream()
                .map(part -> switch (part) {
                    case Part.Known(var standing) -> standing;
                    case Part.Looked(var key) -> key.standing(nowNanos);
                })
                .toList();
    }
}
