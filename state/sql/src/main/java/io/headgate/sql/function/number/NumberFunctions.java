package io.headgate.sql.function.number;

import static io.headgate.sql.type.Types.ANY;
import static io.headgate.sql.type.Types.BOOL;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Registers the functions, operators and casts on numbers and booleans. */
public final class NumberFunctions {
    private NumberFunctions() {}

    public static void register(FunctionTableBuilder table) {
        NumberCasts.register(table);
        IntegerFunctions.register(table);
        FloatFunctions.register(table);
        Trigonometry.register(table);
        NumericFunctions.register(table);
        NumberSeries.register(table);
        RangeFrames.register(table);
        NumberFormatFunctions.register(table);
        GeneralAggregates.register(table);
        ExactAggregates.register(table);
        FloatAggregates.register(table);
        OrderedSetAggregates.register(table);
        table.function("booland_statefunc", BOOL, BOOL).binary((Boolean a, Boolean b) -> a && b);
        table.function("boolor_statefunc", BOOL, BOOL).binary((Boolean a, Boolean b) -> a || b);
        table.function("num_nulls", ANY).general(call -> countArguments(call, Objects::isNull));
        table.function("num_nonnulls", ANY).general(call -> countArguments(call, Objects::nonNull));
    }

    private static @Nullable Integer countArguments(FunctionArguments call, Predicate<@Nullable Object> isCounted) {
        if (!call.types().isVariadicArray()) {
            return (int) IntStream.range(0, call.size())
                    .filter(i -> isCounted.test(call.value(i)))
                    .count();
        }
        if (call.isNull(0)) {
            return null;
        }
        return (int) call.get(0, ArrayValue.class).elements().stream()
                .filter(isCounted)
                .count();
    }
}
