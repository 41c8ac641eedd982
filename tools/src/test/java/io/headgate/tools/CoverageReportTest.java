package io.headgate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoverageReportTest {
    @TempDir
    private Path root = Path.of("");

    private void write(String path, String content) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), content);
    }

    @BeforeEach
    void writeBuiltCheckout() throws IOException {
        write("pom.xml", "<module>base</module><module>server</module><module>tests</module>");
        write("base/pom.xml", "<artifactId>headgate-base</artifactId>");
        write("server/pom.xml", "<artifactId>headgate-server</artifactId><artifactId>headgate-base</artifactId>");
        write("tests/pom.xml", "<artifactId>headgate-tests</artifactId><artifactId>headgate-server</artifactId>");
        for (String module : List.of("base", "server")) {
            write(module + "/target/checked/classes/A.class", "");
        }
        for (String module : List.of("base", "server", "tests")) {
            write(module + "/target/checked/jacoco.exec", "");
        }
    }

    /** Returns the build's files that the report reads, relative to the root. */
    private List<String> inputs(String module) throws IOException {
        var reactor = MavenReactor.read(root);
        var report = new CoverageReport(new BuildOutput(reactor, BuildProfile.CHECKS), Set.of(reactor.named(module)));
        return report.arguments().stream()
                .filter(argument -> argument.contains("/target/checked/"))
                .map(argument -> root.relativize(Path.of(argument)).toString())
                .toList();
    }

    @Test
    void aModuleIsReportedWithoutItsDependencies() throws IOException {
        assertThat(inputs("server"))
                .containsExactlyInAnyOrder("server/target/checked/jacoco.exec", "server/target/checked/classes");
    }

    @Test
    void aModuleWithOnlyTestsReportsWhatItDependsOn() throws IOException {
        assertThat(inputs("tests"))
                .containsExactlyInAnyOrder(
                        "tests/target/checked/jacoco.exec",
                        "server/target/checked/classes",
                        "base/target/checked/classes");
    }
}
