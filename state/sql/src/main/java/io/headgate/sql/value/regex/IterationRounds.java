package io.headgate.sql.value.regex;

import static io.headgate.sql.value.regex.AutomatonRun.NONE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** The rounds into which an iteration has divided its text so far, and the places where the next one may end. */
final class IterationRounds {
    private final int start;
    private final int end;
    private final int min;
    private final int max;
    private final boolean isBounded;

    /**
     * The distances from the end at which the rest of the text can be matched. If the number of rounds is bounded,
     * there is a set for each number of remaining rounds, until more rounds make no difference. Otherwise there is one.
     */
    private final List<BitSet> viable = new ArrayList<>();

    /** By distance from the end, the farthest viable end of a round. It keeps all scans together linear. */
    private final int[] farthestEnds;

    private int[] ends = new int[8];
    private int count;

    IterationRounds(PatternPart.Iteration iteration, String text, AutomatonRun run, int start, int end) {
        this.start = start;
        this.end = end;
        min = Math.max(iteration.min(), 1);
        max = Math.clamp(text.codePointCount(start, end), min, iteration.max());
        isBounded = iteration.max() != PatternNode.UNBOUNDED;
        SqlRegex.checkMarks(isBounded ? Math.max(max, Integer.SIZE) : Integer.SIZE, end - start);
        farthestEnds = new int[isBounded ? 0 : end - start + 1];
        var reached = new BitSet();
        reached.set(0);
        viable.add(reached);
        if (isBounded) {
            markRoundByRound(iteration.body(), run);
        } else {
            markStarts(iteration.body(), run, reached, reached);
        }
    }

    private void markRoundByRound(PatternPart body, AutomatonRun run) {
        while (viable.size() < max) {
            var starts = (BitSet) viable.getLast().clone();
            markStarts(body, run, viable.getLast(), starts);
            if (starts.equals(viable.getLast())) {
                return;
            }
            viable.add(starts);
        }
    }

    /** Marks the starts of rounds that end at a marked position. If both sets are one, that covers any number. */
    private void markStarts(PatternPart body, AutomatonRun run, BitSet roundEnds, BitSet roundStarts) {
        run.startBackward(body, end);
        while (true) {
            int distance = end - run.position();
            if (run.originAtGoal() != NONE) {
                roundStarts.set(distance);
            }
            if (!isBounded) {
                farthestEnds[distance] = Math.max(run.originAtGoal(), run.position());
            }
            if (roundEnds.get(distance)) {
                run.spawn();
            }
            if (run.position() == start) {
                return;
            }
            run.advance();
        }
    }

    /** Returns the start of the next round. */
    int position() {
        return count == 0 ? start : ends[count - 1];
    }

    boolean isComplete() {
        return position() == end;
    }

    int farthestEnd() {
        return isBounded ? end : farthestEnds[end - position()];
    }

    /** Returns whether the next round may end at a position. It may be empty only to reach the minimum. */
    boolean mayEndAt(int position) {
        int round = count + 1;
        if (position == end) {
            return round >= min;
        }
        if (round >= max || (position == position() && min - round < end - position)) {
            return false;
        }
        return viable.get(Math.min(max - round, viable.size() - 1)).get(end - position);
    }

    void add(int position) {
        if (count == ends.length) {
            ends = Arrays.copyOf(ends, 2 * count);
        }
        ends[count++] = position;
    }

    /** Removes the last round, because nothing can follow it. Returns false if there is none. */
    boolean undo() {
        if (count == 0) {
            return false;
        }
        if (!isBounded && min == 1) {
            // Rounds are independent, so no other way to this position can succeed either.
            viable.getFirst().clear(end - position());
        }
        count--;
        return true;
    }
}
