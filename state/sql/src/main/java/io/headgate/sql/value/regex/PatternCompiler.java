package io.headgate.sql.value.regex;

import io.headgate.sql.value.regex.PatternNode.Alternation;
import io.headgate.sql.value.regex.PatternNode.BackReference;
import io.headgate.sql.value.regex.PatternNode.Constraint;
import io.headgate.sql.value.regex.PatternNode.Greediness;
import io.headgate.sql.value.regex.PatternNode.Group;
import io.headgate.sql.value.regex.PatternNode.OneOf;
import io.headgate.sql.value.regex.PatternNode.Repetition;
import io.headgate.sql.value.regex.PatternNode.Sequence;
import io.headgate.sql.value.text.CodePointSet;
import java.util.ArrayList;
import java.util.List;

/** Adds a syntax tree to an automaton by Thompson's construction, and divides it into {@link PatternPart}s. */
final class PatternCompiler {
    private static final PatternNode ANY_TEXT =
            new Repetition(new OneOf(CodePointSet.ALL), 0, PatternNode.UNBOUNDED, Greediness.NONE);

    private final PatternAutomaton.Builder automaton;

    /** Whether the nodes being added stand in for a back reference, which must accept at least the group's text. */
    private boolean isApproximating;

    PatternCompiler(PatternAutomaton.Builder automaton) {
        this.automaton = automaton;
    }

    /** Adds a node between two new states. */
    PatternPart compile(PatternNode node) {
        return part(node, automaton.newState(), automaton.newState());
    }

    private PatternPart part(PatternNode node, int entry, int exit) {
        PatternTraits traits = PatternTraits.of(node);
        if (!traits.hasSubmatches()) {
            connect(node, entry, exit);
            return new PatternPart(entry, exit, traits, new PatternPart.Opaque());
        }
        PatternPart.Structure structure = switch (node) {
            case Group(int number, var body) -> new PatternPart.Capture(number, part(body, entry, exit));
            case Sequence(var items) -> concatenation(uniformRuns(items), entry, exit);
            case Alternation(var branches) -> choice(branches, entry, exit);
            case Repetition repetition -> repetition(repetition, traits, entry, exit);
            case BackReference reference -> {
                connect(reference, entry, exit);
                yield new PatternPart.Copies(reference.group().number(), reference.min(), reference.max());
            }
            case OneOf _, Constraint _ -> throw new IllegalStateException("no submatches in " + node);
        };
        return new PatternPart(entry, exit, traits, structure);
    }

    /** Joins adjacent items that agree in greediness and have no submatches: they take their share together. */
    private static List<PatternNode> uniformRuns(List<PatternNode> items) {
        var runs = new ArrayList<PatternNode>();
        int runStart = 0;
        PatternTraits run = PatternTraits.NONE;
        for (int i = 0; i < items.size(); i++) {
            run = run.followedBy(PatternTraits.of(items.get(i)));
            if (!run.isUniform()) {
                if (runStart < i) {
                    runs.add(new Sequence(items.subList(runStart, i)));
                }
                runs.add(items.get(i));
                runStart = i + 1;
                run = PatternTraits.NONE;
            }
        }
        if (runStart < items.size()) {
            runs.add(new Sequence(items.subList(runStart, items.size())));
        }
        return runs;
    }

    private PatternPart.Structure concatenation(List<PatternNode> items, int entry, int exit) {
        var parts = new ArrayList<PatternPart>();
        int from = entry;
        for (int i = 0; i < items.size(); i++) {
            int to = i == items.size() - 1 ? exit : automaton.newState();
            parts.add(part(items.get(i), from, to));
            from = to;
        }
        return parts.size() == 1 ? parts.getFirst().structure() : new PatternPart.Concatenation(parts);
    }

    private PatternPart.Structure choice(List<PatternNode> branches, int entry, int exit) {
        var parts = new ArrayList<PatternPart>();
        for (PatternNode branch : branches) {
            PatternPart part = compile(branch);
            automaton.jump(entry, part.entry());
            automaton.jump(part.exit(), exit);
            parts.add(part);
        }
        return new PatternPart.Choice(parts);
    }

    private PatternPart.Structure repetition(Repetition node, PatternTraits traits, int entry, int exit) {
        if (node.min() == 1 && node.max() == 1) {
            return part(node.body(), entry, exit).structure();
        }
        if (node.min() == 0 || traits.hasBackReferences()) {
            connect(node, entry, exit);
            return new PatternPart.Iteration(compile(node.body()), node.min(), node.max());
        }
        // Only the last round captures, so all earlier ones take their share together.
        int middle = automaton.newState();
        int earlierMax = node.max() == PatternNode.UNBOUNDED ? node.max() : node.max() - 1;
        repeat(node.body(), node.min() - 1, earlierMax, entry, middle);
        var earlier = new PatternPart(entry, middle, PatternTraits.of(traits.greediness()), new PatternPart.Opaque());
        return new PatternPart.Concatenation(List.of(earlier, part(node.body(), middle, exit)));
    }

    /** Adds the paths of a node, without an edge into {@code from} or out of {@code to}. */
    private void connect(PatternNode node, int from, int to) {
        switch (node) {
            case OneOf(var characters) -> automaton.step(from, to, characters);
            case Constraint constraint -> automaton.jumpIf(from, to, isApproximating ? null : constraint);
            case Group group -> connect(group.body(), from, to);
            case Sequence(var items) -> chain(items, from, to);
            case Alternation(var branches) -> branches.forEach(branch -> connect(branch, from, to));
            case Repetition each -> repeat(each.body(), each.min(), each.max(), from, to);
            case BackReference reference -> approximate(reference, from, to);
        }
    }

    private void chain(List<PatternNode> items, int from, int to) {
        if (items.isEmpty()) {
            automaton.jump(from, to);
        }
        int state = from;
        for (int i = 0; i < items.size(); i++) {
            int next = i == items.size() - 1 ? to : automaton.newState();
            connect(items.get(i), state, next);
            state = next;
        }
    }

    private void repeat(PatternNode body, int min, int max, int from, int to) {
        boolean isUnbounded = max == PatternNode.UNBOUNDED;
        int copies = isUnbounded ? Math.max(min, 1) : max;
        int state = automaton.newState();
        automaton.jump(from, state);
        for (int done = 0; done < copies; done++) {
            if (done >= min) {
                automaton.jump(state, to);
            }
            int next = automaton.newState();
            connect(body, state, next);
            if (isUnbounded && done == copies - 1) {
                automaton.jump(next, state);
            }
            state = next;
        }
        automaton.jump(state, to);
    }

    private void approximate(BackReference reference, int from, int to) {
        if (isApproximating) {
            connect(ANY_TEXT, from, to);
        } else {
            isApproximating = true;
            repeat(reference.group(), reference.min(), reference.max(), from, to);
            isApproximating = false;
        }
    }
}
