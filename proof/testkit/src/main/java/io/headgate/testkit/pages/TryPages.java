package io.headgate.testkit.pages;

import io.headgate.testkit.pages.IsolatedShell.Output;
import io.headgate.testkit.pages.PageScript.Command;
import io.headgate.testkit.pages.PageScript.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the commands that Markdown pages show: {@code TryPages SET-UP PROGRESS PAGE...}. If a program's output
 * differs from the page, it reports the page and line and exits with 1. With {@code -} as {@code SET-UP}, it only
 * reports the blocks that cannot be run.
 */
public final class TryPages {
    /** Of what a program said, where it was something else. */
    private static final int MOST_LINES = 60;

    private final Path setUp;

    /** Lines that are there only where a program takes long, as it does on a busy machine. */
    private final Pattern progress;

    private int differences;

    private TryPages(Path setUp, Pattern progress) {
        this.setUp = setUp;
        this.progress = progress;
    }

    public static void main(String[] arguments) throws IOException {
        var pages = new TryPages(Path.of(arguments[0]), Pattern.compile(arguments[1]));
        for (String page : List.of(arguments).subList(2, arguments.length)) {
            pages.tryPage(page);
        }
        System.exit(pages.differences == 0 ? 0 : 1);
    }

    private void tryPage(String name) throws IOException {
        long started = System.nanoTime();
        int before = differences;
        PageScript page = PageScript.of(Files.readString(Path.of(name)));
        page.problems().forEach(problem -> differ(name + ":" + problem));
        List<Step> steps = page.steps();
        long blocks = steps.stream().filter(Step.Block.class::isInstance).count();
        if (blocks == 0 || setUp.toString().equals("-")) {
            return;
        }
        Path folder = Files.createTempDirectory("headgate-page-");
        try (IsolatedShell machine = IsolatedShell.start(folder, setUp)) {
            for (Step step : steps) {
                if (!carryOut(name, step, machine)) {
                    break;
                }
            }
        } finally {
            remove(folder);
        }
        System.out.printf(
                "%s: %d blocks, %s, %d s%n",
                name,
                blocks,
                differences == before ? "as shown" : "NOT as shown",
                (System.nanoTime() - started) / 1_000_000_000);
    }

    /** @return whether it makes sense to go on */
    private boolean carryOut(String page, Step step, IsolatedShell machine) throws IOException {
        switch (step) {
            case Step.Written written -> machine.write(written.name(), written.text());
            case Step.Unseen unseen -> {
                return succeeds(page, unseen.line(), unseen.script(), machine.type(unseen.script()));
            }
            case Step.Block block -> {
                var likeness = new OutputComparison(block.about());
                for (Command command : block.commands()) {
                    Output said = machine.type(command.text());
                    if (said.exitCode() < 0 || command.shown().isEmpty()) {
                        if (!succeeds(page, command.line(), command.text(), said)) {
                            return false;
                        }
                    } else {
                        compare(page, command, said, likeness);
                    }
                }
            }
        }
        return true;
    }

    private boolean succeeds(String page, int line, String script, Output said) {
        if (said.exitCode() != 0) {
            String end = said.exitCode() < 0 ? "did not end" : "exit code " + said.exitCode();
            differ("%s:%d: %s%n  %s%n%s".formatted(page, line, script, end, indented(said.lines())));
        }
        return said.exitCode() == 0;
    }

    private void compare(String page, Command command, Output said, OutputComparison likeness) {
        List<String> shown = withoutEmptyEnd(command.shown());
        List<String> lines = said.lines().stream()
                .filter(line -> !progress.matcher(line).lookingAt())
                .toList();
        int difference = likeness.difference(shown, withoutEmptyEnd(lines));
        if (difference >= 0) {
            String expected = difference < shown.size() ? shown.get(difference) : "the end";
            differ("%s:%d: %s%n  shown: %s%n  said:%n%s"
                    .formatted(
                            page,
                            command.line() + command.text().lines().toList().size() + difference,
                            command.text(),
                            expected,
                            indented(said.lines())));
        }
    }

    /** An empty line before the next command is for the eye. */
    private static List<String> withoutEmptyEnd(List<String> lines) {
        int size = lines.size();
        while (size > 0 && lines.get(size - 1).isBlank()) {
            size--;
        }
        return lines.subList(0, size);
    }

    private static String indented(List<String> lines) {
        String more = lines.size() > MOST_LINES ? "\n    and " + (lines.size() - MOST_LINES) + " more lines" : "";
        return String.join(
                        "\n",
                        lines.stream()
                                .limit(MOST_LINES)
                                .map(line -> "    " + line)
                                .toList())
                + more;
    }

    private void differ(String what) {
        differences++;
        System.out.println(what);
    }

    private static void remove(Path folder) throws IOException {
        try (Stream<Path> found = Files.walk(folder)) {
            for (Path each : found.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(each);
            }
        }
    }
}
