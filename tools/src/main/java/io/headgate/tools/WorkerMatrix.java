package io.headgate.tools;

import io.headgate.tools.MavenReactor.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The tests that {@code ./verify --all} repeats with each number of proxy workers: those that use {@code TestWorkers},
 * directly or through fixtures of their module.
 *
 * @param classes source files, relative to their source roots
 */
record WorkerMatrix(TestSelection selection, List<String> classes) {
    static final List<Integer> WORKERS = List.of(1, 32);

    /** The whole matrix belongs to the subject {@code proxy}, whatever the subjects of its modules. */
    static WorkerMatrix of(VerifyOptions options, MavenReactor reactor) throws IOException {
        Set<Project> projects = new HashSet<>();
        List<String> classes = new ArrayList<>();
        boolean testsProxy = options.subjects().isEmpty() || options.subjects().contains("proxy");
        if (options.isAll() && testsProxy && !options.namesTests()) {
            for (Project project : TestSelection.namedProjects(options, reactor)) {
                for (Path test : testsWithVariableWorkers(reactor.testSources(project))) {
                    projects.add(project);
                    classes.add(reactor.testSourceRoot(project).relativize(test).toString());
                }
            }
        }
        return new WorkerMatrix(new TestSelection(projects, /* tags= */ ""), List.copyOf(classes));
    }

    private static List<Path> testsWithVariableWorkers(List<Path> sources) throws IOException {
        Map<Path, String> unreached = new HashMap<>();
        for (Path source : sources) {
            unreached.put(source, Files.readString(source));
        }
        List<String> names = new ArrayList<>(List.of("TestWorkers"));
        while (!names.isEmpty()) {
            Pattern use = Pattern.compile("\\b" + names.removeLast() + "[ .(:]");
            for (Path source : sources) {
                if (use.matcher(unreached.getOrDefault(source, "")).find()) {
                    unreached.remove(source);
                    names.add(source.getFileName().toString().replace(".java", ""));
                }
            }
        }
        return sources.stream()
                .filter(source ->
                        !unreached.containsKey(source) && source.toString().endsWith("Test.java"))
                .toList();
    }

    /** Returns the suffix that keeps Surefire's reports of one repetition apart from the others. */
    static String reportSuffix(int workers) {
        return "workers-" + workers;
    }

    /** Returns the classes to run with that many workers, given the result of {@link BuildOutput#keepPassedResults}. */
    List<String> remaining(int workers, Set<String> passed) {
        return classes.stream()
                .filter(name -> !passed.contains(name.replace(".java", "-" + reportSuffix(workers) + ".java")))
                .toList();
    }
}
