package io.headgate.etcd;

import io.grpc.StatusRuntimeException;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A real single-member etcd on loopback, with its data in a directory of the test. */
final class RealEtcd implements AutoCloseable {
    private static final int LOG_LINES = 40;

    private final Process process;
    private final InetSocketAddress address;
    private final Path log;

    private RealEtcd(Process process, InetSocketAddress address, Path log) {
        this.log = log;
        this.process = process;
        this.address = address;
    }

    /** Starts one and waits until it answers. */
    static RealEtcd start(Path folder) throws IOException {
        return start(folder, Files.createTempDirectory(folder, "etcd"));
    }

    /** Restores a snapshot with etcdutl, starts etcd on the result and waits until it responds. */
    static RealEtcd restore(Path folder, Path snapshot) throws IOException, InterruptedException {
        Path data = Files.createTempDirectory(folder, "etcd").resolve("restored");
        List<String> command = List.of("etcdutl", "snapshot", "restore", snapshot.toString(), "--data-dir=" + data);
        Programs.Ended ended = Programs.run(folder, Map.of(), command, "");
        if (ended.exitCode() != 0) {
            throw new AssertionError(command + ": " + ended.output());
        }
        return start(folder, data);
    }

    private static RealEtcd start(Path folder, Path data) throws IOException {
        Counterparts.require("etcd");
        int port = FreePorts.next();
        int peerPort = FreePorts.next();
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + peerPort;
        Path log = folder.resolve("etcd-" + port + ".log");
        Process process = new ProcessBuilder(
                        "etcd",
                        "--name=real",
                        "--data-dir=" + data,
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=real=" + peer,
                        "--logger=zap")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        var etcd = new RealEtcd(process, new InetSocketAddress(InetAddress.getLoopbackAddress(), port), log);
        try {
            etcd.awaitAnswer();
            return etcd;
        } catch (RuntimeException failed) {
            etcd.close();
            throw failed;
        }
    }

    private void awaitAnswer() {
        try (var client = EtcdClient.to(address)) {
            client.call(EtcdClient.STATUS.waitingForReady(), StatusRequest.getDefaultInstance());
        } catch (StatusRuntimeException failed) {
            // With authentication enabled, etcd rejects an anonymous Status once it is up.
            if (!EtcdError.USER_EMPTY.text().equals(failed.getStatus().getDescription())) {
                throw new IllegalStateException("etcd does not answer at " + address, failed);
            }
        }
    }

    InetSocketAddress address() {
        return address;
    }

    @Override
    public void close() {
        if (!process.isAlive()) {
            printEndOfLog();
        }
        process.destroyForcibly();
        try {
            process.waitFor(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Shows why etcd exited, before the test's directory is deleted. */
    private void printEndOfLog() {
        try {
            List<String> lines = Files.readAllLines(log);
            System.err.println("etcd exited with code " + process.exitValue() + ". The end of its log:");
            lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()).forEach(System.err::println);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
