package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;

/** A single-member store in a scalability trial, with its own directory. */
record MeasuredStore(MeasuredServer server, int clientPort, int metricsPort) implements AutoCloseable {

    /** Starts one, and waits until it answers. */
    static MeasuredStore start(SizeTrialContext bench) throws IOException, InterruptedException {
        var ports = BenchPorts.free(3);
        var server = bench.start(
                "store",
                "serve",
                "--data",
                bench.newFolder().resolve("data").toString(),
                "--listen-client",
                "http://127.0.0.1:" + ports.get(0),
                "--listen-peer",
                "http://127.0.0.1:" + ports.get(1),
                "--listen-metrics",
                "127.0.0.1:" + ports.get(2));
        try {
            server.await("200 for /ready", () -> ServerProcess.answers(ports.get(2), "/ready"));
            return new MeasuredStore(server, ports.get(0), ports.get(2));
        } catch (IOException | InterruptedException | RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
