package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.sizes.SizeMetric.Work;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;

/** Measures one download and one upload of a given number of megabytes through a node with a 64 MiB heap. */
final class LargeBodyTrial implements SizeTrial {
    private static final int MEGABYTE = 1_000_000;
    private static final byte[] PIECE = new byte[64 * 1024];

    @Override
    public List<SizeScenario> rows() {
        return List.of(
                SizeScenario.of("download", "MB in a response", Work.LINEAR, Work.CONSTANT),
                SizeScenario.of("upload", "MB in a request", Work.LINEAR, Work.CONSTANT));
    }

    @Override
    public List<Integer> sizes() {
        return List.of(1, 30, 300, 3_000);
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        long length = (long) size * MEGABYTE;
        try (var endpoints = LocalEndpoints.open(1, LargeBodyTrial::serve)) {
            int port = BenchPorts.free(1).getFirst();
            var file = Files.writeString(bench.newFolder().resolve("front.yaml"), """
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    hosts: { "*": { routes: [{ pool: p }] } }
                    pools: { p: { endpoints: ["127.0.0.1:%d"] } }
                    """.formatted(
                            port, endpoints.ports().getFirst()));
            try (var node = bench.startWith("-Xmx64m", "run", file.toString())) {
                node.awaitAnswer(port);
                double down = node.secondsFor(() -> exchange(port, "GET /" + length, 0, length));
                double downMebibytes = node.residentMebibytes();
                double up = node.secondsFor(() -> exchange(port, "POST /0", length, 0));
                return List.of(SizeCost.of(down, downMebibytes), SizeCost.of(up, node.residentMebibytes()));
            }
        }
    }

    /** An endpoint that takes whatever it is sent, and answers with as many octets as the path says. */
    private static void serve(InputStream in, OutputStream out) throws IOException {
        while (true) {
            var head = BlockingHttpConnection.readHead(in, "client");
            in.skipNBytes(BlockingHttpConnection.contentLength(head).orElse(0));
            var path = head.substring(head.indexOf('/') + 1, head.indexOf(" HTTP/"));
            write(path.isEmpty() ? 0 : Long.parseLong(path), "HTTP/1.1 200 OK", out);
        }
    }

    /** Sends a request with a body of that many octets, and reads the answer, which has to have so many. */
    private static void exchange(int port, String request, long sent, long expected) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            write(sent, request + " HTTP/1.1\r\nHost: localhost", socket.getOutputStream());
            var in = new BufferedInputStream(socket.getInputStream());
            var head = BlockingHttpConnection.readHead(in, request);
            long length = BlockingHttpConnection.contentLength(head).orElse(-1);
            if (!head.startsWith("HTTP/1.1 200 ") || length != expected) {
                throw new BenchFailure(request + ": " + head.strip() + " (expected: 200 with " + expected + " octets)");
            }
            in.skipNBytes(length);
        }
    }

    private static void write(long length, String head, OutputStream out) throws IOException {
        out.write((head + "\r\nContent-Length: " + length + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        for (long left = length; left > 0; left -= PIECE.length) {
            out.write(PIECE, 0, (int) Math.min(left, PIECE.length));
        }
    }
}
