package io.headgate.sql.function.number;

import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.FLOAT4;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INT2;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.NUMERIC;
import static io.headgate.sql.type.Types.OID;
import static io.headgate.sql.type.Types.REGCLASS;
import static io.headgate.sql.type.Types.TEXT;
import static io.headgate.sql.type.Types.XID;

import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.number.IntegerWidth;
import io.headgate.sql.value.number.NumberCodecs;
import io.headgate.sql.value.number.NumericValue;

/** The casts among booleans, numbers and object ids, and the comparisons between two such types. */
final class NumberCasts {
    private static final long MAX_OID = 0xFFFF_FFFFL;

    private NumberCasts() {}

    static void register(FunctionTableBuilder table) {
        for (DataType integer : IntegerFunctions.TYPES) {
            integerCasts(table, integer);
        }
        table.cast(FLOAT4, FLOAT8).unary(Float::doubleValue);
        table.cast(FLOAT8, FLOAT4).unary((Double value) -> FloatArithmetic.narrow(value));
        table.cast(FLOAT4, NUMERIC).unary((Float value) -> NumericValue.ofFloat4(value));
        table.cast(FLOAT8, NUMERIC).unary((Double value) -> NumericValue.ofFloat8(value));
        table.cast(NUMERIC, INT2).unary(NumericValue::toInt2);
        table.cast(NUMERIC, INT4).unary(NumericValue::toInt4);
        table.cast(NUMERIC, INT8).unary(NumericValue::toInt8);
        table.cast(NUMERIC, FLOAT4).unary(NumericValue::toFloat4);
        table.cast(NUMERIC, FLOAT8).unary(NumericValue::toFloat8);
        table.cast(INT4, BOOL).unary((Integer value) -> value != 0);
        table.cast(BOOL, INT4).unary((Boolean value) -> value ? 1 : 0);
        table.cast(BOOL, TEXT).unary((Boolean value) -> value.toString());
        table.cast(INT8, OID).unary((Long value) -> toOid(value));
        table.cast(OID, INT8).unary((Long value) -> value);
        table.cast(TEXT, REGCLASS)
                .general(call -> call.context().objectNames().oid(ObjectNames.Kind.RELATION, call.text(0)));

        FunctionBody.CrossTypeOrder integers =
                (a, b, _) -> Long.compare(((Number) a).longValue(), ((Number) b).longValue());
        table.comparisons(INT2, INT4, integers);
        table.comparisons(INT2, INT8, integers);
        table.comparisons(INT4, INT8, integers);
        table.comparisons(FLOAT4, FLOAT8, (a, b, _) -> NumberCodecs.compareFloats((Float) a, (Double) b));
        table.operator("=", XID, INT4).binary((Long a, Integer b) -> a.intValue() == b);
        table.operator("<>", XID, INT4).binary((Long a, Integer b) -> a.intValue() != b);
    }

    private static void integerCasts(FunctionTableBuilder table, DataType integer) {
        IntegerWidth range = IntegerFunctions.range(integer);
        for (DataType source : IntegerFunctions.TYPES) {
            if (source != integer) {
                table.cast(source, integer).unary((Number value) -> range.box(range.check(value.longValue())));
            }
        }
        table.cast(FLOAT4, integer).unary((Float value) -> range.box(range.round(value)));
        table.cast(FLOAT8, integer).unary((Double value) -> range.box(range.round(value)));
        table.cast(integer, FLOAT4).unary(Number::floatValue);
        table.cast(integer, FLOAT8).unary(Number::doubleValue);
        table.cast(integer, NUMERIC).unary((Number value) -> NumericValue.of(value.longValue()));
    }

    private static long toOid(long value) {
        if (value < 0 || value > MAX_OID) {
            throw ArithmeticErrors.outOfRange("OID out of range");
        }
        return value;
    }
}
