package io.headgate.bench.proxy;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Starts nginx as an HTTP proxy under test, with one worker. Its response buffers are raised to 64 KiB; otherwise it
 * would spool larger bodies to a file whenever the client is slower than the backend. It keeps more idle backend
 * connections than any scenario has concurrent requests: with 128, the 160 streams of the HTTP/2 scenarios make it open
 * and close thousands.
 */
public record NginxHttp() implements ProxySubject {

    @Override
    public String name() {
        return "nginx";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output("nginx", "-v").strip();
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        return foreground(site.folder(), site.connections() + 1024, """
                  upstream back {
                    server 127.0.0.1:%d;
                    keepalive 256;
                    keepalive_requests 1000000000;
                  }
                  proxy_buffer_size 16k;
                  proxy_buffers 8 16k;
                  proxy_max_temp_file_size 0;
                  ssl_protocols TLSv1.3;
                  ssl_certificate %s;
                  ssl_certificate_key %s;
                  limit_req_zone $binary_remote_addr zone=clients:10m rate=1000000r/s;
                  limit_req_status 429;
                  proxy_http_version 1.1;
                  proxy_set_header Connection "";
                  proxy_set_header Host $http_host;
                  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
                  proxy_set_header X-Forwarded-Proto $scheme;
                  proxy_set_header X-Request-ID $request_id;
                  %s
                  server {
                    listen 127.0.0.1:%d backlog=4096;
                    listen 127.0.0.1:%d ssl http2 backlog=4096;
                    location / { proxy_pass http://back; }
                    location = %s {
                      limit_req zone=clients burst=1000000 nodelay;
                      proxy_pass http://back;
                    }
                    %s
                    root %s;
                    location /files/ { sendfile on; tcp_nopush on; open_file_cache max=16; }
                    location /gzip/ {
                      sendfile on;
                      open_file_cache max=16;
                      gzip on;
                      gzip_types text/plain;
                      gzip_comp_level %d;
                    }
                  }
                """.formatted(
                        site.backendPort(),
                        site.certificate().chain(),
                        site.certificate().key(),
                        mutualTlsServer(site) + LoggedBody.nginxServer(site),
                        site.httpPort(),
                        site.tlsPort(),
                        NginxBackend.Body.LIMITED.path(),
                        forwardAuth(site) + BufferedUpload.NGINX_LOCATION,
                        ServedFile.writeAll(site.folder()),
                        ServedFile.GZIP_LEVEL));
    }

    private static String forwardAuth(ProxyEnvironment site) {
        if (!BenchTokens.areUsedAt(site)) {
            return "";
        }
        return """
                location = %1$s { auth_request %2$s; proxy_pass http://back; }
                location = %2$s { internal; proxy_pass http://back; proxy_pass_request_body off; }
                """.formatted(ProtectedBody.FORWARD_AUTH.path(), NginxBackend.AUTH_PATH);
    }

    private static String mutualTlsServer(ProxyEnvironment site) {
        if (!site.certificate().hasClient()) {
            return "";
        }
        return """
                server {
                  listen %s ssl;
                  ssl_client_certificate %s;
                  ssl_verify_client on;
                  location / { proxy_pass http://back; }
                }
                """.formatted(site.mutualTlsAuthority(), site.certificate().chain());
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return row.body() != NginxBackend.Body.BY_HTTP2
                && row.body() != NginxBackend.Body.QUEUED
                && row.body() != ProtectedBody.JWT
                && !row.isHttp3();
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return true;
    }

    /** An nginx that keeps every file of its own in {@code folder}; {@code http} is the inside of its http block. */
    public static ServerLaunch foreground(Path folder, int connections, String http) throws IOException {
        return foreground("nginx", folder, connections, /* modules= */ "", """
                http {
                  access_log off;
                  keepalive_timeout 10m;
                  keepalive_requests 1000000000;
                  keepalive_time 1d;
                  client_body_temp_path body;
                  proxy_temp_path proxy;
                  fastcgi_temp_path fastcgi;
                  uwsgi_temp_path uwsgi;
                  scgi_temp_path scgi;
                %s}
                """.formatted(http));
    }

    /** An nginx of one worker: directives that load modules come first, blocks of them last. */
    static ServerLaunch foreground(String program, Path folder, int connections, String modules, String blocks)
            throws IOException {
        var file = folder.resolve("nginx.conf");
        boolean asRoot = System.getProperty("user.name").equals("root");
        Files.writeString(
                file, """
                %s
                %s
                daemon off;
                worker_processes 1;
                worker_rlimit_nofile %d;
                pid nginx.pid;
                error_log stderr error;
                events { worker_connections %d; }
                %s""".formatted(modules, asRoot ? "user root;" : "", connections + 64, connections, blocks));
        return ServerLaunch.of(program, "-p", folder.toString(), "-c", file.toString(), "-e", "stderr");
    }
}
