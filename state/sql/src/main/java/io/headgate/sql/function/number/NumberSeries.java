package io.headgate.sql.function.number;

import static io.headgate.sql.function.number.NumericFunctions.numeric;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.NUMERIC;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.number.IntegerWidth;
import io.headgate.sql.value.number.NumericValue;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;

/** Implements {@code generate_series} for numbers. The series are lazy. */
final class NumberSeries {
    private NumberSeries() {}

    static void register(FunctionTableBuilder table) {
        for (DataType type : List.of(INT4, INT8, NUMERIC)) {
            FunctionBody.SetReturning body = type == NUMERIC
                    ? NumberSeries::numerics
                    : call -> new IntegerSeries(IntegerFunctions.range(type), call);
            table.function("generate_series", type, type).setReturning(body);
            table.function("generate_series", type, type, type).setReturning(body);
        }
    }

    private static Iterator<NumericValue> numerics(FunctionArguments call) {
        NumericValue start = numeric(call, 0);
        NumericValue stop = numeric(call, 1);
        NumericValue step = call.size() > 2 ? numeric(call, 2) : NumericValue.ONE;
        if (!start.isFinite() || !stop.isFinite() || !step.isFinite()) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "start, stop and step size must be finite");
        }
        checkStep(step.signum());
        return Stream.iterate(
                        start.decimal(),
                        value -> value.compareTo(stop.decimal()) != step.signum(),
                        value -> value.add(step.decimal()))
                .map(NumericValue::of)
                .iterator();
    }

    private static void checkStep(long step) {
        if (step == 0) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "step size cannot equal zero");
        }
    }

    private static final class IntegerSeries implements Iterator<Number> {
        private final IntegerWidth range;
        private final long stop;
        private final long step;
        private long next;
        private boolean hasOverflowed;

        IntegerSeries(IntegerWidth range, FunctionArguments call) {
            this.range = range;
            next = call.get(0, Number.class).longValue();
            stop = call.get(1, Number.class).longValue();
            step = call.size() > 2 ? call.get(2, Number.class).longValue() : 1;
            checkStep(step);
        }

        @Override
        public boolean hasNext() {
            return !hasOverflowed && (step > 0 ? next <= stop : next >= stop);
        }

        @Override
        public Number next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            long value = next;
            next += step;
            hasOverflowed = (next > value) != (step > 0);
            return range.box(value);
        }
    }
}
