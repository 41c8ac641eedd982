package io.headgate.sql.value.regex;

import static io.headgate.sql.value.regex.AutomatonRun.NONE;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.text.CodePointSet;
import org.jspecify.annotations.Nullable;

/** Searches one text for a regular expression. Positions are indexes of UTF-16 units. Confined to one thread. */
public final class SqlRegexMatcher {
    private final SqlRegex regex;
    private final String text;
    private final ValueContext context;
    private final AutomatonRun run;
    private final SubmatchResolver submatches;
    private int start = NONE;
    private int end = NONE;
    private boolean hasResolvedGroups;

    SqlRegexMatcher(SqlRegex regex, String text, ValueContext context) {
        this.regex = regex;
        this.text = text;
        this.context = context;
        run = new AutomatonRun(regex, text, context);
        submatches = new SubmatchResolver(regex, text, run);
    }

    /** Returns whether the text has a match, without determining which. */
    boolean hasMatch() {
        return regex.root.traits().hasBackReferences() ? find(0) : search(0, /* acceptsAny= */ true);
    }

    /** Finds the leftmost match that starts at or after a position. Constraints see the text before it. */
    public boolean find(int from) {
        hasResolvedGroups = regex.root.traits().hasBackReferences();
        for (int first = from; first <= text.length() && search(first, /* acceptsAny= */ false); first = after(start)) {
            if (!hasResolvedGroups) {
                return true;
            }
            end = submatches.verifiedEnd(start);
            if (end != NONE) {
                if (start == text.length() && first != from) {
                    // After a candidate has failed, PostgreSQL 15 misses such a match for some patterns.
                    throw SqlException.unsupported(
                            "an empty match at the end of the text after a failed back reference");
                }
                return true;
            }
        }
        return false;
    }

    /** Finds the match that follows the current one. After an empty match, it starts at least one character later. */
    public boolean findNext() {
        return find(start == end ? after(end) : end);
    }

    public int groupCount() {
        return regex.groupCount();
    }

    /** Returns the start of a group, or -1 if it took no part in the match. Group 0 is the whole match. */
    public int start(int group) {
        return group == 0 ? start : resolved().start(group);
    }

    /** Like {@link #start}, for the position after the group. */
    public int end(int group) {
        return group == 0 ? end : resolved().end(group);
    }

    /** Returns the text of a group, or null if it took no part in the match. */
    public @Nullable String group(int group) {
        return start(group) == NONE ? null : text.substring(start(group), end(group));
    }

    private SubmatchResolver resolved() {
        if (!hasResolvedGroups) {
            submatches.resolveMatch(start, end);
            hasResolvedGroups = true;
        }
        return submatches;
    }

    private int after(int position) {
        return position == text.length() ? position + 1 : text.offsetByCodePoints(position, 1);
    }

    /** Finds the leftmost match of the automaton, with the length that the pattern prefers. */
    private boolean search(int from, boolean acceptsAny) {
        start = NONE;
        run.startForward(regex.root, from);
        while (start == NONE || run.isAlive()) {
            if (start == NONE) {
                if (!run.isAlive() && !skipToPossibleStart()) {
                    return false;
                }
                run.spawn();
            }
            if (run.originAtGoal() != NONE) {
                start = run.originAtGoal();
                end = run.position();
                run.dropFrom(acceptsAny ? 0 : regex.root.traits().prefersShortest() ? start : start + 1);
            }
            if (run.position() == text.length()) {
                break;
            }
            run.advance();
        }
        return start != NONE;
    }

    /** Moves an idle run to the next character with which a match can begin, if there is one. */
    private boolean skipToPossibleStart() {
        CodePointSet first = regex.firstCharacters;
        int position = run.position();
        if (first == null || position == 0) {
            return true;
        }
        while (position < text.length() && !first.isEmpty()) {
            context.checkCancelled();
            int character = text.codePointAt(position);
            if (first.contains(character)) {
                run.startForward(regex.root, position);
                return true;
            }
            position += Character.charCount(character);
        }
        return false;
    }
}
