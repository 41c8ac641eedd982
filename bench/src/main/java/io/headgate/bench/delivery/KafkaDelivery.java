package io.headgate.bench.delivery;

import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts the baseline: one Kafka broker, and a {@link KafkaRelay} in a second JVM.
 *
 * @param flushMessages the topic's {@code flush.messages}
 */
record KafkaDelivery(String name, long flushMessages) implements DeliverySubject {
    static final List<KafkaDelivery> ALL =
            List.of(new KafkaDelivery("kafka", 1), new KafkaDelivery("kafka-no-fsync", Long.MAX_VALUE));

    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    /** Any 16 bytes in base64. */
    private static final String CLUSTER_ID = "aGVhZGdhdGUtYmVuY2gtMQ";

    @Override
    public Pipeline start(Path directory, String subscriberUrl) throws IOException, InterruptedException {
        var ports = BenchPorts.free(3);
        String broker = "127.0.0.1:" + ports.get(0);
        String settings = Files.writeString(directory.resolve("server.properties"), """
                node.id=1
                process.roles=broker,controller
                listeners=PLAINTEXT://%1$s,CONTROLLER://127.0.0.1:%2$d
                controller.listener.names=CONTROLLER
                controller.quorum.bootstrap.servers=127.0.0.1:%2$d
                log.dirs=%3$s
                offsets.topic.replication.factor=1
                offsets.topic.num.partitions=1
                """.formatted(
                                broker, ports.get(1), directory.resolve("data")))
                .toString();
        ExternalCommand.output(
                List.of("kafka", "kafka.tools.StorageTool", "format", "--standalone", "-t", CLUSTER_ID, "-c", settings),
                Map.of(),
                (int) START_LIMIT.toSeconds());
        var relay = ServerLaunch.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dio.netty.leakDetection.level=disabled",
                "-cp",
                System.getProperty("java.class.path"),
                KafkaRelay.class.getName(),
                ports.get(2).toString(),
                broker,
                Long.toString(flushMessages),
                subscriberUrl);
        var pipeline = new Pipeline(URI.create("http://127.0.0.1:" + ports.get(2) + "/"), new ArrayList<>());
        try {
            // The heap of Kafka's own start script.
            var server = ServerLaunch.of("kafka", "-Xms1g", "-Xmx1g", "kafka.Kafka", settings);
            pipeline.processes().add(ServerProcess.start(name, server, directory.resolve("broker.log")));
            pipeline.processes().add(ServerProcess.start(name + " relay", relay, directory.resolve("relay.log")));
            pipeline.processes().getLast().awaitWords(KafkaRelay.READY, START_LIMIT);
            return pipeline;
        } catch (IOException | InterruptedException | RuntimeException failure) {
            pipeline.close();
            throw failure;
        }
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return "Apache Kafka "
                + ExternalCommand.output("kafka", "kafka.Kafka", "--version").strip();
    }

    @Override
    public int warmUpSeconds() {
        return 30;
    }

    @Override
    public boolean isPeer() {
        return true;
    }
}
