package io.headgate.bench.cache;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.NginxHttp;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The origin server: one nginx worker on the load's core, whose responses are fresh for a day. */
record CacheOrigin(ServerProcess server, int port) implements AutoCloseable {
    private static final Pattern REQUESTS = Pattern.compile("handled requests\\s+\\d+ \\d+ (\\d+)");

    static CacheOrigin start(Path directory) throws IOException, InterruptedException {
        Path files = Files.createDirectories(directory.resolve("files"));
        for (OriginBody body : OriginBody.values()) {
            Files.writeString(files.resolve(body.directory()), body.content());
        }
        int port = BenchPorts.free(1).getFirst();
        // Without a module, nginx can delay only a response to a failed authentication.
        ServerLaunch launch = NginxHttp.foreground(directory, /* connections= */ 4096, """
                  sendfile on;
                  open_file_cache max=16;
                  default_type text/plain;
                  add_header Cache-Control "max-age=86400";
                  server {
                    listen 127.0.0.1:%d backlog=4096;
                    root %s;
                    location = /counters { stub_status; }
                    location ^~ /delayed/ {
                      auth_basic delayed;
                      auth_basic_user_file /dev/null;
                      auth_delay 1s;
                      error_page 401 =200 /delayed;
                    }
                    location / { rewrite ^(/[^/]+)/ $1 break; }
                  }
                """.formatted(port, files));
        var server = ServerProcess.start("origin", launch.onCore(ProxyTestbed.LOAD_CORE), directory.resolve("log"));
        try {
            server.awaitAnswer(port, OriginBody.KIB_1.path(0));
        } catch (IOException | InterruptedException | RuntimeException failure) {
            server.close();
            throw failure;
        }
        return new CacheOrigin(server, port);
    }

    /** Work that may cause requests to the origin. */
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** Returns the number of requests that the origin receives during {@code work}. */
    long fetchesDuring(Work work) throws IOException, InterruptedException {
        long before = requests();
        work.run();
        // The second reading counts itself.
        return requests() - before - 1;
    }

    private long requests() throws IOException {
        try (var connection = new BlockingHttpConnection(port)) {
            String text = connection.get("/counters").body();
            Matcher match = REQUESTS.matcher(text);
            if (!match.find()) {
                throw new BenchFailure("origin counters: " + text + " (expected: nginx's stub_status)");
            }
            return Long.parseLong(match.group(1));
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
