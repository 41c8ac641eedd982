package io.headgate.failover.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that docs/guides/drill-databases.md lists exactly the finding ids that this module reports. */
class DocumentedFindingsTest {
    private static final Pattern MADE = Pattern.compile("(?:add|list|finding)\\(\\s*\"([a-z][a-z-]*)\"");
    private static final Pattern SHOWN = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| (?:critical|warning|note) \\|");

    private static SortedSet<String> found(Pattern pattern, Path file) throws IOException {
        var found = new TreeSet<String>();
        Matcher matcher = pattern.matcher(Files.readString(file));
        while (matcher.find()) {
            found.add(matcher.group(1));
        }
        return found;
    }

    @Test
    void thePageHasEachFindingAndNoOther() throws IOException {
        var made = new TreeSet<String>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                made.addAll(found(MADE, file));
            }
        }
        assertThat(found(SHOWN, Path.of("../../docs/guides/drill-databases.md")))
                .isEqualTo(made);
    }
}
