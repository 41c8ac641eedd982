package io.headgate.server.transfer;

import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Knot, NSD or BIND as a secondary of example.com, configured as in the guide. It accepts only signed NOTIFYs. */
final class SecondaryServer implements AutoCloseable {
    static final String SECRET = "c2VjcmV0IG9mIGEgdGVzdCwgb2YgMzIgb2N0ZXRzISE=";

    enum Software {
        KNOT("knotd", "-c", "conf"),
        NSD("nsd", "-d", "-c", "conf"),
        BIND("named", "-g", "-4", "-n", "1", "-c", "conf");

        private final String program;
        private final String arguments;

        Software(String program, String... arguments) {
            this.program = program;
            this.arguments = String.join(" ", arguments);
        }
    }

    private final Process process;
    private final Path log;

    /** Starts it on 127.0.0.1, without waiting. */
    SecondaryServer(Software software, int port, List<InetSocketAddress> primaries, Path parent) throws IOException {
        Counterparts.require(software.program);
        Path directory = Files.createTempDirectory(parent, software.program).toAbsolutePath();
        String each = switch (software) {
            case KNOT -> "%s@%d";
            case NSD -> "  allow-notify: %1$s transfer\n  request-xfr: %1$s@%2$d transfer\n";
            case BIND -> "%s port %d key transfer; ";
        };
        String servers = primaries.stream()
                .map(primary -> each.formatted(primary.getAddress().getHostAddress(), primary.getPort()))
                .collect(Collectors.joining(software == Software.KNOT ? ", " : ""));
        String hosts = primaries.stream()
                .map(primary -> primary.getAddress().getHostAddress())
                .collect(Collectors.joining(", "));
        Files.writeString(
                directory.resolve("conf"), settings(software).formatted(directory, port, SECRET, servers, hosts));
        log = directory.resolve("log");
        process = new ProcessBuilder((software.program + " " + software.arguments).split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private static String settings(Software software) {
        return switch (software) {
            case KNOT -> """
                server:
                  rundir: "%1$s"
                  listen: 127.0.0.1@%2$d
                  udp-workers: 1
                  tcp-workers: 1
                  background-workers: 1
                log:
                  - target: stderr
                    any: info
                database:
                  storage: "%1$s"
                key:
                  - id: transfer
                    algorithm: hmac-sha256
                    secret: %3$s
                remote:
                  - id: headgate
                    address: [%4$s]
                    key: transfer
                acl:
                  - id: notify
                    address: [%5$s]
                    key: transfer
                    action: notify
                zone:
                  - domain: example.com
                    storage: "%1$s"
                    master: headgate
                    acl: notify
                """;
            case NSD -> """
                server:
                  ip-address: 127.0.0.1@%2$d
                  server-count: 1
                  username: ""
                  zonesdir: "%1$s"
                  pidfile: ""
                  zonelistfile: "%1$s/zone.list"
                  xfrdfile: ""
                  xfrdir: "%1$s"
                  verbosity: 2
                remote-control:
                  control-enable: no
                key:
                  name: transfer
                  algorithm: hmac-sha256
                  secret: "%3$s"
                zone:
                  name: example.com
                %4$s
                """;
            case BIND -> """
                options {
                  directory "%1$s";
                  pid-file none;
                  session-keyfile none;
                  listen-on port %2$d { 127.0.0.1; };
                  listen-on-v6 { none; };
                  recursion no;
                  notify no;
                  dnssec-validation no;
                };
                controls { };
                key transfer { algorithm hmac-sha256; secret "%3$s"; };
                zone "example.com" { type secondary; primaries { %4$s}; try-tcp-refresh no; };
                """;
        };
    }

    String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        // NSD has child processes, which it would replace if they ended first.
        var children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
