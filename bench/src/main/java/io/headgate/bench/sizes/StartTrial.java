package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Measures {@code headgate run} on a configuration file of a given size, until the first response. */
record StartTrial(SizeScenario row, List<Integer> sizes, Content content) implements SizeTrial {

    /** Gives the file, with {@code PORT} for that of a listener that answers any host. */
    @FunctionalInterface
    interface Content {
        String of(int size, Path folder) throws IOException;
    }

    static List<SizeTrial> all() {
        return List.of(
                new StartTrial(
                        SizeScenario.linear("run-hosts", "hosts, until the first response"),
                        List.of(1, 1_000, 10_000, 100_000),
                        (size, _) -> hosts(size)),
                new StartTrial(
                        SizeScenario.linear("run-certificates", "certificates of a listener, until the first response"),
                        List.of(1, 100, 1_000, 3_000),
                        StartTrial::certificates));
    }

    /** Puts a port into such a file. */
    static String at(int port, String text) {
        return text.replace("PORT", Integer.toString(port));
    }

    /** A listener, a pool where nobody is, so many hosts, and one more that answers by itself. */
    static String hosts(int size) {
        var file = new StringBuilder("""
                listeners: { web: { bind: "127.0.0.1:PORT" } }
                pools: { p: { endpoints: ["127.0.0.1:9"] } }
                hosts:
                  "*": { routes: [{ respond: { body: ok } }] }
                """);
        for (int number = 0; number < size; number++) {
            file.append(CheckTrial.host(number));
        }
        return file.toString();
    }

    private static String certificates(int size, Path folder) throws IOException {
        var file = new StringBuilder("""
                hosts: { "*": { routes: [{ respond: { body: ok } }] } }
                listeners:
                  web: { bind: "127.0.0.1:PORT" }
                  tls:
                    bind: "127.0.0.2:PORT"
                    protocol: https
                    certificates:
                """);
        for (int number = 0; number < size; number++) {
            GeneratedCertificate.write("h" + number + ".example.com", folder.resolve(number + ".pem"));
            file.append("      - { cert: ").append(number).append(".pem }\n");
        }
        return file.toString();
    }

    @Override
    public List<SizeScenario> rows() {
        return List.of(row);
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        var folder = bench.newFolder();
        var text = content.of(size, folder);
        // Chosen last: while certificates are made somebody else might take it.
        int port = BenchPorts.free(1).getFirst();
        var file = Files.writeString(folder.resolve("front.yaml"), at(port, text));
        try (var node = bench.start("run", file.toString())) {
            node.awaitAnswer(port);
            return List.of(node.sinceStart());
        }
    }
}
