package io.headgate.tools;

import io.headgate.tools.MavenReactor.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Maintains the build directories of {@code ./verify}, where Maven alone would leave stale files. */
record BuildOutput(MavenReactor reactor, BuildProfile profile) {
    Path directory(Project project) {
        return reactor.root().resolve(project.directory()).resolve(profile.directory());
    }

    Path reports(Project project) {
        return directory(project).resolve("surefire-reports");
    }

    /**
     * Deletes the reports of the classes that a resumed run repeats: those with a failed or skipped test.
     *
     * @return the source files of the other reported classes, relative to their source roots
     */
    Set<String> keepPassedResults() throws IOException {
        Set<String> passed = new HashSet<>();
        for (Project project : reactor.projects()) {
            for (Path file : TestReport.files(reports(project))) {
                if (TestReport.isComplete(file)) {
                    String name = file.getFileName().toString().replaceAll("^TEST-|\\.xml$", "");
                    passed.add(name.replace('.', '/') + ".java");
                } else {
                    Files.delete(file);
                }
            }
        }
        return passed;
    }

    /** Deletes the test reports and coverage data of earlier runs. */
    void deleteResults() throws IOException {
        for (Project project : reactor.projects()) {
            delete(reports(project));
            delete(directory(project).resolve("jacoco.exec"));
        }
    }

    /**
     * Deletes the output of modules that were built under another version of the root pom or their own. Maven does not
     * recompile when the compiler's options change, so classes would escape a check that was added or switched back on.
     */
    void deleteIfPomChanged() throws IOException {
        Path lintOptions = reactor.root().resolve(".mvn/error-prone-options");
        String parent = Files.readString(reactor.root().resolve("pom.xml"))
                + (Files.exists(lintOptions) ? Files.readString(lintOptions) : "");
        for (Project project : reactor.projects()) {
            String poms = parent + Files.readString(reactor.root().resolve(project.directory() + "/pom.xml"));
            Path directory = directory(project);
            Path builtWith = directory.resolve("poms.txt");
            if (!Files.exists(builtWith) || !Files.readString(builtWith).equals(poms)) {
                delete(directory);
                Files.createDirectories(directory);
                Files.writeString(builtWith, poms);
            }
        }
    }

    /**
     * Makes {@code server/target/headgate/lib}, which scripts use, equal to the class path that was just built. All
     * builds produce the same bytes from the same sources, and equal jars are not touched, so the launcher's AOT cache
     * stays valid.
     */
    void publishClassPath() throws IOException {
        Path built = reactor.root().resolve("server/" + profile.directory() + "/headgate/lib");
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
