package io.headgate.tools;

import io.headgate.tools.MavenReactor.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Selects the modules and tests of one {@code ./verify} run.
 *
 * @param projects the modules whose tests run
 * @param tags a JUnit tag expression that those tests must match; empty for all
 */
record TestSelection(Set<Project> projects, String tags) {
    /** Files that can change the result of any test. */
    private static final Pattern BUILD_FILE = Pattern.compile("pom\\.xml|verify|mvnw|\\.mvn/.*|tools/counterparts");

    /** A string literal that names a document or an example, in a test that reads it. */
    private static final Pattern DOCUMENT_PATH = Pattern.compile("\"[./]*(docs[/\"]|[A-Z]+\\.md\")");

    TestSelection {
        projects = Set.copyOf(projects);
    }

    /** Selects the modules that the options name, or all of them. */
    static TestSelection of(VerifyOptions options, MavenReactor reactor, SystemTestSubjects subjects) {
        Set<Project> projects = namedProjects(options, reactor);
        List<String> conditions = new ArrayList<>();
        if (!options.isAll()) {
            conditions.add(options.runsOnlyQuickTests() ? "none()" : "!exhaustive");
        }
        if (options.has(VerifyOptions.Flag.SKIP_QUICK)) {
            conditions.add("any()");
        }
        if (!options.subjects().isEmpty()) {
            conditions.add(ofSubjects(options.subjects(), subjects.all()));
            projects.removeIf(project -> Collections.disjoint(subjects.of(project), options.subjects()));
        }
        if (projects.isEmpty()) {
            throw new UsageException("The options select no module. Check -pl and --subject.");
        }
        return new TestSelection(projects, String.join(" & ", conditions));
    }

    /** Returns the modules that {@code -pl} selects, or all of them. */
    static Set<Project> namedProjects(VerifyOptions options, MavenReactor reactor) {
        List<Project> named = options.projects().stream()
                .filter(name -> !name.startsWith("!"))
                .map(reactor::named)
                .toList();
        Set<Project> projects = new HashSet<>(named.isEmpty() ? reactor.projects() : named);
        if (options.hasMavenOption("-am", "--also-make")) {
            projects.addAll(reactor.withDependencies(named));
        }
        if (options.hasMavenOption("-amd", "--also-make-dependents")) {
            projects.addAll(reactor.withDependents(named));
        }
        options.projects().stream()
                .filter(name -> name.startsWith("!"))
                .forEach(name -> projects.remove(reactor.named(name.substring(1))));
        return projects;
    }

    /** Returns the tag expression for the tests that have one of the wanted subjects, or no subject. */
    private static String ofSubjects(List<String> wanted, List<String> all) {
        for (String subject : wanted) {
            if (!all.contains(subject)) {
                throw new UsageException("--subject: " + subject + " (expected: " + String.join(", ", all) + ")");
            }
        }
        return "(" + anyOf(wanted) + " | !(" + anyOf(all) + "))";
    }

    private static String anyOf(List<String> subjects) {
        return subjects.stream().map(SystemTestSubjects::tag).collect(Collectors.joining(" | "));
    }

    /**
     * Selects the quick and slow tests of the changed modules and of their dependents, and among their system tests
     * those of the changed modules' subjects.
     *
     * @param paths the changed files, relative to the root
     */
    static TestSelection ofChanges(List<String> paths, MavenReactor reactor, SystemTestSubjects subjects)
            throws IOException {
        if (paths.stream().anyMatch(BUILD_FILE.asMatchPredicate())) {
            return new TestSelection(Set.copyOf(reactor.projects()), "!exhaustive");
        }
        Set<Project> changed = new HashSet<>();
        boolean documentsChanged = false;
        for (String path : paths) {
            // The launcher is tested together with the packages.
            Optional<Project> owner = reactor.owner(path.equals("headgate") ? "release/headgate" : path);
            owner.ifPresent(changed::add);
            documentsChanged |= path.startsWith("docs/") || path.endsWith(".md");
        }
        Set<Project> projects = reactor.withDependents(changed);
        if (documentsChanged) {
            projects.addAll(readersOfDocuments(reactor));
        }
        Set<String> tags = new TreeSet<>(Set.of("none()", "slow"));
        changed.forEach(project -> subjects.of(project).forEach(subject -> tags.add(SystemTestSubjects.tag(subject))));
        return new TestSelection(projects, tags.stream().collect(Collectors.joining(" | ", "!exhaustive & (", ")")));
    }

    private static Set<Project> readersOfDocuments(MavenReactor reactor) throws IOException {
        Set<Project> readers = new HashSet<>();
        for (Project project : reactor.projects()) {
            for (Path source : reactor.testSources(project)) {
                if (DOCUMENT_PATH.matcher(Files.readString(source)).find()) {
                    readers.add(project);
                }
            }
        }
        return readers;
    }

    /** Returns the directories of the modules, sorted. */
    List<String> directories() {
        return projects.stream().map(Project::directory).sorted().toList();
    }
}
