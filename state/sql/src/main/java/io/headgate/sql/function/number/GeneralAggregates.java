package io.headgate.sql.function.number;

import static io.headgate.sql.type.Types.ANY;
import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.BPCHAR;
import static io.headgate.sql.type.Types.FLOAT8;

import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.number.IntegerWidth;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/** The aggregates that need no arithmetic: counts, extremes, and the boolean and bitwise ones. */
final class GeneralAggregates {
    private GeneralAggregates() {}

    static void register(FunctionTableBuilder table) {
        table.function("count").aggregate(_ -> new Count());
        table.function("count", ANY).aggregate(_ -> new Count());
        table.function("regr_count", FLOAT8, FLOAT8).aggregate(_ -> new Count());
        table.function("bool_and", BOOL).aggregate(_ -> new Quantifier(/* decisive= */ false));
        table.function("every", BOOL).aggregate(_ -> new Quantifier(/* decisive= */ false));
        table.function("bool_or", BOOL).aggregate(_ -> new Quantifier(/* decisive= */ true));
        for (DataType type : IntegerFunctions.TYPES) {
            IntegerWidth range = IntegerFunctions.range(type);
            table.function("bit_and", type).aggregate(_ -> new Bits(range, (a, b) -> a & b));
            table.function("bit_or", type).aggregate(_ -> new Bits(range, (a, b) -> a | b));
            table.function("bit_xor", type).aggregate(_ -> new Bits(range, (a, b) -> a ^ b));
        }
        for (FunctionSignature function : table.overloads("max")) {
            DataType type = function.parameters().getFirst();
            if (FunctionTableBuilder.hasValues(type)) {
                table.function("max", type).aggregate(call -> new Extreme(call.type(0), 1));
                table.function("min", type).aggregate(call -> new Extreme(call.type(0), -1));
            }
        }
    }

    /** Returns the first argument of an aggregate that skips nulls. */
    static Object first(@Nullable Object[] arguments) {
        return Objects.requireNonNull(arguments[0]);
    }

    private static final class Count implements Accumulator {
        private long count;

        @Override
        public void add(@Nullable Object[] arguments) {
            count++;
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            count--;
            return true;
        }

        @Override
        public Object result() {
            return count;
        }
    }

    /** Returns the decisive value if any row has it. */
    private static final class Quantifier implements Accumulator {
        private final boolean decisive;
        private long count;
        private long decisiveCount;

        Quantifier(boolean decisive) {
            this.decisive = decisive;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            count++;
            decisiveCount += first(arguments).equals(decisive) ? 1 : 0;
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            count--;
            decisiveCount -= first(arguments).equals(decisive) ? 1 : 0;
            return true;
        }

        @Override
        public @Nullable Object result() {
            return count == 0 ? null : (decisiveCount > 0) == decisive;
        }
    }

    private static final class Bits implements Accumulator {
        private final IntegerWidth range;
        private final LongBinaryOperator operator;
        private boolean isEmpty = true;
        private long bits;

        Bits(IntegerWidth range, LongBinaryOperator operator) {
            this.range = range;
            this.operator = operator;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            long value = ((Number) first(arguments)).longValue();
            bits = isEmpty ? value : operator.applyAsLong(bits, value);
            isEmpty = false;
        }

        @Override
        public @Nullable Object result() {
            return isEmpty ? null : range.box(bits);
        }
    }

    /** Of equal values, such as 1.0 and 1.00, PostgreSQL returns the last, but the first for {@code character}. */
    private static final class Extreme implements Accumulator {
        private final ValueCodec<Object> codec;
        private final int direction;
        private final boolean prefersLast;
        private @Nullable Object best;

        Extreme(DataType type, int direction) {
            codec = type.codec();
            this.direction = direction;
            prefersLast = type != BPCHAR;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            Object value = first(arguments);
            int order = best == null ? 1 : direction * Integer.signum(codec.compare(value, best));
            if (order > 0 || (order == 0 && prefersLast)) {
                best = value;
            }
        }

        @Override
        public @Nullable Object result() {
            return best;
        }
    }
}
