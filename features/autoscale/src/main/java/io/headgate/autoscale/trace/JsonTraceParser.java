package io.headgate.autoscale.trace;

import io.headgate.autoscale.trace.TraceHints.TimeFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.json.JsonMapper;

/**
 * Parses the saved response of a Prometheus range query, or of CloudWatch's {@code get-metric-statistics} or {@code
 * get-metric-data}. The series are kept in memory, because their names depend on the labels of all of them. {@code
 * PrometheusMatrix} does not fit here: it rounds times to the minutes that Headgate's own queries ask for.
 *
 * <p>Confined to its owner. Each parsing method starts at the first token of a value and ends at its last.
 */
final class JsonTraceParser {
    /** A CSV heading may start with a brace too, as in <code>{job="api"}</code>, but not with a quoted key. */
    private static final Pattern JSON = Pattern.compile("\\s*(\\{\\s*[\"}]|\\[\\s*[\\[\\]{])");

    private static final Set<String> STATISTICS = Set.of("Average", "Maximum", "Minimum", "Sum", "SampleCount");

    private static final int MOST_WARNINGS = 5;

    /** The label of the series from {@code get-metric-statistics}. */
    static final String STATISTIC = "Statistic";

    /** A time series and where it starts. */
    record Series(Map<String, String> labels, SampleRows rows, TracePlace place) {}

    /**
     * The content of a file.
     *
     * @param kind the API that it is from
     * @param unit empty if it has none
     */
    record Response(String kind, List<Series> series, String unit, List<String> warnings, boolean hasLocalTimes) {}

    private final String file;
    private final JsonParser json;
    private final JsonTimes timeParser;

    private final List<Series> series = new ArrayList<>();
    private final Map<String, Series> byId = new LinkedHashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private String kind = "";
    private String unit = "";
    private long numbers;

    private JsonTraceParser(String file, JsonParser json, JsonTimes timeParser) {
        this.timeParser = timeParser;
        this.file = file;
        this.json = json;
    }

    static boolean isJson(Path path) throws IOException {
        try (TraceText text = TraceText.open(path)) {
            var start = new char[256];
            return JSON.matcher(new String(start, 0, Math.max(0, text.read(start))))
                    .lookingAt();
        }
    }

    static Response parse(Path path, TraceHints hints) throws IOException {
        var times = new JsonTimes(hints.timeFormat(), hints.zone());
        Response response = parse(path, times);
        TimeFormat format = times.formatOfNextPass();
        return format == null ? response : parse(path, new JsonTimes(format, hints.zone()));
    }

    private static Response parse(Path path, JsonTimes times) throws IOException {
        try (TraceText text = TraceText.open(path);
                JsonParser json = new JsonMapper().createParser(text)) {
            var parser = new JsonTraceParser(path.toString(), json, times);
            try {
                return parser.document();
            } catch (JacksonException e) {
                throw parser.place(json.currentLocation())
                        .error("invalid or truncated JSON: " + TraceExcerpts.clipped(e.getOriginalMessage()));
            }
        }
    }

    /** Responses that were appended to one file are read as one. */
    private Response document() throws TraceException {
        while (json.nextToken() == JsonToken.START_OBJECT) {
            response();
        }
        if (kind.isEmpty() || json.currentToken() != null) {
            throw new TracePlace(file, 1, 1)
                    .error("unknown JSON (expected: the response of Prometheus' /api/v1/query_range, or of"
                            + " CloudWatch's get-metric-statistics or get-metric-data). Export CSV instead, or use"
                            + " headgate scale record.");
        }
        if (numbers == 0) {
            throw new TracePlace(file, 1, 1).error("the response has no samples. Check the query and its time range.");
        }
        return new Response(kind, series, unit, List.copyOf(warnings), timeParser.hasLocalTimes());
    }

    private void response() throws TraceException {
        for (String key = firstKey(); !key.isEmpty(); key = nextKey()) {
            switch (key) {
                case "error" -> throw error("the query has failed: " + TraceExcerpts.clipped(text()));
                case "data" -> prometheusData();
                case "warnings" -> each(() -> warn("Prometheus reported: " + TraceExcerpts.clipped(text())));
                case "Datapoints" -> {
                    kind = "CloudWatch get-metric-statistics";
                    each(this::datapoint);
                }
                case "MetricDataResults" -> {
                    kind = "CloudWatch get-metric-data";
                    each(this::metricDataResult);
                }
                case "NextToken" -> warn("the response has a NextToken, so further pages may be missing");
                default -> json.skipChildren();
            }
        }
    }

