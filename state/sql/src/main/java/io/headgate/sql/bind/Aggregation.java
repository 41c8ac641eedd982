package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The calls of aggregate functions and of {@code GROUPING} that belong to one query level. */
final class Aggregation {
    /** A call of {@code GROUPING}, whose result is a placeholder until the grouping sets are known. */
    record GroupingCall(List<Expr> arguments, int position) {}

    private final QueryLevel level;
    private final List<AggregateCall> calls = new ArrayList<>();
    private final Map<Expr, GroupingCall> groupingCalls = new HashMap<>();

    /** Equal calls have one result, which also makes the expressions around them equal. */
    private final Map<List<?>, PlanVariable> results = new HashMap<>();

    private boolean readsWorkingTable;

    Aggregation(QueryLevel level) {
        this.level = level;
    }

    boolean hasCalls() {
        return !calls.isEmpty() || !groupingCalls.isEmpty();
    }

    List<AggregateCall> calls() {
        return calls;
    }

    /** Returns the call if a variable is the result of {@code GROUPING} in this level. */
    @Nullable
    GroupingCall groupingCall(Expr result) {
        return groupingCalls.get(result);
    }

    /** Records that {@code FROM} has the self-reference of a recursive query, which cannot be aggregated. */
    void markRecursive() {
        readsWorkingTable = true;
    }

    PlanVariable add(AggregateCall call) {
        if (readsWorkingTable) {
            throw new SqlException(
                    SqlState.INVALID_RECURSION,
                    "aggregate functions are not allowed in a recursive query's recursive term");
        }
        StatementState statement = level.statement();
        var identity = new ArrayList<Object>(
                List.of(statement.key(call.call()), statement.key(call.filter()), call.isDistinct()));
        call.order()
                .forEach(
                        key -> identity.add(List.of(statement.key(key.value()), key.isDescending(), key.nullsFirst())));
        boolean isShareable = !ExprSearch.isVolatile(call.call()) && !ExprSearch.isVolatile(call.filter());
        PlanVariable earlier = isShareable ? results.putIfAbsent(identity, call.result()) : null;
        if (earlier != null) {
            return earlier;
        }
        calls.add(call);
        statement.note(notes -> notes.origins.put(call.result(), new QueryNotes.Aggregated(call)));
        statement.aggregateLevels().put(call.result(), level);
        return call.result();
    }

    PlanVariable addGrouping(List<Expr> arguments, int position) {
        return results.computeIfAbsent(
                arguments.stream().map(level.statement()::key).toList(), _ -> {
                    var result = new PlanVariable("grouping", Types.INT4, ValueCodec.NO_MODIFIER);
                    groupingCalls.put(result, new GroupingCall(arguments, position));
                    level.statement().aggregateLevels().put(result, level);
                    level.statement().note(notes -> notes.origins.put(result, new QueryNotes.Grouping(arguments)));
                    return result;
                });
    }
}
