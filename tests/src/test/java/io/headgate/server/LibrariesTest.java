package io.headgate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the libraries that other projects build on, and their dependencies. {@code ./mvnw -Plibraries} installs them
 * with their Javadoc; {@code docs/examples/library/try} does so and builds a project against them.
 */
@Tag("system-node")
class LibrariesTest {
    private static final List<String> MODULES = List.of(
            "proof/property",
            "proof/history",
            "proof/disk",
            "proof/simulation",
            "platform/base",
            "platform/pki",
            "state/store",
            "state/grpc-json",
            "state/etcd");

    private static final Pattern EXAMPLE =
            Pattern.compile("(?ms)^```java\\n((?:package|import) .*?^class (\\w+) .*?)^```$");

    /** Javadoc ends at a link that leads nowhere. Java's compiler finds the same mistakes and writes no pages. */
    @Test
    @Tag("exhaustive")
    void theirCommentsMakePages(@TempDir Path classes) throws IOException {
        List<String> sources = new ArrayList<>();
        for (String module : MODULES) {
            Modules.sources(module, "src/main/java").forEach(file -> sources.add(file.toString()));
        }
        assertThat(sources).hasSizeGreaterThan(250);
        compile(classes, sources, "-Xdoclint:all,-missing", "-Werror");
    }

    /** An example that begins with its imports is whole: who copies it into a file has a program. */
    @Test
    void wholeExamplesOfTheirPagesCompile(@TempDir Path folder) throws IOException {
        List<String> sources = new ArrayList<>();
        for (String page : List.of("internals/property-testing", "internals/simulation", "reference/transactions")) {
            MatchResult example = EXAMPLE.matcher(Files.readString(Path.of("../docs", page + ".md")))
                    .results()
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(page + ": no whole example"));
            sources.add(Files.writeString(folder.resolve(example.group(2) + ".java"), example.group(1))
                    .toString());
        }
        compile(folder, sources);
    }

    private static void compile(Path classes, List<String> sources, String... options) {
        List<String> command = new ArrayList<>(List.of(options));
        command.addAll(List.of("-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")));
        command.addAll(sources);
        var said = new StringWriter();
        var out = new PrintWriter(said);
        int exitCode = ToolProvider.findFirst("javac").orElseThrow().run(out, out, command.toArray(String[]::new));
        assertThat(exitCode).as(said.toString()).isZero();
    }
}
