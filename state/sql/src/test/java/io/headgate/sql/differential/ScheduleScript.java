package io.headgate.sql.differential;

import io.headgate.sql.differential.Schedule.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a file of schedules. A line that starts with four spaces continues the previous one, and {@code #} starts a
 * comment.
 *
 * <pre>
 * setup CREATE TABLE t (id int); INSERT INTO t VALUES (1)     applies to the following cases
 * case a reader sees no uncommitted row                       runs at READ COMMITTED
 * levels rc rr ser                                            or at each of these levels
 * each END: COMMIT | ROLLBACK                                 and with each value of $END
 * also CREATE INDEX ON t (id)                                 more setup for this case
 * a: COPY t FROM STDIN &lt;&lt;&lt; 2 3                                a step, here with two lines of data
 * b! LOCK t                                                   a step after which a timeout ends a wait
 * differs [rr|ser] after 3: 40001                             Headgate's outcome of the previous step
 * tables [ser] t (1)                                          Headgate's final tables
 * because ...                                                 the reason, which every difference needs
 * </pre>
 *
 * The pattern in brackets selects variants by their labels, such as {@code rr, COMMIT}.
 */
final class ScheduleScript {
    private static final Map<String, String> LEVELS =
            Map.of("rc", "read committed", "rr", "repeatable read", "ser", "serializable");
    private static final Pattern STEP = Pattern.compile("([" + Schedule.SESSIONS + "])([:!]) (.*)");
    private static final Pattern DIFFERENCE = Pattern.compile("(differs|tables) \\[(.*?)] (.*)");

    /** @param differences Headgate's outcomes that are meant to differ, by their index in {@link ScheduleRun} */
    record Case(Schedule schedule, Map<Integer, String> differences) {}

    private record Variant(String label, String level, String text) {}

    private ScheduleScript() {}

    static List<Case> read(Path file) throws IOException {
        String text = Files.readString(file).replaceAll("(?m)^#.*\n", "").replaceAll("\n {4,}", " ");
        var cases = new ArrayList<Case>();
        String setup = "";
        for (String block : text.strip().split("\n+(?=setup |case )", -1)) {
            if (block.startsWith("setup ")) {
                setup = argument(block);
            } else {
                for (Variant variant : variants(block)) {
                    cases.add(parse(variant, setup));
                }
            }
        }
        return cases;
    }

    private static String argument(String line) {
        return line.substring(line.indexOf(' ') + 1);
    }

    private static List<Variant> variants(String block) {
        String levels = block.lines()
                .filter(line -> line.startsWith("levels "))
                .map(ScheduleScript::argument)
                .findFirst()
                .orElse("rc");
        List<Variant> variants = Pattern.compile(" ")
                .splitAsStream(levels)
                .map(level -> new Variant(level, LEVELS.getOrDefault(level, level), block))
                .toList();
        for (String line :
                block.lines().filter(each -> each.startsWith("each ")).toList()) {
            String[] parts = argument(line).split(": ", 2);
            variants = variants.stream()
                    .flatMap(variant -> Pattern.compile(" \\| ")
                            .splitAsStream(parts[1])
                            .map(value -> new Variant(
                                    variant.label() + ", " + value,
                                    variant.level(),
                                    variant.text().replace("$" + parts[0], value))))
                    .toList();
        }
        return variants;
    }

    private static Case parse(Variant variant, String commonSetup) {
        List<String> lines = variant.text().lines().toList();
        String name = argument(lines.getFirst()) + " [" + variant.label() + "]";
        var setup = new ArrayList<>(List.of(commonSetup.split("; ", -1)));
        var steps = new ArrayList<Step>();
        var differences = new HashMap<Integer, String>();
        for (String line : lines) {
            Matcher step = STEP.matcher(line);
            Matcher difference = DIFFERENCE.matcher(line);
            if (step.matches()) {
                steps.add(new Step(line.charAt(0), step.group(3), step.group(2).equals("!")));
            } else if (difference.matches()) {
                if (Pattern.compile(difference.group(2))
                        .matcher(variant.label())
                        .find()) {
                    int commits = new Schedule(name, variant.level(), setup, steps)
                            .sessions()
                            .size();
                    differences.put(steps.size() + (line.startsWith("tables") ? commits : -1), difference.group(3));
                }
            } else if (line.startsWith("also ")) {
                setup.addAll(List.of(argument(line).split("; ", -1)));
            } else if (!line.matches("(case|levels|each|because) .*")) {
                throw new IllegalArgumentException(name + ": cannot read \"" + line + "\"");
            }
        }
        if (!differences.isEmpty() && lines.stream().noneMatch(line -> line.startsWith("because "))) {
            throw new IllegalArgumentException(name + ": a difference has no reason");
        }
        return new Case(new Schedule(name, variant.level(), setup, steps), differences);
    }
}
