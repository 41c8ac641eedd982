package io.headgate.server;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loopback ports for the servers of the training run. They are below the ephemeral range: the kernel could assign an
 * ephemeral port a second time, to this process or another, before its server binds it.
 */
final class TrainingPorts {
    private static final int FIRST = 30_000;
    private static final int COUNT = 2_768;

    /** Starts at random, so that concurrent builds rarely meet. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private TrainingPorts() {}

    /** Returns a port that is free for both TCP and UDP, a different one each time. */
    static int next() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int tried = 0; tried < COUNT; tried++) {
            int port = FIRST + NEXT.getAndIncrement() % COUNT;
            try (var _ = new ServerSocket(port, /* backlog= */ 1, loopback);
                    var _ = new DatagramSocket(port, loopback)) {
                return port;
            } catch (IOException _) {
                // In use; try the next.
            }
        }
        throw new IOException("no free port from " + FIRST + " to " + (FIRST + COUNT - 1));
    }
}
