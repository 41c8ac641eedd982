package io.headgate.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks the Prometheus and OpenMetrics text formats against their specifications. */
final class ScrapeWriterTest {
    private static final MetricDescriptor BUILD = new MetricDescriptor(
            "headgate_build_info",
            MetricDescriptor.Type.INFO,
            "Always 1; the labels say what runs.",
            List.of("version", "java"));
    private static final MetricDescriptor RELOADS = new MetricDescriptor(
            "headgate_config_reloads_total",
            MetricDescriptor.Type.COUNTER,
            "Configurations that were read.",
            List.of("result"));
    private static final MetricDescriptor LATENCY = new MetricDescriptor(
            "headgate_endpoint_latency_seconds",
            MetricDescriptor.Type.GAUGE,
            "Recent latency.",
            List.of("pool", "site", "endpoint"));
    private static final MetricDescriptor MEMORY = new MetricDescriptor(
            "jvm_memory_max_bytes", MetricDescriptor.Type.GAUGE, "Limit of memory; -1 for none.", List.of("area"));
    private static final MetricDescriptor DURATION = new MetricDescriptor(
            "headgate_route_duration_seconds",
            MetricDescriptor.Type.HISTOGRAM,
            "From a request's head to the end of its response.",
            List.of("host", "route"));
    private static final MetricDescriptor COLLECTIONS = new MetricDescriptor(
            "jvm_gc_collection_seconds",
            MetricDescriptor.Type.SUMMARY,
            "Time spent in garbage collection.",
            List.of("gc"));
    private static final MetricDescriptor READY =
            new MetricDescriptor("headgate_ready", MetricDescriptor.Type.GAUGE, "1 or 0.", List.of());
    private static final MetricDescriptor WORKERS =
            new MetricDescriptor("headgate_workers", MetricDescriptor.Type.GAUGE, "Loops.", List.of());

    private static MetricLabels labels(MetricDescriptor metric, String... values) {
        return new MetricLabels(metric.labels(), values);
    }

    private static void fill(ScrapeWriter scrape) {
        scrape.value(BUILD, 1, labels(BUILD, "1 \"beta\"\n", "C:\\java"));
        scrape.value(RELOADS, 12_345_678, labels(RELOADS, "applied"));
        scrape.value(RELOADS, 0, labels(RELOADS, "rejected"));
        scrape.value(LATENCY, 0.25, labels(LATENCY, "p", "east", "Zürich:1"));
        scrape.value(MEMORY, -1, labels(MEMORY, "heap"));
        scrape.distribution(
                DURATION,
                new Histogram(new double[] {0.5, 1}, new long[] {2, 0, 1}, 3.5),
                labels(DURATION, "*", "all"));
        scrape.distribution(COLLECTIONS, Histogram.total(2, 0.5), labels(COLLECTIONS, "young"));
    }

    @Test
    void prometheusGetsItsText() {
        assertThat(text(ScrapeWriter.Format.PROMETHEUS, ScrapeWriterTest::fill)).isEqualTo("""
                # HELP headgate_build_info Always 1; the labels say what runs.
                # TYPE headgate_build_info gauge
                headgate_build_info{java="C:\\\\java",version="1 \\"beta\\"\\n"} 1
                # HELP headgate_config_reloads_total Configurations that were read.
                # TYPE headgate_config_reloads_total counter
                headgate_config_reloads_total{result="applied"} 1.2345678E7
                headgate_config_reloads_total{result="rejected"} 0.0
                # HELP headgate_endpoint_latency_seconds Recent latency.
                # TYPE headgate_endpoint_latency_seconds gauge
                headgate_endpoint_latency_seconds{endpoint="Zürich:1",pool="p",site="east"} 0.25
                # HELP jvm_memory_max_bytes Limit of memory; -1 for none.
                # TYPE jvm_memory_max_bytes gauge
                jvm_memory_max_bytes{area="heap"} -1.0
                # HELP headgate_route_duration_seconds From a request's head to the end of its response.
                # TYPE headgate_route_duration_seconds histogram
                headgate_route_duration_seconds_bucket{host="*",route="all",le="0.5"} 2
                headgate_route_duration_seconds_bucket{host="*",route="all",le="1.0"} 2
                headgate_route_duration_seconds_bucket{host="*",route="all",le="+Inf"} 3
                headgate_route_duration_seconds_count{host="*",route="all"} 3
                headgate_route_duration_seconds_sum{host="*",route="all"} 3.5
                # HELP jvm_gc_collection_seconds Time spent in garbage collection.
                # TYPE jvm_gc_collection_seconds summary
                jvm_gc_collection_seconds_count{gc="young"} 2
                jvm_gc_collection_seconds_sum{gc="young"} 0.5
                """);
    }

    @Test
    void openMetricsNamesFamiliesWithoutTheSuffixOfTheirTypeAndSaysWhereItEnds() {
        assertThat(text(ScrapeWriter.Format.OPEN_METRICS, scrape -> {
                    scrape.value(BUILD, 1, labels(BUILD, "1", "25"));
                    scrape.value(RELOADS, 1, labels(RELOADS, "applied"));
                }))
                .isEqualTo("""
                        # TYPE headgate_build info
                        # HELP headgate_build Always 1; the labels say what runs.
                        headgate_build_info{java="25",version="1"} 1
                        # TYPE headgate_config_reloads counter
                        # HELP headgate_config_reloads Configurations that were read.
                        headgate_config_reloads_total{result="applied"} 1.0
                        # EOF
                        """);
    }

    @Test
    void theValuesOfAMetricComeTogetherAndInItsType() {
        assertThatIllegalStateException()
                .isThrownBy(() -> text(ScrapeWriter.Format.PROMETHEUS, scrape -> {
                    scrape.value(READY, 1, labels(READY));
                    scrape.value(WORKERS, 1, labels(WORKERS));
                    scrape.value(READY, 1, labels(READY));
                }))
                .withMessageContaining("headgate_ready again after headgate_workers");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> text(
                        ScrapeWriter.Format.PROMETHEUS,
                        scrape -> scrape.value(COLLECTIONS, 1, labels(COLLECTIONS, "young"))));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> text(
                        ScrapeWriter.Format.PROMETHEUS,
                        scrape -> scrape.distribution(READY, Histogram.total(1, 1), labels(READY))));
    }

    private static String text(ScrapeWriter.Format format, Consumer<ScrapeWriter> content) {
        var out = new ByteArrayOutputStream();
        var scrape = new ScrapeWriter(format, out);
        content.accept(scrape);
        scrape.end();
        return out.toString(StandardCharsets.UTF_8);
    }
}
