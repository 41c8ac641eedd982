package io.headgate.bench.proxy;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Starts Caddy as an HTTP proxy under test. Go sizes its scheduler to the cores that the process may use. */
record CaddyHttp() implements ProxySubject {
    @Override
    public String name() {
        return "caddy";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output(name(), "version").lines().findFirst().orElse("");
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        Path file = Files.writeString(site.folder().resolve("Caddyfile"), """
                {
                    admin off
                    persist_config off
                    auto_https off
                    default_bind 127.0.0.1
                    servers {
                        protocols h1 h2
                    }
                    %s
                }
                (proxy) {
                    reverse_proxy 127.0.0.1:%d {
                        header_up X-Request-ID {http.request.uuid}
                        transport http {
                            keepalive_idle_conns_per_host 256
                            compression off
                        }
                    }
                }
                http://:%d {
                    import proxy
                }
                %s
                %s
                """.formatted(
                        site.hasHttp3() ? "servers 127.0.0.1:" + site.http3Port() + " {\nprotocols h3\n}" : "",
                        site.backendPort(),
                        site.httpPort(),
                        httpsSite(site.tlsPort(), site.certificate()),
                        site.hasHttp3() ? httpsSite(site.http3Port(), site.certificate()) : ""));
        String folder = site.folder().toString();
        return new ServerLaunch(
                List.of("caddy", "run", "--config", file.toString()),
                Map.of("XDG_DATA_HOME", folder, "XDG_CONFIG_HOME", folder));
    }

    private static String httpsSite(int port, BenchCertificate certificate) {
        return """
                https://:%d {
                    tls %s %s {
                        protocols tls1.3
                    }
                    import proxy
                }
                """.formatted(port, certificate.chain(), certificate.key());
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return row.isPlainProxying() || row.isHttp3();
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return true;
    }
}
