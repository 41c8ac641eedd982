package io.headgate.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.caddy.CaddyImporter;
import io.headgate.importer.haproxy.HaproxyImporter;
import io.headgate.importer.nginx.NginxImporter;
import io.headgate.importer.output.SourceComments;
import io.headgate.importer.output.YamlWriter;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bounds the lines of configuration that a line of a source becomes. */
@Tag("slow")
final class OutputGrowthTest {
    private static final Path CASES = Path.of("../../tests/src/test/resources/io/headgate/server/migration");
    private static final Map<String, Importer> IMPORTERS = Map.of(
            "nginx.conf", new NginxImporter(), "haproxy.cfg", new HaproxyImporter(), "Caddyfile", new CaddyImporter());
    private static final double MAX_GROWTH = 4;

    /** Cases that write whole servers on one line, or combine many independent conditions on purpose. */
    private static final Map<String, Double> DENSE = Map.of(
            "nginx/local-addresses", 8.0,
            "haproxy/lookups", 5.0);

    /** Returns the main files of the comparisons with real servers. One of them needs an environment variable. */
    static List<Path> comparisonCases() throws IOException {
        try (Stream<Path> files = Files.walk(CASES, 3)) {
            return files.filter(file -> IMPORTERS.containsKey(file.getFileName().toString()))
                    .filter(file -> !file.endsWith("haproxy/rules/haproxy.cfg"))
                    .map(CASES::relativize)
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("comparisonCases")
    void aComparisonCaseStaysWithinItsBound(Path name) throws IOException {
        Path main = CASES.resolve(name);
        long source = 0;
        try (Stream<Path> files = Files.walk(main.resolveSibling(""))) {
            for (Path file : files.filter(it -> it.equals(main) || it.toString().endsWith(".conf"))
                    .toList()) {
                source += Files.readAllLines(file).size();
            }
        }

        double bound = DENSE.getOrDefault(name.getName(0) + "/" + name.getName(1), MAX_GROWTH);
        assertThat((double) outputLines(main) / source).isLessThanOrEqualTo(bound);
    }

    /** Each server has the rewrites in place of {@code REWRITES}. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "if (!-e $request_filename) { REWRITES }",
                "if (-f $document_root/closed) { return 503; } REWRITES",
                "REWRITES if (!-e $request_filename) { rewrite ^ /index.php last; }",
                "location / { if (!-e $request_filename) { REWRITES } }",
                "location / { try_files $uri $uri/ @rewrites; } location @rewrites { REWRITES }"
            })
    void aRewriteBesideAFileTestAddsAtMostTwoLines(String server, @TempDir Path directory) throws IOException {
        long few = outputLines(withRewrites(directory, server, 10));
        long many = outputLines(withRewrites(directory, server, 20));

        assertThat(many - few).isLessThanOrEqualTo(2 * 10);
    }

    private static Path withRewrites(Path directory, String server, int count) throws IOException {
        String rewrites = IntStream.range(0, count)
                .mapToObj(i -> "rewrite ^/p" + i + "/(\\d+)$ /index.php?p" + i + "=$1 last;\n")
                .collect(Collectors.joining());
        return Files.writeString(directory.resolve("nginx.conf"), """
                server {
                    root /srv/site;
                    index index.php;
                    add_header X-Frame-Options DENY;
                    %s
                    location ~ \\.php$ {
                        include fastcgi_params;
                        fastcgi_param SCRIPT_FILENAME $document_root$fastcgi_script_name;
                        fastcgi_pass 127.0.0.1:9000;
                    }
                }
                """.formatted(server.replace("REWRITES", rewrites)));
    }

    private static long outputLines(Path main) {
        Importer importer =
                Objects.requireNonNull(IMPORTERS.get(main.getFileName().toString()));
        var config = importer.translate(main, new SourceFiles(), new Ledger());
        return YamlWriter.document(config.document(), new SourceComments(main))
                .lines()
                .count();
    }
}
