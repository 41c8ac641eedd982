package io.headgate.ratelimit;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.percent;
import static io.headgate.telemetry.StatusColumn.rows;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.fleet.quota.GlobalLimit;
import io.headgate.telemetry.Relation;
import java.util.List;

/** The status that operators see of this node's share of one global rate limit. */
record LimitShareRow(String limit, double partPercent, long negotiated, List<Key> keys) {
    private static final int MOST_KEYS = 20;

    /** A key of which clients of this node want more than its part; both are parts of the key's rate. */
    record Key(String key, double hasPercent, double wantsPercent) {
        private static final Relation<Key> RELATION = Relation.<Key>of("shareKey")
                .with(
                        text("key", "Whose requests they are, or its number if nobody knows.", Key::key, shown("KEY")),
                        percent("hasPercent", "What this node has of the key's rate.", Key::hasPercent, shown("HAS")),
                        percent(
                                "wantsPercent",
                                "What clients of this node want of it.",
                                Key::wantsPercent,
                                shown("WANTS")));
    }

    static final Relation<LimitShareRow> RELATION = Relation.<LimitShareRow>of("share")
            .labelled("limit", LimitShareRow::limit)
            .with(
                    percent(
                            "partPercent",
                            "What this node has of the rate of each key that is not negotiated.",
                            LimitShareRow::partPercent,
                            gauge("headgate_limit_share_ratio")
                                    .saying("The part that this node has of the rate of each key that is not"
                                            + " negotiated; of limits that all nodes keep together,"
                                            + " as the next two.")),
                    percent(
                            "mostWantedPercent",
                            "What clients of this node want of the key of which they want the most.",
                            row -> row.keys.stream()
                                    .mapToDouble(Key::wantsPercent)
                                    .max()
                                    .orElse(0),
                            gauge("headgate_limit_share_most_wanted_ratio")
                                    .saying("What clients of this node want of the key of which they want the most, as"
                                            + " a part of its rate; 0 if the node's parts are enough.")),
                    count(
                            "negotiated",
                            "Keys of which some node wants more than its part, so that they are divided by themselves.",
                            LimitShareRow::negotiated,
                            gauge("headgate_limit_share_negotiated_keys")),
                    rows(
                            "keys",
                            "The keys of which clients of this node want the most.",
                            Key.RELATION,
                            LimitShareRow::keys));

    static LimitShareRow of(String name, GlobalLimit limit, TopRejectedKeys top, long nowNanos) {
        return new LimitShareRow(
                name,
                100 * limit.part(nowNanos),
                limit.negotiated(),
                limit.parts(nowNanos).stream()
                        .limit(MOST_KEYS)
                        .map(part -> new Key(top.text(part.key()), 100 * part.has(), 100 * part.wants()))
                        .toList());
    }
}
