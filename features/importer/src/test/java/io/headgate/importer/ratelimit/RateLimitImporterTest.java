package io.headgate.importer.ratelimit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.importer.ImportResult;
import io.headgate.importer.source.Finding;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RateLimitImporterTest {
    @TempDir
    private Path directory = Path.of("");

    private ImportResult imported(String... texts) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String text : texts) {
            sources.add(Files.writeString(directory.resolve(sources.size() + ".yaml"), text));
        }
        ImportResult result =
                ImportResult.of(sources, (files, ledger) -> RateLimitImporter.translate(sources, files, ledger));
        assertThat(result.problems()).as(result.yaml()).isEmpty();
        assertThat(result.findings()).extracting(Finding::message).doesNotContain(Ledger.OVERLOOKED);
        return result;
    }

    /** Returns the output on one line, without comments and quotes. */
    private static String output(ImportResult result) {
        return result.yaml().replaceAll("(?m)(^ *|  )#.*|\"", "").replaceAll("\\s+", " ");
    }

    private static String domain(String name, String rateLimit) {
        return "{ domain: %s, descriptors: [{ key: remote_address, rate_limit: { %s } }] }".formatted(name, rateLimit);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            unit: MINUTE, requests_per_unit: 500 | rate: 500/m, burst: 500, key: client
            unit: week, requests_per_unit: 7     | rate: 7/7d, burst: 7, key: client
            unit: year, requests_per_unit: 365   | rate: 30/30d, burst: 365, key: client
            unit: second, requests_per_unit: 0   | rate: 0, key: client
            unlimited: true                      | rate: unlimited, key: client
            """)
    void aWindowBecomesABucketThatHoldsAllItsRequests(String rateLimit, String expected) throws IOException {
        assertThat(output(imported(domain("a", rateLimit)))).contains(expected);
    }

    @Test
    void eachFileIsADomainOfOneListener() throws IOException {
        String rateLimit = "unit: day, requests_per_unit: 1";

        assertThat(output(imported(domain("a", rateLimit), domain("b", rateLimit))))
                .contains("a: [{ descriptor: [remote_address], limit: a-remote_address }]", "b: [{ descriptor:");
        assertThatThrownBy(() -> imported(domain("a", rateLimit), domain("a", rateLimit)))
                .isInstanceOf(SourceException.class)
                .hasMessageContaining("1.yaml:1: the descriptor remote_address is defined twice");
    }

    @Test
    void theFilesOfOneDomainAreMerged() throws IOException {
        ImportResult result = imported(
                domain("a", "unit: day, requests_per_unit: 1"),
                "{ domain: a, descriptors: [{ key: remote_address, value: 192.0.2.7 }] }");

        assertThat(output(result)).contains("[remote_address], limit: a-remote", "=192.0.2.7], limit: a-unlimited");
    }

    @Test
    void aNodeWithAValueHidesTheLimitsBelowTheOneWithout() throws IOException {
        ImportResult result = imported("""
                domain: api
                descriptors:
                  - key: user
                    descriptors:
                      - { key: path, shadow_mode: true, rate_limit: { name: paths, unit: hour, requests_per_unit: 9 } }
                  - { key: user, value: ann }
                """);

        assertThat(output(result))
                .contains(
                        "{ descriptor: [user, path], limit: paths }",
                        "{ descriptor: [user=ann, path], limit: api-unlimited }",
                        "key: [header:user, header:path], shadow: true",
                        "api-unlimited: { rate: unlimited, key: header:path }");
    }

    @Test
    void whatHeadgateCannotSayIsReported() throws IOException {
        ImportResult result = imported("""
                domain: api
                descriptors:
                  - key: file
                    value: docs/*
                    share_threshold: true
                    rate_limit: { unit: hour, requests_per_unit: 9 }
                  - key: user
                    quota_mode: true
                    detailed_metric: true
                    rate_limit: { unit: hour, requests_per_unit: 9, replaces: [{ name: other }] }
                """);

        assertThat(result.findings())
                .filteredOn(finding -> finding.verdict() == Verdict.UNSUPPORTED)
                .extracting(Finding::directive)
                .containsExactly(
                        "value: docs/*",
                        "share_threshold: true",
                        "quota_mode: true",
                        "detailed_metric: true",
                        "replaces");
        assertThat(output(result)).doesNotContain("docs");
    }
}
