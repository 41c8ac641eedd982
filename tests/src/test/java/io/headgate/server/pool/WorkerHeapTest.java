package io.headgate.server.pool;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that idle workers keep no state for each endpoint. */
@Tag("system-proxy")
final class WorkerHeapTest {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    @Test
    @Tag("exhaustive")
    void thirtyTwoIdleWorkersAtMostDoubleTheLiveHeap(@TempDir Path directory) throws Exception {
        long one = liveHeapBytes(directory, 1);
        long many = liveHeapBytes(directory, 32);

        System.out.printf(
                "live heap with 10,000 endpoints: %d KiB with 1 worker, %d KiB with 32%n", one / 1024, many / 1024);
        assertThat(many).isLessThanOrEqualTo(2 * one);
    }

    /** Returns 1,000 routed pools of 10 endpoints. Without requests or health checks, nothing connects to them. */
    private static String configuration() {
        var hosts = new StringBuilder("hosts:\n");
        var pools = new StringBuilder("pools:\n");
        for (int pool = 0; pool < 1_000; pool++) {
            List<String> endpoints = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                endpoints.add("'127.0.0.1:" + (40_000 + 10 * pool + i) + "'");
            }
            hosts.append("  h%d.test: { routes: [{ pool: p%d }] }\n".formatted(pool, pool));
            pools.append("  p%d: { endpoints: %s }\n".formatted(pool, endpoints));
        }
        return "listeners: { web: { bind: '127.0.0.1:" + FreePorts.next() + "' } }\n" + hosts + pools;
    }

    private static long liveHeapBytes(Path directory, int workers) throws Exception {
        Path home = Files.createDirectory(directory.resolve("workers-" + workers));
        Path file = Files.writeString(home.resolve("front.yaml"), configuration());
        List<String> run = List.of("run", file.toString(), "--workers=" + workers, "--data=" + home.resolve("data"));
        try (var node = new NodeProcess(home, Map.of(), run)) {
            node.await("ready:");
            assertThat(node.said()).contains("; " + workers + " worker");
            // The histogram is taken after a full collection.
            String jcmd =
                    Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            Process process = new ProcessBuilder(jcmd, Long.toString(node.now().pid()), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .start();
            String histogram = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
            Matcher total = TOTAL.matcher(histogram);
            assertThat(total.find()).as(histogram).isTrue();
            return Long.parseLong(total.group(1));
        }
    }
}
