package io.headgate.sql.function.array;

import static io.headgate.sql.type.Types.ANYARRAY;
import static io.headgate.sql.type.Types.ANYENUM;
import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.RECORD;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.ArrayValue.Dimension;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Registers the functions, operators and aggregates on arrays, rows and enums. */
public final class ArrayFunctions {
    private ArrayFunctions() {}

    public static void register(FunctionTableBuilder table) {
        registerShape(table);
        table.function("unnest", ANYARRAY)
                .setReturning(call -> call.get(0, ArrayValue.class).elements().iterator());
        table.function("generate_subscripts", ANYARRAY, INT4).setReturning(ArrayFunctions::subscripts);
        table.function("generate_subscripts", ANYARRAY, INT4, BOOL).setReturning(ArrayFunctions::subscripts);
        table.function("array_to_string", ANYARRAY, TEXT).general(ArrayFunctions::join);
        table.function("array_to_string", ANYARRAY, TEXT, TEXT).general(ArrayFunctions::join);
        table.function("btarraycmp", ANYARRAY, ANYARRAY).general(ArrayFunctions::compare);
        table.function("btrecordcmp", RECORD, RECORD).general(ArrayFunctions::compare);
        table.function("enum_cmp", ANYENUM, ANYENUM).general(ArrayFunctions::compare);
        table.function("enum_first", ANYENUM)
                .general(call -> labels(call).getFirst().requireCommitted());
        table.function("enum_last", ANYENUM)
                .general(call -> labels(call).getLast().requireCommitted());
        table.function("enum_range", ANYENUM).general(call -> enumRange(call.type(0), null, null));
        table.function("enum_range", ANYENUM, ANYENUM)
                .general(call -> enumRange(call.type(0), call.value(0), call.value(1)));
        ArrayConstruction.register(table);
        ArraySearch.register(table);
        ArrayAggregates.register(table);
    }

    private static void registerShape(FunctionTableBuilder table) {
        table.function("cardinality", ANYARRAY).unary(ArrayValue::size);
        table.function("array_ndims", ANYARRAY)
                .general(call -> shape(call).isEmpty() ? null : shape(call).size());
        table.function("array_dims", ANYARRAY)
                .general(call -> shape(call).isEmpty() ? null : ArrayValue.bounds(shape(call)));
        ofDimension(table, "array_length", Dimension::length);
        ofDimension(table, "array_lower", Dimension::lowerBound);
        ofDimension(table, "array_upper", Dimension::upperBound);
    }

    private static void ofDimension(FunctionTableBuilder table, String name, Function<Dimension, Integer> property) {
        table.function(name, ANYARRAY, INT4)
                .general(call -> dimension(call).map(property).orElse(null));
    }

    /** An {@code int2vector} or {@code oidvector} has its one dimension even if it is empty. */
    private static List<Dimension> shape(FunctionArguments call) {
        ArrayValue array = call.get(0, ArrayValue.class);
        boolean isVector = call.type(0) == Types.INT2VECTOR || call.type(0) == Types.OIDVECTOR;
        return isVector ? List.of(new Dimension(0, array.size())) : array.dimensions();
    }

    private static Optional<Dimension> dimension(FunctionArguments call) {
        List<Dimension> shape = shape(call);
        int number = call.int4(1);
        return number >= 1 && number <= shape.size() ? Optional.of(shape.get(number - 1)) : Optional.empty();
    }

    private static Iterator<Integer> subscripts(FunctionArguments call) {
        Dimension dimension = dimension(call).orElse(new Dimension(1, 0));
        boolean isReversed = call.size() > 2 && call.bool(2);
        return IntStream.range(0, dimension.length())
                .map(i -> isReversed ? dimension.upperBound() - i : dimension.lowerBound() + i)
                .iterator();
    }

    private static @Nullable String join(FunctionArguments call) {
        if (call.isNull(0) || call.isNull(1)) {
            return null;
        }
        ValueCodec<Object> codec = call.type(0).element().codec();
        String nullText = call.size() > 2 ? (String) call.value(2) : null;
        var out = new StringJoiner(call.text(1));
        for (Object element : call.get(0, ArrayValue.class).elements()) {
            call.context().checkCancelled();
            String text = element == null ? nullText : codec.format(element, call.context());
            if (text != null && out.add(text).length() > SqlLimits.MAX_VALUE_LENGTH) {
                throw new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "result is longer than " + SqlLimits.MAX_VALUE_LENGTH + " characters");
            }
        }
        return out.toString();
    }

    private static int compare(FunctionArguments call) {
        return Integer.signum(call.type(0).codec().compare(call.get(0, Object.class), call.get(1, Object.class)));
    }

    private static List<EnumValue> labels(FunctionArguments call) {
        DataType type = call.type(0);
        if (type.labels().isEmpty()) {
            throw new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "enum " + type + " contains no values");
        }
        return type.labels();
    }

    private static ArrayValue enumRange(DataType type, @Nullable Object lower, @Nullable Object upper) {
        float from = lower instanceof EnumValue first ? first.order() : Float.NEGATIVE_INFINITY;
        float to = upper instanceof EnumValue last ? last.order() : Float.POSITIVE_INFINITY;
        return ArrayValue.of(type.labels().stream()
                .filter(label -> label.order() >= from && label.order() <= to)
                .map(EnumValue::requireCommitted)
                .toList());
    }
}
