package io.headgate.server.migration;

import static io.headgate.server.testing.RunningStore.headgate;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.RunningStore.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ImportCommandTest {
    @TempDir
    private Path directory = Path.of("");

    private Run imported(String text) throws IOException {
        return headgate(
                "import",
                "nginx",
                Files.writeString(directory.resolve("site.conf"), text).toString());
    }

    private int check(Run imported) throws IOException {
        return headgate(
                        "check",
                        Files.writeString(directory.resolve("out.yaml"), imported.out())
                                .toString())
                .exitCode();
    }

    @Test
    void theConfigurationGoesToStandardOutputAndTheReportToStandardError() throws IOException {
        Run run = imported("server {\n  limit_rate '\u001b[2J';\n  return 204;\n}");

        assertThat(run.exitCode()).isZero();
        assertThat(run.err())
                .contains("site.conf:2: unsupported: limit_rate \\u001b[2J: ", "3 directives: 2 translated");
        assertThat(check(run)).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "sendfile on, 'complete. Only', 0",
        "merge_slashes off, 'complete, with differences. Review 1 directive.', 1",
        "limit_rate 1k, incomplete. 1 directive was, 1",
        "rewrite_by_lua_file a.lua, blocked. 1 restriction was, 1"
    })
    void theReportBeginsWithAVerdictAndStrictFailsOnAnyDifference(String directive, String verdict, int exitCode)
            throws IOException {
        Path file = Files.writeString(directory.resolve("site.conf"), "server { " + directive + "; return 204; }");

        Run run = headgate("import", "nginx", "--strict", file.toString());

        assertThat(run.err()).startsWith("Verdict: " + verdict);
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(check(run)).isZero();
    }

    @Test
    void repeatedFindingsAndWarningsTakeOneLineEach() throws IOException {
        String location = "location /%d/ { limit_rate 1k; }\n";
        Run run = imported("server { root /missing/root;\n" + location.formatted(1) + location.formatted(2)
                + location.formatted(3) + "}");

        assertThat(run.err().lines().filter(line -> line.contains("limit_rate")))
                .singleElement()
                .asString()
                .contains("site.conf:2: unsupported")
                .endsWith("site.conf:3, 4)");
        assertThat(run.err().lines().filter(line -> line.contains("root was not found")))
                .singleElement()
                .asString()
                .endsWith("(and in 3 other places)");
    }

    @Test
    void aDeniedRouteFailsTheImportButIsPrinted() throws IOException {
        Run run = imported("location / { auth_basic staff; proxy_pass http://10.0.0.1; }");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("site.conf:1: denied: auth_basic staff");
        assertThat(check(run)).isZero();
    }

    @Test
    void onlyRateLimitFilesAreImportedTogether() throws IOException {
        String limits = "descriptors: [{ key: k, rate_limit: { unit: second, requests_per_unit: 5 } }]";
        String a = Files.writeString(directory.resolve("a.yaml"), "domain: a\n" + limits)
                .toString();
        String b = Files.writeString(directory.resolve("b.yaml"), "domain: b\n" + limits)
                .toString();

        Run run = headgate("import", "ratelimit", a, b);

        assertThat(run.out()).contains("limit: a-k", "limit: b-k");
        assertThat(check(run)).isZero();
        assertThat(headgate("import", "nginx", a, b).exitCode()).isEqualTo(2);
    }

    @Test
    void anOutputThatCheckRejectsFailsTheImport() throws IOException {
        Run run = imported("server { listen 99999; return 204; }");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("does not pass headgate check");
    }

    @Test
    void aSyntaxErrorPrintsNoConfiguration() throws IOException {
        Run run = imported("server {");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("site.conf:1: the server block is not closed");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nginx   | server {\\n listen 80; # backend app\\n return 204;\\n}",
                "haproxy | listen web\\n bind :80\\n server a 10.0.0.1:80 # was: a;",
                "caddy   | :80 {\\n header Cache-Control \"a; b\"\\n respond 204\\n}"
            })
    void aFileOfAnotherFormatIsRejectedWithTheRightCommand(String format, String text) throws IOException {
        String file = Files.writeString(directory.resolve("site"), text.translateEscapes())
                .toString();
        for (String given : List.of("nginx", "haproxy", "caddy")) {
            Run run = headgate("import", given, file);
            if (given.equals(format)) {
                assertThat(run.exitCode()).as(run.err()).isZero();
            } else {
                assertThat(run.exitCode()).isEqualTo(1);
                assertThat(run.out()).isEmpty();
                assertThat(run.err()).contains("looks like", "headgate import " + format + " " + file);
            }
        }
    }

    @Test
    void anUnknownFormatIsAUsageError() {
        assertThat(headgate("import", "apache", "httpd.conf").exitCode()).isEqualTo(2);
    }
}
