package io.headgate.testkit.dns;

import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Knot, NSD or BIND as the primary server of some zones, on loopback. It sends no query and no NOTIFY, and limits
 * the rate of UDP responses if its default is to do so.
 */
public final class PrimaryServer implements AutoCloseable {
    public static final String KEY_NAME = "transfer-key";

    /** The secret of the TSIG key, whose algorithm is HMAC-SHA256. */
    public static final String KEY_SECRET = "c2VjcmV0IG9mIGEgdGVzdCwgb2YgMzIgb2N0ZXRzISE=";

    /** The clients that may transfer the zones. */
    public enum Access {
        NONE,
        LOOPBACK,
        KEY
    }

    public enum Software {
        KNOT("knotd", "server started", "-c"),
        NSD("nsd", "nsd started", "-d", "-c"),
        BIND("named", "(?m)running$", "-g", "-4", "-n", "1", "-c");

        private final String program;
        private final Pattern started;
        private final String arguments;

        Software(String program, String started, String... arguments) {
            this.program = program;
            this.started = Pattern.compile(started);
            this.arguments = String.join(" ", arguments);
        }
    }

    private final Process process;
    private final InetSocketAddress address;

    private PrimaryServer(Process process, InetSocketAddress address) {
        this.process = process;
        this.address = address;
    }

    /**
     * Starts a server with its files in a new subdirectory, and waits until it serves.
     *
     * @param zones the text of each zone's file, by its apex with the trailing dot
     */
    public static PrimaryServer start(Software software, Access access, Map<String, String> zones, Path parent)
            throws Exception {
        Counterparts.require(software.program);
        Path directory = Files.createTempDirectory(parent, software.program).toAbsolutePath();
        InetSocketAddress address = FreePorts.nextAddress();
        var text = new StringBuilder(settings(software).formatted(directory, address.getPort(), KEY_NAME, KEY_SECRET));
        for (var zone : zones.entrySet()) {
            Path file = Files.writeString(directory.resolve(zone.getKey() + "zone"), zone.getValue() + "\n");
            text.append(zone(software, access).formatted(zone.getKey(), file, KEY_NAME));
        }
        Files.writeString(directory.resolve("conf"), text);
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder((software.program + " " + software.arguments + " conf").split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        var server = new PrimaryServer(process, address);
        try {
            Await.until(software + " starts; see " + log, () -> server.hasStarted(software, log, zones.size()));
            return server;
        } catch (Exception | AssertionError e) {
            server.close();
            throw e;
        }
    }

    private boolean hasStarted(Software software, Path log, int zones) throws IOException {
        String text = Files.readString(log);
        if (!process.isAlive() || text.matches("(?s).*(error: |not loaded due to errors).*")) {
            throw new AssertionError(software + " has failed: " + text);
        }
        // Knot loads its zones in the background.
        return software.started.matcher(text).find()
                && (software != Software.KNOT || text.split("] loaded, serial", -1).length > zones);
    }

    private static String settings(Software software) {
        return switch (software) {
            case KNOT -> """
                server:
                  rundir: "%1$s"
                  pidfile: "%1$s/pid"
                  listen: 127.0.0.1@%2$d
                  udp-workers: 1
                  tcp-workers: 1
                  background-workers: 1
                  tcp-io-timeout: 0
                log:
                  - target: stderr
                    any: info
                database:
                  storage: "%1$s"
                key:
                  - id: %3$s
                    algorithm: hmac-sha256
                    secret: %4$s
                acl:
                  - id: NONE
                    deny: on
                    action: transfer
                  - id: LOOPBACK
                    address: 127.0.0.1
                    action: transfer
                  - id: KEY
                    key: %3$s
                    action: transfer
                template:
                  - id: default
                    journal-content: none
                zone:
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
                remote-control:
                  control-enable: no
                key:
                  name: %3$s
                  algorithm: hmac-sha256
                  secret: "%4$s"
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
                  check-names primary ignore;
                  check-integrity no;
                  max-records-per-type 0;
                  max-types-per-name 0;
                };
                controls { };
                key "%3$s" { algorithm hmac-sha256; secret "%4$s"; };
                """;
        };
    }

    private static String zone(Software software, Access access) {
        return switch (software) {
            case KNOT -> "  - domain: %s\n    file: \"%s\"\n    acl: " + access + "\n";
            case NSD ->
                "zone:\n  name: %s\n  zonefile: \"%s\"\n"
                        + switch (access) {
                            case NONE -> "";
                            case LOOPBACK -> "  provide-xfr: 127.0.0.1 NOKEY\n";
                            case KEY -> "  provide-xfr: 127.0.0.1 %s\n";
                        };
            case BIND ->
                "zone \"%s\" { type primary; file \"%s\"; allow-transfer { "
                        + switch (access) {
                            case NONE -> "none";
                            case LOOPBACK -> "127.0.0.1";
                            case KEY -> "key %s";
                        }
                        + "; }; };\n";
        };
    }

    /** Returns the address for queries and transfers. */
    public InetSocketAddress address() {
        return address;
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
