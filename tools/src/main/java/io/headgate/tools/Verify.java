package io.headgate.tools;

import io.headgate.tools.MavenReactor.Project;
import io.headgate.tools.VerifyOptions.Flag;
import io.headgate.tools.VerifyOptions.Level;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.random.RandomGenerator;

/** The main class of {@code ./verify}: builds and tests the checkout in the current directory. */
final class Verify {
    private static final int REDUCED_CASES_PERCENT = 10;

    private final long startNanos = System.nanoTime();
    private final List<String> arguments;
    private final VerifyOptions options;
    private final Checkout checkout;
    private final MavenReactor reactor;
    private final BuildOutput output;
    private final Path target;

    private Verify(List<String> arguments, Path root) throws IOException {
        this.arguments = arguments;
        this.options = VerifyOptions.parse(
                arguments, () -> RandomGenerator.getDefault().nextInt(1, 1_000_000_000));
        this.checkout = new Checkout(root);
        this.reactor = MavenReactor.read(root);
        this.output = new BuildOutput(reactor, options.profile());
        this.target = Files.createDirectories(root.resolve(options.profile().directory()));
    }

    static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        if (List.of(arguments).contains("--help") || List.of(arguments).contains("-h")) {
            System.out.print(VerifyOptions.HELP);
            return;
        }
        try {
            System.exit(new Verify(List.of(arguments), Path.of("").toAbsolutePath()).runExclusively() ? 0 : 1);
        } catch (UsageException e) {
            say(String.valueOf(e.getMessage()));
            System.exit(2);
        }
    }

    private static void say(String line) {
        System.err.println("verify: " + line);
    }

    /** Two runs in one checkout would overwrite each other's classes and reports, so the second one waits. */
    private boolean runExclusively() throws IOException, InterruptedException, ExecutionException {
        try (var lock =
                FileChannel.open(target.resolveSibling("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                say("waiting for another ./verify in this checkout");
                lock.lock();
            }
            return run();
        }
    }

    private boolean run() throws IOException, InterruptedException, ExecutionException {
        var subjects = SystemTestSubjects.read(reactor.root());
        TestSelection selection = switch (options.level()) {
            case Level.Changed(String base) -> TestSelection.ofChanges(checkout.changedSince(base), reactor, subjects);
            case Level.Quick _, Level.Full _, Level.All _ -> TestSelection.of(options, reactor, subjects);
        };
        if (selection.projects().isEmpty()) {
            say("the changes affect no module");
            System.out.println(new TestReport().totals());
            return true;
        }
        String modules = isEveryModule(selection) ? "all modules" : String.join(", ", selection.directories());
        var lastRun = new LastRun(target.resolve("last-run.txt"));
        long seed = options.has(Flag.RESUME) ? lastRun.seedFor(arguments) : options.seed();
        say("testing " + modules + " with seed " + seed);

        var programs = TestPrograms.provide(options, checkout);
        List<String> missing = programs.missing();
        if (!missing.isEmpty() && isContinuousIntegration()) {
            say("with CI=true a missing program is a failure: " + String.join(", ", missing));
            return false;
        }

        output.deleteIfPomChanged();
        Set<String> passed = Set.of();
        if (options.has(Flag.RESUME)) {
            passed = output.keepPassedResults();
            say("resuming; test classes that passed earlier and are not repeated: " + passed.size());
        } else {
            output.deleteResults();
            lastRun.write(seed, arguments);
        }
        List<String> properties = new ArrayList<>();
        if (!isEveryModule(selection) || !passed.isEmpty()) {
            properties.add("-Dsurefire.includesFile=" + listTestClasses(selection, passed));
        }
        Map<String, String> environment = environment(seed, missing);
        var checks = new FutureTask<>(() -> !options.has(Flag.SKIP_QUICK) || runChecks(selection, environment));
        Thread.ofVirtual().start(checks);
        boolean isBuilt = checkout.run(testCommand(selection, properties, programs), environment) == 0
                && runWorkerMatrix(passed, programs, environment);
        boolean isChecked = checks.get();
        if (!isBuilt || !isChecked) {
            return summarize(
                    seed,
                    missing,
                    (isBuilt ? "the checks" : "the build") + " failed; see the lines with [ERROR] above");
        }
        if (reactor.withDependencies(selection.projects()).contains(reactor.named("server"))) {
            output.publishClassPath();
        }
        if (options.isAll() && !writeCoverageReport(selection)) {
            return summarize(seed, missing, "JaCoCo could not write the coverage report");
        }
        return summarize(seed, missing, /* buildProblem= */ "");
    }

    /**
     * Checks the code beside tests that reuse the unchecked build, and returns whether it passed. The modules form a
     * long chain, so the tests often leave a core idle. The low priority limits the checks to that time.
     */
    private boolean runChecks(TestSelection selection, Map<String, String> environment)
            throws IOException, InterruptedException {
        new BuildOutput(reactor, BuildProfile.CHECKS).deleteIfPomChanged();
        List<String> command = new ArrayList<>(List.of("nice", "-n", "19"));
        command.addAll(mavenCommand(selection, List.of("-P" + BuildProfile.CHECKS.id()), "test-compile"));
        return checkout.run(command, environment) == 0;
    }

    /** Returns whether the builds succeeded. The results of the tests are in their reports. */
    private boolean runWorkerMatrix(Set<String> passed, TestPrograms programs, Map<String, String> environment)
            throws IOException, InterruptedException {
        var matrix = WorkerMatrix.of(options, reactor);
        for (int workers : WorkerMatrix.WORKERS) {
            List<String> classes = matrix.remaining(workers, passed);
            if (classes.isEmpty()) {
                continue;
            }
            String setting = "-Dheadgate.test.workers=" + workers;
            say("repeating " + classes.size() + " test classes with " + setting);
            List<String> properties = List.of(
                    setting,
                    "-Dsurefire.reportNameSuffix=" + WorkerMatrix.reportSuffix(workers),
                    "-Dsurefire.includesFile=" + Files.write(target.resolve("worker-tests.txt"), classes));
            if (checkout.run(testCommand(matrix.selection(), properties, programs), environment) != 0) {
                return false;
            }
        }
        return true;
    }

    private boolean isEveryModule(TestSelection selection) {
        return selection.projects().size() == reactor.projects().size();
    }

    private static boolean isContinuousIntegration() {
        return !List.of("", "false").contains(System.getenv().getOrDefault("CI", ""));
    }

    private Map<String, String> environment(long seed, List<String> missing) throws IOException {
        Map<String, String> environment = new HashMap<>();
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        String jvmOptions = "@.mvn/java-options -Xbootclasspath/a:" + writePluginLoader();
        environment.put("MAVEN_OPTS", jvmOptions + " " + System.getenv().getOrDefault("MAVEN_OPTS", ""));
        environment.put("HEADGATE_QUICK_TESTS", Boolean.toString(options.runsOnlyQuickTests()));
        environment.put("HEADGATE_SKIP_MISSING", String.join(" ", missing));
        environment.put("HEGEL_SEED", Long.toString(seed));
        environment.put("HEGEL_CASES_PERCENT", Integer.toString(options.isAll() ? 100 : REDUCED_CASES_PERCENT));
        return environment;
    }

    /** Writes the class file of {@link ReusedPluginLoader}, and returns its class path relative to the root. */
    private Path writePluginLoader() throws IOException {
        String name = ReusedPluginLoader.class.getName().replace('.', '/') + ".class";
        Path classPath = target.resolve("boot");
        Files.createDirectories(classPath.resolve(name).getParent());
        try (InputStream bytes = Objects.requireNonNull(Verify.class.getResourceAsStream("/" + name))) {
            Files.copy(bytes, classPath.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        return reactor.root().relativize(classPath);
    }

    private List<String> testCommand(TestSelection selection, List<String> properties, TestPrograms programs) {
        List<String> words = new ArrayList<>();
        words.add("-P" + options.profile().id() + (options.isAll() ? ",coverage" : ""));
        words.add("-Dtests.path=" + programs.path());
        // Otherwise Maven skips the dependents of a module whose tests fail. The reports decide the result instead.
        words.add("-Dmaven.test.failure.ignore=true");
        words.add("-Dsurefire.failIfNoSpecifiedTests=false");
        if (!selection.tags().isEmpty()) {
            words.add("-Dgroups=" + selection.tags());
        }
        words.addAll(properties);
        return mavenCommand(selection, words, "verify");
    }

    private List<String> mavenCommand(TestSelection selection, List<String> words, String phase) {
        List<String> command =
                new ArrayList<>(List.of(reactor.root().resolve("mvnw").toString(), "-B", "--fail-at-end"));
        if (!isEveryModule(selection)) {
            command.addAll(List.of("-pl", String.join(",", selection.directories()), "-am"));
        }
        command.addAll(words);
        command.addAll(options.mavenArguments());
        // Maven uses the first of two equal options, so the user's --threads wins.
        command.addAll(List.of("--threads", "2", phase));
        return command;
    }

    /** Lists the classes for Surefire, without those that passed and those of modules that are only dependencies. */
    private Path listTestClasses(TestSelection selection, Set<String> passed) throws IOException {
        // An empty list would mean Surefire's default: every test.
        List<String> classes = new ArrayList<>(List.of("NoSuchTest.java"));
        for (Project project : selection.projects()) {
            for (Path source : reactor.testSources(project)) {
                if (source.toString().endsWith("Test.java")) {
                    classes.add(
                            reactor.testSourceRoot(project).relativize(source).toString());
                }
            }
        }
        classes.removeAll(passed);
        return Files.write(target.resolve("selected-tests.txt"), classes);
    }

    private boolean writeCoverageReport(TestSelection selection) throws IOException, InterruptedException {
        var report = new CoverageReport(output, selection.projects());
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-jar"));
        command.add(target.resolve("org.jacoco.cli-nodeps.jar").toString());
        command.addAll(report.arguments());
        boolean written = checkout.run(command, Map.of()) == 0;
        if (written) {
            say("coverage report: " + report.directory().resolve("index.html"));
        }
        return written;
    }

    /**
     * Prints the times, the failures and, as the last line, the totals. Returns whether the run passed.
     *
     * @param buildProblem why the run has failed whatever its tests did; empty if it has not
     */
    private boolean summarize(long seed, List<String> missing, String buildProblem) throws IOException {
        var report = new TestReport();
        for (Project project : reactor.projects()) {
            report.add(project.directory(), output.reports(project));
        }
        if (!report.isEmpty()) {
            System.out.print(report.times());
        }
        report.failures().forEach(failure -> say("failed: " + failure));
        if (!report.failures().isEmpty() && seed != 0) {
            say("to run the same cases again, add --seed " + seed);
        }
        if (!missing.isEmpty()) {
            say("any test that needs one of these missing programs was skipped: " + String.join(", ", missing));
            say("to get the system packages, add --install as root. For the others, see tools/counterparts list");
        }
        if (options.runsOnlyQuickTests()) {
            say("not run: format, lint and null checks, slow tests, tests with other programs. Use --full for those");
        }
        Optional<String> problem = buildProblem.isEmpty() ? problem(report) : Optional.of(buildProblem);
        problem.ifPresent(reason -> say("FAILED: " + reason));
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        say("took " + took.toMinutes() + " min " + took.toSecondsPart() + " s");
        System.out.println(report.totals());
        return problem.isEmpty();
    }

    /** Returns why a run that Maven reports as successful has failed, if it has. */
    private Optional<String> problem(TestReport report) {
        if (!report.failures().isEmpty()) {
            return Optional.of("tests failed. Maven's BUILD SUCCESS means only that everything was built");
        }
        for (String name : options.namedTestClasses()) {
            if (!report.hasClass(name)) {
                return Optional.of("no test of " + name + " ran. Check the name and -pl; exhaustive tests need --all");
            }
        }
        // A changed module may have no test at this level.
        boolean lacksTests = report.isEmpty() && !(options.level() instanceof Level.Changed);
        return lacksTests ? Optional.of("no test ran") : Optional.empty();
    }
}
