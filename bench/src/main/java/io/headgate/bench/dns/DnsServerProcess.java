package io.headgate.bench.dns;

import io.headgate.bench.load.DatagramWorkload;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A running {@link DnsSubject}. Closing it stops the process and deletes its directory.
 *
 * @param row what it serves
 * @param begunNanos monotonic time just before it was executed
 */
record DnsServerProcess(
        DnsSubject subject, DnsScenario row, Path folder, int port, long begunNanos, ServerProcess server)
        implements AutoCloseable {
    /** Long enough to read a zone of a million names. */
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    private static final int PATIENCE_MILLIS = 20;

    /** Starts it on its core, in a new folder of {@code parent}. */
    static DnsServerProcess start(DnsSubject subject, DnsScenario row, Path parent) throws IOException {
        var folder = Files.createTempDirectory(parent, subject.name());
        int port = BenchPorts.free(1).getFirst();
        var launch = subject.configure(folder, port, row.content()).onCore(ProxyTestbed.SUBJECT_CORE);
        long begun = System.nanoTime();
        var server = ServerProcess.start(subject.name(), launch, folder.resolve("log"));
        return new DnsServerProcess(subject, row, folder, port, begun, server);
    }

    /**
     * Waits for its first right answer.
     *
     * @return milliseconds since it was executed
     */
    double awaitAnswer() throws IOException, InterruptedException {
        server.await("an answer on port " + port, START_LIMIT, this::answers);
        return (System.nanoTime() - begunNanos) / 1e6;
    }

    /** Asks the last of the questions once. */
    private boolean answers() {
        var questions = row.workload();
        int number = questions.count() - 1;
        var query = ByteBuffer.allocate(DatagramWorkload.LONGEST_BYTES);
        questions.write(number, /* id= */ 1, query);
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.send(new DatagramPacket(query.array(), query.position()));
            var answer = new DatagramPacket(new byte[DatagramWorkload.LONGEST_BYTES], DatagramWorkload.LONGEST_BYTES);
            socket.receive(answer);
            return questions.isRight(number, ByteBuffer.wrap(answer.getData(), 0, answer.getLength()));
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        ScratchDirectory.delete(folder);
    }
}
