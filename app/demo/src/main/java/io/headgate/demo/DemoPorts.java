package io.headgate.demo;

import io.headgate.base.ErrorText;
import io.headgate.configuration.yaml.IntRange;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Allocates ports of 127.0.0.1 that stay available while their server is stopped. Confined to one thread.
 *
 * <p>The ports are below the ephemeral range, so no outgoing connection takes one. Concurrent demos use different
 * blocks: a demo claims a block by listening on its first port until {@link #close}.
 */
final class DemoPorts implements AutoCloseable {
    static final String LOOPBACK = "127.0.0.1";
    static final int DEFAULT_WEB = 8080;

    /** Starts above the ports around 9000, which other programs and the manual's examples often use. */
    private static final IntRange RANGE = new IntRange(9_026, 9_999);

    private static final int BLOCK_SIZE = 25;

    private final List<ServerSocket> claims = new ArrayList<>();
    private int candidate = RANGE.min();
    private int web;

    /**
     * Returns the port for the {@code --port} option. Call it before {@link #next}.
     *
     * @param wanted 0 for any free port; null for 8080, or any free port if that is taken
     */
    int web(@Nullable Integer wanted) throws IOException {
        if (wanted == null) {
            int port = next();
            // Port 8080 goes with the first block, so that two demos that start together do not both choose it.
            return port < RANGE.min() + BLOCK_SIZE && isFree(DEFAULT_WEB) ? DEFAULT_WEB : port;
        }
        if (wanted == 0) {
            return next();
        }
        try (var _ = listen(wanted)) {
            web = wanted;
            return wanted;
        } catch (IOException e) {
            throw new IOException("--port: " + wanted + ": " + ErrorText.of(e) + ". Choose a free port.", e);
        }
    }

    /** Returns another port that is free for TCP and UDP. */
    int next() throws IOException {
        while (RANGE.contains(candidate)) {
            int port = candidate++;
            if ((port - RANGE.min()) % BLOCK_SIZE == 0) {
                if (port == web || !claim(port)) {
                    candidate = port + BLOCK_SIZE;
                }
            } else if (port != web && isFree(port)) {
                return port;
            }
        }
        throw new IOException("no free port on " + LOOPBACK + " (expected: one in " + RANGE + ")");
    }

    private boolean claim(int port) {
        try {
            return claims.add(listen(port));
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isFree(int port) {
        try (var tcp = listen(port);
                var _ = new DatagramSocket(tcp.getLocalSocketAddress())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, /* backlog= */ 1, InetAddress.ofLiteral(LOOPBACK));
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket claim : claims) {
            claim.close();
        }
    }
}
