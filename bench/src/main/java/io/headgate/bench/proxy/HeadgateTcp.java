package io.headgate.bench.proxy;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.LoopbackAddresses;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;

/** Starts Headgate as a TCP and UDP proxy under test. */
record HeadgateTcp(HeadgateBuild headgate) implements ProxySubject {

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
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        var file = site.folder().resolve("front.yaml");
        Files.writeString(file, """
                listeners:
                  tcp: { bind: "127.0.0.1:%1$d", protocol: tcp, pool: b, limits: { connections: %2$d } }
                  udp: { bind: "127.0.0.1:%1$d", protocol: udp, pool: b, limits: { connections: %2$d } }
                pools:
                  b:
                    policy: round-robin
                    limits: { connections: %2$d, requests: %2$d }
                    endpoints: [%3$s]
                """.formatted(
                        site.httpPort(),
                        site.connections(),
                        LoopbackAddresses.list(site.connections(), site.backendPort(), "\"%s\"", ", ")));
        return headgate.launch(file);
    }
}
