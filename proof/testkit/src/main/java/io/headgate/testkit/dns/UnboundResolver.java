package io.headgate.testkit.dns;

import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A validating Unbound on loopback. It sets AD on a secure answer to a query with DO, and returns SERVFAIL for a bogus
 * one; {@link #log()} has the reason. A name outside the stub zones gets SERVFAIL without a query.
 *
 * <pre>{@code
 * try (var unbound = UnboundResolver.builder().stub("example.com.", server).trust(ds).start(directory)) {
 *     // Send queries with RD and DO to unbound.address().
 * }
 * }</pre>
 */
public final class UnboundResolver implements AutoCloseable {
    private static final String PROGRAM = "unbound-newest";

    /** All IPv4 addresses but loopback, so that no glue record in a test's zone leads off the machine. */
    private static final List<String> NOT_LOOPBACK = List.of(
            "0.0.0.0/2",
            "64.0.0.0/3",
            "96.0.0.0/4",
            "112.0.0.0/5",
            "120.0.0.0/6",
            "124.0.0.0/7",
            "126.0.0.0/8",
            "128.0.0.0/1");

    /** The stub zone for the root replaces the built-in hints with an address that is never queried. */
    @SuppressWarnings("InlineFormatString") // too long for its method
    private static final String CONFIGURATION = """
            stub-zone:
              name: "."
              stub-addr: 192.0.2.1
            server:
              interface: 127.0.0.1
              port: %d
              outgoing-interface: 127.0.0.1
              do-ip6: no
              do-not-query-localhost: no
              directory: "%s"
              chroot: ""
              pidfile: ""
              username: ""
              use-syslog: no
              num-threads: 1
              so-reuseport: no
              so-sndbuf: 0
              outgoing-range: 256
              verbosity: 1
              val-log-level: 2
              log-servfail: yes
              ede: yes
              trust-anchor-signaling: no
              infra-cache-min-rtt: 1000
              aggressive-nsec: %s
              module-config: "%svalidator iterator"
            """;

    private final Process process;
    private final InetSocketAddress address;
    private final Path log;

    private UnboundResolver(Process process, InetSocketAddress address, Path log) {
        this.process = process;
        this.address = address;
        this.log = log;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** The settings of one resolver. Confined to one thread. */
    public static final class Builder {
        private final List<String> options = new ArrayList<>();
        private final StringBuilder stubs = new StringBuilder();
        private boolean forwardsClientSubnet;
        private boolean usesAggressiveNsec;

        private Builder() {}

        /** Sends the queries for a zone to these servers on 127.0.0.0/8. */
        public Builder stub(String apex, InetSocketAddress... servers) {
            stubs.append("stub-zone:\n  name: \"" + apex + "\"\n");
            for (InetSocketAddress server : servers) {
                stubs.append("  stub-addr: " + server.getAddress().getHostAddress() + "@" + server.getPort() + "\n");
            }
            // Unbound answers some zones by itself, such as test. and the reverse zones of private networks.
            return option("local-zone: \"" + apex + "\" transparent");
        }

        /** Adds a trust anchor: a DS or DNSKEY record, such as {@code example.com. IN DS 2371 13 2 1F98...}. */
        public Builder trust(String record) {
            return option("trust-anchor: \"" + record + "\"");
        }

        /** Passes the ECS option of a query on to the stub zones, and caches by its scope (RFC 7871). */
        public Builder forwardClientSubnet() {
            forwardsClientSubnet = true;
            return option("send-client-subnet: 127.0.0.0/8").option("client-subnet-always-forward: yes");
        }

        /** Derives denials and wildcard answers from cached NSEC records (RFC 8198). */
        public Builder aggressiveNsec() {
            usesAggressiveNsec = true;
            return this;
        }

        /** Adds a line to the {@code server} clause, such as {@code cache-max-ttl: 0}. */
        public Builder option(String line) {
            options.add(line);
            return this;
        }

        /** Starts Unbound with its files in a new subdirectory, and waits until it serves. */
        public UnboundResolver start(Path parent) throws Exception {
            Counterparts.require(PROGRAM);
            Path directory = Files.createTempDirectory(parent, "unbound");
            InetSocketAddress address = FreePorts.nextAddress();
            var text = new StringBuilder(CONFIGURATION.formatted(
                    address.getPort(),
                    directory.toAbsolutePath(),
                    usesAggressiveNsec ? "yes" : "no",
                    forwardsClientSubnet ? "subnetcache " : ""));
            NOT_LOOPBACK.forEach(network -> text.append("  do-not-query-address: " + network + "\n"));
            options.forEach(line -> text.append("  " + line + "\n"));
            Path configuration = Files.writeString(directory.resolve("unbound.conf"), text.append(stubs));
            Path log = directory.resolve("log");
            Process process = new ProcessBuilder(PROGRAM, "-d", "-c", configuration.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            var unbound = new UnboundResolver(process, address, log);
            try {
                Await.until(() -> "Unbound starts: " + unbound.log(), unbound::hasStarted);
                return unbound;
            } catch (Exception | AssertionError e) {
                unbound.close();
                throw e;
            }
        }
    }

    private boolean hasStarted() {
        if (!process.isAlive()) {
            throw new AssertionError("Unbound exited: " + log());
        }
        return log().contains("start of service");
    }

    /** Returns the address for queries over UDP and TCP. */
    public InetSocketAddress address() {
        return address;
    }

    /** Returns the log so far, which has a line with "validation failure" for each bogus answer. */
    public String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
