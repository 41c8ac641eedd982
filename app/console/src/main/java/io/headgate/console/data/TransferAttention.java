package io.headgate.console.data;

import java.util.ArrayList;
import java.util.List;

/** Finds the zones whose transfers are out of date, and the secondaries that lag. Stateless. */
final class TransferAttention {
    /** Every change makes the secondaries lag for a moment. */
    private static final long TOLERATED_LAG_SECONDS = 30;

    private TransferAttention() {}

    static List<AttentionItem> of(List<DataRow> transfers, List<DataRow> secondaries) {
        List<AttentionItem> items = new ArrayList<>();
        List<DataRow> outdated =
                transfers.stream().filter(row -> row.has("problem")).toList();
        for (RowGroup zone : RowGroup.of(outdated, "zone")) {
            items.add(item("Transfers of " + zone.text("zone") + " are out of date on " + zone.nodes(), zone));
        }
        List<DataRow> lagging = secondaries.stream()
                .filter(row -> row.has("lag_seconds") && row.count("lag_seconds") >= TOLERATED_LAG_SECONDS)
                .toList();
        for (RowGroup server : RowGroup.of(lagging, "zone", "secondary")) {
            items.add(
                    item("The secondary " + server.text("secondary") + " of " + server.text("zone") + " lags", server));
        }
        return items;
    }

    private static AttentionItem item(String title, RowGroup rows) {
        return new AttentionItem(
                StatusLevel.WARNING,
                title,
                rows.anyText("problem"),
                Href.to("events").with("q", "transfer"),
                RunbookSection.SECONDARY);
    }
}
