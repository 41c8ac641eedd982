package io.headgate.sql;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.h2.engine.SessionLocal;
import org.h2.value.Value;

/** The progress of each {@link RecursiveUnion} of the running statement. Confined to its thread. */
final class RecursionState {
    enum Call {
        /** Forgets all rows, because H2 may evaluate a union many times in one statement. Returns false. */
        START,
        /** Returns whether the row has yet to be expanded. */
        IS_NEW,
        /** Records that the row has been expanded. Returns false. */
        EXPANDED,
        /** Counts an iteration; the argument is the number of its input rows. Returns false. */
        COUNT
    }

    private record Size(long iterations, long rows) {
        Size plus(Size other) {
            return new Size(iterations + other.iterations, rows + other.rows);
        }
    }

    private final SessionLocal session;
    private final Map<Integer, Set<Value[]>> expanded = new HashMap<>();
    private final Map<Integer, Size> counts = new HashMap<>();

    /** The tokens of the running statement. */
    private List<Token> statement = List.of();

    RecursionState(SessionLocal session) {
        this.session = session;
    }

    void begin(List<Token> tokens) {
        statement = tokens;
    }

    boolean call(Call call, int union, Value[] row) {
        Set<Value[]> rows = expanded.computeIfAbsent(
                union, _ -> new TreeSet<>((one, other) -> Arrays.compare(one, other, session)));
        return switch (call) {
            case START -> {
                rows.clear();
                counts.remove(union);
                yield false;
            }
            case IS_NEW -> !rows.contains(row);
            case EXPANDED -> {
                rows.add(row);
                yield false;
            }
            case COUNT -> {
                count(union, row[0].getLong());
                yield false;
            }
        };
    }

    /** Only a statement with a {@code LIMIT} may rely on it to end a recursion, so only that one is bounded. */
    private void count(int union, long rows) {
        Size size = counts.merge(union, new Size(1, rows), Size::plus);
        boolean isLarge = size.iterations() > SqlLimits.MAX_RECURSION_DEPTH || size.rows() > SqlLimits.MAX_ROWS;
        if (isLarge && statement.stream().anyMatch(token -> token.is("limit") || token.is("fetch"))) {
            throw new SqlRefused(
                    SqlState.NOT_SUPPORTED,
                    "LIMIT does not end a recursive query, and this one exceeds " + SqlLimits.MAX_RECURSION_DEPTH
                            + " iterations or " + SqlLimits.MAX_ROWS + " rows",
                    0,
                    "End the recursion with a condition in its recursive term, such as WHERE depth < 100.");
        }
    }

    /** Frees the rows of a statement that has ended. */
    void forget() {
        expanded.clear();
        counts.clear();
        statement = List.of();
    }
}
