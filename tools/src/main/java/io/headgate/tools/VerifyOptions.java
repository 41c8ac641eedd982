package io.headgate.tools;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The command line of {@code ./verify}.
 *
 * @param seed the seed of all searches
 * @param projects the values of Maven's {@code -pl}; empty without that option
 * @param subjects the values of {@code --subject}; empty without that option
 * @param mavenArguments all other arguments
 */
record VerifyOptions(
        Level level,
        Set<Flag> flags,
        long seed,
        List<String> projects,
        List<String> subjects,
        List<String> mavenArguments) {
    static final String HELP = """
            Usage: ./verify [--full | --changed [BASE] | --all] [OPTION...] [MAVEN ARGUMENT...]

            Without options, runs every module's quick tests and the smoke tests. That needs only a JDK.

            These levels also check format, lint and nullness, and test against real programs such as etcd and nginx:
              --full            Every test that is not tagged "exhaustive", with a tenth of each search's cases.
              --changed [BASE]  Only the modules changed since BASE and their dependents, with the system tests that
                                tools/subjects lists for the changed modules (default: uncommitted work and the last
                                commit).
              --all             Every test at full size, against Debian unstable's etcd, with a coverage report.
                                Repeats the proxy's tests with 1 and with 32 workers.

            Options:
              --install         Install missing system packages with apt-get; needs root. CI=true implies it.
              --subject NAME,...
                                With --full or --all: test only these subjects of tools/subjects, such as dns.
              --skip-quick      With --full: omit the tests that a plain ./verify runs, and reuse its build.
              --resume          Added to the last command: keep its seed, and omit the test classes that passed.
              --seed N|new      Seed of all searches (default: 0, and new with --all).
              -pl MODULE,...    Test only these modules. The modules that they depend on are built too.
              --threads N       Modules to build at a time (default: 2).

            Other arguments go to Maven, for example: ./verify -pl traffic/http -Dtest=RequestHeadTest
            -Dtest also selects slow and system tests; exhaustive ones need --all.
            To format the code: JAVA_HOME=$(./headgate --jdk-home) ./mvnw spotless:apply
            Tests whose program is missing are skipped; with CI=true that is a failure.
            Exit code: 0 if everything passed, 1 if not, 2 for bad usage.
            """;

    /** The long options of Maven 3.10. Any other is a typing error, for which Maven would print its own usage. */
    private static final Set<String> MAVEN_OPTIONS = Set.of("""
            --also-make --also-make-dependents --batch-mode --builder --strict-checksums --lax-checksums --color
            --check-plugin-updates --define --errors --encrypt-master-password --encrypt-password --file --fail-at-end
            --fail-fast --fail-never --global-settings --global-toolchains --help --ignore-transitive-repositories
            --log-file --legacy-local-repository --non-recursive --no-plugin-registry --no-plugin-updates
            --no-snapshot-updates --no-transfer-progress --offline --activate-profiles --projects --quiet
            --raw-streams --resume-from --settings --toolchains --threads --update-snapshots --update-plugins
            --artifacts-update-policy --metadata-update-policy --update-artifacts --update-metadata
            --version --show-version --debug""".split("\\s", -1));

    /** How much is tested. */
    sealed interface Level {
        /** The tests that the changes since the Git revision {@code base} can affect. */
        record Changed(String base) implements Level {}

        record Quick() implements Level {}

        record Full() implements Level {}

        record All() implements Level {}
    }

    enum Flag {
        INSTALL,
        RESUME,
        SKIP_QUICK
    }

    VerifyOptions {
        flags = Set.copyOf(flags);
        subjects = List.copyOf(subjects);
        projects = List.copyOf(projects);
        mavenArguments = List.copyOf(mavenArguments);
    }

    /**
     * Parses a command line.
     *
     * @param newSeed generates a seed, if the arguments ask for a new one
     * @throws UsageException if the arguments are invalid
     */
    static VerifyOptions parse(List<String> arguments, LongSupplier newSeed) {
        Deque<String> rest = new ArrayDeque<>();
        for (String argument : arguments) {
            boolean isJoined = argument.matches("(--changed|--seed|--subject|--projects|-pl)=.*");
            rest.addAll(List.of(isJoined ? argument.split("=", 2) : new String[] {argument}));
        }
        List<Level> levels = new ArrayList<>();
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        List<String> subjects = new ArrayList<>();
        String seed = "";
        List<String> projects = new ArrayList<>();
        List<String> maven = new ArrayList<>();
        while (!rest.isEmpty()) {
            String argument = rest.remove();
            switch (argument) {
                case "--install" -> flags.add(Flag.INSTALL);
                case "--resume" -> flags.add(Flag.RESUME);
                case "--skip-quick" -> flags.add(Flag.SKIP_QUICK);
                case "--subject" ->
                    subjects.addAll(List.of(value(argument, rest).split(",", -1)));
                case "--full" -> levels.add(new Level.Full());
                case "--all" -> levels.add(new Level.All());
                case "--changed" -> {
                    boolean hasBase = !rest.isEmpty() && !rest.element().startsWith("-");
                    levels.add(new Level.Changed(hasBase ? rest.remove() : "HEAD~1"));
                }
                case "--seed" -> seed = value(argument, rest);
                case "-pl", "--projects" ->
                    projects.addAll(List.of(value(argument, rest).split(",", -1)));
                default -> maven.add(forMaven(argument));
            }
        }
        if (levels.size() > 1) {
            throw new UsageException("More than one level is given. Use one of --full, --changed and --all.");
        }
        Level level = levels.isEmpty() ? new Level.Quick() : levels.getFirst();
        var options = new VerifyOptions(level, flags, seed(seed, level, newSeed), projects, subjects, maven);
        options.rejectConflicts();
        return options;
    }

    private void rejectConflicts() {
        if (level instanceof Level.Changed && !projects.isEmpty()) {
            throw new UsageException("--changed and -pl both select modules. Use one of them.");
        }
        if (!subjects.isEmpty() && !(level instanceof Level.Full || isAll())) {
            throw new UsageException("--subject needs --full or --all.");
        }
        if (has(Flag.SKIP_QUICK) && !(level instanceof Level.Full)) {
            throw new UsageException("--skip-quick needs --full.");
        }
        if (has(Flag.RESUME) && (namesTests() || level instanceof Level.Changed)) {
            throw new UsageException("A run with --changed or -Dtest cannot be resumed. Omit --resume.");
        }
    }

    private static String forMaven(String argument) {
        if (argument.startsWith("--") && !MAVEN_OPTIONS.contains(argument.split("=", 2)[0])) {
            throw new UsageException("Unknown option " + argument + ". See ./verify --help.");
        }
        return argument;
    }

    private static String value(String option, Deque<String> rest) {
        if (rest.isEmpty() || rest.element().isEmpty()) {
            throw new UsageException(option + " needs a value.");
        }
        return rest.remove();
    }

    private static long seed(String given, Level level, LongSupplier newSeed) {
        if (given.equals("new") || (given.isEmpty() && level instanceof Level.All)) {
            return newSeed.getAsLong();
        }
        try {
            return given.isEmpty() ? 0 : Long.parseLong(given);
        } catch (NumberFormatException _) {
            throw new UsageException("--seed: " + given + " (expected: an integer, or new)");
        }
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** Returns the profile of the build that is tested. */
    BuildProfile profile() {
        return level instanceof Level.Quick || has(Flag.SKIP_QUICK) ? BuildProfile.QUICK : BuildProfile.CHECKS;
    }

    boolean runsOnlyQuickTests() {
        return level instanceof Level.Quick && !namesTests();
    }

    boolean namesTests() {
        return mavenArguments.stream().anyMatch(argument -> argument.startsWith("-Dtest="));
    }

    boolean isAll() {
        return level instanceof Level.All;
    }

    /** Returns the classes that {@code -Dtest} names outright; patterns are left out. */
    List<String> namedTestClasses() {
        return mavenArguments.stream()
                .filter(argument -> argument.startsWith("-Dtest="))
                .flatMap(argument ->
                        Stream.of(argument.substring("-Dtest=".length()).split(",", -1)))
                .map(test -> test.strip().replaceFirst("#.*", ""))
                .filter(name -> name.matches("\\w+"))
                .toList();
    }

    /** Returns whether one of these options is among Maven's arguments. */
    boolean hasMavenOption(String... names) {
        return List.of(names).stream().anyMatch(mavenArguments::contains);
    }
}
