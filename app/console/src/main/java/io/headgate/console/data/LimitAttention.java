package io.headgate.console.data;

import io.headgate.systables.TrafficKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the keys that a rate limit or a quota is rejecting now, and the full concurrency limits. Stateless. */
final class LimitAttention {
    /** Fewer recent rejections are a burst, which is what a limit is for. */
    private static final int MIN_REJECTIONS = 10;

    private static final double WARNING_PERCENT = 1;
    private static final double CRITICAL_PERCENT = 50;

    private LimitAttention() {}

    static List<AttentionItem> of(FleetRows rows, RecentErrors errors) {
        boolean isScan = RejectionSample.of(errors.lastMinute().stream()
                        .filter(row -> row.count("status") == 429)
                        .toList())
                .isScan();
        return Stream.concat(
                        of(rows.rows("limits"), LimitedKey.of(rows.rows("top_keys")), "rate", isScan).stream(),
                        of(rows.rows("quotas"), LimitedKey.of(rows.rows("top_quota_keys")), "quota", isScan).stream())
                .toList();
    }

    /**
     * Returns at most one item for each limit.
     *
     * @param kind the column with the limit's size: {@code rate} or {@code quota}
     * @param isScan whether scanners have caused most of the recent rejections, which excuses anonymous keys
     */
    static List<AttentionItem> of(List<DataRow> limits, List<LimitedKey> keys, String kind, boolean isScan) {
        Map<String, List<LimitedKey>> byLimit = keys.stream()
                .filter(key -> key.recent() >= MIN_REJECTIONS)
                .collect(Collectors.groupingBy(LimitedKey::limit));
        List<AttentionItem> items = new ArrayList<>();
        for (RowGroup limit : byLimit.isEmpty() ? List.<RowGroup>of() : RowGroup.of(limits, "name")) {
            List<LimitedKey> limited = byLimit.getOrDefault(limit.text("name"), List.of()).stream()
                    .filter(key -> !isScan
                            || !(limit.text("key").equals("client")
                                    || key.text().equals("without a key")))
                    .toList();
            if (!limited.isEmpty() && !limit.first().flag("shadow")) {
                items.add(item(limit, limited, kind));
            }
        }
        return items;
    }

    /** Returns an item for each concurrency limit that rejects a share of its requests. */
    static List<AttentionItem> ofConcurrency(List<DataRow> limits, CurrentTraffic traffic, Predicate<String> isPerKey) {
        List<AttentionItem> items = new ArrayList<>();
        for (RowGroup limit : RowGroup.of(limits, "name")) {
            String name = limit.text("name");
            TrafficRates rates = traffic.limit(name);
            double percent = rates.rejectedPercent();
            if (limit.first().flag("shadow")
                    || !(percent >= WARNING_PERCENT)
                    || Math.round(rates.requests() * percent / 100) < MIN_REJECTIONS) {
                continue;
            }
            var full = new RowGroup(limit.rows().stream()
                    .filter(row ->
                            traffic.on(row.text("node"), TrafficKey.limit(name)).rejectedPercent() > 0)
                    .toList());
            boolean hasKeys = isPerKey.test(name);
            items.add(new AttentionItem(
                            percent >= CRITICAL_PERCENT && !hasKeys ? StatusLevel.BAD : StatusLevel.WARNING,
                            "Concurrency limit " + name + " rejects requests",
                            "It rejects " + Math.round(percent) + "% of them, and allows "
                                    + Math.round(full.max("concurrency")) + " in flight" + (hasKeys ? " per key" : "")
                                    + " on " + full.nodes(),
                            Href.to("limit", name),
                            RunbookSection.CONCURRENCY_LIMIT)
                    .explaining(CauseKeys.limit(name)));
        }
        return items;
    }

    private static AttentionItem item(RowGroup limit, List<LimitedKey> limited, String kind) {
        LimitedKey first = limited.getFirst();
        String name = (kind.equals("rate") ? "Rate limit " : "Quota ") + limit.text("name");
        String who = switch (first.text()) {
            case "all" -> "requests";
            case "without a key" -> "requests without a key";
            default -> "key " + first.text();
        };
        return new AttentionItem(
                StatusLevel.WARNING,
                name + " rejects " + who + (limited.size() == 1 ? "" : " and " + (limited.size() - 1) + " more"),
                "At least " + first.recent() + " requests"
                        + (first.fingerprint().isEmpty() ? "" : " of " + first.fingerprint())
                        + " in the last minute. The default " + kind + " is " + limit.text(kind) + ", by "
                        + limit.text("key"),
                Href.to("limit", limit.text("name")),
                RunbookSection.LIMITED_KEY);
    }
}
