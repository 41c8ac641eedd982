package io.headgate.sql.value.regex;

import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.regex.PatternAutomaton.Jump;
import io.headgate.sql.value.regex.PatternAutomaton.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Follows all paths of a part through a text at once, forward or backward. Confined to one thread.
 *
 * <p>Each active state carries the origin of its path: the position at which it was spawned. Where paths meet, the one
 * that was spawned first survives, so a step costs at most the size of the automaton.
 */
final class AutomatonRun {
    static final int NONE = -1;

    private final SqlRegex regex;
    private final String text;
    private final ValueContext context;

    /** For each lookaround constraint, the positions at which its body matches. */
    private final List<BitSet> lookaroundMatches = new ArrayList<>();

    /** A sparse set: the first {@link #count} states are active, oldest path first, and {@link #slots} finds them. */
    private int[] states;

    private int[] origins;
    private int[] previousStates;
    private int[] previousOrigins;
    private final int[] slots;
    private int count;

    private PatternAutomaton automaton;
    private int source;
    private int goal;
    private int position;

    AutomatonRun(SqlRegex regex, String text, ValueContext context) {
        this.regex = regex;
        this.text = text;
        this.context = context;
        automaton = regex.forward;
        int stateCount = automaton.stateCount();
        states = new int[stateCount];
        origins = new int[stateCount];
        previousStates = new int[stateCount];
        previousOrigins = new int[stateCount];
        slots = new int[stateCount];
        SqlRegex.checkMarks(regex.lookarounds.size(), text.length());
        for (SqlRegex.CompiledLookaround lookaround : regex.lookarounds) {
            lookaroundMatches.add(matchesOf(lookaround));
        }
    }

    /** Evaluates a constraint for all positions in one pass. One pass per position would take quadratic time. */
    private BitSet matchesOf(SqlRegex.CompiledLookaround lookaround) {
        if (lookaround.isAhead()) {
            startBackward(lookaround.body(), text.length());
        } else {
            startForward(lookaround.body(), 0);
        }
        int last = text.length() - position;
        var matches = new BitSet();
        while (true) {
            spawn();
            if (originAtGoal() != NONE) {
                matches.set(position);
            }
            if (position == last) {
                return matches;
            }
            advance();
        }
    }

    /** Prepares to run from a part's entry to its exit. No path is active yet. */
    void startForward(PatternPart part, int at) {
        start(regex.forward, part.entry(), part.exit(), at);
    }

    /** Prepares to run from a part's exit to its entry. No path is active yet. */
    void startBackward(PatternPart part, int at) {
        start(regex.backward, part.exit(), part.entry(), at);
    }

    private void start(PatternAutomaton direction, int from, int to, int at) {
        context.checkCancelled();
        automaton = direction;
        source = from;
        goal = to;
        position = at;
        count = 0;
    }

    int position() {
        return position;
    }

    boolean isAlive() {
        return count > 0;
    }

    boolean isActive(int state) {
        int slot = slots[state];
        return slot < count && states[slot] == state;
    }

    /** Returns the origin of the oldest path that crosses the whole part and ends here, or {@link #NONE}. */
    int originAtGoal() {
        return isActive(goal) ? origins[slots[goal]] : NONE;
    }

    /** Begins a path at the current position. */
    void spawn() {
        activate(source, position);
    }

    /** Ends the paths of a forward run whose origin is at least {@code origin}. */
    void dropFrom(int origin) {
        while (count > 0 && origins[count - 1] >= origin) {
            count--;
        }
    }

    /** Consumes one character. */
    void advance() {
        int character = automaton.isForward ? text.codePointAt(position) : text.codePointBefore(position);
        position += automaton.isForward ? Character.charCount(character) : -Character.charCount(character);
        int[] oldStates = states;
        int[] oldOrigins = origins;
        int oldCount = count;
        states = previousStates;
        origins = previousOrigins;
        previousStates = oldStates;
        previousOrigins = oldOrigins;
        count = 0;
        for (int i = 0; i < oldCount; i++) {
            if (i % 32 == 0) {
                context.checkCancelled();
            }
            if (oldStates[i] != goal) {
                for (Step step : automaton.steps[oldStates[i]]) {
                    if (step.characters().contains(character)) {
                        activate(step.target(), oldOrigins[i]);
                    }
                }
            }
        }
    }

    /** Activates a state and all that follow from it without a character. The set's new tail is the work list. */
    private void activate(int state, int origin) {
        int next = count;
        add(state, origin);
        for (; next < count; next++) {
            if (states[next] != goal) {
                for (Jump jump : automaton.jumps[states[next]]) {
                    if (jump.constraint() == null || holds(jump.constraint())) {
                        add(jump.target(), origin);
                    }
                }
            }
        }
    }

    private void add(int state, int origin) {
        if (!isActive(state)) {
            slots[state] = count;
            states[count] = state;
            origins[count++] = origin;
        }
    }

    private boolean holds(PatternNode.Constraint constraint) {
        return switch (constraint) {
            case PatternNode.Anchor anchor -> anchor.holds(text, position, regex.locale.word());
            case PatternNode.Lookaround each ->
                lookaroundMatches.get(each.number()).get(position) != each.isNegated();
        };
    }
}