    private void prometheusData() throws TraceException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            json.skipChildren();
            return;
        }
        for (String key = firstKey(); !key.isEmpty(); key = nextKey()) {
            if (key.equals("result")) {
                kind = "a Prometheus range query";
                each(this::prometheusSeries);
            } else if (key.equals("resultType") && !text().equals("matrix")) {
                throw notARangeQuery();
            } else {
                json.skipChildren();
            }
        }
    }

    private void prometheusSeries() throws TraceException {
        Series added = newSeries();
        for (String key = firstKey(); !key.isEmpty(); key = nextKey()) {
            switch (key) {
                case "metric" -> {
                    for (String label = firstKey(); !label.isEmpty(); label = nextKey()) {
                        added.labels().put(label, text());
                    }
                }
                case "values" -> each(() -> prometheusSample(added));
                case "value" -> throw notARangeQuery();
                case "histograms" -> throw error("the series has histograms (expected: numbers)");
                default -> json.skipChildren();
            }
        }
    }

    private void prometheusSample(Series into) throws TraceException {
        expect(JsonToken.START_ARRAY, "a time and a value");
        json.nextToken();
        long millis = time();
        json.nextToken();
        into.rows().add(millis, value());
        json.nextToken();
        expect(JsonToken.END_ARRAY, "only a time and a value");
    }

    private TraceException notARangeQuery() {
        return error("the response is from an instant query. Use /api/v1/query_range, or headgate scale record.");
    }

    private void datapoint() throws TraceException {
        TracePlace place = place(json.currentTokenLocation());
        long millis = TraceTimeParser.NONE;
        var values = new TreeMap<String, Double>();
        for (String key = firstKey(); !key.isEmpty(); key = nextKey()) {
            switch (key) {
                case "Timestamp" -> millis = time();
                case "Unit" -> unit = text().equals("None") ? "" : TraceExcerpts.clipped(text());
                case "ExtendedStatistics" -> {
                    for (String name = firstKey(); !name.isEmpty(); name = nextKey()) {
                        values.put(name, value());
                    }
                }
                default -> {
                    if (STATISTICS.contains(key)) {
                        values.put(key, value());
                    }
                    json.skipChildren();
                }
            }
        }
        if (millis == TraceTimeParser.NONE) {
            throw place.error("the data point has no Timestamp");
        }
        for (Map.Entry<String, Double> each : values.entrySet()) {
            seriesWith(STATISTIC, each.getKey()).rows().add(millis, each.getValue());
        }
    }

    /** The pages of one metric have the same Id. */
    private void metricDataResult() throws TraceException {
        TracePlace place = place(json.currentTokenLocation());
        String id = "";
        String label = "";
        LongStream.Builder times = LongStream.builder();
        DoubleStream.Builder values = DoubleStream.builder();
        for (String key = firstKey(); !key.isEmpty(); key = nextKey()) {
            switch (key) {
                case "Id" -> id = text();
                case "Label" -> label = text();
                case "Timestamps" -> each(() -> times.accept(time()));
                case "Values" -> each(() -> values.accept(value()));
                default -> json.skipChildren();
            }
        }
        long[] allTimes = times.build().toArray();
        double[] allValues = values.build().toArray();
        if (allTimes.length != allValues.length) {
            throw place.error(allTimes.length + " Timestamps, but " + allValues.length + " Values");
        }
        Series into = seriesWith("Id", id);
        into.labels().put("Label", label);
        for (int i = 0; i < allTimes.length; i++) {
            into.rows().add(allTimes[i], allValues[i]);
        }
    }

    private Series seriesWith(String label, String id) throws TraceException {
        Series found = byId.get(id);
        if (found == null) {
            found = newSeries();
            found.labels().put(label, id);
            byId.put(id, found);
        }
        return found;
    }

    private Series newSeries() throws TraceException {
        if (series.size() == TraceReader.MOST_SERVICES) {
            throw error("more than " + TraceReader.MOST_SERVICES + " series. Aggregate them in the query.");
        }
        series.add(new Series(new TreeMap<>(), new SampleRows(1), place(json.currentTokenLocation())));
        return series.getLast();
    }

    private long time() throws TraceException {
        count();
        return timeParser.parse(
                text(), json.currentToken() == JsonToken.VALUE_STRING, () -> place(json.currentTokenLocation()));
    }

    /** As in {@code scale record}, the infinity of a division by zero is unknown. */
    private double value() throws TraceException {
        count();
        String text = text();
        if (TraceQuantity.isUnknown(text) || text.equals("+Inf")) {
            return Double.NaN;
        }
        try {
            double value = Double.parseDouble(text);
            if (value >= 0 && Double.isFinite(value)) {
                return value;
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw error(TraceExcerpts.clipped(text) + " (expected: a number, 0 or more; NaN if unknown)");
    }

    private void count() throws TraceException {
        if (++numbers > SortedTrace.MOST_NUMBERS) {
            throw error("more than " + SortedTrace.MOST_NUMBERS + " times and values. Use a larger step, or CSV.");
        }
    }

    private void warn(String warning) {
        if (warnings.size() < MOST_WARNINGS) {
            warnings.add(warning);
        }
    }

    private interface Element {
        void parse() throws TraceException;
    }

    private void each(Element element) throws TraceException {
        if (json.currentToken() != JsonToken.VALUE_NULL) {
            expect(JsonToken.START_ARRAY, "an array");
            while (json.nextToken() != JsonToken.END_ARRAY) {
                element.parse();
            }
        }
    }

    private String firstKey() throws TraceException {
        expect(JsonToken.START_OBJECT, "an object");
        return nextKey();
    }

    /** Moves to the value of the next property, and returns its key; empty at the end of the object. */
    private String nextKey() throws TraceException {
        if (json.nextToken() != JsonToken.PROPERTY_NAME) {
            return "";
        }
        String key = json.currentName();
        if (key.isEmpty()) {
            throw error("empty key");
        }
        json.nextToken();
        return key;
    }

    private String text() throws TraceException {
        JsonToken token = json.currentToken();
        if (token == null || !token.isScalarValue()) {
            throw error("unexpected JSON (expected: a string or a number)");
        }
        return json.getString();
    }

    private void expect(JsonToken token, String meaning) throws TraceException {
        if (json.currentToken() != token) {
            throw error("unexpected JSON (expected: " + meaning + ")");
        }
    }

    private TraceException error(String problem) {
        return place(json.currentTokenLocation()).error(problem);
    }

    private TracePlace place(TokenStreamLocation location) {
        return new TracePlace(file, location.getLineNr(), location.getColumnNr());
    }
}
