package io.headgate.testkit.acme;

import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A running Pebble, Let's Encrypt's ACME CA for tests. It listens on loopback, never queries the system's resolver, and
 * validates every order without delay. Thread-safe.
 *
 * <p>Concurrent orders can deadlock Pebble unless they pass through an {@link AcmeStandIn}.
 */
public final class Pebble implements AutoCloseable {
    /** The settings of a Pebble that is yet to be started. */
    public static final class Builder {
        private int httpPort = FreePorts.next();
        private int tlsPort = FreePorts.next();
        private @Nullable InetSocketAddress dnsServer;
        private int rejectedNoncePercent;
        private Duration lifetime = Duration.ofDays(90);
        private String externalAccounts = "";

        private Builder() {}

        /** Sets the port at which HTTP-01 is validated. Default: a free one. */
        public Builder httpPort(int port) {
            httpPort = port;
            return this;
        }

        /** Sets the port at which TLS-ALPN-01 is validated. Default: a free one. */
        public Builder tlsPort(int port) {
            tlsPort = port;
            return this;
        }

        /** Sets the server, on 127.0.0.1, that resolves all names. Default: {@link Pebble#dns}. */
        public Builder dnsServer(InetSocketAddress address) {
            if (!address.getAddress().equals(InetAddress.getLoopbackAddress())) {
                throw new IllegalArgumentException("dnsServer: " + address + " (expected: 127.0.0.1)");
            }
            dnsServer = address;
            return this;
        }

        /** Sets the share of valid nonces that are rejected. Default: none. */
        public Builder rejectNonces(int percent) {
            rejectedNoncePercent = percent;
            return this;
        }

        /** Sets the lifetime of certificates, in whole seconds. Default: 90 days. */
        public Builder certificateLifetime(Duration duration) {
            lifetime = duration;
            return this;
        }

        /** Requires an external account binding with this key, which is at least 32 bytes in base64url. */
        public Builder requireExternalAccount(String keyId, String key) {
            externalAccounts = "\"" + keyId + "\": \"" + key + "\"";
            return this;
        }

        /** Starts Pebble with its files in a new subdirectory, or skips the test if it is not installed. */
        public Pebble start(Path parent) throws Exception {
            Counterparts.require("pebble", "openssl");
            var pebble = new Pebble(this, Files.createTempDirectory(parent, "pebble"));
            try {
                pebble.awaitReady();
                return pebble;
            } catch (Exception | AssertionError e) {
                pebble.close();
                throw e;
            }
        }
    }

    private final int port = FreePorts.next();
    private final int managementPort = FreePorts.next();
    private final int httpPort;
    private final int tlsPort;
    private final Path directory;
    private final LoopbackTls tls;
    private final ChallengeDnsStub dns;
    private final Process process;

    private Pebble(Builder settings, Path directory) throws Exception {
        this.directory = directory;
        httpPort = settings.httpPort;
        tlsPort = settings.tlsPort;
        tls = LoopbackTls.generate(directory);
        Path config = Files.writeString(directory.resolve("pebble.json"), configuration(settings, tls));
        dns = new ChallengeDnsStub();
        int dnsPort =
                Objects.requireNonNullElse(settings.dnsServer, dns.address()).getPort();
        var builder = new ProcessBuilder("pebble", "-config", config.toString(), "-dnsserver", "127.0.0.1:" + dnsPort)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("pebble.log").toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.put("PEBBLE_VA_NOSLEEP", "1");
        // Even with 0, one order in a hundred reuses its account's valid authorization for the name.
        environment.put("PEBBLE_AUTHZREUSE", "0");
        environment.put("PEBBLE_WFE_NONCEREJECT", Integer.toString(settings.rejectedNoncePercent));
        process = builder.start();
    }

    /** Returns the default settings. */
    public static Builder builder() {
        return new Builder();
    }

    private String configuration(Builder settings, LoopbackTls files) {
        return """
                {"pebble": {
                  "listenAddress": "127.0.0.1:%s", "managementListenAddress": "127.0.0.1:%s",
                  "certificate": "%s", "privateKey": "%s",
                  "httpPort": %s, "tlsPort": %s, "certificateValidityPeriod": %s,
                  "externalAccountBindingRequired": %s, "externalAccountMACKeys": {%s}
                }}
                """.formatted(
                        port,
                        managementPort,
                        files.certificate(),
                        files.key(),
                        settings.httpPort,
                        settings.tlsPort,
                        settings.lifetime.toSeconds(),
                        !settings.externalAccounts.isEmpty(),
                        settings.externalAccounts);
    }

    private void awaitReady() throws Exception {
        Await.until("Pebble listens", () -> {
            if (!process.isAlive()) {
                throw new IOException("Pebble has exited: " + log());
            }
            return isListening(port) && isListening(managementPort);
        });
        Files.writeString(rootFile(), manage("/roots/0"));
    }

    private static boolean isListening(int port) throws IOException {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (ConnectException _) {
            return false;
        }
    }

    private String manage(String path) throws IOException {
        return tls.send(managementPort, "GET", "127.0.0.1", path, "").body();
    }

    /** Returns the URL of the ACME directory. */
    public URI directoryUrl() {
        return URI.create("https://127.0.0.1:" + port + "/dir");
    }

    /** Returns the PEM file to trust for the directory's own HTTPS, and for that of an {@link AcmeStandIn}. */
    public Path directoryCaFile() {
        return tls.certificate();
    }

    /** Returns a context that serves the directory's certificate, which also covers {@code *.proxied.test}. */
    public SSLContext directoryTls() {
        return tls.context();
    }

    /** Returns the PEM file with the root of the issued certificates. */
    public Path rootFile() {
        return directory.resolve("root.pem");
    }

    /** Returns the port at which HTTP-01 is validated. */
    public int httpPort() {
        return httpPort;
    }

    /** Returns the port at which TLS-ALPN-01 is validated. */
    public int tlsPort() {
        return tlsPort;
    }

    /** Returns the DNS server that Pebble queries unless another was set. */
    public ChallengeDnsStub dns() {
        return dns;
    }

    /** Returns the number of orders created so far. */
    public long orderCount() throws IOException {
        return log().lines().filter(line -> line.contains("Added order")).count();
    }

    /** Returns the number of certificates issued so far. */
    public long certificateCount() throws IOException {
        return log().lines().filter(line -> line.contains("Issued certificate")).count();
    }

    /** Returns whether the certificate with this hexadecimal serial number is revoked. */
    public boolean isRevoked(String serial) throws IOException {
        return manage("/cert-status-by-serial/" + serial).contains("\"Revoked\"");
    }

    /** Returns Pebble's output so far. */
    public String log() throws IOException {
        return Files.readString(directory.resolve("pebble.log"));
    }

    LoopbackTls tls() {
        return tls;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        dns.close();
    }
}
