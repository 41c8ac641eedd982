package io.headgate.cli.dnssec;

import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.TextTable;
import java.util.List;
import java.util.Map;

/** Formats the rows of signed zones for a terminal. Stateless. */
public final class SignedZoneText {
    private static final Map<String, String> ALGORITHMS = Map.of(
            "8", "RSASHA256", "10", "RSASHA512", "13", "ECDSAP256SHA256", "14", "ECDSAP384SHA384", "15", "ED25519");

    private SignedZoneText() {}

    /** Returns a table, followed by each zone's warnings and next step. */
    public static String table(List<RowCells> rows) {
        var text = new StringBuilder(TextTable.of(rows).render());
        for (RowCells row : rows) {
            String zone = row.text("zone");
            row.texts("warnings").forEach(warning -> text.append("WARNING: " + zone + ": " + warning + "\n"));
            if (row.has("nextStep")) {
                text.append(zone + ": " + row.text("nextStep") + "\n");
            }
        }
        return text.toString();
    }

    static String details(RowCells row) {
        var text = new StringBuilder(row.text("zone") + ": " + row.text("state") + "\n" + row.text("summary") + "\n");
        row.texts("blockers").forEach(blocker -> text.append("  " + blocker + "\n"));
        row.texts("warnings").forEach(warning -> text.append("WARNING: " + warning + "\n"));
        text.append('\n');
        row.texts("keys").forEach(key -> field(text, "key", key));
        row.texts("parentDs").forEach(ds -> field(text, "parent's DS", ds));
        for (String time : List.of("checked", "until")) {
            if (row.has(time)) {
                field(
                        text,
                        time.equals("until") ? "next change" : time,
                        row.time(time).toString());
            }
        }
        row.texts("ds").forEach(ds -> ds(text, row.text("zone"), ds));
        row.texts("dnskeys").forEach(key -> dnskey(text, row.text("zone"), key));
        String otherwise = row.has("checked") ? "none." : "not known yet; see headgate dnssec status.";
        return text + "\nNext step: " + (row.has("nextStep") ? row.text("nextStep") : otherwise) + "\n";
    }

    private static void ds(StringBuilder text, String zone, String data) {
        String[] parts = data.split(" ", 4);
        text.append("\n" + zone + ". IN DS " + data + "\n");
        field(text, "  key tag", parts[0]);
        field(text, "  algorithm", algorithm(parts[1]));
        field(text, "  digest type", parts[2].equals("2") ? "2 (SHA-256)" : parts[2]);
        field(text, "  digest", parts[3]);
    }

    private static void dnskey(StringBuilder text, String zone, String data) {
        String[] parts = data.split(" ", 4);
        text.append("\n" + zone + ". IN DNSKEY " + data + "\n");
        field(text, "  flags", parts[0]);
        field(text, "  protocol", parts[1]);
        field(text, "  algorithm", algorithm(parts[2]));
        field(text, "  public key", parts[3]);
    }

    private static String algorithm(String code) {
        return ALGORITHMS.containsKey(code) ? code + " (" + ALGORITHMS.get(code) + ")" : code;
    }

    private static void field(StringBuilder text, String name, String value) {
        text.append("%-15s%s\n".formatted(name + ":", value));
    }
}
