package io.headgate.server.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.server.cache.CacheConformance.CaseResult;
import io.headgate.testkit.Counterparts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system-proxy")
@Tag("exhaustive")
class CacheConformanceTest {
    /** The start of a list item: the ids of some cases, and a colon. */
    private static final Pattern EXPLAINED = Pattern.compile("^- (`[^:]+`): ", Pattern.MULTILINE);

    @Test
    void theRequiredCasesThatFailAreThoseThatTheReferenceExplains(@TempDir Path work) throws Exception {
        Counterparts.require("http-cache-tests", "ip");
        assumeTrue(CacheConformance.isPossible(), "a network namespace needs root");
        String page = Files.readString(Path.of("../docs/reference/caching.md"));
        List<String> explained = EXPLAINED
                .matcher(page.split("\n## Conformance\n", -1)[1].split("\n## ", -1)[0])
                .results()
                .flatMap(item -> Stream.of(item.group(1).replace("`", "").split(",\\s+")))
                .toList();

        List<CaseResult> failed = CacheConformance.run(TestedCache.HEADGATE, /* checkout= */ "", work).stream()
                .filter(result -> result.kind().equals("required") && !result.passed())
                .toList();

        assertThat(failed).extracting(CaseResult::id).containsExactlyInAnyOrderElementsOf(explained);
    }
}
