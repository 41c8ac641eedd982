package io.headgate.importer.nginx;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.headgate.importer.output.SourceComments;
import io.headgate.importer.output.YamlWriter;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Imports sources in which the part between {@code <<} and {@code >>} is repeated, with a number in place of {@code #}.
 * The allocated bytes stand for the work, because unlike the time they do not depend on the machine's load.
 */
final class NginxScaleTest {
    private static final Pattern REPEATED = Pattern.compile("(?s)<<(.*?)>>");
    private static final String PASS = " location / { proxy_pass http://app.internal; }";
    private static final int FACTOR = 8;

    @TempDir
    private Path directory = Path.of("");

    private record Cost(long bytes, long linesIn, long linesOut) {}

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "map $request_uri $to { <</old/# /new/#;>> } if ($to) { return 301 $to; }" + PASS,
                "<<rewrite ^/old/#/(.*)$ /new/#/$1 permanent;>>" + PASS,
                "<<if ($http_user_agent ~ bot#) { set $bad 1; }>> if ($bad) { return 403; }" + PASS,
                "<<if ($request_uri = /old/#) { return 301 /new/#; }>>" + PASS
            })
    void aLongListTakesLinearWorkAndSpace(String source) throws IOException {
        assertLinear(source, 50);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "map $uri $to { <<~^/old/#/(.*) /new/#/$1;>> } if ($to != '') { rewrite ^ $to permanent; }" + PASS,
                "map $uri $to { <</old/# /new/#;>> } if ($to) { rewrite ^ $to last; }" + PASS,
                "map $host $to { <<h#.test b#;\nwww.h#.test b#;>> } location / { proxy_pass http://$to; }",
                "geo $bad { <<fd00:#::/32 1;>> } if ($bad) { return 403; }" + PASS,
                "<<rewrite ^/old/#/(\\w+)$ /new/#/$1 last;>>" + PASS,
                "<<rewrite ^/old/#$ /new/#;>>" + PASS,
                "<<rewrite ^/a/#$ /b/# permanent;\nrewrite ^/c/# /d/# redirect;\nlocation /e#/ { return 204; }>>",
                "location /old/ { <<rewrite ^/old/#/(\\w+)$ /new/#/$1 last;>> }" + PASS,
                "<<if ($http_x_# ~ bot) { set $bad 1; }>> if ($bad) { return 403; }" + PASS,
                "location / { <<if ($http_origin ~ o#) {\nadd_header A #;\n}>> proxy_pass http://app.internal; }",
                "<<location = /old/# { return 301 /new/#; }>>" + PASS,
                "root /srv; <<location /d#/ {\nalias /srv/d#/;\n}>>",
                "<<location /d#/ {\nproxy_pass http://b#.internal/;\n}>>",
                "<<deny fd00:#::1;>> location /a { } location /b { } location /c { }" + PASS,
                "<<server {\nserver_name h#.test;\nlocation / {\nproxy_pass http://b#.internal;\n}\n}>>",
                "map $host $to { <<h#.test b#;>> } <<server {\nserver_name h#.test;\nroot /srv/$to;\n}>>"
            })
    void everyKindOfListTakesLinearWorkAndSpace(String source) throws IOException {
        assertLinear(source, 100);
    }

    private void assertLinear(String source, int rows) throws IOException {
        // Loading classes allocates too.
        cost(source, 10);
        Cost small = cost(source, rows);
        Cost large = cost(source, FACTOR * rows);
        assertThat((double) large.bytes() / small.bytes()).as(source).isLessThan(FACTOR * 1.2);
        assertThat((double) large.linesOut() / large.linesIn()).as(source).isLessThan(4.1);
    }

    private Cost cost(String source, int rows) throws IOException {
        String text = REPEATED.matcher(source)
                .replaceAll(part -> Matcher.quoteReplacement(IntStream.range(0, rows)
                        .mapToObj(row -> part.group(1).replace("#", String.valueOf(row)) + "\n")
                        .collect(Collectors.joining())));
        Path file = Files.writeString(directory.resolve("nginx.conf"), text);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        String yaml = YamlWriter.document(
                new NginxImporter()
                        .translate(file, new SourceFiles(), new Ledger())
                        .document(),
                new SourceComments(file));
        return new Cost(
                threads.getCurrentThreadAllocatedBytes() - before,
                text.lines().count(),
                yaml.lines().count());
    }
}
