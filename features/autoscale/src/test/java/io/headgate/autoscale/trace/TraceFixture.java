package io.headgate.autoscale.trace;

import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.trace.TraceHints.DateOrder;
import io.headgate.autoscale.trace.TraceHints.Duplicates;
import io.headgate.autoscale.trace.TraceHints.TimeFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes a trace to {@code web.csv}, reads it with the options that were set, and keeps what the reader reports. */
final class TraceFixture {
    final List<String> report = new ArrayList<>();
    final List<String> timeColumns = new ArrayList<>();
    final List<String> valueColumns = new ArrayList<>();
    final List<String> serviceColumns = new ArrayList<>();

    @Nullable
    Character decimal;

    @Nullable
    DateOrder dateOrder;

    @Nullable
    TimeFormat timeFormat;

    @Nullable
    ZoneId zone;

    @Nullable
    Duplicates duplicates;

    /** The first minute of the service that was started last. */
    Instant start = Instant.EPOCH;

    private final Path file;

    TraceFixture(Path directory) {
        file = directory.resolve("web.csv");
    }

    /** A heading and a row for each number from 0. */
    static String table(String heading, int rows, IntFunction<String> row) {
        return heading + "\n" + IntStream.range(0, rows).mapToObj(row).collect(Collectors.joining("\n"));
    }

    /** The time so many minutes after 2026-03-01 10:00 UTC. */
    static String minute(int minutes) {
        return Instant.parse("2026-03-01T10:00:00Z").plusSeconds(60L * minutes).toString();
    }

    Map<String, List<Double>> read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The minutes of each service. */
    Map<String, List<Double>> read(byte[] bytes) throws IOException {
        Files.write(file, bytes);
        report.clear();
        var hints = new TraceHints(
                decimal, dateOrder, timeFormat, zone, timeColumns, valueColumns, serviceColumns, duplicates);
        var reader = new TraceReader(hints, line -> report.add(line.substring((file + ": ").length())));
        Map<String, List<Double>> services = new LinkedHashMap<>();
        for (Recorder each : reader.read(file, Recorder::new)) {
            services.put(each.name, each.minutes);
        }
        return services;
    }

    /** The message with which a trace is rejected, from its line number on. */
    String rejection(String text) throws IOException {
        try {
            return "accepted: " + read(text).keySet() + " " + report;
        } catch (TraceException e) {
            return String.valueOf(e.getMessage()).substring(file.toString().length());
        }
    }

    private final class Recorder implements MinuteSink {
        private final String name;
        private final List<Double> minutes = new ArrayList<>();

        Recorder(TraceService service) {
            name = service.name();
        }

        @Override
        public void read(long first, double[] demand, int count) {
            start = minutes.isEmpty() ? Instant.ofEpochMilli(first * Minutes.MILLIS) : start;
            for (int i = 0; i < count; i++) {
                minutes.add(demand[i]);
            }
        }
    }
}
