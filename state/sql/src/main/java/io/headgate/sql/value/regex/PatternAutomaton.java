package io.headgate.sql.value.regex;

import io.headgate.sql.value.regex.PatternNode.Constraint;
import io.headgate.sql.value.text.CodePointSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A nondeterministic finite automaton that reads a text in one direction. Immutable. */
final class PatternAutomaton {
    /** An edge that consumes a character. */
    record Step(int target, CodePointSet characters) {}

    /** An edge that consumes nothing, and may depend on a constraint. */
    record Jump(int target, @Nullable Constraint constraint) {}

    final Step[][] steps;
    final Jump[][] jumps;
    final boolean isForward;

    private PatternAutomaton(Step[][] steps, Jump[][] jumps, boolean isForward) {
        this.steps = steps;
        this.jumps = jumps;
        this.isForward = isForward;
    }

    int stateCount() {
        return steps.length;
    }

    /** Returns the characters with which a match can begin after the start of a text; empty if it may need none. */
    Optional<CodePointSet> firstCharacters(PatternPart part) {
        var characters = new CodePointSet.Builder();
        var seenSets = new HashSet<CodePointSet>();
        var seenStates = new BitSet();
        var pending = new ArrayDeque<>(List.of(part.entry()));
        while (!pending.isEmpty()) {
            int state = pending.pop();
            for (Step step : steps[state]) {
                if (seenSets.add(step.characters())) {
                    characters.add(step.characters());
                }
            }
            for (Jump jump : jumps[state]) {
                if (jump.constraint() != PatternNode.Anchor.TEXT_START && !seenStates.get(jump.target())) {
                    seenStates.set(jump.target());
                    pending.push(jump.target());
                }
            }
        }
        return seenStates.get(part.exit()) ? Optional.empty() : Optional.of(characters.build());
    }

    /** Collects states and edges, up to {@link SqlLimits#MAX_REGEX_SIZE}. */
    static final class Builder {
        private record Edge(
                int from,
                int to,
                @Nullable CodePointSet characters,
                @Nullable Constraint constraint) {}

        private final List<Edge> edges = new ArrayList<>();
        private int stateCount;

        int newState() {
            SqlRegex.checkSize(size() + 1);
            return stateCount++;
        }

        void step(int from, int to, CodePointSet characters) {
            add(new Edge(from, to, characters, null));
        }

        void jump(int from, int to) {
            jumpIf(from, to, null);
        }

        void jumpIf(int from, int to, @Nullable Constraint constraint) {
            add(new Edge(from, to, null, constraint));
        }

        int size() {
            return stateCount + edges.size();
        }

        private void add(Edge edge) {
            SqlRegex.checkSize(size() + 1);
            edges.add(edge);
        }

        PatternAutomaton build(boolean isForward) {
            var steps = new ArrayList<List<Step>>();
            var jumps = new ArrayList<List<Jump>>();
            for (int state = 0; state < stateCount; state++) {
                steps.add(new ArrayList<>(1));
                jumps.add(new ArrayList<>(2));
            }
            for (Edge edge : edges) {
                int source = isForward ? edge.from() : edge.to();
                int target = isForward ? edge.to() : edge.from();
                if (edge.characters() != null) {
                    steps.get(source).add(new Step(target, edge.characters()));
                } else {
                    jumps.get(source).add(new Jump(target, edge.constraint()));
                }
            }
            return new PatternAutomaton(
                    steps.stream().map(list -> list.toArray(Step[]::new)).toArray(Step[][]::new),
                    jumps.stream().map(list -> list.toArray(Jump[]::new)).toArray(Jump[][]::new),
                    isForward);
        }
    }
}
