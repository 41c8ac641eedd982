package io.headgate.bench.proxy;

import io.headgate.bench.process.LoopbackAddresses;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;

/**
 * Starts HAProxy as a TCP proxy under test, with one thread. It does not forward UDP.
 *
 * @param splices whether it may pass bytes on without copying them, which it does not by default
 */
record HaproxyTcp(boolean splices) implements ProxySubject {

    @Override
    public String name() {
        return splices ? "haproxy-splice" : "haproxy";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return new HaproxyHttp().version();
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return true;
    }

    @Override
    public boolean readsRequests() {
        return false;
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return row.transport() != ProxyScenario.Transport.DATAGRAMS;
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        var file = site.folder().resolve("haproxy.cfg");
        Files.writeString(file, """
                global
                  nbthread 1
                  maxconn %d
                  no strict-limits
                  tune.pipesize %d
                defaults
                  mode tcp
                  %s
                  timeout connect 5s
                  timeout client 10m
                  timeout server 10m
                frontend front
                  bind 127.0.0.1:%d
                  bind 127.0.0.1:%d ssl crt %s ssl-min-ver TLSv1.3
                  default_backend back
                backend back
                  %s
                """.formatted(
                        site.connections(),
                        splices ? 256 * 1024 : 0,
                        splices ? "option splice-auto" : "",
                        site.httpPort(),
                        site.tlsPort(),
                        site.certificate().both(),
                        LoopbackAddresses.list(site.connections(), site.backendPort(), "server %1$s %1$s", "\n  ")));
        return ServerLaunch.of("haproxy", "-db", "-f", file.toString());
    }
}
