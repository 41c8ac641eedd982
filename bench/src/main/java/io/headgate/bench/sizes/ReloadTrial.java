package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchAdminClient;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.sizes.SizeMetric.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Checks for leaks over a given number of configuration reloads, each with a different pool, listener address and
 * access log. Used heap, descriptors and threads must level off.
 */
final class ReloadTrial implements SizeTrial {

    @Override
    public List<SizeScenario> rows() {
        return List.of(SizeScenario.of(
                "reloads",
                "changes of a node's file, one after the other",
                Work.LINEAR,
                Work.CONSTANT,
                new SizeMetric("MiB of live heap", 2, Work.CONSTANT),
                new SizeMetric("descriptors", 5, Work.CONSTANT),
                new SizeMetric("threads", 5, Work.CONSTANT)));
    }

    @Override
    public List<Integer> sizes() {
        return List.of(1, 30, 200, 1_000);
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        var ports = BenchPorts.free(4);
        var folder = bench.newFolder();
        var file = write(folder, ports, 0);
        try (var node = bench.start("run", file.toString());
                var admin = BenchAdminClient.of(ports.get(1))) {
            node.awaitAnswer(ports.getFirst());
            double seconds = node.secondsFor(() -> {
                for (int change = 1; change <= size; change++) {
                    write(folder, ports, change);
                    ExternalCommand.output("kill", "-HUP", Long.toString(node.pid()));
                    node.awaitWords("revision " + (change + 1) + " is active");
                }
            });
            return List.of(new SizeCost(
                    seconds,
                    node.residentMebibytes(),
                    List.of(
                            liveMebibytes(node.pid()),
                            admin.metric("process_open_fds"),
                            admin.metric("jvm_threads_current"))));
        }
    }

    /**
     * What is left of the heap when the collector has looked through all of it; the last line of a histogram has the
     * sum.
     */
    private static double liveMebibytes(long pid) throws IOException, InterruptedException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var total = ExternalCommand.output(jcmd, Long.toString(pid), "GC.class_histogram")
                .lines()
                .reduce("", (_, last) -> last);
        return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1)) / MeasuredServer.MEBIBYTE;
    }

    /** Puts a whole file in the place of the one before. */
    private static Path write(Path folder, List<Integer> ports, int change) throws IOException {
        var next = Files.writeString(folder.resolve("next.yaml"), """
                access-log: { path: "%1$s" }
                admin: { bind: "127.0.0.1:%2$d" }
                listeners: { web: { bind: "127.0.0.1:%3$d" }, other: { bind: "127.0.0.1:%4$d" } }
                pools: { p%5$d: { endpoints: ["127.0.0.1:9"] } }
                hosts: { "*": { routes: [{ match: { path: /p }, pool: p%5$d }, { respond: { body: "%5$d" } }] } }
                """.formatted(
                folder.resolve("access-" + change % 2), ports.get(1), ports.get(0), ports.get(2 + change % 2), change));
        return Files.move(next, folder.resolve("front.yaml"), StandardCopyOption.ATOMIC_MOVE);
    }
}
