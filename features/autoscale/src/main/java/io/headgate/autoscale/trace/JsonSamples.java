package io.headgate.autoscale.trace;

import io.headgate.autoscale.trace.JsonTraceParser.Response;
import io.headgate.autoscale.trace.JsonTraceParser.Series;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The series of a JSON trace, as named services. Unless the user has chosen labels, a service is named by CloudWatch's
 * {@code Label} if that is unique, or else by the labels in which the series differ, or else by all labels.
 */
final class JsonSamples implements SampleSource {
    private final String traceName;
    private final @Nullable ZoneId zone;
    private final Response response;
    private final List<Series> series;
    private final List<String> namingLabels;

    /** @param traceName names the service if no label does */
    JsonSamples(Path path, String traceName, TraceHints hints) throws IOException {
        this.traceName = traceName;
        response = JsonTraceParser.parse(path, hints);
        zone = hints.zone();
        var start = new TracePlace(path.toString(), 1, 1);
        if (!hints.timeColumns().isEmpty()) {
            throw start.error("--time-column does not apply to JSON");
        }
        series = chosenStatistics(start, hints.valueColumns());
        var labels = new TreeSet<String>();
        series.forEach(each -> labels.addAll(each.labels().keySet()));
        check(start, "--service-column", hints.namingColumns(), labels);
        namingLabels = hints.serviceColumns().isEmpty() ? distinguishing(labels) : hints.namingColumns();
    }

    private List<Series> chosenStatistics(TracePlace start, List<String> chosen) throws TraceException {
        var found = new TreeSet<String>();
        var result = new ArrayList<Series>();
        for (Series each : response.series()) {
            String statistic = each.labels().get(JsonTraceParser.STATISTIC);
            if (statistic != null) {
                found.add(statistic);
            }
            if (chosen.isEmpty() || (statistic != null && chosen.contains(statistic))) {
                result.add(each);
            }
        }
        check(start, "--value-column", chosen, found);
        if (result.isEmpty()) {
            throw start.error("the response has no values");
        }
        return result;
    }

    private static void check(TracePlace start, String option, List<String> chosen, Set<String> found)
            throws TraceException {
        for (String choice : chosen) {
            if (!found.contains(choice)) {
                throw start.error(option + " " + choice + ": not in this file"
                        + (found.isEmpty() ? "" : " (expected: " + TraceExcerpts.quotedList(found) + ")"));
            }
        }
    }

    private List<String> distinguishing(Set<String> labels) {
        if (labels.contains("Label") && variety("Label") == series.size()) {
            return List.of("Label");
        }
        List<String> differing =
                labels.stream().filter(label -> variety(label) > 1).toList();
        return differing.isEmpty()
                ? labels.stream()
                        .filter(label -> !label.equals("__name__") && !label.equals(JsonTraceParser.STATISTIC))
                        .toList()
                : differing;
    }

    private long variety(String label) {
        return series.stream()
                .map(each -> each.labels().getOrDefault(label, ""))
                .distinct()
                .count();
    }

    @Override
    public Optional<TracePlace> read(RowSink.Factory sinks) {
        Map<String, RowSink> byName = new HashMap<>();
        for (Series each : series) {
            RowSink sink = byName.computeIfAbsent(name(each), name -> sinks.open(List.of(name)));
            if (!each.rows().replaySorted(sink)) {
                return Optional.of(each.place());
            }
        }
        return Optional.empty();
    }

    private String name(Series each) {
        String name = namingLabels.stream()
                .map(label -> each.labels().getOrDefault(label, ""))
                .collect(Collectors.joining("/"));
        return name.isEmpty() ? traceName : name;
    }

    @Override
    public List<String> units() {
        return List.of(response.unit());
    }

    @Override
    public boolean hasLocalTimes() {
        return response.hasLocalTimes();
    }

    @Override
    public String describe() {
        return "JSON of " + response.kind()
                + (!hasLocalTimes() ? "" : " with compact dates" + (zone == null ? ", taken as UTC" : ", in " + zone))
                + (namingLabels.isEmpty() ? "" : "; service names: " + TraceExcerpts.quotedList(namingLabels));
    }

    @Override
    public List<String> warnings() {
        return response.warnings();
    }
}
