package io.headgate.sql.function.number;

import static io.headgate.sql.type.Types.INT2;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;

import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.number.IntegerWidth;
import java.util.List;
import java.util.function.LongBinaryOperator;

/** The operators and functions on {@code smallint}, {@code integer} and {@code bigint}. All compute in 64 bits. */
final class IntegerFunctions {
    /** From the narrowest to the widest. */
    static final List<DataType> TYPES = List.of(INT2, INT4, INT8);

    private IntegerFunctions() {}

    static IntegerWidth range(DataType type) {
        return type == INT2 ? IntegerWidth.INT2 : type == INT4 ? IntegerWidth.INT4 : IntegerWidth.INT8;
    }

    static void register(FunctionTableBuilder table) {
        for (DataType left : TYPES) {
            for (DataType right : TYPES) {
                if (left != right || left == INT2) {
                    arithmetic(table, left, right);
                }
            }
            signs(table, left);
            bits(table, left);
        }
        commonArithmetic(table);
        for (DataType type : List.of(INT4, INT8)) {
            IntegerWidth range = range(type);
            table.function("gcd", type, type).binary(checked(range, IntegerFunctions::gcd));
            table.function("lcm", type, type).binary(checked(range, IntegerFunctions::lcm));
        }
        table.function("int4inc", INT4).unary((Integer value) -> toInt4(value + 1L));
        table.function("int8inc", INT8).unary((Long value) -> add(value, 1));
        table.function("int8dec", INT8).unary((Long value) -> subtract(value, 1));
    }

    /** The most frequent operators have a lambda each, so that no call inside them is polymorphic. */
    private static void commonArithmetic(FunctionTableBuilder table) {
        table.operator("+", INT4, INT4).binary((Integer a, Integer b) -> toInt4((long) a + b));
        table.operator("-", INT4, INT4).binary((Integer a, Integer b) -> toInt4((long) a - b));
        table.operator("*", INT4, INT4).binary((Integer a, Integer b) -> toInt4((long) a * b));
        table.operator("/", INT4, INT4).binary((Integer a, Integer b) -> toInt4(divide(a, b)));
        table.operator("%", INT4, INT4).binary((Integer a, Integer b) -> (int) remainder(a, b));
        table.operator("+", INT8, INT8).binary((Long a, Long b) -> add(a, b));
        table.operator("-", INT8, INT8).binary((Long a, Long b) -> subtract(a, b));
        table.operator("*", INT8, INT8).binary((Long a, Long b) -> multiply(a, b));
        table.operator("/", INT8, INT8).binary((Long a, Long b) -> divide(a, b));
        table.operator("%", INT8, INT8).binary((Long a, Long b) -> remainder(a, b));
        table.operator("%", INT2, INT2).binary((Short a, Short b) -> (short) remainder(a, b));
    }

    private static void arithmetic(FunctionTableBuilder table, DataType left, DataType right) {
        IntegerWidth range = range(TYPES.get(Math.max(TYPES.indexOf(left), TYPES.indexOf(right))));
        table.operator("+", left, right).binary(checked(range, IntegerFunctions::add));
        table.operator("-", left, right).binary(checked(range, IntegerFunctions::subtract));
        table.operator("*", left, right).binary(checked(range, IntegerFunctions::multiply));
        table.operator("/", left, right).binary(checked(range, IntegerFunctions::divide));
    }

    private static void signs(FunctionTableBuilder table, DataType type) {
        IntegerWidth range = range(type);
        FunctionBody.Unary<Number> abs = value -> range.box(range.check(abs(value.longValue())));
        table.operator("@", type).unary(abs);
        table.function("abs", type).unary(abs);
        table.operator("+", type).unary(value -> value);
        table.operator("-", type).unary((Number value) -> range.box(range.check(subtract(0, value.longValue()))));
        table.function("mod", type, type).binary(checked(range, IntegerFunctions::remainder));
    }

    private static void bits(FunctionTableBuilder table, DataType type) {
        IntegerWidth range = range(type);
        // PostgreSQL leaves the count to the processor, which takes it modulo the width of the register.
        int countMask = (type == INT8 ? Long.SIZE : Integer.SIZE) - 1;
        table.operator("&", type, type).binary(wrapping(range, (a, b) -> a & b));
        table.operator("|", type, type).binary(wrapping(range, (a, b) -> a | b));
        table.operator("#", type, type).binary(wrapping(range, (a, b) -> a ^ b));
        table.operator("<<", type, INT4).binary(wrapping(range, (a, b) -> a << (b & countMask)));
        table.operator(">>", type, INT4).binary(wrapping(range, (a, b) -> a >> (b & countMask)));
        table.operator("~", type).unary((Number value) -> range.box(~value.longValue()));
    }

    private static FunctionBody.Binary<Number, Number> checked(IntegerWidth range, LongBinaryOperator operator) {
        return (a, b) -> range.box(range.check(operator.applyAsLong(a.longValue(), b.longValue())));
    }

    private static FunctionBody.Binary<Number, Number> wrapping(IntegerWidth range, LongBinaryOperator operator) {
        return (a, b) -> range.box(operator.applyAsLong(a.longValue(), b.longValue()));
    }

    private static int toInt4(long value) {
        if (value != (int) value) {
            throw IntegerWidth.INT4.overflow();
        }
        return (int) value;
    }

    private static long add(long a, long b) {
        long sum = a + b;
        if (((a ^ sum) & (b ^ sum)) < 0) {
            throw IntegerWidth.INT8.overflow();
        }
        return sum;
    }

    private static long subtract(long a, long b) {
        long difference = a - b;
        if (((a ^ b) & (a ^ difference)) < 0) {
            throw IntegerWidth.INT8.overflow();
        }
        return difference;
    }

    static long multiply(long a, long b) {
        long product = a * b;
        if (Math.multiplyHigh(a, b) != product >> (Long.SIZE - 1)) {
            throw IntegerWidth.INT8.overflow();
        }
        return product;
    }

    private static long divide(long a, long b) {
        if (b == 0) {
            throw ArithmeticErrors.divisionByZero();
        }
        return b == -1 ? subtract(0, a) : a / b;
    }

    private static long remainder(long a, long b) {
        if (b == 0) {
            throw ArithmeticErrors.divisionByZero();
        }
        return a % b;
    }

    private static long abs(long value) {
        return value < 0 ? subtract(0, value) : value;
    }

    private static long gcd(long a, long b) {
        return b == 0 ? abs(a) : gcd(b, a % b);
    }

    private static long lcm(long a, long b) {
        return a == 0 || b == 0 ? 0 : abs(multiply(a / gcd(a, b), b));
    }
}
