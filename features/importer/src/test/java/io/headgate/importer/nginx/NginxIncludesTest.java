package io.headgate.importer.nginx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.importer.ImportResult;
import io.headgate.importer.source.Finding;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how includes are found in a copy of nginx's directory. */
final class NginxIncludesTest {
    @TempDir
    private Path directory = Path.of("");

    private Path write(String name, String text) throws IOException {
        Path file = directory.resolve("copy").resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }

    private ImportResult imported(String name, String text) throws IOException {
        return ImportResult.of(new NginxImporter(), write(name, text));
    }

    private static List<String> messages(ImportResult result, Verdict verdict) {
        return result.findings().stream()
                .filter(finding -> finding.verdict() == verdict)
                .map(Finding::message)
                .toList();
    }

    @Test
    void theLongestEndOfAPathThatExistsInTheCopyIsTakenAndReported() throws IOException {
        write("sites/a.conf", "server { include /nowhere/conf/*.inc; include /nowhere/conf/parts/b.conf; }");
        write("a.inc", "location /first { return 204; }");
        write("parts/b.conf", "location /right { return 204; }");
        write("b.conf", "location /wrong { return 204; }");

        ImportResult result = imported("nginx.conf", "http { include /nowhere/conf/sites/*.conf; }");

        assertThat(result.yaml()).contains("/first", "/right").doesNotContain("/wrong");
        assertThat(messages(result, Verdict.DIFFERS))
                .hasSize(3)
                .allMatch(message -> message.endsWith("a copy of /nowhere/conf."));
    }

    @Test
    void aSiteInAnySubdirectoryFindsTheSnippetsBesideThat() throws IOException {
        write("snippets/rules.conf", "location /found { return 204; }");

        assertThat(imported("vhosts/a.conf", "server { include snippets/rules.conf; }")
                        .yaml())
                .contains("/found");
    }

    @Test
    void oneCopyDoesNotStandForTwoFiles() throws IOException {
        write("access.conf", "allow all;");

        ImportResult result = imported("nginx.conf", """
                location /a { include /nowhere/public/access.conf; }
                location /b { include /nowhere/private/access.conf; }
                """);

        assertThat(result.findings())
                .filteredOn(finding -> finding.verdict() == Verdict.DENIED)
                .extracting(Finding::directive)
                .containsExactly("include /nowhere/private/access.conf");
    }

    @Test
    void theErrorNamesTheIncludesIfNoServerIsFound() throws IOException {
        write("unrelated.conf", "server { return 204; }");

        assertThatThrownBy(() -> imported("nginx.conf", "http { include /nowhere/sites/*.conf; include more.conf; }"))
                .isInstanceOf(SourceException.class)
                .hasMessageContainingAll("/nowhere/sites/*.conf (", "more.conf (", "nginx.conf:1");
    }

    @Test
    void linksIntoTheOriginalDirectoryAreFollowedInTheCopy() throws IOException {
        write("sites-available/on", "server { location /enabled { return 204; } }");
        write("sites-available/off", "server { location /disabled { return 204; } }");
        Path enabled = Files.createDirectory(directory.resolve("copy/sites-enabled"));
        Files.createSymbolicLink(enabled.resolve("on"), Path.of("/nowhere/sites-available/on"));
        Files.createSymbolicLink(enabled.resolve("lost"), Path.of("/nowhere/sites-available/lost"));

        ImportResult result = imported("nginx.conf", "http { include /etc/nginx/sites-enabled/*; }");

        assertThat(result.yaml()).contains("/enabled").doesNotContain("/disabled");
        assertThat(messages(result, Verdict.UNSUPPORTED))
                .singleElement()
                .asString()
                .contains("lost");
    }

    @ParameterizedTest
    @CsvSource({"optional/*.conf, true", "/etc/nginx/optional/*.conf, true", "/nowhere/optional/*.conf, false"})
    void aPatternMayMatchNothingOnlyWithinTheCopy(String pattern, boolean isAccepted) throws IOException {
        write("site.conf", "server { location / { include " + pattern + "; return 204; } }");

        assertThat(imported("nginx.conf", "http { include site.conf; }").isSuccess())
                .isEqualTo(isAccepted);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http { server { include /nowhere/acl.d/*.conf; PASS } }                      | true
            http { server { include /nowhere/conf.d/*.conf; PASS } }                     | true
            http { include /nowhere/acl.d/*.conf; server { PASS } }                      | true
            include /nowhere/acl.d/*.conf; server { PASS }                               | true
            http { server { location / { include nested.conf; proxy_pass http://a; } } } | true
            geo $b { include /nowhere/bans/*; } server { if ($b) { return 403; } PASS }  | true
            stream { server { listen 81; include /nowhere/acl/*; proxy_pass a:1; } }     | true
            http { include /nowhere/sites-enabled/*; server { PASS } }                   | false
            http { include /nowhere/conf.d/*.conf; server { PASS } }                     | false
            include /nowhere/main.d/*.conf; http { server { PASS } }                     | false
            """)
    void aMissingDirectoryIsDeniedWhereItCouldHoldARestriction(String text, boolean isDenied) throws IOException {
        write("nested.conf", "include /nowhere/acl.d/*.conf;");

        ImportResult result = imported("nginx.conf", text.replace("PASS", "location / { proxy_pass http://a; }"));

        assertThat(result.count(Verdict.DENIED) > 0).as(result.yaml()).isEqualTo(isDenied);
        assertThat(result.isSuccess()).isEqualTo(!isDenied);
    }

    @ParameterizedTest
    @CsvSource({"/nowhere/conf/sites/a.conf, true", "/etc/nginx/sites/a.conf, true", "sites/a.conf, false"})
    void aBareNameIsNotTakenFromTheCopyOfAnotherDirectory(String site, boolean isDenied) throws IOException {
        write("access.conf", "allow all;");
        write("sites/a.conf", "server { include /nowhere/app/access.conf; location / { proxy_pass http://a; } }");

        assertThat(messages(imported("nginx.conf", "http { include " + site + "; }"), Verdict.DENIED))
                .hasSize(isDenied ? 1 : 0);
    }

    @Test
    void theFilesOfPackagesNeedNotBeCopied() throws IOException {
        ImportResult result = imported("nginx.conf", """
                include /etc/nginx/modules-enabled/50-mod-stream.conf;
                include /usr/share/nginx/modules/*.conf;
                http { include /nowhere/win-utf; include /nowhere/mime.types.default; server { return 204; } }
                """);

        assertThat(result.isExact()).isTrue();
    }
}
