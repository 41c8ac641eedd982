package io.headgate.server.cache;

import io.headgate.server.testing.QuickJava;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A cache on port 8001 in front of the suite's origin on port 8000. The peers have the suite's own configurations. */
enum TestedCache {
    /** Credentials are allowed, because the suite tests the rules of RFC 9111 for them. */
    HEADGATE("""
            listeners:
              web: { bind: "127.0.0.1:8001", protocol: http }
            pools:
              origin: { endpoints: ["127.0.0.1:8000"] }
            hosts:
              "*":
                routes:
                  - pool: origin
                    cache:
                      allow-credentials: [authorization, cookie]
            """),
    NGINX("""
            daemon off;
            user root;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path body;
                fastcgi_temp_path fastcgi;
                proxy_temp_path proxy;
                scgi_temp_path scgi;
                uwsgi_temp_path uwsgi;
                proxy_cache_path cache levels=1:2 keys_zone=tests:8m max_size=1000m inactive=600m;
                server {
                    listen 127.0.0.1:8001;
                    location / {
                        proxy_pass http://127.0.0.1:8000;
                        proxy_http_version 1.1;
                        proxy_cache tests;
                        proxy_cache_revalidate on;
                    }
                }
            }
            """),
    VARNISH("""
            vcl 4.1;
            backend default { .host = "127.0.0.1"; .port = "8000"; }
            """);

    private final String configuration;

    TestedCache(String configuration) {
        this.configuration = configuration;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Writes the configuration into {@code directory}, and returns the command that serves it. */
    List<String> prepare(Path directory) throws IOException {
        String file = Files.writeString(directory.resolve(word() + ".conf"), configuration)
                .toString();
        String data = directory.resolve("data").toString();
        return switch (this) {
            case HEADGATE -> QuickJava.headgate("run", "--data", data, file);
            case NGINX -> List.of("nginx", "-p", directory.toString(), "-e", "stderr", "-c", file);
            case VARNISH -> {
                String options = "-F -j none -a 127.0.0.1:8001 -T none -s malloc,64M"
                        + " -p default_ttl=0 -p default_grace=0 -p default_keep=3600";
                yield Stream.concat(Stream.of("varnishd", "-n", data, "-f", file), Stream.of(options.split(" ")))
                        .toList();
            }
        };
    }
}
