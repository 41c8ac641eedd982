package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchAdminClient;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.sizes.SizeMetric.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** Measures one {@code /status} and one {@code /metrics} request on a node with a given number of hosts. */
final class AdminTrial implements SizeTrial {

    @Override
    public List<SizeScenario> rows() {
        return List.of(
                SizeScenario.of("status", "hosts, a response of /status", Work.LINEAR, Work.LINEAR),
                SizeScenario.of("metrics", "hosts, a response of /metrics", Work.LINEAR, Work.LINEAR));
    }

    @Override
    public List<Integer> sizes() {
        return List.of(1, 1_000, 10_000, 100_000);
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        var ports = BenchPorts.free(2);
        var file = Files.writeString(
                bench.newFolder().resolve("front.yaml"),
                "admin: { bind: \"127.0.0.1:" + ports.get(1) + "\" }\n"
                        + StartTrial.at(ports.get(0), StartTrial.hosts(size)));
        try (var node = bench.start("run", file.toString());
                var admin = BenchAdminClient.of(ports.get(1))) {
            node.awaitAnswer(ports.get(0));
            double status = node.secondsEach(() -> admin.read("/status"));
            var first = SizeCost.of(status, node.residentMebibytes());
            double metrics = node.secondsEach(() -> admin.read("/metrics"));
            return List.of(first, SizeCost.of(metrics, node.residentMebibytes()));
        }
    }
}
