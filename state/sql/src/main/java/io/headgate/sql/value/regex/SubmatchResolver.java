package io.headgate.sql.value.regex;

import static io.headgate.sql.value.regex.AutomatonRun.NONE;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Divides a match among the parts of a pattern, and so finds the groups and verifies back references.
 *
 * <p>From left to right, each part takes the longest or shortest share that lets the remaining parts match the rest. A
 * backward pass first marks the positions from which they can, so no choice needs to be undone unless a back reference
 * fails. Confined to one thread.
 */
final class SubmatchResolver {
    private final SqlRegex regex;
    private final String text;
    private final AutomatonRun run;

    /** The start and end of each group. A part that fails to match leaves its groups unset. */
    private final int[] bounds;

    SubmatchResolver(SqlRegex regex, String text, AutomatonRun run) {
        this.regex = regex;
        this.text = text;
        this.run = run;
        bounds = new int[2 * regex.groupCount()];
    }

    int start(int group) {
        return bounds[2 * group - 2];
    }

    int end(int group) {
        return bounds[2 * group - 1];
    }

    /** Sets the groups for a match of the automaton, and returns whether its back references hold. */
    boolean resolveMatch(int start, int end) {
        Arrays.fill(bounds, NONE);
        return resolve(regex.root, start, end);
    }

    /** Returns the preferred end of a match whose back references hold, with its groups set, or {@code NONE}. */
    int verifiedEnd(int start) {
        int end = NONE;
        do {
            end = nextEnd(regex.root, start, text.length(), end, _ -> true);
        } while (end != NONE && !resolveMatch(start, end));
        return end;
    }

    private boolean resolve(PatternPart part, int start, int end) {
        return switch (part.structure()) {
            case PatternPart.Opaque() -> true;
            case PatternPart.Capture(int number, var body) -> {
                boolean matches = resolve(body, start, end);
                if (matches) {
                    setGroup(number, start, end);
                }
                yield matches;
            }
            case PatternPart.Concatenation(var parts) -> resolveSequence(part, parts, start, end);
            case PatternPart.Choice(var branches) -> resolveChoice(branches, start, end);
            case PatternPart.Iteration iteration ->
                start == end ? resolveEmpty(iteration, end) : resolveRounds(iteration, start, end);
            case PatternPart.Copies copies -> areCopies(copies, start, end);
        };
    }

    private boolean resolveChoice(List<PatternPart> branches, int start, int end) {
        for (PatternPart branch : branches) {
            if (matchesExactly(branch, start, end)) {
                return true;
            }
        }
        return false;
    }

    private boolean matchesExactly(PatternPart part, int start, int end) {
        return nextEnd(part, start, end, NONE, position -> position == end) != NONE && resolve(part, start, end);
    }

    private boolean resolveSequence(PatternPart whole, List<PatternPart> parts, int start, int end) {
        BitSet[] viableEnds = viableEnds(whole, parts, start, end);
        var ends = new int[parts.size()];
        Arrays.fill(ends, NONE);
        int index = 0;
        while (index >= 0 && index < parts.size()) {
            PatternPart part = parts.get(index);
            BitSet viable = viableEnds[index];
            int from = index == 0 ? start : ends[index - 1];
            unsetGroups(part);
            ends[index] = nextEnd(part, from, end, ends[index], position -> viable.get(end - position));
            if (ends[index] == NONE) {
                index--;
            } else if (resolve(part, from, ends[index])) {
                index++;
            }
        }
        return index >= 0;
    }

    /** Returns for each part the distances from {@code end} at which the parts after it can take over. */
    private BitSet[] viableEnds(PatternPart whole, List<PatternPart> parts, int start, int end) {
        SqlRegex.checkMarks(parts.size(), end - start);
        var viable = new BitSet[parts.size()];
        Arrays.setAll(viable, _ -> new BitSet());
        run.startBackward(whole, end);
        run.spawn();
        while (true) {
            for (int i = 0; i < viable.length; i++) {
                if (run.isActive(parts.get(i).exit())) {
                    viable[i].set(end - run.position());
                }
            }
            if (run.position() == start) {
                return viable;
            }
            run.advance();
        }
    }

    /** Resolves an iteration over no text. A greedy body prefers one empty round to none, which sets its groups. */
    private boolean resolveEmpty(PatternPart.Iteration iteration, int position) {
        if (iteration.min() == 0 && iteration.body().traits().prefersShortest()) {
            return true;
        }
        return (iteration.min() <= 1 && matchesExactly(iteration.body(), position, position)) || iteration.min() == 0;
    }

    /** Divides a text into rounds, each as long or short as the body prefers. The last round sets the groups. */
    private boolean resolveRounds(PatternPart.Iteration iteration, int start, int end) {
        PatternPart body = iteration.body();
        var rounds = new IterationRounds(iteration, text, run, start, end);
        int rejected = NONE;
        while (!rounds.isComplete()) {
            int from = rounds.position();
            unsetGroups(body);
            int to = nextEnd(body, from, rounds.farthestEnd(), rejected, rounds::mayEndAt);
            if (to == NONE) {
                if (!rounds.undo()) {
                    return false;
                }
                rejected = from;
            } else if (resolve(body, from, to)) {
                rounds.add(to);
                rejected = NONE;
            } else {
                rejected = to;
            }
        }
        return true;
    }

    /**
     * Returns the end of a match of a part that is next in the order of its preference, or {@code NONE}.
     *
     * @param rejected the previous result, or {@code NONE} for the most preferred end
     */
    private int nextEnd(PatternPart part, int from, int limit, int rejected, IntPredicate isViable) {
        boolean prefersShortest = part.traits().prefersShortest();
        int lowest = prefersShortest && rejected != NONE ? rejected + 1 : from;
        int highest = !prefersShortest && rejected != NONE ? rejected - 1 : limit;
        int found = NONE;
        run.startForward(part, from);
        run.spawn();
        while (run.isAlive() && run.position() <= highest) {
            if (run.position() >= lowest && run.originAtGoal() != NONE && isViable.test(run.position())) {
                found = run.position();
            }
            if (run.position() == highest || (prefersShortest && found != NONE)) {
                break;
            }
            run.advance();
        }
        return found;
    }

    private boolean areCopies(PatternPart.Copies copies, int start, int end) {
        int original = start(copies.group());
        int length = end(copies.group()) - original;
        if (original == NONE || length == 0) {
            return original != NONE && start == end;
        }
        int count = (end - start) / length;
        if ((end - start) % length != 0 || count < copies.min() || count > copies.max()) {
            return false;
        }
        for (int i = 0; i < end - start; i += Character.charCount(text.codePointAt(start + i))) {
            if (fold(text.codePointAt(start + i)) != fold(text.codePointAt(original + i % length))) {
                return false;
            }
        }
        return true;
    }

    private int fold(int character) {
        return regex.ignoresCase ? regex.locale.lower().apply(character) : character;
    }

    private void unsetGroups(PatternPart part) {
        switch (part.structure()) {
            case PatternPart.Opaque _, PatternPart.Copies _ -> {}
            case PatternPart.Capture(int number, var body) -> {
                setGroup(number, NONE, NONE);
                unsetGroups(body);
            }
            case PatternPart.Concatenation(var parts) -> parts.forEach(this::unsetGroups);
            case PatternPart.Choice(var branches) -> branches.forEach(this::unsetGroups);
            case PatternPart.Iteration iteration -> unsetGroups(iteration.body());
        }
    }

    private void setGroup(int number, int start, int end) {
        bounds[2 * number - 2] = start;
        bounds[2 * number - 1] = end;
    }
}
