package io.headgate.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A real Kafka broker on loopback: a JVM of its own that is also its KRaft controller. Like Kafka's default, it creates
 * a topic, with one partition, when a producer asks for it.
 */
public final class KafkaBroker implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    /** Any 16 bytes in base64. */
    private static final String CLUSTER_ID = "aGVhZGdhdGUtdGVzdHMtMQ";

    private static final List<String> JAVA =
            List.of("kafka", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

    private final Path settingsFile;
    private final Path log;
    private final int port;
    private volatile Process process;

    private KafkaBroker(Path directory, int port) throws Exception {
        this.port = port;
        settingsFile = directory.resolve("server.properties");
        log = directory.resolve("broker.log");
        process = java("kafka.tools.StorageTool", "format", "--standalone", "-t", CLUSTER_ID, "-c");
        if (process.waitFor() != 0) {
            throw new IOException("Kafka could not format " + directory + ":\n" + Files.readString(log));
        }
    }

    /**
     * Starts a broker, or skips the test if Kafka is not installed.
     *
     * @param settings more lines of {@code server.properties}
     */
    public static KafkaBroker start(Path directory, String... settings) throws Exception {
        return start(directory, List.of(), settings);
    }

    /**
     * Starts a broker with more listeners.
     *
     * @param listeners each such as {@code SASL_SSL://127.0.0.1:9093}, named after its security protocol
     */
    public static KafkaBroker start(Path directory, List<String> listeners, String... settings) throws Exception {
        Counterparts.require("kafka");
        int port = FreePorts.next();
        List<String> all = new ArrayList<>(listeners);
        all.add("PLAINTEXT://127.0.0.1:" + port);
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("server.properties"), """
                node.id=1
                process.roles=broker,controller
                listeners=%1$s,CONTROLLER://127.0.0.1:%2$d
                advertised.listeners=%1$s,CONTROLLER://127.0.0.1:%2$d
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,\
                SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
                controller.listener.names=CONTROLLER
                controller.quorum.bootstrap.servers=127.0.0.1:%2$d
                log.dirs=%3$s
                log.cleaner.dedupe.buffer.size=4194304
                offsets.topic.replication.factor=1
                offsets.topic.num.partitions=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                transaction.state.log.num.partitions=1
                share.coordinator.state.topic.replication.factor=1
                share.coordinator.state.topic.min.isr=1
                %4$s
                """.formatted(
                String.join(",", all), FreePorts.next(), directory.resolve("data"), String.join("\n", settings)));
        var broker = new KafkaBroker(directory, port);
        Runtime.getRuntime().addShutdownHook(new Thread(broker::close, "stop-kafka"));
        broker.restart();
        return broker;
    }

    /** Returns the {@code host:port} of the listener without TLS and login. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    /** Kills the broker if it runs, starts it with the same data and ports, and waits until it accepts connections. */
    public void restart() throws Exception {
        close();
        process = java("kafka.Kafka");
        try {
            Await.until(START_LIMIT, () -> "Kafka listens; see " + log, this::isListening);
        } catch (Exception | AssertionError failure) {
            close();
            throw failure;
        }
    }

    private boolean isListening() throws IOException {
        if (!process.isAlive()) {
            throw new IOException("Kafka exited with " + process.exitValue() + ":\n" + Files.readString(log));
        }
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Runs a main class of Kafka, with the settings file as its last argument. */
    private Process java(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(JAVA);
        command.addAll(List.of(arguments));
        command.add(settingsFile.toString());
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Kills the broker. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
