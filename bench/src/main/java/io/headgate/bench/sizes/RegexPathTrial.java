package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.BlockingHttpConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Measures one request whose path, of a given length, meets a regular expression that makes backtracking engines run
 * practically forever.
 */
final class RegexPathTrial implements SizeTrial {
    private static final int REQUESTS = 1_000;

    @Override
    public List<SizeScenario> rows() {
        return List.of(SizeScenario.linear("long-path", "letters in a path that meets /(a+)+b, 1,000 requests"));
    }

    @Override
    public List<Integer> sizes() {
        return List.of(1, 500, 5_000, 50_000);
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        int port = BenchPorts.free(1).getFirst();
        var file = Files.writeString(bench.newFolder().resolve("front.yaml"), """
                listeners: { web: { bind: "127.0.0.1:%d", limits: { head: 64KiB, request-line: 64KiB } } }
                hosts:
                  "*":
                    routes:
                      - { match: { path: { regex: "/(a+)+b" } }, respond: { status: 404 } }
                      - { respond: { body: ok } }
                """.formatted(port));
        var path = "/" + "a".repeat(size);
        try (var node = bench.start("run", file.toString())) {
            node.awaitAnswer(port);
            try (var connection = new BlockingHttpConnection(port)) {
                double seconds = node.secondsEach(() -> {
                    int status = connection.get(path).status();
                    if (status != 200) {
                        throw new BenchFailure(size + " letters: " + status + " (expected: 200)");
                    }
                });
                return List.of(SizeCost.of(REQUESTS * seconds, node.residentMebibytes()));
            }
        }
    }
}
