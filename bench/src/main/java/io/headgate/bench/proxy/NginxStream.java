package io.headgate.bench.proxy;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.LoopbackAddresses;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;

/**
 * Starts nginx as a TCP and UDP proxy under test, with one worker.
 *
 * @param terminatesTls selects Debian's build for the rows with TLS, which the stream module of conda-forge's lacks
 */
record NginxStream(boolean terminatesTls) implements ProxySubject {

    @Override
    public String name() {
        return terminatesTls ? "nginx-debian" : "nginx";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output(name(), "-v").strip();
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
        return terminatesTls == (row.transport() == ProxyScenario.Transport.TLS);
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException, InterruptedException {
        String tls = !terminatesTls
                ? ""
                : """
                server {
                  listen 127.0.0.1:%d ssl backlog=4096;
                  ssl_protocols TLSv1.3;
                  ssl_certificate %s;
                  ssl_certificate_key %s;
                  proxy_pass back;
                }
                """.formatted(
                                site.tlsPort(),
                                site.certificate().chain(),
                                site.certificate().key());
        String modules = terminatesTls ? "" : NginxBuild.of("nginx").loadStreamModule();
        return NginxHttp.foreground(name(), site.folder(), 2 * site.connections() + 1024, modules, """
                stream {
                  proxy_timeout 10m;
                  upstream back { %2$s }
                  server {
                    listen 127.0.0.1:%1$d backlog=4096;
                    proxy_pass back;
                  }
                  server {
                    listen 127.0.0.1:%1$d udp;
                    proxy_pass back;
                  }
                  %3$s
                }
                """.formatted(
                        site.httpPort(),
                        LoopbackAddresses.list(site.connections(), site.backendPort(), "server %s;", " "),
                        tls));
    }
}
