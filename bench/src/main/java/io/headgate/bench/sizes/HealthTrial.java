package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Measures six seconds of health checks on a given number of endpoints, each checked every two seconds. */
final class HealthTrial implements SizeTrial {
    private static final Duration MEASURED = Duration.ofSeconds(6);

    @Override
    public List<SizeScenario> rows() {
        return List.of(SizeScenario.linear("health-checks", "endpoints that are checked every 2 s, for 6 s"));
    }

    @Override
    public List<Integer> sizes() {
        return List.of(1, 50, 500, 5_000);
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        try (var endpoints = LocalEndpoints.open(size, LocalEndpoints::answer)) {
            var ports = BenchPorts.free(2);
            var file = Files.writeString(bench.newFolder().resolve("front.yaml"), """
                    admin: { bind: "127.0.0.1:%d" }
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    hosts: { "*": { routes: [{ pool: p }] } }
                    pools: { p: { health: { http: /, interval: 2s }, endpoints: [%s] } }
                    """.formatted(
                            ports.get(1),
                            ports.get(0),
                            endpoints.ports().stream()
                                    .map(port -> "\"127.0.0.1:" + port + "\"")
                                    .collect(Collectors.joining(", "))));
            try (var node = bench.start("run", file.toString())) {
                node.await("200 for /ready", () -> ServerProcess.answers(ports.get(1), "/ready"));
                double seconds = node.secondsFor(() -> MeasuredServer.pass(MEASURED));
                return List.of(SizeCost.of(seconds, node.residentMebibytes()));
            }
        }
    }
}
