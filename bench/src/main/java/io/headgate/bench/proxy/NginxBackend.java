package io.headgate.bench.proxy;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.process.LoopbackAddresses;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The upstream server that every proxy under test forwards to: one nginx worker with files of 128 bytes, 64 KiB and 1
 * MiB, a page that echoes the forwarding headers, and nginx's own counters.
 *
 * @param http2Port where it speaks HTTP/2 without TLS
 */
public record NginxBackend(ServerProcess server, int port, int http2Port) implements AutoCloseable {

    static final String HEADERS_PATH = "/headers";

    /** The service for forward authentication. It allows every request that has an {@code Authorization} header. */
    static final String AUTH_PATH = "/auth";

    private static final Pattern COUNTERS = Pattern.compile("handled requests\\s+(\\d+) \\d+ (\\d+)");

    /**
     * nginx's account of its clients since it started.
     *
     * @param connections accepted
     * @param requests begun
     */
    record Counters(long connections, long requests) {
        /** What others did between two readings: the connection and the request of the second reading are left out. */
        Counters since(Counters before) {
            return new Counters(connections - before.connections - 1, requests - before.requests - 1);
        }
    }

    /**
     * Starts it.
     *
     * @param connections it has to be able to hold, on as many addresses as {@link LoopbackAddresses} says
     */
    public static NginxBackend start(Path folder, int core, int connections) throws IOException, InterruptedException {
        var files = Files.createDirectories(folder.resolve("files"));
        for (var body : Body.values()) {
            Files.writeString(files.resolve(body.fileName()), body.content());
        }
        for (var body : ProtectedBody.values()) {
            Files.writeString(files.resolve(body.path().substring(1)), Body.SMALL.content());
        }
        var ports = BenchPorts.free(2);
        int port = ports.getFirst();
        int http2Port = ports.getLast();
        var launch = NginxHttp.foreground(folder, connections + 1024, """
                  sendfile on;
                  open_file_cache max=16;
                  server {
                    %s
                    listen 127.0.0.1:%d http2;
                    root %s;
                    location = /counters { stub_status; }
                    %s
                    location = %s {
                      if ($http_authorization = "") { return 401; }
                      return 204;
                    }
                    location = %s {
                      return 200 "$http_x_forwarded_for\\n$http_x_forwarded_proto\\n$http_x_request_id\\n";
                    }
                  }
                """.formatted(
                        LoopbackAddresses.list(connections, port, "listen %s backlog=4096;", "\n    "),
                        http2Port,
                        files,
                        BufferedUpload.BACKEND_LOCATION,
                        AUTH_PATH,
                        HEADERS_PATH));
        var server = ServerProcess.start("backend", launch.onCore(core), folder.resolve("log"));
        try {
            server.awaitAnswer(port, Body.SMALL.path());
        } catch (IOException | InterruptedException | RuntimeException failure) {
            server.close();
            throw failure;
        }
        return new NginxBackend(server, port, http2Port);
    }

    /** Reads them over a connection of its own. */
    Counters counters() throws IOException {
        try (var connection = new BlockingHttpConnection(port)) {
            var text = connection.get("/counters").body();
            var match = COUNTERS.matcher(text);
            if (!match.find()) {
                throw new BenchFailure("backend counters: " + text + " (expected: nginx's stub_status)");
            }
            return new Counters(Long.parseLong(match.group(1)), Long.parseLong(match.group(2)));
        }
    }

    @Override
    public void close() {
        server.close();
    }

    /** What can be asked for. */
    public enum Body implements RequestedBody {
        SMALL(128, "128"),
        LARGE(64 * 1024, "65536"),
        MEBIBYTE(1024 * 1024, "1048576"),
        /** As small, where a subject counts the requests of each client. */
        LIMITED(128, "limited"),
        /** As small, where Headgate follows the writer of a data store. */
        TIED(128, "tied"),
        /** As small, where a subject has a limit of four connections to the backend. */
        QUEUED(128, "queued"),
        /** As small, where a subject asks the backend by HTTP/2. */
        BY_HTTP2(128, "by-http2");

        private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyz";

        private final int length;
        private final String fileName;

        Body(int length, String fileName) {
            this.length = length;
            this.fileName = fileName;
        }

        String fileName() {
            return fileName;
        }

        @Override
        public String path() {
            return "/" + fileName();
        }

        /** The alphabet over and over: a body that is cut, shifted or mixed up differs. */
        String content() {
            return ALPHABET.repeat(length / ALPHABET.length() + 1).substring(0, length);
        }
    }
}
