package io.headgate.bench.overload;

import io.headgate.bench.harness.ResultTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the results as tables, notes and CSV. */
final class OverloadReport {
    private static final int LABELS = 2;
    private static final int MAX_WRONG_BODIES_SHOWN = 5;

    private record Column(String title, Function<OverloadResult, Object> value) {}

    private final List<OverloadResult> results;
    private final Set<OverloadSubject> withoutHttp3;

    OverloadReport(List<OverloadResult> results, Set<OverloadSubject> withoutHttp3) {
        this.results = List.copyOf(results);
        this.withoutHttp3 = Set.copyOf(withoutHttp3);
    }

    private static List<Column> serviceColumns() {
        return List.of(
                new Column("killed", each -> each.oomKills() + (each.hasExited() ? " (exited)" : "")),
                new Column("wrong bodies", each -> each.wrongBodies().size()),
                new Column("steady %", each -> each.steady().requests().percent()),
                new Column(
                        "p50 ms",
                        each -> String.format(Locale.ROOT, "%.1f", each.steady().p50Millis())),
                new Column(
                        "p99 ms",
                        each -> String.format(Locale.ROOT, "%.1f", each.steady().p99Millis())),
                new Column("completed", each -> each.crowd().count(TransferOutcome.COMPLETED)),
                new Column("rejected", each -> each.crowd().count(TransferOutcome.REJECTED)),
                new Column("unconnected", each -> each.crowd().count(TransferOutcome.UNCONNECTED)),
                new Column("aborted", each -> each.crowd().count(TransferOutcome.ABORTED)),
                new Column("pace %", each -> each.crowd().pacePercent()),
                new Column("DNS %", each -> each.dns().percent()),
                new Column("ready %", each -> each.ready().percent()));
    }

    private static List<Column> resourceColumns() {
        return List.of(
                new Column("handover", each -> text(each.handover())),
                new Column("peak anonymous MiB", each -> each.peak().anonymousBytes() >> 20),
                new Column("peak sockets MiB", each -> scaled(each.peak().socketBytes(), 1 << 20)),
                idleColumn("descriptors", idle -> idle.descriptors().otherCount()),
                idleColumn("to the backend", idle -> idle.descriptors().backend()),
                idleColumn("reserved KiB", idle -> scaled(idle.metrics().reservedBytes(), 1 << 10)));
    }

    private static Column idleColumn(String title, Function<OverloadResult.IdleState, Object> value) {
        return new Column(title, each -> value.apply(each.before()) + " -> " + value.apply(each.after()));
    }

    static String text(OverloadResult.Handover handover) {
        return handover == OverloadResult.Handover.NONE ? "-" : handover.name().toLowerCase(Locale.ROOT);
    }

    static String scaled(OptionalLong bytes, int unit) {
        return bytes.isPresent() ? Long.toString(bytes.getAsLong() / unit) : "?";
    }

    List<ResultTable> tables() {
        return List.of(table(serviceColumns()), table(resourceColumns()));
    }

    List<String> csv() {
        ResultTable all = table(Stream.concat(serviceColumns().stream(), resourceColumns().stream())
                .toList());
        return Stream.concat(Stream.of(all.header()), all.rows().stream())
                .map(cells -> String.join(",", cells))
                .toList();
    }

    private ResultTable table(List<Column> measured) {
        var columns = new ArrayList<Column>();
        columns.add(new Column(
                "subject",
                each -> each.subject().name() + (withoutHttp3.contains(each.subject()) ? " (no HTTP/3)" : "")));
        columns.add(new Column("MiB", OverloadResult::mebibytes));
        columns.addAll(measured);
        return new ResultTable(
                LABELS,
                columns.stream().map(Column::title).toList(),
                results.stream()
                        .map(result -> columns.stream()
                                .map(column -> column.value().apply(result).toString())
                                .toList())
                        .toList());
    }

    /** Returns a line for each run that missed a condition. */
    List<String> misses() {
        return results.stream()
                .filter(result -> !result.misses().isEmpty())
                .map(result -> title(result) + " " + String.join("; ", result.misses()))
                .toList();
    }

    static String title(OverloadResult result) {
        return result.subject().name() + " in " + result.mebibytes() + " MiB";
    }

    /** Returns the causes behind the numbers of one run. */
    static List<String> details(OverloadResult result) {
        var lines = new ArrayList<String>();
        CrowdTally crowd = result.crowd();
        result.wrongBodies().stream().limit(MAX_WRONG_BODIES_SHOWN).forEach(text -> lines.add("wrong body: " + text));
        result.steady().requests().describeFailures().forEach(text -> lines.add("steady failure: " + text));
        result.dns().describeFailures().forEach(text -> lines.add("DNS failure: " + text));
        result.ready().describeFailures().forEach(text -> lines.add("/ready failure: " + text));
        for (TransferOutcome outcome :
                List.of(TransferOutcome.COMPLETED, TransferOutcome.REJECTED, TransferOutcome.ABORTED)) {
            addCounts(
                    lines,
                    outcome + " by kind",
                    crowd.countsBy(outcome, key -> key.kind().toString()));
        }
        for (TransferOutcome outcome : List.of(
                TransferOutcome.COMPLETED,
                TransferOutcome.REJECTED,
                TransferOutcome.UNCONNECTED,
                TransferOutcome.ABORTED)) {
            addCounts(
                    lines,
                    outcome.toString(),
                    crowd.countsBy(outcome, key -> (key.protocol() + " " + key.cause()).strip()));
        }
        addCounts(
                lines,
                "more descriptors than before",
                growth(result, idle -> idle.descriptors().others()));
        addCounts(
                lines,
                "more reserved bytes than before",
                growth(result, idle -> idle.metrics().reservations()));
        return lines;
    }

    private static Map<String, Long> growth(
            OverloadResult result, Function<OverloadResult.IdleState, Map<String, ? extends Number>> counts) {
        var growth = new TreeMap<String, Long>();
        counts.apply(result.after()).forEach((name, count) -> growth.put(name, count.longValue()));
        counts.apply(result.before()).forEach((name, count) -> growth.merge(name, -count.longValue(), Long::sum));
        growth.values().removeIf(difference -> difference <= 0);
        return growth;
    }

    private static void addCounts(List<String> lines, String title, Map<String, Long> counts) {
        if (!counts.isEmpty()) {
            lines.add(title + ": "
                    + counts.entrySet().stream()
                            .map(each -> each.getKey() + ": " + each.getValue())
                            .collect(Collectors.joining(", ")));
        }
    }
}
