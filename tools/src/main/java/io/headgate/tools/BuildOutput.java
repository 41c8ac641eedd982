package io.headgate.tools;

import io.headgate.tools.MavenReactor.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Maintains the build directories of {@code ./verify}, where Maven alone would leave stale files. */
record BuildOutput(MavenReactor reactor) {
    /** Deletes the test reports and coverage data of earlier runs. */
    void deleteResults() throws IOException {
        for (Project project : reactor.projects()) {
            delete(reactor.buildDirectory(project).resolve("surefire-reports"));
            delete(reactor.buildDirectory(project).resolve("jacoco.exec"));
        }
    }

    /**
     * Deletes the output of modules that were built under another version of the root pom or their own. Maven does not
     * recompile when the compiler's options change, so classes would escape a check that was added or switched back on.
     */
    void deleteIfPomChanged() throws IOException {
        String parent = Files.readString(reactor.root().resolve("pom.xml"));
        for (Project project : reactor.projects()) {
            String poms = parent + Files.readString(reactor.root().resolve(project.directory() + "/pom.xml"));
            Path directory = reactor.buildDirectory(project);
            Path builtWith = directory.resolve("poms.txt");
            if (!Files.exists(builtWith) || !Files.readString(builtWith).equals(poms)) {
                delete(directory);
                Files.createDirectories(directory);
                Files.writeString(builtWith, poms);
            }
        }
    }

    /**
     * Makes {@code server/target/headgate/lib}, which scripts use, equal to the class path that was just built. Both
     * builds produce the same bytes from the same sources, and equal jars are not touched, so the launcher's AOT cache
     * stays valid.
     */
    void publishClassPath() throws IOException {
        Path built = reactor.root().resolve("server/target/checked/headgate/lib");
        Path published = Files.createDirectories(reactor.root().resolve("server/target/headgate/lib"));
        boolean changed = false;
        for (Path jar : list(built)) {
            Path target = published.resolve(jar.getFileName());
            if (!Files.exists(target) || Files.mismatch(jar, target) != -1) {
                // Replaces the file instead of overwriting it: a running node keeps reading the old one.
                Files.copy(jar, target, StandardCopyOption.REPLACE_EXISTING);
                changed = true;
            }
        }
        for (Path jar : list(published)) {
            if (!Files.exists(built.resolve(jar.getFileName()))) {
                Files.delete(jar);
                changed = true;
            }
        }
        if (changed) {
            // The launcher's own build no longer matches the class path.
            Files.deleteIfExists(published.resolveSibling("built"));
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static void delete(Path path) throws IOException {
        if (Files.exists(path)) {
            try (Stream<Path> files = Files.walk(path)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
