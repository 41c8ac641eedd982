package io.headgate.bench.proxy;

import io.headgate.bench.harness.BenchUsageException;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundSummary;
import io.headgate.bench.load.SpanCollector;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Headgate or Traefik with a percentage of its requests exported as OpenTelemetry traces. */
record TracingSubject(ProxySubject plain, int percent, SpanCollector collector) implements ProxySubject {
    /** Returns the subjects, followed by tracing copies of those that have one. */
    static List<ProxySubject> withCopies(List<ProxySubject> subjects, String percentages, SpanCollector collector) {
        if (!percentages.matches("(100|[1-9][0-9]?)(,(100|[1-9][0-9]?))*")) {
            throw new BenchUsageException("--traces: " + percentages + " (expected: percentages such as 1,100)");
        }
        var all = new ArrayList<>(subjects);
        for (ProxySubject subject : subjects) {
            if (subject instanceof TraefikHttp
                    || (subject instanceof HeadgateHttp && subject.name().equals("headgate"))) {
                for (String percent : percentages.split(",", -1)) {
                    all.add(new TracingSubject(subject, Integer.parseInt(percent), collector));
                }
            }
        }
        return all;
    }

    @Override
    public String name() {
        return plain.name() + "-traced-" + percent;
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return plain.version();
    }

    @Override
    public int warmUpSeconds() {
        return plain.warmUpSeconds();
    }

    @Override
    public boolean isPeer() {
        return plain.isPeer();
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return plain.serves(row);
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException, InterruptedException {
        ServerLaunch launch = plain.configure(site);
        String url = collector.url(name());
        if (plain instanceof TraefikHttp) {
            return launch.with(
                    List.of("--tracing.otlp.http.endpoint=" + url, "--tracing.sampleRate=" + percent / 100.0));
        }
        Files.writeString(
                site.folder().resolve("front.yaml"),
                "tracing: { endpoint: '%s', sample: %d%% }\n".formatted(url, percent),
                StandardOpenOption.APPEND);
        return launch;
    }

    /**
     * Compares each tracing subject with its plain form. The spans per request show whether it has dropped any.
     *
     * @param requests by subject, including those of the warm-up
     */
    static ResultTable table(
            List<ProxySubject> subjects, List<RoundMeasurement> measurements, Map<String, Long> requests) {
        var lines = new ArrayList<List<String>>();
        for (String row :
                measurements.stream().map(RoundMeasurement::row).distinct().toList()) {
            for (ProxySubject subject : subjects) {
                if (subject instanceof TracingSubject traced
                        && !RoundSummary.of(row, traced.name(), measurements).isEmpty()) {
                    lines.add(traced.line(row, measurements, requests.getOrDefault(traced.name(), 0L)));
                }
            }
        }
        return new ResultTable(
                /* labels= */ 2, List.of("row", "subject", "CPU to untraced", "spans per sampled request"), lines);
    }

    private List<String> line(String row, List<RoundMeasurement> measurements, long requests) {
        String ratio = RoundSummary.of(row, name(), measurements)
                .over(RoundSummary.of(row, plain.name(), measurements), RoundMeasurement::cpuMicros)
                .map(ratios -> ratios.text(/* decimals= */ 2))
                .orElse("-");
        double spans = collector.spans(name()) / (requests * percent / 100.0);
        return List.of(row, name(), ratio, String.format(Locale.ROOT, "%.2f", spans));
    }
}
