package io.headgate.console.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the keys that a rate limit or a quota is rejecting now. Stateless. */
final class LimitAttention {
    /** Fewer recent rejections are a burst, which is what a limit is for. */
    private static final int MIN_REJECTIONS = 10;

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
