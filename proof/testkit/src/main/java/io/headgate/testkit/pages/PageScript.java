package io.headgate.testkit.pages;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The steps to run for one Markdown page, in page order. Line numbers start at 1.
 *
 * @param problems violations of the package's page conventions
 */
record PageScript(List<Step> steps, List<String> problems) {
    sealed interface Step {
        int line();

        /** A file that the page shows. */
        record Written(int line, String name, String text) implements Step {}

        /** Commands that only the page's source has. */
        record Unseen(int line, String script) implements Step {}

        /**
         * A block that a reader types.
         *
         * @param about whether every number may differ
         */
        record Block(int line, List<Command> commands, boolean about) implements Step {}
    }

    /**
     * @param text one or more lines
     * @param shown what the page has below it; empty if nothing
     */
    record Command(int line, String text, List<String> shown) {}

    private static final Pattern FENCE = Pattern.compile("( *)```(\\S*) *(.*)");
    private static final Pattern UNSEEN = Pattern.compile(" *<!-- try:? ?(.*?)(-->)?");
    private static final Pattern SKIP = Pattern.compile(" *<!-- skip: \\S.* -->");
    private static final Pattern HERE_DOCUMENT = Pattern.compile("<<-?\\s*['\"]?(\\w+)['\"]?");
    private static final String PROMPT = "$ ";

    static PageScript of(String text) {
        return new Reader(text.lines().toList()).read();
    }

    /** Goes through the lines once. */
    private static final class Reader {
        private final List<String> lines;
        private final List<Step> steps = new ArrayList<>();
        private final List<String> problems = new ArrayList<>();
        private int next;

        Reader(List<String> lines) {
            this.lines = lines;
        }

        PageScript read() {
            while (next < lines.size()) {
                String line = lines.get(next++);
                Matcher fence = FENCE.matcher(line);
                Matcher unseen = UNSEEN.matcher(line);
                if (fence.matches()) {
                    int at = next;
                    block(at, fence.group(2), fence.group(3), inside(fence.group(1)));
                } else if (unseen.matches()) {
                    unseen(next, unseen);
                } else if (SKIP.matcher(line).matches()) {
                    skipBlock();
                }
            }
            return new PageScript(List.copyOf(steps), List.copyOf(problems));
        }

        private void skipBlock() {
            Matcher fence = FENCE.matcher(next < lines.size() ? lines.get(next) : "");
            if (fence.matches()) {
                next++;
                inside(fence.group(1));
            } else {
                problems.add(next + ": <!-- skip --> is not followed by a block");
            }
        }

        private List<String> inside(String indentation) {
            List<String> inside = new ArrayList<>();
            while (next < lines.size()) {
                String line = lines.get(next++);
                String text = line.startsWith(indentation) ? line.substring(indentation.length()) : line.strip();
                if (text.equals("```")) {
                    break;
                }
                inside.add(text);
            }
            return inside;
        }

        private void unseen(int at, Matcher first) {
            var script = new StringBuilder(first.group(1));
            boolean ended = first.group(2) != null;
            while (!ended && next < lines.size()) {
                String line = lines.get(next++);
                ended = line.endsWith("-->");
                script.append('\n').append(ended ? line.substring(0, line.length() - 3) : line);
            }
            steps.add(new Step.Unseen(at, script.toString().strip()));
        }

        private void block(int at, String language, String about, List<String> inside) {
            boolean typed = inside.stream().anyMatch(line -> line.startsWith(PROMPT));
            switch (language) {
                case "console" -> {
                    List<Command> commands = typed ? commands(at, inside) : shownByTheUnseen(at, inside);
                    steps.add(new Step.Block(at, commands, about.equals("about")));
                }
                case "sh" ->
                    steps.add(new Step.Block(
                            at, List.of(new Command(at + 1, String.join("\n", inside), List.of())), false));
                case "" -> problems.add(at + ": a block without a language (expected: console, sh, text, yaml, ...)");
                default -> {
                    if (typed) {
                        problems.add(at + ": commands in a block of " + language + " (expected: console)");
                    } else if (!about.isEmpty()) {
                        steps.add(new Step.Written(at, about, String.join("\n", inside) + "\n"));
                    }
                }
            }
        }

        private List<Command> shownByTheUnseen(int at, List<String> inside) {
            if (!steps.isEmpty() && steps.getLast() instanceof Step.Unseen(int line, String script)) {
                steps.removeLast();
                return List.of(new Command(line, script, inside));
            }
            problems.add(at + ": a block of console without a command (expected: \"$ \", or <!-- try --> before it)");
            return List.of(new Command(at, "false", inside));
        }

        private List<Command> commands(int at, List<String> inside) {
            List<Command> commands = new ArrayList<>();
            int index = 0;
            if (!inside.getFirst().startsWith(PROMPT)) {
                problems.add(at + ": a block of console begins with output (expected: \"$ \")");
            }
            while (index < inside.size()) {
                int line = at + 1 + index;
                var text = new StringBuilder(inside.get(index).replaceFirst("^\\$ ", ""));
                index++;
                Matcher hereDocument = HERE_DOCUMENT.matcher(text);
                if (hereDocument.find()) {
                    String end = hereDocument.group(1);
                    while (index < inside.size() && !text.toString().endsWith("\n" + end)) {
                        text.append('\n').append(inside.get(index++));
                    }
                }
                while (index < inside.size() && text.toString().endsWith("\\")) {
                    text.append('\n').append(inside.get(index++));
                }
                int from = index;
                while (index < inside.size() && !inside.get(index).startsWith(PROMPT)) {
                    index++;
                }
                commands.add(new Command(line, text.toString(), List.copyOf(inside.subList(from, index))));
            }
            return List.copyOf(commands);
        }
    }
}
