package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.AnyValue;
import io.headgate.sql.bind.algebra.ExprKey;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rewrites the expressions of a grouped query to use what the grouping produces, and rejects any other column. */
final class GroupedValues {
    private final QueryLevel level;
    private final StatementState statement;
    private final GroupingSets groups;
    private final List<Assignment> keys = new ArrayList<>();
    private final Map<ExprKey, Integer> keyIndexes = new HashMap<>();

    /** An expression of any other class cannot be a key, and needs no comparison. */
    private final Set<Class<?>> keyClasses = new HashSet<>();

    /** The columns that are no keys, but have one value in each group because the keys determine their row. */
    private final SequencedMap<Expr, AggregateCall> dependents = new LinkedHashMap<>();

    private @Nullable PlanVariable setIndex;

    GroupedValues(QueryLevel level, GroupingSets groups) {
        this.level = level;
        this.groups = groups;
        statement = level.statement();
        for (SelectList.Entry key : groups.keys()) {
            Expr value = key.value();
            keyIndexes.putIfAbsent(statement.key(value), keys.size());
            keyClasses.add(value.getClass());
            String name = value instanceof PlanVariable column
                    ? column.name()
                    : Objects.requireNonNullElse(key.name(), "key");
            keys.add(new Assignment(PlanVariable.of(name, value), value));
        }
        // A constant is a key only as a whole entry, not where it happens to occur in another expression.
        keyClasses.remove(Expr.Constant.class);
        keyClasses.remove(Expr.Parameter.class);
    }

    void rewrite(SelectList.Entry entry) {
        int index = entry.keyNumber() == 0 ? -1 : groups.keys().indexOf(entry);
        entry.replace(index >= 0 ? keys.get(index).variable() : rewrite(entry.value(), entry.position()));
    }

    Expr rewrite(Expr expr, int position) {
        try {
            return rewrite(expr, /* isInSubquery= */ false);
        } catch (SqlException e) {
            throw e.at(position);
        }
    }

    /** Returns the grouping of the input. All expressions must have been rewritten. */
    LogicalPlan aggregate(LogicalPlan input) {
        var calls = new ArrayList<AggregateCall>();
        for (AggregateCall call : level.aggregation().calls()) {
            // The direct arguments of an ordered-set aggregate are evaluated once for each group.
            Expr.Call direct = call.call().body() instanceof FunctionBody.OrderedSet
                    ? Exprs.map(call.call(), argument -> rewrite(argument, /* isInSubquery= */ false))
                    : call.call();
            calls.add(new AggregateCall(call.result(), direct, call.isDistinct(), call.order(), call.filter()));
        }
        calls.addAll(dependents.values());
        // Without keys and calls the result does not depend on the input, which PostgreSQL then does not evaluate.
        LogicalPlan rows =
                keys.isEmpty() && calls.isEmpty() ? LogicalPlan.SINGLE_ROW : PlanSteps.expandSets(input, keys);
        return new LogicalPlan.Aggregate(rows, keys, groups.sets(), calls, setIndex);
    }

    private Expr rewrite(Expr expr, boolean isInSubquery) {
        FromEntry origin = statement.origins().get(expr);
        boolean isColumn = origin != null && origin.level() == level;
        if (keyClasses.contains(expr.getClass()) && (isColumn || !isInSubquery)) {
            Integer index = keyIndexes.get(statement.key(expr));
            if (index != null) {
                return keys.get(index).variable();
            }
        }
        if (origin != null && isColumn) {
            return dependent(expr, origin, isInSubquery);
        }
        Aggregation.GroupingCall grouping =
                expr instanceof PlanVariable ? level.aggregation().groupingCall(expr) : null;
        if (grouping != null) {
            return grouping(grouping);
        }
        Expr rewritten = Exprs.mapOperands(expr, operand -> rewrite(operand, isInSubquery));
        return rewritten instanceof Expr.Subquery(var kind, var plan, var test, var type, int modifier)
                ? new Expr.Subquery(kind, rewrite(plan), test, type, modifier)
                : rewritten;
    }

    private LogicalPlan rewrite(LogicalPlan subquery) {
        return Plans.map(subquery, this::rewrite, expr -> rewrite(expr, /* isInSubquery= */ true));
    }

    private Expr dependent(Expr column, FromEntry origin, boolean isInSubquery) {
        AggregateCall known = dependents.get(column);
        if (known != null) {
            return known.result();
        }
        if (!isGroupedByPrimaryKey(origin)) {
            String name = (origin.name() == null ? "" : origin.name() + ".")
                    + (column instanceof PlanVariable ? column : "*");
            throw new SqlException(
                    SqlState.GROUPING_ERROR,
                    isInSubquery
                            ? "subquery uses ungrouped column \"" + name + "\" from outer query"
                            : "column \"" + name
                                    + "\" must appear in the GROUP BY clause or be used in an aggregate function");
        }
        if (origin.relation() instanceof TableDefinition table) {
            statement.record(() -> new TextReference.GroupedKey(
                    table.primaryKey().orElseThrow().oid()));
        }
        AggregateCall call = AnyValue.of(column);
        dependents.put(column, call);
        return call.result();
    }

    private boolean isGroupedByPrimaryKey(FromEntry entry) {
        if (!(entry.relation() instanceof TableDefinition table)) {
            return false;
        }
        return table.primaryKey()
                .filter(key -> !key.deferral().isDeferrable())
                .filter(key -> key.columnNumbers().stream()
                        .allMatch(number -> isInEverySet(
                                entry.columns().get(table.position(number)).value())))
                .isPresent();
    }

    private boolean isInEverySet(Expr column) {
        Integer index = keyIndexes.get(statement.key(column));
        return index != null && groups.sets().stream().allMatch(set -> set.contains(index));
    }

    /** The result has a bit for each argument that the row's set lacks, and is looked up by the index of that set. */
    private Expr grouping(Aggregation.GroupingCall call) {
        var masks = new Integer[groups.sets().size()];
        Arrays.fill(masks, 0);
        for (Expr argument : call.arguments()) {
            Integer index = keyIndexes.get(statement.key(argument));
            if (index == null) {
                throw new SqlException(
                                SqlState.GROUPING_ERROR,
                                "arguments to GROUPING must be grouping expressions of the associated query level")
                        .at(call.position());
            }
            statement.count(masks.length);
            Arrays.setAll(
                    masks, set -> masks[set] << 1 | (groups.sets().get(set).contains(index) ? 0 : 1));
        }
        if (setIndex == null) {
            setIndex = new PlanVariable("set", Types.INT4, ValueCodec.NO_MODIFIER);
        }
        ArrayValue table = ArrayValue.of(
                List.of(new ArrayValue.Dimension(0, masks.length)), Arrays.copyOf(masks, masks.length, Object[].class));
        return new Expr.Subscripted(
                new Expr.Constant(Types.INT4.array(), table),
                List.of(new Expr.Subscript(null, setIndex)),
                /* isSlice= */ false,
                null,
                Types.INT4,
                ValueCodec.NO_MODIFIER);
    }
}
