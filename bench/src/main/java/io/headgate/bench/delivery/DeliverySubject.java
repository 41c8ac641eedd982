package io.headgate.bench.delivery;

import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** A system that accepts events over HTTP, stores them, and posts them to a subscriber. */
interface DeliverySubject extends BenchSubject {
    /** The requests that a subject may have in flight to the subscriber. */
    int CONCURRENCY = 64;

    /** A running subject, and the URL to which events are published. */
    record Pipeline(URI url, List<ServerProcess> processes) implements AutoCloseable {
        List<Long> pids() {
            return processes.stream()
                    .flatMap(process -> process.pids().stream())
                    .toList();
        }

        @Override
        public void close() {
            processes.reversed().forEach(ServerProcess::close);
        }
    }

    /** Starts the subject with its data in an empty directory. */
    Pipeline start(Path directory, String subscriberUrl) throws IOException, InterruptedException;
}
