package io.headgate.bench.cache;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Headgate with one worker and no disk tier. */
record HeadgateCache(HeadgateBuild build) implements CacheSubject {
    @Override
    public ServerLaunch configure(Settings settings) throws IOException {
        String text = """
                listeners:
                  web: { bind: "127.0.0.1:%d", protocol: http }
                pools:
                  origin: { endpoints: ["127.0.0.1:%d"] }
                hosts:
                  "*":
                    routes:
                      - { match: { path: /text }, pool: origin, compress: { encodings: [gzip], levels: { gzip: %d } } }
                      - { match: { path: / }, pool: origin }
                """.formatted(settings.port(), settings.originPort(), GZIP_LEVEL);
        if (settings.cacheMib() > 0) {
            text += "    cache: true\ncache: { memory: " + settings.cacheMib() + "MiB }\n";
        }
        Path file = Files.writeString(settings.directory().resolve("front.yaml"), text);
        return build.launch(List.of(
                file.toString(), "--workers=1", "--data=" + settings.directory().resolve("data")));
    }

    @Override
    public String name() {
        return build.name();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return build.version();
    }

    @Override
    public int warmUpSeconds() {
        return build.warmUpSeconds();
    }

    @Override
    public boolean isPeer() {
        return false;
    }
}
