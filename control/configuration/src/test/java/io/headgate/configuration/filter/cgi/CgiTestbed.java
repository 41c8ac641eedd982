package io.headgate.configuration.filter.cgi;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.filter.CurlFilterFixture;
import io.headgate.configuration.filter.CurlFilterFixture.CurlResponse;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.ProcessTree;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A proxy between curl and a real application server, whose files are in one directory. */
final class CgiTestbed implements AutoCloseable {
    private final Path directory;
    private final Queue<ProxyEvent> events = new ConcurrentLinkedQueue<>();
    private final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.AUTO, events::add);
    private final int port = FreePorts.next();
    private final List<Process> servers = new ArrayList<>();
    private @Nullable Configuration configuration;

    CgiTestbed(Path directory) {
        this.directory = directory;
    }

    int port() {
        return port;
    }

    Queue<ProxyEvent> events() {
        return events;
    }

    Path write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        return Files.writeString(file, content);
    }

    /** Starts a server, and waits until it has created the file {@code ready}. */
    void start(String ready, String... command) throws Exception {
        Counterparts.require(command[0]);
        Path log = directory.resolve(ready + ".log");
        Process server = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        servers.add(server);
        Await.until(command[0] + " has started", () -> {
            if (!server.isAlive()) {
                throw new AssertionError(Files.readString(log));
            }
            return Files.exists(directory.resolve(ready));
        });
    }

    /** Serves the keys {@code hosts} and {@code pools}. Requests from 127.0.0.2 come from a trusted proxy. */
    void serve(String hostsAndPools) throws Exception {
        String listeners = "listeners: { web: { bind: '127.0.0.1:%d', trusted-proxies: [127.0.0.2/32],".formatted(port)
                + " limits: { head: 256KiB } } }\n";
        ConfigResult result = ConfigReader.read("front.yaml", listeners + hostsAndPools, directory, Instant.now());
        if (!(result instanceof ConfigResult.Valid(var valid, var _))) {
            throw new AssertionError(result);
        }
        configuration = valid;
        proxy.swap(new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32])).compile(valid, 1));
    }

    Process startCurl(int port, String version, String target, String... options) throws IOException {
        Counterparts.require("curl");
        List<String> command = new ArrayList<>(
                List.of("curl", "-q", "-sN", "--noproxy", "*", "--path-as-is", "-m", "30", "-D", "/dev/stderr"));
        command.add(version);
        command.addAll(List.of(options));
        command.add("http://127.0.0.1:" + port + target);
        return new ProcessBuilder(command).directory(directory.toFile()).start();
    }

    CurlResponse curl(String version, String target, String... options) throws Exception {
        return CurlFilterFixture.finish(startCurl(port, version, target, options));
    }

    /** Starts nginx with these directives in its one location, and returns what it makes of a request. */
    CurlResponse curlThroughNginx(String directives, String target, String... options) throws Exception {
        int nginxPort = FreePorts.next();
        Path file = write("nginx.conf", """
                user root root; daemon off; master_process off; pid nginx.pid; events {}
                http {
                  access_log off;
                  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                  server { listen 127.0.0.1:%d; server_name 127.0.0.1; location / { %s } }
                }
                """.formatted(nginxPort, directives));
        start("nginx.pid", "nginx", "-e", "stderr", "-p", directory.toString(), "-c", file.toString());
        return CurlFilterFixture.finish(startCurl(nginxPort, "--http1.1", target, options));
    }

    /** Parses a body whose lines are {@code NAME=VALUE}. */
    static Map<String, String> variables(CurlResponse response) {
        Map<String, String> variables = new TreeMap<>();
        for (String line : response.body().split("\n", -1)) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                variables.put(line.substring(0, equals), line.substring(equals + 1));
            }
        }
        return variables;
    }

    /** Writes a file of distinct lines, and returns its content. */
    String writeBody(String name, int bytes) throws IOException {
        var body = new StringBuilder();
        for (int i = 0; body.length() < bytes; i++) {
            body.append(i).append('\n');
        }
        body.setLength(bytes);
        Files.writeString(directory.resolve(name), body, ISO_8859_1);
        return body.toString();
    }

    long count(Enum<?> counter) {
        return FilterRow.of(new CgiFilterType(), Objects.requireNonNull(configuration), proxy.stats()).stream()
                .mapToLong(row -> row.counters().count(counter))
                .sum();
    }

    @Override
    public void close() {
        proxy.close();
        servers.forEach(ProcessTree::kill);
    }
}
