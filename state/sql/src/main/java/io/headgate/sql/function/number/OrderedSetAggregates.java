package io.headgate.sql.function.number;

import static io.headgate.sql.type.Types.ANY;
import static io.headgate.sql.type.Types.ANYELEMENT;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INTERVAL;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Intervals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The aggregates with {@code WITHIN GROUP}: mode, percentiles, and the ranks of a hypothetical row. */
final class OrderedSetAggregates {
    /** Returns the value at a fraction of the way through sorted values, of which there is at least one. */
    private interface Percentile {
        Object of(List<Object> values, double fraction);
    }

    /** Returns the value at a fraction of the way between two values. */
    private interface Interpolation {
        Object between(Object low, Object high, double fraction);
    }

    private OrderedSetAggregates() {}

    static void register(FunctionTableBuilder table) {
        table.function("mode", ANYELEMENT).orderedSet((_, rows, order) -> mode(rows, order));
        percentile(
                table,
                "percentile_disc",
                ANYELEMENT,
                (values, fraction) -> values.get(Math.max((int) Math.ceil(fraction * values.size()), 1) - 1));
        percentile(
                table,
                "percentile_cont",
                FLOAT8,
                continuous((low, high, fraction) -> (Double) low + fraction * ((Double) high - (Double) low)));
        percentile(
                table,
                "percentile_cont",
                INTERVAL,
                continuous((low, high, fraction) -> between((IntervalValue) low, (IntervalValue) high, fraction)));
        table.function("rank", ANY)
                .orderedSet(
                        (call, rows, order) -> 1L + before(call, rows, order).size());
        table.function("dense_rank", ANY)
                .orderedSet((call, rows, order) -> 1L + countDistinct(before(call, rows, order), order));
        table.function("percent_rank", ANY)
                .orderedSet((call, rows, order) ->
                        (double) before(call, rows, order).size() / Math.max(rows.size(), 1));
        table.function("cume_dist", ANY).orderedSet((call, rows, order) -> {
            @Nullable Object[] hypothetical = hypotheticalRow(call);
            return (1.0
                            + prefix(rows, row -> order.compare(row, hypothetical) <= 0)
                                    .size())
                    / (rows.size() + 1);
        });
    }

    private static @Nullable Object mode(List<@Nullable Object[]> rows, Comparator<@Nullable Object[]> order) {
        Object mode = null;
        int longest = 0;
        int start = 0;
        for (int i = 0; i < rows.size(); i++) {
            if (order.compare(rows.get(start), rows.get(i)) != 0) {
                start = i;
            }
            if (i - start + 1 > longest && rows.get(start)[0] != null) {
                longest = i - start + 1;
                mode = rows.get(start)[0];
            }
        }
        return mode;
    }

    private static void percentile(FunctionTableBuilder table, String name, DataType type, Percentile percentile) {
        table.function(name, FLOAT8, type).orderedSet((call, rows, _) -> {
            if (call.isNull(0)) {
                return null;
            }
            double fraction = checkFraction(call.get(0, Double.class));
            List<Object> values = values(rows);
            return values.isEmpty() ? null : percentile.of(values, fraction);
        });
        table.function(name, FLOAT8.array(), type).orderedSet((call, rows, _) -> {
            List<Object> values = values(rows);
            if (call.isNull(0) || values.isEmpty()) {
                return null;
            }
            return call.get(0, ArrayValue.class)
                    .map(fraction -> percentile.of(values, checkFraction((Double) fraction)));
        });
    }

    private static Percentile continuous(Interpolation interpolation) {
        return (values, fraction) -> {
            double position = fraction * (values.size() - 1);
            int low = (int) position;
            return low == position
                    ? values.get(low)
                    : interpolation.between(values.get(low), values.get(low + 1), position - low);
        };
    }

    private static IntervalValue between(IntervalValue low, IntervalValue high, double fraction) {
        return Intervals.add(Intervals.multiply(Intervals.subtract(high, low), fraction), low);
    }

    private static double checkFraction(double fraction) {
        if (!(fraction >= 0 && fraction <= 1)) {
            throw ArithmeticErrors.outOfRange("percentile value " + fraction + " is not between 0 and 1");
        }
        return fraction;
    }

    private static List<Object> values(List<@Nullable Object[]> rows) {
        var values = new ArrayList<Object>(rows.size());
        for (@Nullable Object[] row : rows) {
            if (row[0] != null) {
                values.add(row[0]);
            }
        }
        return values;
    }

    private static @Nullable Object[] hypotheticalRow(FunctionArguments call) {
        @Nullable Object[] row = new Object[call.size()];
        for (int i = 0; i < row.length; i++) {
            row[i] = call.value(i);
        }
        return row;
    }

    private static List<@Nullable Object[]> before(
            FunctionArguments call, List<@Nullable Object[]> rows, Comparator<@Nullable Object[]> order) {
        @Nullable Object[] hypothetical = hypotheticalRow(call);
        return prefix(rows, row -> order.compare(row, hypothetical) < 0);
    }

    private static List<@Nullable Object[]> prefix(
            List<@Nullable Object[]> rows, Predicate<@Nullable Object[]> belongs) {
        int end = 0;
        while (end < rows.size() && belongs.test(rows.get(end))) {
            end++;
        }
        return rows.subList(0, end);
    }

    private static long countDistinct(List<@Nullable Object[]> rows, Comparator<@Nullable Object[]> order) {
        return IntStream.range(0, rows.size())
                .filter(i -> i == 0 || order.compare(rows.get(i - 1), rows.get(i)) != 0)
                .count();
    }
}
