package io.headgate.sql.value.regex;

import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.regex.PatternAutomaton.Jump;
import io.headgate.sql.value.regex.PatternAutomaton.Step;
import io.headgate.sql.value.regex.PatternNode.Anchor;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic automaton that tests a text for a match, with one array access per character. It serves the
 * common filter: a small pattern with no constraints but {@code ^} and {@code $}, on ASCII text.
 *
 * <p>States are built by subset construction when a text first needs them. Thread-safe: threads that race for a
 * transition compute the same one, and a state's final fields make it safe to publish without a lock.
 */
final class LazyDfa {
    /** The heap of a full automaton, in the unit of {@link SqlRegex#size}. */
    static final int SIZE = 1_000;

    private static final int MAX_STATES = 64;
    private static final int MAX_PATTERN_STATES = 512;
    private static final int ASCII = 128;

    /** The result of a search. */
    enum Verdict {
        MATCH,
        NO_MATCH,
        UNDECIDED
    }

    private static final class State {
        final BitSet members;

        /** The result if more text follows, and if none does. */
        final Verdict early;

        final Verdict atEnd;
        final @Nullable State[] next = new State[ASCII];

        State(BitSet members, Verdict early, Verdict atEnd) {
            this.members = members;
            this.early = early;
            this.atEnd = atEnd;
        }
    }

    private final PatternAutomaton automaton;
    private final PatternPart root;
    private final State initial;
    private final Map<BitSet, State> states = new ConcurrentHashMap<>();

    private LazyDfa(PatternAutomaton automaton, PatternPart root) {
        this.automaton = automaton;
        this.root = root;
        initial =
                newState(closure(new BitSet(), Set.of(Anchor.TEXT_START)), Set.of(Anchor.TEXT_START, Anchor.TEXT_END));
    }

    /** Returns empty if the pattern is too large or needs more context than a state has. */
    static Optional<LazyDfa> of(PatternAutomaton automaton, PatternPart root) {
        boolean isSuitable = !root.traits().hasBackReferences()
                && automaton.stateCount() <= MAX_PATTERN_STATES
                && Arrays.stream(automaton.jumps)
                        .flatMap(Arrays::stream)
                        .allMatch(jump -> jump.constraint() == null
                                || jump.constraint() == Anchor.TEXT_START
                                || jump.constraint() == Anchor.TEXT_END);
        return isSuitable ? Optional.of(new LazyDfa(automaton, root)) : Optional.empty();
    }

    /** Gives up at a character beyond ASCII, or if the text needs too many states. */
    Verdict search(String text, ValueContext context) {
        State state = initial;
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (state.early != Verdict.UNDECIDED || character >= ASCII) {
                return state.early;
            }
            if (i % 64 == 0) {
                context.checkCancelled();
            }
            State next = state.next[character];
            state = next != null ? next : addTransition(state, character);
            if (state == null) {
                return Verdict.UNDECIDED;
            }
        }
        return state.atEnd;
    }

    private @Nullable State addTransition(State from, char character) {
        var targets = new BitSet();
        from.members.stream().forEach(member -> {
            for (Step step : automaton.steps[member]) {
                if (step.characters().contains(character)) {
                    targets.set(step.target());
                }
            }
        });
        State to = states.computeIfAbsent(
                closure(targets, Set.of()),
                members -> states.size() < MAX_STATES ? newState(members, Set.of(Anchor.TEXT_END)) : null);
        from.next[character] = to;
        return to;
    }

    private State newState(BitSet members, Set<Anchor> anchorsAtEnd) {
        if (members.get(root.exit())) {
            return new State(members, Verdict.MATCH, Verdict.MATCH);
        }
        if (closure(members, anchorsAtEnd).get(root.exit())) {
            return new State(members, Verdict.UNDECIDED, Verdict.MATCH);
        }
        boolean canContinue = members.stream().anyMatch(member -> automaton.steps[member].length > 0);
        return new State(members, canContinue ? Verdict.UNDECIDED : Verdict.NO_MATCH, Verdict.NO_MATCH);
    }

    /** Adds the entry, since a match may start anywhere, and all states that follow without a character. */
    private BitSet closure(BitSet seeds, Set<Anchor> holding) {
        var members = (BitSet) seeds.clone();
        members.set(root.entry());
        var pending = new ArrayDeque<>(members.stream().boxed().toList());
        while (!pending.isEmpty()) {
            for (Jump jump : automaton.jumps[pending.pop()]) {
                if (!members.get(jump.target()) && (jump.constraint() == null || holding.contains(jump.constraint()))) {
                    members.set(jump.target());
                    pending.push(jump.target());
                }
            }
        }
        return members;
    }
}
