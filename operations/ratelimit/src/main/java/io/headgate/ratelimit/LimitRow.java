package io.headgate.ratelimit;

import static io.headgate.telemetry.Appearance.counter;
import static io.headgate.telemetry.Appearance.gauge;
import static io.headgate.telemetry.Appearance.shown;
import static io.headgate.telemetry.Column.count;
import static io.headgate.telemetry.Column.flag;
import static io.headgate.telemetry.Column.part;
import static io.headgate.telemetry.Column.rows;
import static io.headgate.telemetry.Column.text;

import io.headgate.configuration.model.LimitConfig.KeyPart;
import io.headgate.fleet.quota.ShareLimit;
import io.headgate.limit.Bans;
import io.headgate.telemetry.Relation;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A limit, as operators see it at one moment. */
public final class LimitRow {
    private static final int TOP = 20;

    private static final Relation<TopKeys.Top> TOP_KEY = Relation.<TopKeys.Top>of("topKey")
            .with(
                    text(
                            "key",
                            "Whose requests they are. Of headers and cookies only the beginning is shown.",
                            TopKeys.Top::key,
                            shown("KEY")),
                    count("refused", "How many were refused, at most.", TopKeys.Top::refused, shown("REFUSED")));

    public static final Relation<LimitRow> RELATION = Relation.<LimitRow>of("limit")
            .labelled("limit", LimitRow::name)
            .with(
                    text("name", "The name of the limit.", LimitRow::name, shown("LIMIT")),
                    text("rate", "How many requests each key may send, such as 100/s.", LimitRow::rate, shown("RATE")),
                    count("burst", "How many it may send at once.", LimitRow::burst, shown("BURST")),
                    text("key", "What is limited by itself.", LimitRow::key, shown("BY")),
                    flag(
                            "shadow",
                            "Whether requests are counted and nobody is refused.",
                            row -> row.plan.config().isShadow()),
                    count(
                            "admitted",
                            "Requests that were within the limit.",
                            row -> row.limit.admitted(),
                            counter("headgate_limit_admitted_total"),
                            shown("ADMITTED")),
                    count(
                            "refused",
                            "Requests over the limit; of a shadow, those that it would refuse.",
                            row -> row.limit.refused(),
                            counter("headgate_limit_refused_total"),
                            shown("REFUSED")),
                    count(
                            "delayed",
                            "Requests that had to wait for their turn.",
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
                            "Requests that had to share a quota, because more keys were in use than the limit tells"
                                    + " apart.",
                            row -> row.limit.crowdedOut(),
                            counter("headgate_limit_crowded_out_total")),
                    count(
                            "banned",
                            "Keys that are banned now.",
                            row -> row.ofBans(bans -> bans.active(row.nowNanos)),
                            gauge("headgate_limit_banned_keys")),
                    count(
                            "bans",
                            "Bans that this node has imposed.",
                            row -> row.ofBans(Bans::imposed),
                            counter("headgate_limit_bans_total")),
                    part(
                            "share",
                            "This node's part, if all nodes keep the limit together; null: it keeps it alone.",
                            ShareRow.RELATION,
                            row -> row.share()),
                    rows("top", "The keys that are refused most often.", TOP_KEY, row -> row.top()));

    private final RunningLimit limit;
    private final Plan plan;
    private final long nowNanos;

    LimitRow(RunningLimit limit, Plan plan, long nowNanos) {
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

    private long ofBans(ToLongFunction<Bans> value) {
        Bans bans = plan.quotas().bans();
        return bans == null ? 0 : value.applyAsLong(bans);
    }

    private @Nullable ShareRow share() {
        ShareLimit shared = plan.shared();
        return shared == null ? null : ShareRow.of(name(), shared, limit.top(), nowNanos);
    }

    private List<TopKeys.Top> top() {
        return limit.top().first(TOP);
    }
}
