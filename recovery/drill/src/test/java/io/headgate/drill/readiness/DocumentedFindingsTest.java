package io.headgate.drill.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference/drill-findings.md lists exactly the finding ids that the recovery modules report. */
class DocumentedFindingsTest {
    private static final Path PAGE = Path.of("../../docs/reference/drill-findings.md");
    private static final List<String> MODULES = List.of("drill", "failover", "probe", "sandbox");

    /** The first argument of a finding's factory, or of an {@code add} or {@code list} call that has a severity. */
    private static final Pattern REPORTED = Pattern.compile(
            "(?:[fF]inding\\(|(?:add|list)\\((?=\\s*\"[a-z-]+\",[^\";]*[sS]everity))\\s*\"([a-z][a-z-]*)\"");

    private static final Pattern DOCUMENTED = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| (?:critical|warning|note)");

    private static SortedSet<String> ids(Pattern pattern, Path file) throws IOException {
        var ids = new TreeSet<String>();
        Matcher matcher = pattern.matcher(Files.readString(file));
        while (matcher.find()) {
            ids.add(matcher.group(1));
        }
        return ids;
    }

    @Test
    void pageListsEveryFindingAndNoOther() throws IOException {
        var reported = new TreeSet<String>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    reported.addAll(ids(REPORTED, file));
                }
            }
        }
        assertThat(ids(DOCUMENTED, PAGE)).isNotEmpty().containsExactlyElementsOf(reported);
    }
}
