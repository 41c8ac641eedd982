package io.headgate.sql.execute.expression;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.function.array.ArraySubscripts;
import io.headgate.sql.function.json.JsonbSubscripts;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.value.json.JsonbValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads or replaces a part of an array or of a {@code jsonb}. */
public final class Subscripting implements Evaluator {
    private final Expr.Subscripted expr;
    private final Evaluator container;
    private final List<@Nullable Evaluator> lower = new ArrayList<>();
    private final List<@Nullable Evaluator> upper = new ArrayList<>();
    private final @Nullable Evaluator assigned;

    public Subscripting(Expr.Subscripted expr, Function<Expr, Evaluator> compiler) {
        this.expr = expr;
        container = compiler.apply(expr.container());
        for (Expr.Subscript subscript : expr.subscripts()) {
            lower.add(compile(subscript.lower(), compiler));
            upper.add(compile(subscript.upper(), compiler));
        }
        assigned = compile(expr.assigned(), compiler);
    }

    private static @Nullable Evaluator compile(@Nullable Expr expr, Function<Expr, Evaluator> compiler) {
        return expr == null ? null : compiler.apply(expr);
    }

    @Override
    public @Nullable Object evaluate(@Nullable Object[] row, Execution execution) {
        Object value = container.evaluate(row, execution);
        if (value == null && assigned == null) {
            return null;
        }
        @Nullable Object[] to = bounds(upper, row, execution);
        @Nullable Object[] from = bounds(lower, row, execution);
        if (to == null || from == null) {
            if (assigned == null) {
                return null;
            }
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "a subscript in an assignment must not be null");
        }
        return assigned == null
                ? read(Objects.requireNonNull(value), from, to)
                : replace(value, from, to, assigned.evaluate(row, execution));
    }

    private @Nullable Object read(Object value, @Nullable Object[] from, @Nullable Object[] to) {
        if (value instanceof JsonbValue document) {
            return JsonbSubscripts.get(document, path(to));
        }
        return expr.isSlice()
                ? ArraySubscripts.slice((ArrayValue) value, optional(from), optional(to))
                : ArraySubscripts.get((ArrayValue) value, required(to));
    }

    private @Nullable Object replace(
            @Nullable Object value, @Nullable Object[] from, @Nullable Object[] to, @Nullable Object part) {
        if (!expr.container().type().isArray()) {
            return JsonbSubscripts.assign((JsonbValue) value, path(to), (JsonbValue) part);
        }
        if (!expr.isSlice()) {
            return ArraySubscripts.assign((ArrayValue) value, required(to), part);
        }
        return part == null
                ? Objects.requireNonNullElse(value, ArrayValue.EMPTY)
                : ArraySubscripts.assignSlice((ArrayValue) value, optional(from), optional(to), (ArrayValue) part);
    }

    /** Returns the bounds, with null for those that are omitted; or null if the value of one is null. */
    private static @Nullable Object @Nullable [] bounds(
            List<@Nullable Evaluator> bounds, @Nullable Object[] row, Execution execution) {
        @Nullable Object[] values = new Object[bounds.size()];
        for (int i = 0; i < values.length; i++) {
            Evaluator bound = bounds.get(i);
            if (bound != null) {
                values[i] = bound.evaluate(row, execution);
                if (values[i] == null) {
                    return null;
                }
            }
        }
        return values;
    }

    private static List<Object> path(@Nullable Object[] subscripts) {
        var path = new ArrayList<Object>();
        for (Object subscript : subscripts) {
            path.add(Objects.requireNonNull(subscript));
        }
        return path;
    }

    private static int[] required(@Nullable Object[] subscripts) {
        var values = new int[subscripts.length];
        Arrays.setAll(values, i -> (Integer) Objects.requireNonNull(subscripts[i]));
        return values;
    }

    private static @Nullable Integer[] optional(@Nullable Object[] bounds) {
        return Arrays.copyOf(bounds, bounds.length, Integer[].class);
    }
}
