package io.headgate.tools;

import io.headgate.tools.MavenReactor.Project;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One JaCoCo report for all tested modules, so that a module also counts as covered by the tests of others. */
record CoverageReport(BuildOutput output, Set<Project> tested) {
    Path directory() {
        return output.reactor().root().resolve("target/coverage");
    }

    /** Returns the arguments of JaCoCo's command line. */
    List<String> arguments() {
        List<String> arguments = new ArrayList<>(List.of("report", "--quiet", "--name", "Headgate"));
        arguments.addAll(List.of("--html", directory().toString(), "--csv", directory() + ".csv"));
        for (Project project : tested) {
            Path data = output.directory(project).resolve("jacoco.exec");
            if (Files.exists(data)) {
                arguments.add(data.toString());
            }
        }
        for (Project project : covered()) {
            arguments.addAll(List.of("--classfiles", classes(project).toString()));
            arguments.addAll(List.of("--sourcefiles", project.directory() + "/src/main/java"));
        }
        return arguments;
    }

    /** A module that has only tests, such as {@code tests}, stands for the modules that it depends on. */
    private List<Project> covered() {
        Set<Project> covered = new HashSet<>(tested);
        covered.addAll(output.reactor()
                .withDependencies(
                        tested.stream().filter(project -> !hasClasses(project)).toList()));
        return covered.stream().filter(this::hasClasses).toList();
    }

    private boolean hasClasses(Project project) {
        return Files.exists(classes(project));
    }

    private Path classes(Project project) {
        return output.directory(project).resolve("classes");
    }
}
