package io.headgate.sql;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.h2.engine.SessionLocal;
import org.h2.value.Value;

/** The rows that each {@link RecursiveUnion} of the running statement has expanded. Confined to its thread. */
final class RecursionState {
    enum Call {
        /** Forgets all rows, because H2 may evaluate a union many times in one statement. Returns false. */
        START,
        /** Returns whether the row has yet to be expanded. */
        IS_NEW,
        /** Records that the row has been expanded. Returns false. */
        EXPANDED
    }

    private final SessionLocal session;
    private final Map<Integer, Set<Value[]>> expanded = new HashMap<>();

    RecursionState(SessionLocal session) {
        this.session = session;
    }

    boolean call(Call call, int union, Value[] row) {
        Set<Value[]> rows = expanded.computeIfAbsent(
                union, _ -> new TreeSet<>((one, other) -> Arrays.compare(one, other, session)));
        return switch (call) {
            case START -> {
                rows.clear();
                yield false;
            }
            case IS_NEW -> !rows.contains(row);
            case EXPANDED -> {
                rows.add(row);
                yield false;
            }
        };
    }

    /** Frees the rows of a statement that has ended. */
    void forget() {
        expanded.clear();
    }
}
