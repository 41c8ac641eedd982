package io.headgate.bench.proxy;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.LoopbackAddresses;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;

/** Starts Headgate as a TCP and UDP proxy under test. */
record HeadgateTcp(HeadgateBuild headgate) implements ProxySubject {
    private static final String TLS_SOURCE = "traffic/proxy/src/main/java/io/headgate/proxy/l4/TlsTransport.java";

    @Override
    public String name() {
        return headgate.name();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return headgate.version();
    }

    /** What is done once for a connection is done seldom, and compiled late. */
    @Override
    public int warmUpSeconds() {
        return 2 * headgate.warmUpSeconds();
    }

    @Override
    public boolean isPeer() {
        return false;
    }

    @Override
    public boolean readsRequests() {
        return false;
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return row.transport() != ProxyScenario.Transport.TLS || terminatesTls();
    }

    /** An older checkout may not support it. */
    private boolean terminatesTls() {
        return Files.exists(headgate.root().resolve(TLS_SOURCE));
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        String tls = !terminatesTls()
                ? ""
                : "tls: { bind: \"127.0.0.1:%d\", protocol: tcp, pool: b, certificates: [{ cert: %s }] }"
                        .formatted(site.tlsPort(), site.certificate().both());
        var file = site.folder().resolve("front.yaml");
        Files.writeString(file, """
                listeners:
                  tcp: { bind: "127.0.0.1:%1$d", protocol: tcp, pool: b, limits: { connections: %2$d } }
                  udp: { bind: "127.0.0.1:%1$d", protocol: udp, pool: b, limits: { connections: %2$d } }
                  %4$s
                pools:
                  b:
                    policy: round-robin
                    limits: { connections: %2$d, requests: %2$d }
                    endpoints: [%3$s]
                """.formatted(
                        site.httpPort(),
                        site.connections(),
                        LoopbackAddresses.list(site.connections(), site.backendPort(), "\"%s\"", ", "),
                        tls));
        return headgate.launch(file);
    }
}
