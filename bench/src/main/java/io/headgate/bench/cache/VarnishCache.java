package io.headgate.bench.cache;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Varnish with {@code malloc} storage, one thread pool, and nothing in its shared memory log. */
record VarnishCache() implements CacheSubject {
    @Override
    public ServerLaunch configure(Settings settings) throws IOException {
        Path file = Files.writeString(settings.directory().resolve("default.vcl"), """
                vcl 4.1;
                backend origin { .host = "127.0.0.1"; .port = "%d"; }
                sub vcl_recv { return (%s); }
                sub vcl_backend_response { set beresp.do_gzip = bereq.url ~ "^/text/"; }
                """.formatted(
                        settings.originPort(), settings.cacheMib() == 0 ? "pass" : "hash"));
        var command = new ArrayList<>(List.of("varnishd", "-F", "-j", "none", "-T", "none"));
        command.addAll(List.of("-f", file.toString(), "-a", "127.0.0.1:" + settings.port()));
        command.addAll(List.of("-n", settings.directory().resolve("work").toString()));
        command.addAll(List.of("-s", "malloc," + Math.max(1, settings.cacheMib()) + "m"));
        for (String parameter : List.of(
                "thread_pools=1",
                "listen_depth=4096",
                "timeout_idle=600",
                "vsl_mask=none",
                "vsl_space=1m",
                // The default of 50 evictions for one fetch cannot make room for a large entry among small ones.
                "nuke_limit=100000",
                "gzip_level=" + GZIP_LEVEL)) {
            command.addAll(List.of("-p", parameter));
        }
        return new ServerLaunch(command, Map.of());
    }

    @Override
    public String name() {
        return "varnish";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output("varnishd", "-V").lines().findFirst().orElse("");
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
