package io.headgate.coordination;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Renders a witness as text or SVG, with one line per process, showing its operations and what each knew of the others.
 *
 * <pre>
 * p  1 write a ────────────── 3 read = b
 * q  ─────────── 2 write b ───────────── 4 read = a
 *
 * 3 knew of 2; 4 knew of 1.
 * </pre>
 */
public final class WitnessDiagram {
    /** The default names of processes. */
    public static final List<String> PROCESSES = List.of("p", "q", "r", "s", "t", "u");

    /** The approximate width of a character in the SVG, in pixels. */
    private static final int CHARACTER_WIDTH = 7;

    private final CoordinationWitness<?, ?> witness;
    private final CausalHistory<?> history;
    private final List<String> names;

    public WitnessDiagram(CoordinationWitness<?, ?> witness) {
        this(witness, PROCESSES);
    }

    /** @param names of the processes */
    public WitnessDiagram(CoordinationWitness<?, ?> witness, List<String> names) {
        this.witness = witness;
        this.names = List.copyOf(names);
        history = witness.history();
    }

    private String process(int number) {
        return names.get(number);
    }

    private String label(int number) {
        return number + 1 + " " + history.event(number).operation();
    }

    /** The lines of the processes, and under them who knew of whom. */
    public String text() {
        var text = new StringBuilder();
        for (int process = 0; process < history.processes(); process++) {
            var line = new StringBuilder(process(process)).append(' ');
            for (int i = 0; i < history.size(); i++) {
                boolean isHere = history.event(i).process() == process;
                line.append(isHere ? " " + label(i) + " " : "─".repeat(label(i).length() + 2));
            }
            text.append(line.toString().replaceFirst("[─ ]+$", "")).append('\n');
        }
        return text.append('\n').append(knowledge()).append('\n').toString();
    }

    /** What operations knew of other processes. */
    public String knowledge() {
        var said = new ArrayList<String>();
        for (int i = 0; i < history.size(); i++) {
            CausalEvent<?> event = history.event(i);
            List<Integer> others = numbers(event.known()).stream()
                    .filter(other -> history.event(other).process() != event.process())
                    .toList();
            if (!others.isEmpty()) {
                said.add(i + 1 + " knew of " + listed(others));
            }
            List<Integer> late = numbers(event.ended() & ~event.known());
            if (!late.isEmpty()) {
                said.add(i + 1 + " began after the end of " + listed(late) + " without knowing it");
            }
        }
        return said.isEmpty() ? "No process knew of another's operations." : String.join("; ", said) + ".";
    }

    private static List<Integer> numbers(long set) {
        return IntStream.range(0, Long.SIZE)
                .filter(i -> (set >> i & 1) != 0)
                .boxed()
                .toList();
    }

    private static String listed(List<Integer> numbers) {
        return numbers.stream().map(number -> String.valueOf(number + 1)).collect(Collectors.joining(" and "));
    }

    /** Why this needs coordination, in one sentence. */
    public String sentence() {
        if (witness.outcome() instanceof TrivialOutcome) {
            return IntStream.range(0, history.size())
                            .filter(this::isKnownToNobodyElse)
                            .mapToObj(i -> process(history.event(i).process()) + " was locally correct in " + named(i))
                            .collect(Collectors.joining(", "))
                    + "; together they contradict one another.";
        }
        String before = witness.told() == 0
                ? "In the beginning"
                : "After " + named(numbers(witness.told()).getLast());
        String since = numbers(witness.since()).stream().map(this::named).collect(Collectors.joining(" and "));
        return before + " a valid outcome was " + witness.outcome() + "; " + since + " contradicts that.";
    }

    private boolean isKnownToNobodyElse(int number) {
        return history.events().stream().noneMatch(event -> (event.known() >> number & 1) != 0);
    }

    private String named(int number) {
        return number + 1 + " (" + history.event(number).operation() + ")";
    }

    /** The same as a picture that stands by itself. */
    public String svg() {
        int longest = IntStream.range(0, history.size())
                .map(i -> label(i).length())
                .max()
                .orElse(0);
        int column = Math.max(150, CHARACTER_WIDTH * longest);
        int row = 60;
        int width = 40 + column * history.size();
        int height = 40 + row * history.processes();
        var svg = new StringBuilder("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + width + " " + height
                + "\" font-family=\"sans-serif\" font-size=\"13\">\n");
        svg.append("<title>").append(escaped(sentence())).append("</title>\n");
        for (int process = 0; process < history.processes(); process++) {
            int y = 40 + row * process;
            svg.append("<text x=\"10\" y=\"" + (y + 5) + "\">" + escaped(process(process)) + "</text>");
            int left = 30 + CHARACTER_WIDTH * (process(process).length() - 1);
            svg.append("<path d=\"M" + left + " " + y + "H" + (width - 10) + "\" stroke=\"#999\"/>\n");
        }
        for (int i = 0; i < history.size(); i++) {
            for (int other : numbers(history.event(i).known())) {
                if (history.event(other).process() != history.event(i).process()) {
                    svg.append("<path d=\"M" + x(other, column) + " " + y(other, row) + "L" + x(i, column) + " "
                            + y(i, row) + "\" stroke=\"#47a\" stroke-dasharray=\"4\"/>\n");
                }
            }
        }
        for (int i = 0; i < history.size(); i++) {
            boolean isLate = (witness.since() >> i & 1) != 0;
            svg.append("<circle cx=\"" + x(i, column) + "\" cy=\"" + y(i, row) + "\" r=\"5\" fill=\""
                    + (isLate ? "#c33" : "#333") + "\"/>");
            svg.append("<text text-anchor=\"middle\" x=\"" + x(i, column) + "\" y=\"" + (y(i, row) - 12) + "\">"
                    + escaped(label(i)) + "</text>\n");
        }
        return svg.append("</svg>\n").toString();
    }

    private static int x(int number, int column) {
        return 40 + column / 2 + column * number;
    }

    private int y(int number, int row) {
        return 40 + row * history.event(number).process();
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
