package io.headgate.importer.nginx;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.ImportResult;
import io.headgate.importer.source.Finding;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Imports texts in a temporary directory. */
abstract class NginxImportFixture {
    static final String PASS = "proxy_pass http://10.0.0.1:9000;";

    @TempDir
    Path directory = Path.of("");

    final Path write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }

    /** Imports a file, and checks what must hold for every import. */
    static ImportResult imported(Path file) {
        ImportResult result = ImportResult.of(new NginxImporter(), file);
        assertThat(result.isValid())
                .as("%s%n%s", result.problems(), result.yaml())
                .isTrue();
        assertThat(result.findings()).extracting(Finding::message).doesNotContain(Ledger.OVERLOOKED);
        return result;
    }

    final ImportResult imported(String text) throws IOException {
        return imported(write("nginx.conf", text));
    }

    /** Returns the output on one line, without comments. */
    static String output(ImportResult result) {
        return result.yaml().replaceAll("(?m)(^ *|  )#.*", "").replaceAll("\\s+", " ");
    }

    /** Returns the output of a complete import on one line, without comments, braces, quotes and commas. */
    final String completeOutput(String text) throws IOException {
        ImportResult result = imported(text);
        assertThat(result.findings()).noneMatch(finding -> finding.verdict().compareTo(Verdict.DIFFERS) > 0);
        return result.yaml().replaceAll("(?m)(^ *|  )#.*|\\{ | }|[,\"]", "").replaceAll("\\s+", " ");
    }

    static List<String> reported(ImportResult result, Verdict verdict) {
        return result.findings().stream()
                .filter(finding -> finding.verdict() == verdict)
                .map(Finding::directive)
                .toList();
    }

    final List<String> reported(String text, Verdict verdict) throws IOException {
        return reported(imported(text), verdict);
    }
}
