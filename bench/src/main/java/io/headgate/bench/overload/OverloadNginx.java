package io.headgate.bench.overload;

import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.proxy.NginxBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** nginx, which has no name server, tracing, active health checks or memory cache. */
record OverloadNginx() implements OverloadSubject {
    @Override
    public String name() {
        return "nginx";
    }

    private String program() throws IOException, InterruptedException {
        return Prerequisites.locate(name()).toString();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output(program(), "-v").strip();
    }

    @Override
    public boolean hasHttp3() throws IOException, InterruptedException {
        return NginxBuild.of(program()).hasHttp3();
    }

    @Override
    public ServerLaunch configure(OverloadSite site) throws IOException, InterruptedException {
        Path file = Files.writeString(site.directory().resolve("nginx.conf"), """
                %1$s
                %2$s
                daemon off;
                worker_processes 2;
                pid nginx.pid;
                error_log stderr error;
                events { worker_connections %3$d; }
                stream {
                  upstream app { %4$s }
                  server { listen 127.0.0.1:%5$d backlog=4096; proxy_pass app; }
                }
                http {
                  access_log access.log;
                  client_body_temp_path body;
                  proxy_temp_path proxy;
                  fastcgi_temp_path fastcgi;
                  uwsgi_temp_path uwsgi;
                  scgi_temp_path scgi;
                  client_max_body_size 0;
                  proxy_cache_path cache keys_zone=cache:1m max_size=1g;
                  limit_req_zone $binary_remote_addr zone=clients:1m rate=1000000r/s;
                  limit_req zone=clients burst=1000000 nodelay;
                  gzip on;
                  gzip_types text/plain;
                  proxy_http_version 1.1;
                  proxy_set_header Connection "";
                  upstream app { %4$s keepalive 32; }
                  server {
                    listen 127.0.0.1:%6$d backlog=4096;
                    listen 127.0.0.1:%7$d ssl backlog=4096;
                    %8$s
                    http2 on;
                    ssl_certificate both.pem;
                    ssl_certificate_key both.pem;
                    location /streamed/ { proxy_pass http://app; proxy_buffering off; proxy_request_buffering off; }
                    location /buffered/ { proxy_pass http://app; }
                    location /cached/ { proxy_pass http://app; proxy_cache cache; }
                    location /mirrored/ { proxy_pass http://app; mirror /shadow; }
                    location = /shadow { internal; proxy_pass http://127.0.0.1:%9$d$request_uri; }
                    location /static/ { root www; }
                  }
                }
                """.formatted(
                        NginxBuild.of(program()).loadStreamModule(),
                        System.getProperty("user.name").equals("root") ? "user root;" : "",
                        2 * site.clients() + 1024,
                        site.endpoints(port -> "server 127.0.0.1:" + port + ";", " "),
                        site.tcpPort(),
                        site.httpPort(),
                        site.tlsPort(),
                        hasHttp3() ? "listen 127.0.0.1:" + site.tlsPort() + " quic reuseport;" : "",
                        site.mirrorPort()));
        return ServerLaunch.of(program(), "-p", site.directory().toString(), "-c", file.toString(), "-e", "stderr");
    }

    @Override
    public void reload(OverloadSite site, long pid) throws IOException, InterruptedException {
        ExternalCommand.output("sh", "-c", "kill -HUP " + pid);
    }
}
