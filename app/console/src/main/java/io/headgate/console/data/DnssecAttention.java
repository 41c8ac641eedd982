package io.headgate.console.data;

import java.util.ArrayList;
import java.util.List;

/** Finds the signed zones that have a warning, or wait for an operator. Stateless. */
final class DnssecAttention {
    private DnssecAttention() {}

    /** Takes the rows of the table {@code signed_zones}. */
    static List<AttentionItem> of(List<DataRow> rows) {
        List<AttentionItem> items = new ArrayList<>();
        for (RowGroup group : RowGroup.of(rows, "zone", "state")) {
            DataRow zone = group.first();
            String name = zone.text("zone");
            String warnings = String.join(" ", zone.texts("warnings"));
            if (zone.text("state").equals("unavailable")) {
                items.add(item(StatusLevel.BAD, "Zone " + name + " cannot be signed on " + group.nodes(), warnings));
            } else if (zone.flag("is_bogus")) {
                items.add(item(StatusLevel.BAD, "Validating resolvers reject zone " + name, warnings));
            } else if (!warnings.isEmpty()) {
                items.add(item(StatusLevel.WARNING, "DNSSEC of zone " + name + " has a problem", warnings));
            } else if (zone.has("next_step")) {
                items.add(item(
                        StatusLevel.WARNING, "DNSSEC of zone " + name + " needs a change", zone.text("next_step")));
            }
        }
        return items;
    }

    private static AttentionItem item(StatusLevel level, String title, String detail) {
        return new AttentionItem(level, title, detail, Href.to("overview"), RunbookSection.DNSSEC);
    }
}
