package io.headgate.sql.differential;

import io.headgate.sql.differential.StatementComparison.Agreement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs scripts on Headgate and PostgreSQL, and prints the differences. {@code state/sql/regress} describes its use. */
public final class CompareScripts {
    private static final String SETUP = "test_setup";

    /** In the order of PostgreSQL's schedule. */
    private static final List<String> SUITES = List.of("""
            boolean char varchar text int2 int4 int8 float4 float8 numeric strings uuid date time timestamp \
            timestamptz interval case union select select_distinct select_distinct_on select_having limit aggregates \
            subselect with window jsonb arrays insert_conflict returning""".split(" "));

    private final EnginePair pair;
    private final @Nullable RegressionScore score;
    private final Map<Agreement, Integer> total = new EnumMap<>(Agreement.class);

    /** The places of the statements that Headgate rejects, by message. With a score, only of the eligible ones. */
    private final Map<String, List<String>> unsupported = new TreeMap<>();

    private CompareScripts(EnginePair pair, @Nullable RegressionScore score) {
        this.pair = pair;
        this.score = score;
    }

    public static void main(String[] arguments) throws IOException {
        var names = new ArrayList<>(List.of(arguments));
        boolean listsUnsupported = names.remove("--unsupported");
        boolean isRegression = names.remove("--regress");
        String directory = option(names, "--from", System.getenv().getOrDefault("HEADGATE_PG_REGRESS", ""));
        int expressions = Integer.parseInt(option(names, "--expressions", "0"));
        int queries = Integer.parseInt(option(names, "--queries", "0"));
        String rootNames = option(names, "--only", ".*");
        Dice dice = new Random(Long.parseLong(option(names, "--seed", "0")))::nextInt;
        if (isRegression ? directory.isEmpty() : names.isEmpty() && expressions + queries == 0) {
            System.err.println("Expected scripts, a number of statements to generate, or --regress with a directory.");
            System.exit(2);
        }
        SequencedMap<Path, List<ScriptStep>> scripts = isRegression
                ? suites(Path.of(directory, "sql"), names.isEmpty() ? SUITES : names)
                : read(names.stream().map(Path::of).toList());
        boolean hasDifferences;
        try (var pair = new EnginePair();
                RegressionScore score = isRegression && names.isEmpty() ? new RegressionScore() : null) {
            if (expressions > 0) {
                var generator = new ExpressionGenerator(rootNames, pair);
                scripts.put(
                        Path.of("expressions"),
                        Stream.generate(() -> new ScriptStep(generator.query(dice)))
                                .limit(expressions)
                                .toList());
            }
            if (queries > 0) {
                scripts.put(Path.of("queries"), queries(dice, queries));
            }
            var run = new CompareScripts(pair, score);
            for (var script : scripts.entrySet()) {
                run.compare(String.valueOf(script.getKey().getFileName()), script.getValue());
            }
            if (listsUnsupported) {
                run.printUnsupported();
            }
            System.out.println("total: " + counts(run.total) + (score == null ? "" : "\n" + score));
            hasDifferences = run.total.containsKey(Agreement.DIFFERENT);
        }
        System.exit(hasDifferences ? 1 : 0);
    }

    /** Removes an option from the arguments, and returns its value. */
    private static String option(List<String> arguments, String name, String fallback) {
        int at = arguments.indexOf(name);
        if (at < 0 || at + 1 == arguments.size()) {
            return fallback;
        }
        arguments.remove(at);
        return arguments.remove(at);
    }

    private static List<ScriptStep> queries(Dice dice, int count) {
        var statements = new ArrayList<>(QueryGenerator.SETUP);
        var stored = new StoredValueGenerator();
        statements.addAll(stored.setup());
        for (int i = 0; i < count; i++) {
            var generator = new QueryGenerator(dice);
            statements.addAll(
                    dice.oneIn(8)
                            ? generator.change()
                            : List.of(dice.oneIn(2) ? stored.query(dice) : generator.query()));
        }
        return statements.stream().map(ScriptStep::new).toList();
    }

    private static SequencedMap<Path, List<ScriptStep>> read(List<Path> files) throws IOException {
        var scripts = new LinkedHashMap<Path, List<ScriptStep>>();
        for (Path file : files) {
            scripts.put(file, PsqlScript.read(file));
        }
        return scripts;
    }

    /** Reads suites after their setup, which leaves out each large table that none of them mentions. */
    private static SequencedMap<Path, List<ScriptStep>> suites(Path directory, List<String> names) throws IOException {
        SequencedMap<Path, List<ScriptStep>> scripts = read(
                names.stream().map(name -> directory.resolve(name + ".sql")).toList());
        Path setupFile = directory.resolve(SETUP + ".sql");
        var setup = new ArrayList<>(PsqlScript.read(setupFile));
        for (String table : List.of("onek", "tenk")) {
            if (scripts.values().stream()
                    .flatMap(List::stream)
                    .noneMatch(step -> step.sql().contains(table))) {
                setup.removeIf(step -> step.sql().contains(table));
            }
        }
        scripts.putFirst(setupFile, setup);
        return scripts;
    }

    private void compare(String name, List<ScriptStep> steps) throws IOException {
        var counts = new EnumMap<Agreement, Integer>(Agreement.class);
        for (ScriptStep step : steps) {
            StatementComparison comparison = pair.compareAndRecover(step);
            boolean isEligible = score == null || score.count(comparison);
            String place = step.line() == 0 ? name : name + ":" + step.line();
            counts.merge(comparison.agreement(), 1, Integer::sum);
            total.merge(comparison.agreement(), 1, Integer::sum);
            if (comparison.agreement() == Agreement.DIFFERENT) {
                System.out.println(place + ": " + comparison);
            } else if (isEligible
                    && comparison.agreement() == Agreement.UNSUPPORTED
                    && comparison.headgate() instanceof StatementOutcome.Failure failure) {
                unsupported
                        .computeIfAbsent(failure.message(), _ -> new ArrayList<>())
                        .add(place);
            }
        }
        System.out.println(name + ": " + counts(counts));
        pair.reconnect();
        if (score != null) {
            score.reconnect();
        }
    }

    private void printUnsupported() {
        unsupported.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> -entry.getValue().size()))
                .forEach(entry -> System.out.printf(
                        "%5d %s (%s)%n",
                        entry.getValue().size(),
                        entry.getKey(),
                        entry.getValue().getFirst()));
    }

    private static String counts(Map<Agreement, Integer> counts) {
        return counts.getOrDefault(Agreement.SAME, 0) + " same, "
                + counts.getOrDefault(Agreement.UNSUPPORTED, 0) + " rejected with 0A000, "
                + counts.getOrDefault(Agreement.DIFFERENT, 0) + " different"
                + (counts.containsKey(Agreement.UNDECIDED)
                        ? ", " + counts.get(Agreement.UNDECIDED) + " too slow in PostgreSQL"
                        : "");
    }
}
