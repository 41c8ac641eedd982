package io.headgate.bench.cache;

import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.proxy.NginxHttp;
import java.io.IOException;

/**
 * nginx with one worker, which keeps the files of popular entries open. Only large bodies use {@code sendfile}, because
 * it makes a hit of 1 KiB about 40% more expensive. {@code tcp_nopush} is off, because it delays hits of 64 KiB by 40
 * ms.
 */
record NginxCache() implements CacheSubject {
    private static final int OPEN_FILES = 12_000;

    /** A MiB of the zone holds 8,000 keys. It needs room for all URLs of a load, because the manager evicts late. */
    private static final int CACHE_MIB_PER_ZONE_MIB = 2;

    @Override
    public ServerLaunch configure(Settings settings) throws IOException {
        // By default, the cache manager deletes at most 2,000 files a second, which is less than the loads add.
        String cache = settings.cacheMib() == 0
                ? ""
                : """
                  proxy_cache_path %s levels=2 use_temp_path=off keys_zone=entries:%dm max_size=%dm inactive=1d
                      manager_files=10000 manager_threshold=1s manager_sleep=10ms;
                  proxy_cache entries;
                  proxy_cache_lock on;
                """.formatted(
                                settings.entries(),
                                Math.ceilDiv(settings.cacheMib(), CACHE_MIB_PER_ZONE_MIB),
                                settings.cacheMib());
        return NginxHttp.foreground(
                settings.directory(),
                OPEN_FILES + 4096,
                cache + """
                  open_file_cache max=%d inactive=10m;
                  open_file_cache_valid 10m;
                  upstream origin {
                    server 127.0.0.1:%d;
                    keepalive 256;
                    keepalive_requests 1000000000;
                  }
                  proxy_http_version 1.1;
                  proxy_set_header Connection "";
                  proxy_buffers 8 16k;
                  server {
                    listen 127.0.0.1:%d backlog=4096;
                    location / { proxy_pass http://origin; }
                    location /64k/ { proxy_pass http://origin; sendfile on; }
                    location /1m/ { proxy_pass http://origin; sendfile on; }
                    location /text/ {
                      proxy_pass http://origin;
                      gzip on;
                      gzip_types text/plain;
                      gzip_comp_level %d;
                    }
                  }
                """.formatted(OPEN_FILES, settings.originPort(), settings.port(), GZIP_LEVEL));
    }

    @Override
    public String name() {
        return "nginx";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return new NginxHttp().version();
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
