package io.headgate.sql.logictest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The command {@code state/sql/logictest}: runs all scripts in directories, and exits with 1 if one of them failed. */
final class LogicScripts {
    /** Failures that are shown of one script. */
    private static final int SHOWN = 5;

    private LogicScripts() {}

    static void main(String[] args) throws IOException {
        int failed = 0;
        int passed = 0;
        Map<String, Integer> skipped = new TreeMap<>();
        for (Path script : scripts(args)) {
            long began = System.nanoTime();
            LogicScript.Outcome outcome = LogicScript.run(script);
            passed += outcome.passed();
            failed += outcome.failures().size();
            outcome.skipped().forEach((reason, count) -> skipped.merge(reason, count, Integer::sum));
            System.out.printf(
                    "%-45s %7d passed %5d skipped %5d failed %6d ms%n",
                    script.getFileName(),
                    outcome.passed(),
                    outcome.skipped().values().stream()
                            .mapToInt(Integer::intValue)
                            .sum(),
                    outcome.failures().size(),
                    (System.nanoTime() - began) / 1_000_000);
            outcome.failures().stream().limit(SHOWN).forEach(failure -> System.out.println("  " + failure));
        }
        System.out.println(passed + " passed, " + failed + " failed, skipped:");
        skipped.forEach((reason, count) -> System.out.println("  " + count + " " + reason));
        System.exit(failed == 0 ? 0 : 1);
    }

    private static List<Path> scripts(String[] args) throws IOException {
        var scripts = new java.util.ArrayList<Path>();
        for (String arg : args) {
            try (Stream<Path> files = Files.walk(Path.of(arg))) {
                files.filter(file -> file.toString().endsWith(".test")).sorted().forEach(scripts::add);
            }
        }
        return scripts;
    }
}
