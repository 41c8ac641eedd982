package io.headgate.bench.overload;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Headgate with every data-plane feature.
 *
 * @param isPrebuilt whether to use the launcher as it is, without building its checkout or an AOT cache
 */
record OverloadHeadgate(HeadgateBuild build, boolean isPrebuilt) implements OverloadSubject {
    @Override
    public String name() {
        return build.name();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return isPrebuilt
                ? ExternalCommand.output(build.launcher().toString(), "version").strip()
                : build.version();
    }

    @Override
    public boolean hasHttp3() {
        return true;
    }

    @Override
    public ServerLaunch configure(OverloadSite site) throws IOException {
        // Spool files on a tmpfs would be memory.
        Path temporary = Files.createDirectory(site.directory().resolve("tmp"));
        String data = site.directory().resolve("data").toString();
        return build.withDefault("-Djava.io.tmpdir=" + temporary)
                .launch(List.of(write(site).toString(), "--workers", "2", "--data", data));
    }

    /** Changes the file, which Headgate watches. */
    @Override
    public void reload(OverloadSite site, long pid) throws IOException {
        write(site);
    }

    ServerLaunch handover(long pid) {
        return ServerLaunch.of(build.launcher().toString(), "handover", Long.toString(pid));
    }

    private static Path write(OverloadSite site) throws IOException {
        Path next = Files.writeString(site.directory().resolve("next.yaml"), """
                admin: { bind: "127.0.0.1:%d" }
                listeners:
                  plain: { bind: "127.0.0.1:%d", protocol: http }
                  secure: { bind: "127.0.0.1:%d", protocol: https, http3: true, certificates: [{ cert: both.pem }] }
                  layer4: { bind: "127.0.0.1:%d", protocol: tcp, pool: app }
                dns:
                  bind: ["127.0.0.1:%d"]
                  zones:
                    example.com: { name-servers: [ns], records: { ns: { A: 192.0.2.53 }, www: { A: 192.0.2.80 } } }
                access-log: { path: access.log }
                tracing: { endpoint: "http://127.0.0.1:%d" }
                cache: { disk: 1GiB }
                limits: { clients: { rate: 1000000/s, burst: 1000000 } }
                hosts:
                  "*":
                    limits: [clients]
                    compress: true
                    headers: { response: { set: { x-configured-at: "%d" } } }
                    routes:
                      - { name: streamed, match: { path: /streamed }, pool: app }
                      - { name: buffered, match: { path: /buffered }, pool: app, buffer: true }
                      - { name: cached, match: { path: /cached }, pool: app, cache: true }
                      - { name: mirrored, match: { path: /mirrored }, pool: app, mirror: shadow }
                      - { name: static, match: { path: /static }, files: www }
                pools:
                  app: { health: { http: /health }, endpoints: [%s] }
                  shadow: { endpoints: ["127.0.0.1:%d"] }
                """.formatted(
                        site.adminPort(),
                        site.httpPort(),
                        site.tlsPort(),
                        site.tcpPort(),
                        site.dnsPort(),
                        site.collectorPort(),
                        System.currentTimeMillis(),
                        site.endpoints(port -> "'127.0.0.1:" + port + "'", ", "),
                        site.mirrorPort()));
        return Files.move(next, next.resolveSibling("front.yaml"), StandardCopyOption.ATOMIC_MOVE);
    }
}
