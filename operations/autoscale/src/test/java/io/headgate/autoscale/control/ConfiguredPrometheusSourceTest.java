package io.headgate.autoscale.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.metrics.UsageReading;
import io.headgate.configuration.model.ScalingConfig.Metrics;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a pool is sized according to the metrics of a real Prometheus. */
@Tag("system-scale")
class ConfiguredPrometheusSourceTest {
    @TempDir
    private Path folder = Path.of("");

    private Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("said").toFile())
                .start();
    }

    /** Two pods use three cores each; a third one has not been heard of for long. */
    private void fill(Instant now) throws Exception {
        var samples = new StringBuilder("# TYPE cores gauge\n");
        for (String pod : List.of("a", "b", "gone")) {
            for (int seconds = 900; seconds >= (pod.equals("gone") ? 600 : 0); seconds -= 30) {
                samples.append("cores{pod=\"" + pod + "\"} 3 " + (now.getEpochSecond() - seconds) + "\n");
            }
        }
        Path file = Files.writeString(folder.resolve("samples"), samples + "# EOF\n");
        Process filling = start(
                "promtool",
                "tsdb",
                "create-blocks-from",
                "openmetrics",
                file.toString(),
                folder.resolve("data").toString());
        assertThat(filling.waitFor())
                .as(Files.readString(folder.resolve("said")))
                .isZero();
    }

    private static UsageReading whenReady(ConfiguredPrometheusSource usage, Process prometheus, Instant now)
            throws Exception {
        while (true) {
            UsageReading reading = usage.read(now.minusSeconds(180), now);
            if (reading.problems().stream().noneMatch(why -> why.contains("cannot connect") || why.contains("503"))) {
                return reading;
            }
            assertThat(prometheus.isAlive()).isTrue();
            Thread.onSpinWait();
        }
    }

    @Test
    void coresThatAPrometheusKnowsAskForReplicas() throws Exception {
        Counterparts.require("promtool");
        Instant now = Instant.now();
        fill(now);
        int port = FreePorts.next();
        ScalingPlan plan = ScalingPlans.of(
                "max-replicas: 20, replica: { cpu: 2 }, behavior: { median: 1m }, metrics: { prometheus: "
                        + "\"http://127.0.0.1:" + port + "\", cpu: 'sum by (pod) (cores)', label: pod }, "
                        + "actuator: { exec: { command: [resize] } }");
        Metrics metrics = Objects.requireNonNull(plan.config().metrics());
        Path config = Files.writeString(folder.resolve("prometheus.yaml"), "scrape_configs: []\n");
        Process prometheus = start(
                "prometheus",
                "--config.file=" + config,
                "--web.listen-address=127.0.0.1:" + port,
                "--storage.tsdb.path=" + folder.resolve("data"));
        try (var usage = new ConfiguredPrometheusSource(metrics, folder)) {
            UsageReading reading = whenReady(usage, prometheus, now);
            assertThat(reading.problems()).isEmpty();
            assertThat(reading.samples())
                    .extracting(sample -> sample.replica() + " " + sample.amount())
                    .containsOnly("a 3.0", "b 3.0");
            long nowMillis = now.toEpochMilli();
            var demand = new TargetSizer(plan, null, 1, nowMillis);
            demand.measured(reading, List.of(), nowMillis);
            ScalingDecision order = ScalingDecision.first(1, plan, nowMillis);
            demand.hear(order, Map.of(), Set.of(), nowMillis);
            assertThat(demand.need(order, 0, nowMillis).size())
                    .as("six cores fill half of six replicas")
                    .isEqualTo(6);
        } finally {
            prometheus.destroyForcibly().onExit().join();
        }
    }
}
