package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.BlockingHttpConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures opening and holding a given number of mostly idle connections. */
record IdleConnectionsTrial(SizeScenario row, List<Integer> sizes, Client client) implements SizeTrial {
    private static final Duration HELD = Duration.ofSeconds(3);
    private static final byte[] HEAD = ascii("GET / HTTP/1.1\r\nHost: localhost\r\nX-Slow: yes\r\n");
    private static final byte[] UPGRADE = ascii("GET /upgrade HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\n"
            + "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
    private static final byte[] UPGRADED = ascii("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n"
            + "Upgrade: websocket\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n");

    /** How quiet a client is. */
    enum Client {
        /** Says nothing at all. */
        SILENT,
        /** Sends an octet of a request each second. */
        SLOW,
        /** Has a WebSocket, and nothing to say. */
        UPGRADED
    }

    static List<SizeTrial> all() {
        return List.of(
                new IdleConnectionsTrial(
                        SizeScenario.linear("silent-connections", "connections without a byte, for 3 s"),
                        List.of(1, 100, 1_000, 10_000),
                        Client.SILENT),
                new IdleConnectionsTrial(
                        SizeScenario.linear("slow-heads", "connections with a byte a second, for 3 s"),
                        List.of(1, 100, 1_000, 10_000),
                        Client.SLOW),
                new IdleConnectionsTrial(
                        SizeScenario.linear("idle-websockets", "idle WebSockets, for 3 s"),
                        List.of(1, 50, 500, 5_000),
                        Client.UPGRADED));
    }

    @Override
    public List<SizeScenario> rows() {
        return List.of(row);
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        try (var endpoints = LocalEndpoints.open(1, IdleConnectionsTrial::upgrade)) {
            int port = BenchPorts.free(1).getFirst();
            var file = Files.writeString(bench.newFolder().resolve("front.yaml"), """
                    listeners: { web: { bind: "127.0.0.1:%d", limits: { connections: 20000 } } }
                    hosts: { "*": { routes: [{ match: { path: /upgrade }, pool: p }, { respond: { body: ok } }] } }
                    pools: { p: { limits: { connections: 20000, requests: 20000 }, endpoints: ["127.0.0.1:%d"] } }
                    """.formatted(
                            port, endpoints.ports().getFirst()));
            try (var node = bench.start("run", file.toString())) {
                node.awaitAnswer(port);
                var open = new ArrayList<Socket>();
                try {
                    double seconds = node.secondsFor(() -> {
                        while (open.size() < size) {
                            open.add(connect(port));
                        }
                        hold(open);
                    });
                    return List.of(SizeCost.of(seconds, node.residentMebibytes()));
                } finally {
                    for (var socket : open) {
                        socket.close();
                    }
                }
            }
        }
    }

    private Socket connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        if (client == Client.UPGRADED) {
            socket.getOutputStream().write(UPGRADE);
            var head = BlockingHttpConnection.readHead(socket.getInputStream(), "upgrade");
            if (!head.startsWith("HTTP/1.1 101 ")) {
                throw new BenchFailure("upgrade: " + head.strip() + " (expected: 101)");
            }
        }
        return socket;
    }

    private void hold(List<Socket> open) throws IOException, InterruptedException {
        for (int second = 0; second < HELD.toSeconds(); second++) {
            if (client == Client.SLOW) {
                for (var socket : open) {
                    socket.getOutputStream().write(HEAD[second]);
                }
            }
            MeasuredServer.pass(Duration.ofSeconds(1));
        }
    }

    /** An endpoint that agrees to a WebSocket, and listens until the client goes. */
    private static void upgrade(InputStream in, OutputStream out) throws IOException {
        BlockingHttpConnection.readHead(in, "client");
        out.write(UPGRADED);
        in.transferTo(OutputStream.nullOutputStream());
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
