package io.headgate.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.haproxy.HaproxyImporter;
import io.headgate.importer.nginx.NginxImporter;
import io.headgate.importer.source.Finding;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the output follows a list in a file of its own, or else that the report names the copy. */
final class IncludedListsTest {
    private static final String BAN = "location / { if ($v) { return 403; } return 204; }";
    private static final String COPIED = "The rows of list were copied";

    @TempDir
    private Path directory = Path.of("");

    private ImportResult imported(Importer importer, String list, String text) throws IOException {
        Files.writeString(directory.resolve("list"), list);
        ImportResult result = ImportResult.of(importer, Files.writeString(directory.resolve("main.conf"), text));
        assertThat(result.problems())
                .noneMatch(problem -> problem.severity().name().equals("ERROR"));
        return result;
    }

    private void assertFollowed(ImportResult result) {
        assertThat(result.yaml())
                .contains(directory.resolve("list").toString(), "403")
                .doesNotContain("entries");
        assertThat(result.isExact()).as(result.yaml()).isTrue();
    }

    private static void assertDiffers(ImportResult result, String message) {
        assertThat(result.findings())
                .filteredOn(finding -> finding.verdict() == Verdict.DIFFERS)
                .extracting(Finding::message)
                .anyMatch(text -> text.contains(message));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# Jürgen\n10.0.0.1 1;", "10.0.0.1 1;\n10.0.0.1/32 0;", "10.0.0.1/24 1;", "::1 1;"})
    void aGeoFollowsItsFileWithAnyValue(String list) throws IOException {
        ImportResult result = imported(new NginxImporter(), list, "geo $v { default 0; include list; }" + BAN);

        assertFollowed(result);
        assertThat(result.yaml()).contains("[^0].*");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/café /b#c;", "'/a b' c; \\default d;"})
    void aMapFollowsItsFile(String list) throws IOException {
        ImportResult result = imported(new NginxImporter(), list, "map $uri $v { include list; }" + BAN);

        assertFollowed(result);
        assertThat(result.yaml()).contains("ignore-case: true");
    }

    @Test
    void aMapOfTheHostIsNotResolvedForTheNamesOfAServer() throws IOException {
        ImportResult result = imported(
                new NginxImporter(),
                "b.test 1;",
                "map $host $v { hostnames; include list; } server { server_name a.test; " + BAN + " }");

        assertThat(result.yaml()).contains(directory.resolve("list").toString(), "403", "match: host");
    }

    @Test
    void twoEmptyFilesGiveTwoMaps() throws IOException {
        Files.writeString(directory.resolve("other"), "");
        ImportResult result = imported(
                new NginxImporter(),
                "",
                "geo $v { include list; } geo $w { include other; } location / { return 200 $v$w; }");

        assertThat(result.yaml()).contains("${map.v}${map.w}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ~^/a 1;        | map $uri $v { include list; }               | The rows of list were copied
            /a $host;      | map $uri $v { include list; }               | The rows of list were copied
            10.0.0.1 1;    | geo $v { include list; 10.0.0.1 0; }        | The rows of list were copied
            ''             | geo $v { ranges; include list; }            | The rows of list were copied
            ''             | geo $v { include list; include other; }     | The rows of list were copied
            ''             | geo $v { include list; 10.0.0.1 0; }        | takes precedence
            ''             | geo $v { include l*; }                      | A new file that matches l*
            ''             | map $http_a $v { hostnames; include list; } | A wildcard
            """)
    void aTableThatIsNotFollowedExactlyIsReported(String list, String table, String message) throws IOException {
        Files.writeString(directory.resolve("other"), "10.0.0.2 1;");

        assertDiffers(imported(new NginxImporter(), list, table + BAN), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a /srv/a; | root $v;                 | only the present values of list
            a 1d;     | expires $v; root /srv;   | The rows of list were copied
            """)
    void aUseOfThePresentValuesIsReported(String list, String use, String message) throws IOException {
        String text = "map $http_a $v { default /srv; include list; } location / { " + use + " }";

        assertDiffers(imported(new NginxImporter(), list, text), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deny 10.0.0.1; allow all;", "# none yet", "set_real_ip_from 10.0.0.0/8;"})
    void anIncludedListOfDirectivesIsReported(String list) throws IOException {
        assertDiffers(
                imported(new NginxImporter(), list, "server { include list; location / { return 204; } }"),
                "later changes");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''       | http-request deny if { src -f list }
            10.0.0.1 | http-request deny if { src -f list }
            a b      | http-request set-header X-A %[req.hdr(x-b),map(list)]
            a app    | use_backend %[req.hdr(host),map(list)]
            """)
    void aListOfHaproxyIsReported(String list, String rule) throws IOException {
        String text = "listen app\nmode http\nbind :80\n" + rule + "\nserver a 10.0.0.9:80\n";

        assertDiffers(imported(new HaproxyImporter(), list, text), COPIED);
    }
}
