package io.headgate.ratelimit;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.part;
import static io.headgate.telemetry.StatusColumn.rows;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.limit.KeyBans;
import io.headgate.ratelimit.share.GlobalLimit;
import io.headgate.telemetry.Relation;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The status and metrics that operators see of one rate limit. */
public final class RateLimitRow {
    private static final int TOP = 20;

    private static final Relation<TopRejectedKeys.Top> TOP_KEY = TopRejectedKeys.Top.relation(
            "topKey",
            "Keyed hash of the key, which headgate limit ban accepts in its place;"
                    + " null until the node has read the store.");

    public static final Relation<RateLimitRow> RELATION = Relation.<RateLimitRow>of("limit")
            .titled("LIMITS")
            .labelled("limit", RateLimitRow::name)
            .with(
                    text("name", "The name of the limit.", RateLimitRow::name, shown("LIMIT")),
                    text(
                            "rate",
                            "The refill rate of each key's token bucket, such as 100/s.",
                            RateLimitRow::rate,
                            shown("RATE")),
                    count("burst", "The size of each key's token bucket.", RateLimitRow::burst, shown("BURST")),
                    text("key", "The request attribute that selects the bucket.", RateLimitRow::key, shown("BY")),
                    flag(
                            "shadow",
                            "Whether the limit is in shadow mode: it counts requests but rejects none.",
                            row -> row.plan.config().isShadow()),
                    count(
                            "admitted",
                            "Requests that were within the limit.",
                            row -> row.limit.admitted(),
                            counter("headgate_limit_admitted_total"),
                            shown("ADMITTED")),
                    count(
                            "refused",
                            "Requests that the limit rejected, or would have rejected in shadow mode.",
                            row -> row.limit.refused(),
                            counter("headgate_limit_refused_total"),
                            shown("REFUSED")),
                    count(
                            "delayed",
                            "Requests that had to wait in the limit's queue.",
                            row -> row.limit.delayed(),
                            counter("headgate_limit_delayed_total"),
                            shown("DELAYED")),
                    count(
                            "keys",
                            "Keys that have used some of their quota.",
                            row -> row.limit.keysInUse(row.nowNanos),
                            gauge("headgate_limit_keys"),
                            shown("KEYS")),
                    count(
                            "crowdedOut",
                            "Requests that shared a quota because more keys were active than the limit can track.",
                            row -> row.limit.crowdedOut(),
                            counter("headgate_limit_crowded_out_total")),
                    count(
                            "banned",
                            "Keys that are currently banned.",
                            row -> row.ofBans(bans -> bans.active(row.nowNanos)),
                            gauge("headgate_limit_banned_keys")),
                    count(
                            "bans",
                            "Bans that this node has imposed.",
                            row -> row.ofBans(KeyBans::imposed),
                            counter("headgate_limit_bans_total")),
                    part(
                            "share",
                            "This node's share of a global limit; null for a per-node limit.",
                            LimitShareRow.RELATION,
                            row -> row.share()),
                    rows("top", "The most frequently rejected keys.", TOP_KEY, row -> row.top()));

    private final RunningRateLimit limit;
    private final CompiledRateLimit plan;
    private final long nowNanos;

    RateLimitRow(RunningRateLimit limit, CompiledRateLimit plan, long nowNanos) {
        this.limit = limit;
        this.plan = plan;
        this.nowNanos = nowNanos;
    }

    private String name() {
        return limit.name();
    }

    private String rate() {
        return plan.config().quota().rate();
    }

    private long burst() {
        return plan.config().quota().burst();
    }

    private String key() {
        return plan.config().key().stream().map(KeyPart::written).collect(Collectors.joining(" "));
    }

    private long ofBans(ToLongFunction<KeyBans> value) {
        KeyBans bans = plan.quotas().bans();
        return bans == null ? 0 : value.applyAsLong(bans);
    }

    private @Nullable LimitShareRow share() {
        GlobalLimit shared = plan.shared();
        return shared == null ? null : LimitShareRow.of(name(), shared, limit.top(), nowNanos);
    }

    private List<TopRejectedKeys.Top> top() {
        return limit.top().first(TOP);
    }
}
