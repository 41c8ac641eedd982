package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.ImportResult;
import io.headgate.importer.source.Finding;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceFiles;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An import whose output passes {@code check}, with that output on one line. */
record ImportedProxy(ImportResult result, String output) {
    static final Map<String, String> ENVIRONMENT = Map.of("PORT", "8080", "PAIR", "a b");

    static ImportedProxy of(Path directory, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), text);
        var importer = new HaproxyImporter(ENVIRONMENT);
        ImportResult result = ImportResult.of(importer, file);
        assertThat(result.isValid())
                .as("%s%n%s", result.problems(), result.yaml())
                .isTrue();
        assertThat(result.findings()).extracting(Finding::message).doesNotContain(Ledger.OVERLOOKED);
        return new ImportedProxy(
                result,
                importer.translate(file, new SourceFiles(), new Ledger())
                        .document()
                        .toString());
    }

    /** Imports an HTTP proxy with these lines, which are separated by semicolons. */
    static ImportedProxy listen(Path directory, String lines) throws IOException {
        return of(
                directory,
                "listen app\nmode http\nbind :80\n" + lines.replace("; ", "\n") + "\nserver z 10.0.0.9:80\n");
    }

    List<String> reported(Verdict verdict) {
        return result.findings().stream()
                .filter(finding -> finding.verdict() == verdict)
                .map(Finding::directive)
                .toList();
    }

    /** Returns the output, after asserting that nothing is unsupported or denied. */
    String complete() {
        assertThat(result.findings())
                .as(output)
                .noneMatch(finding -> finding.verdict().compareTo(Verdict.UNSUPPORTED) >= 0);
        return output;
    }
}
