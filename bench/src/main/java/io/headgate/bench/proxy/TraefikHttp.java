package io.headgate.bench.proxy;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Starts Traefik as an HTTP proxy under test. It cannot generate request IDs, so it sends a constant one. */
public record TraefikHttp() implements ProxySubject {
    @Override
    public String name() {
        return "traefik";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output(name(), "version")
                .lines()
                .findFirst()
                .orElse("")
                .replaceFirst("Version: +", "");
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        Path routes = Files.writeString(site.folder().resolve("routes.yaml"), """
                http:
                  routers:
                    web: { entryPoints: [web], rule: "PathPrefix(`/`)", middlewares: [id], service: back }
                    tls: { entryPoints: [tls], rule: "PathPrefix(`/`)", middlewares: [id], service: back, tls: {} }
                  middlewares:
                    id: { headers: { customRequestHeaders: { X-Request-ID: constant } } }
                  services:
                    back: { loadBalancer: { servers: [{ url: "http://127.0.0.1:%d" }] } }
                tls:
                  options: { default: { minVersion: VersionTLS13 } }
                  stores: { default: { defaultCertificate: { certFile: %s, keyFile: %s } } }
                """.formatted(
                        site.backendPort(),
                        site.certificate().chain(),
                        site.certificate().key()));
        return ServerLaunch.of(
                "traefik",
                "--global.checkNewVersion=false",
                "--global.sendAnonymousUsage=false",
                "--entryPoints.web.address=127.0.0.1:" + site.httpPort(),
                "--entryPoints.tls.address=127.0.0.1:" + site.tlsPort(),
                "--serversTransport.maxIdleConnsPerHost=256",
                "--providers.file.filename=" + routes);
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return row.isPlainProxying();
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
