package io.headgate.cli.dns;

import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.dns.migration.ComparisonResult;
import io.headgate.dns.migration.ComparisonResult.Finding;
import io.headgate.dns.migration.TransferredZone;
import io.headgate.telemetry.TextTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Renders the comparison of a zone with its old server. Stateless. */
final class ZoneComparisonText {
    /** JSON has all findings, and their full text. */
    private static final int MAX_ROWS = 50;

    private static final int MAX_CELL = 56;
    private static final int MAX_NAMES = 5;

    private ZoneComparisonText() {}

    /** Returns the verdict and a table of the findings. */
    static String render(ComparisonResult result, String server) {
        long steered = result.count(ComparisonResult.STEERED);
        long different = result.findings().size() - steered;
        String verdict = different > 0
                ? different + (different == 1 ? " differs" : " differ")
                : steered > 0 ? "all are the same, except for steered hosts" : "all are the same";
        String summary = result.complete()
                ? "Compared %s answers for %s names with %s: %s.\n"
                        .formatted(result.queries(), result.names(), server, verdict)
                : "Stopped comparing with %s after %s answers, of which %s.\n"
                        .formatted(server, result.queries(), verdict);
        return result.findings().isEmpty() ? summary : summary + "\n" + table(result.findings());
    }

    private static String table(List<Finding> findings) {
        var table = new TextTable(text("NAME"), text("TYPE"), text("RESULT"), text("OLD SERVER"), text("HEADGATE"));
        findings.stream()
                .sorted(Comparator.comparing(finding -> finding.result().equals(ComparisonResult.STEERED)))
                .limit(MAX_ROWS)
                .forEach(finding -> {
                    String first = cell(finding.old().getFirst());
                    table.row(finding.name(), finding.type(), finding.result(), first, cell(finding.headgate()));
                    finding.old().stream().skip(1).forEach(other -> table.row("", "", "or", cell(other), ""));
                });
        int more = findings.size() - MAX_ROWS;
        return table.render() + (more > 0 ? "and " + more + " more (use -o json to list all)\n" : "");
    }

    private static String cell(String text) {
        return text.length() <= MAX_CELL ? text : text.substring(0, MAX_CELL - 3) + "...";
    }

    /** Returns what the user should know besides the findings. */
    static List<String> warnings(ComparisonResult result, @Nullable TransferredZone transferred) {
        List<String> warnings = new ArrayList<>();
        if (transferred != null && transferred.serial() != result.serial()) {
            warnings.add("the zone changed at the old server after the transfer, from serial " + transferred.serial()
                    + " to " + result.serial() + ". Stop changing it there, and run the command again.");
        }
        if (!result.childZones().isEmpty()) {
            warnings.add("the old server also serves " + names(result.childZones())
                    + ". Import each child zone, or keep its name servers running.");
        }
        if (!result.scopedNames().isEmpty()) {
            warnings.add("the old server may answer by location for " + names(result.scopedNames())
                    + ": it returns an ECS scope, although the sampled answers are the same.");
        }
        return warnings;
    }

    static String names(List<String> names) {
        int more = names.size() - MAX_NAMES;
        return String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)))
                + (more > 0 ? " and " + more + " more" : "");
    }

    /** Returns the warning for a zone that the old server signs, and Headgate does not yet. */
    static String signedWarning(String zone) {
        return zone + " is signed with DNSSEC. Do not switch the delegation yet: validating resolvers would reject"
                + " Headgate's answers. First run headgate dnssec import with its keys, and set dnssec: true.";
    }
}
