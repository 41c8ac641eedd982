package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the program's output matches the documentation pages. {@code docs/try} without arguments also runs the
 * commands of the slower pages.
 */
@Tag("system-package")
final class PagesTest {
    private static final String JAVA_HOME = System.getProperty("java.home");
    private static final String FIRST_PAGE = "docs/start/first-proxy.md";

    @Test
    void everyPageFollowsTheConventions() throws Exception {
        List<String> command = new ArrayList<>(List.of(
                JAVA_HOME + "/bin/java",
                "proof/testkit/src/main/java/io/headgate/testkit/pages/TryPages.java",
                "-",
                "",
                "README.md"));
        command.addAll(pages());
        assertThat(Shell.run(MadePackages.ROOT, Map.of(), command).ok()).isEmpty();
    }

    private static List<String> pages() throws IOException {
        try (Stream<Path> found = Files.walk(MadePackages.ROOT.resolve("docs"))) {
            return found.map(page -> MadePackages.ROOT.relativize(page).toString())
                    .filter(page -> page.endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void theFirstStartPagePrintsWhatItShows() throws Exception {
        assertPrintWhatTheyShow(List.of(FIRST_PAGE));
    }

    @Test
    @Tag("exhaustive")
    void everyOtherStartPagePrintsWhatItShows() throws Exception {
        assertPrintWhatTheyShow(pages().stream()
                .filter(page -> page.startsWith("docs/start/") && !page.equals(FIRST_PAGE))
                .toList());
    }

    private static void assertPrintWhatTheyShow(List<String> pages) throws Exception {
        Counterparts.require("ip", "openssl", "dig", "curl", "jq");
        assumeTrue(Shell.run("unshare", "--mount", "--net", "true").exitCode() == 0, "no machine of its own");
        Path clone = MadePackages.get().clone;
        assertThat(pages).isNotEmpty();
        List<String> command = new ArrayList<>(List.of("docs/try"));
        command.addAll(pages);

        String said = Shell.run(clone, Map.of("HEADGATE_JAVA_HOME", JAVA_HOME), command)
                .ok();

        assertThat(pages).allSatisfy(page -> assertThat(said).containsPattern(page + ": \\d+ blocks, as shown"));
    }
}
