package io.headgate.bench.proxy;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;

/**
 * Starts Headgate with its listener forwarded by kernel NAT. Connections bypass the process, so their cost shows in the
 * CPU time of the whole machine, compared with {@link NoProxy}.
 */
record KernelNat(HeadgateBuild headgate) implements ProxySubject {

    @Override
    public String name() {
        return "kernel-nat";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return headgate.version();
    }

    @Override
    public int warmUpSeconds() {
        return 3;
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
    public boolean endsConnections() {
        return false;
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return row.transport() == ProxyScenario.Transport.PLAIN;
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        var file = site.folder().resolve("front.yaml");
        Files.writeString(file, """
                listeners: { tcp: { bind: "127.0.0.1:%d", protocol: tcp, data-plane: nat, pool: b } }
                pools: { b: { policy: round-robin, endpoints: ["127.0.0.1:%d"] } }
                """.formatted(site.httpPort(), site.backendPort()));
        return headgate.launch(file);
    }
}
