package io.headgate.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.server.migration.ImportComparison.Authentication;
import io.headgate.server.migration.ImportComparison.Result;
import io.headgate.server.migration.ImportComparison.Verdict;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the configurations in this package's resources with real nginx, HAProxy and Caddy. The cases named
 * {@code typical} or {@code cache} run at the default level. Requires root.
 */
@Tag("system-proxy")
@Timeout(360)
final class ImportComparisonTest {
    private static final Path CASES = Path.of("src/test/resources/io/headgate/server/migration");
    private static final int FEW_REQUESTS = 100;

    @TempDir
    private Path work = Path.of("");

    static List<Path> allCases() throws IOException {
        return ImportComparison.cases(CASES);
    }

    static Stream<Path> typicalCases() throws IOException {
        return allCases().stream().filter(directory -> directory.endsWith("typical") || directory.endsWith("cache"));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("typicalCases")
    void aTypicalConfigurationBehavesLikeTheOriginal(Path directory) throws IOException {
        Result result = compare(directory, FEW_REQUESTS);
        assertThat(result.verdict()).as(result.details()).isEqualTo(Verdict.SAME);
    }

    @Tag("exhaustive")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("allCases")
    void everyConfigurationBehavesLikeTheOriginal(Path directory) throws IOException {
        Result result = compare(directory, ImportComparison.DEFAULT_REQUESTS);
        assertThat(result.verdict()).as(result.details()).isEqualTo(Verdict.SAME);
    }

    @Tag("exhaustive")
    @Test
    void aWrongTranslationIsDetected(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("haproxy.cfg"), """
            defaults
              mode http
            frontend web
              bind :80
              http-request deny if { path_reg ^/v[0-9]+/lost$ }
              http-request set-header X-Tier front
              use_backend api if { path_beg /api }
              default_backend app
            backend api
              server a api:80
            backend app
              server a app:80
            listen forgotten
              bind :81
              server a app:80
            """);
        Files.writeString(directory.resolve("headgate.yaml"), """
            listeners: { web: { bind: ":80" } }
            hosts: { "*": { routes: [{ match: { path: /api }, pool: api }, { pool: app }] } }
            pools: { api: { endpoints: ["api:80"] }, app: { endpoints: ["app:80"] } }
            """);

        Result result = compare(directory, ImportComparison.DEFAULT_REQUESTS);

        assertThat(result.verdict()).as(result.details()).isEqualTo(Verdict.DIFFERENT);
        assertThat(Files.readString(work.resolve("differences.txt")))
                .contains("403 became 200 from app:80", "/v1/lost")
                .contains("200 from api:80 became 200 from app:80", "/apix")
                .contains("request x-tier")
                .contains("outcome on :81, 200 from app:80 became no response");
    }

    private Result compare(Path directory, int requests) throws IOException {
        Counterparts.require(
                "ip", "nft", "openssl", SourceServer.of(directory).orElseThrow().name());
        assumeTrue(ImportComparison.isPossible(), "no permission to create namespaces");
        return new ImportComparison(requests, Authentication.KEPT).run(directory, work);
    }
}
