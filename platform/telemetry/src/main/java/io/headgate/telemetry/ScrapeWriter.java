package io.headgate.telemetry;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Streams one metrics scrape in the Prometheus or OpenMetrics text format. Nothing is retained, so a hundred thousand
 * hosts take no memory and a second or two. There is no registry: each scrape derives its metrics from the current
 * configuration and counters. All samples of a metric are written together, as both formats require. Confined to one
 * thread.
 */
public final class ScrapeWriter {
    private static final int BUFFER_CHARACTERS = 1 << 16;

    /** Whole numbers up to here are written as {@link Double#toString} does, but faster. */
    private static final double PLAIN_BELOW = 1e7;

    /** How the text is written. */
    public enum Format {
        PROMETHEUS("text/plain; version=0.0.4; charset=utf-8"),
        OPEN_METRICS("application/openmetrics-text; version=1.0.0; charset=utf-8");

        private final String contentType;

        Format(String contentType) {
            this.contentType = contentType;
        }

        public String contentType() {
            return contentType;
        }

        /**
         * The format that a scraper wants.
         *
         * @param accept what it asks for; null: it does not say
         */
        public static Format of(@Nullable String accept) {
            return accept != null && accept.contains("application/openmetrics-text") ? OPEN_METRICS : PROMETHEUS;
        }
    }

    private final Format format;
    private final OutputStream out;
    private final StringBuilder text = new StringBuilder(BUFFER_CHARACTERS + BUFFER_CHARACTERS / 4);
    private final Set<MetricDescriptor> begun = new HashSet<>();
    private @Nullable MetricDescriptor current;
    /** The upper bounds of the last histogram of the current metric, and what its lines have from the last label on. */
    private double[] bounds = {};

    private String[] boundEndings = {};

    private final MetricSamples.Sink sink = new MetricSamples.Sink() {
        @Override
        public void value(MetricDescriptor metric, double value, MetricLabels labels) {
            ScrapeWriter.this.value(metric, value, labels);
        }

        @Override
        public void distribution(MetricDescriptor metric, Histogram histogram, MetricLabels labels) {
            ScrapeWriter.this.distribution(metric, histogram, labels);
        }

        @Override
        public boolean takesText() {
            return true;
        }
    };

    /** Writes nothing yet. */
    public ScrapeWriter(Format format, OutputStream out) {
        this.format = format;
        this.out = out;
    }

    /** Writes the samples of these rows, and of the rows inside them. */
    public <R> void add(Relation<R> relation, List<R> rows) {
        MetricSamples.give(relation, rows, sink);
    }

    /** One number. */
    void value(MetricDescriptor metric, double value, MetricLabels labels) {
        begin(metric);
        sample(metric, "", labels);
        switch (metric.type()) {
            case COUNTER, GAUGE -> number(value);
            case INFO -> text.append('1');
            case HISTOGRAM, SUMMARY -> throw new IllegalArgumentException(metric + " (expected: a distribution)");
        }
        text.append('\n');
    }

    /** A distribution: with its buckets, or only the number and the sum of what was observed. */
    void distribution(MetricDescriptor metric, Histogram histogram, MetricLabels labels) {
        begin(metric);
        switch (metric.type()) {
            case HISTOGRAM -> buckets(metric, histogram.bounds(), histogram.counts(), labels);
            case SUMMARY -> {}
            case COUNTER, GAUGE, INFO -> throw new IllegalArgumentException(metric + " (expected: one number)");
        }
        sample(metric, "_count", labels);
        text.append(histogram.count()).append('\n');
        sample(metric, "_sum", labels);
        number(histogram.sum());
        text.append('\n');
    }

    private void buckets(MetricDescriptor metric, double[] its, long[] counts, MetricLabels labels) {
        if (!Arrays.equals(its, bounds)) {
            bounds = its;
            boundEndings = boundEndings(labels.isEmpty() ? "{le=\"" : "\",le=\"", its);
        }
        int start = text.length();
        text.append(metric.name()).append("_bucket");
        labels.appendTo(text);
        String bucket = text.substring(start);
        text.setLength(start);
        long count = 0;
        for (int i = 0; i < counts.length; i++) {
            count += counts[i];
            text.append(bucket).append(boundEndings[i]).append(count).append('\n');
        }
    }

    private static String[] boundEndings(String opening, double... bounds) {
        return IntStream.rangeClosed(0, bounds.length)
                .mapToObj(i -> opening + (i < bounds.length ? Double.toString(bounds[i]) : "+Inf") + "\"} ")
                .toArray(String[]::new);
    }

    /** Nothing follows. */
    public void end() {
        if (format == Format.OPEN_METRICS) {
            text.append("# EOF\n");
        }
        flush();
    }

    private void begin(MetricDescriptor metric) {
        if (text.length() >= BUFFER_CHARACTERS) {
            flush();
        }
        if (metric.equals(current)) {
            return;
        }
        if (!begun.add(metric)) {
            throw new IllegalStateException(metric.name() + " again after " + (current == null ? "" : current.name())
                    + " (expected: all its values at once)");
        }
        current = metric;
        bounds = new double[0];
        head(metric);
    }

    private void head(MetricDescriptor metric) {
        String type = metric.type().word();
        if (format == Format.OPEN_METRICS) {
            String name = metric.baseName();
            text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
            text.append("# HELP ")
                    .append(name)
                    .append(' ')
                    .append(MetricLabels.escaped(metric.help()))
                    .append('\n');
        } else {
            String name = metric.name();
            String help = metric.help().replace("\\", "\\\\").replace("\n", "\\n");
            text.append("# HELP ").append(name).append(' ').append(help).append('\n');
            // The older format has no info: it is a gauge that is always 1.
            text.append("# TYPE ").append(name).append(' ');
            text.append(metric.type() == MetricDescriptor.Type.INFO ? MetricDescriptor.Type.GAUGE.word() : type)
                    .append('\n');
        }
    }

    private void sample(MetricDescriptor metric, String suffix, MetricLabels labels) {
        text.append(metric.name()).append(suffix);
        labels.appendTo(text);
        text.append(labels.isEmpty() ? " " : "\"} ");
    }

    private void number(double value) {
        if (value >= 0 && value < PLAIN_BELOW && value == (long) value) {
            text.append((long) value).append(".0");
        } else if (Double.isInfinite(value)) {
            text.append(value > 0 ? "+Inf" : "-Inf");
        } else {
            text.append(value);
        }
    }

    private void flush() {
        try {
            out.write(text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        text.setLength(0);
    }
}
