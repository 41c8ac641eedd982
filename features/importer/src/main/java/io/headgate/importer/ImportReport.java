package io.headgate.importer;

import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.importer.source.Finding;
import io.headgate.importer.source.SourceLine;
import io.headgate.importer.source.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The report of an import as lines of text: its verdict, its findings and problems, and the totals. Stateless. */
public final class ImportReport {
    private ImportReport() {}

    /** Returns the lines, unescaped. The most serious findings come last, where a terminal still shows them. */
    public static List<String> lines(ImportResult result) {
        List<String> lines = new ArrayList<>(List.of("Verdict: " + verdict(result)));
        lines.addAll(problems(result, ConfigProblem.Severity.WARNING));
        for (Verdict verdict : Verdict.values()) {
            for (List<Finding> group : grouped(result.findings(), verdict)) {
                lines.add(group.getFirst() + repetitions(group));
            }
        }
        lines.addAll(problems(result, ConfigProblem.Severity.ERROR));
        lines.add(counted(result.directives(), "directive: ", "directives: ")
                + result.count(Verdict.TRANSLATED) + " translated, "
                + result.count(Verdict.UNNECESSARY) + " unnecessary, "
                + result.count(Verdict.DIFFERS) + " with a difference, "
                + result.count(Verdict.UNSUPPORTED) + " unsupported, "
                + result.count(Verdict.DENIED) + " denied");
        return lines;
    }

    /** Returns the worst outcome of an import, and what to do about it. */
    static String verdict(ImportResult result) {
        long denied = result.count(Verdict.DENIED);
        long unsupported = result.count(Verdict.UNSUPPORTED);
        long differing = result.count(Verdict.DIFFERS);
        if (!result.isValid()) {
            return "invalid. The output does not pass headgate check. Correct its errors before you use it.";
        } else if (denied > 0) {
            return "blocked. " + counted(denied, "restriction was", "restrictions were")
                    + " not translated, so the routes marked DENIED reject every request.";
        } else if (unsupported > 0) {
            return "incomplete. " + counted(unsupported, "directive was", "directives were")
                    + " not translated, so routes may respond with 501 or lack a limit.";
        } else if (differing > 0) {
            return "complete, with differences. Review " + counted(differing, "directive.", "directives.");
        }
        return "complete. Only the differences that the manual lists for every import apply.";
    }

    /** Returns the findings of a verdict, with those that have the same message in one list. */
    static Collection<List<Finding>> grouped(List<Finding> findings, Verdict verdict) {
        return groupedBy(findings.stream().filter(it -> it.verdict() == verdict).toList(), Finding::message);
    }

    /** Returns the places of all findings of a group but the first, such as {@code (also at a.conf:7, 9)}. */
    static String repetitions(List<Finding> group) {
        List<SourceLine> others =
                group.stream().map(Finding::at).distinct().skip(1).toList();
        if (others.isEmpty()) {
            return "";
        }
        List<String> places = new ArrayList<>();
        String file = null;
        for (SourceLine at : others) {
            places.add(at.file().equals(file) ? String.valueOf(at.line()) : at.toString());
            file = at.file();
        }
        return " (also at " + String.join(", ", places) + ")";
    }

    private static List<String> problems(ImportResult result, ConfigProblem.Severity severity) {
        List<ConfigProblem> problems = result.problems().stream()
                .filter(problem -> problem.severity() == severity)
                .toList();
        return groupedBy(problems, ConfigProblem::message).stream()
                .map(group -> group.getFirst()
                        + (group.size() == 1
                                ? ""
                                : " (and in " + counted(group.size() - 1, "other place)", "other places)")))
                .toList();
    }

    private static <T> Collection<List<T>> groupedBy(List<T> items, Function<T, String> message) {
        Map<String, List<T>> groups = new LinkedHashMap<>();
        items.forEach(item -> groups.computeIfAbsent(message.apply(item), _ -> new ArrayList<>())
                .add(item));
        return groups.values();
    }

    private static String counted(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }
}
