package io.headgate.sql.function.text;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.text.CodePoints;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An argument of any type, with its two conversions to text. */
record TextArgument(@Nullable Object value, DataType type, FunctionContext context) {
    static TextArgument of(FunctionArguments call, int index) {
        return new TextArgument(call.value(index), call.type(index), call.context());
    }

    /** Returns the arguments of a {@code VARIADIC "any"} parameter, whether they came one by one or as an array. */
    static List<TextArgument> variadic(FunctionArguments call, int first) {
        if (!call.types().isVariadicArray()) {
            return IntStream.range(first, call.size())
                    .mapToObj(index -> of(call, index))
                    .toList();
        }
        ArrayValue array = call.isNull(first) ? ArrayValue.EMPTY : call.get(first, ArrayValue.class);
        DataType element = call.type(first).element();
        return IntStream.range(0, array.size())
                .mapToObj(index -> new TextArgument(array.get(index), element, call.context()))
                .toList();
    }

    boolean isNull() {
        return value == null;
    }

    /** Returns the text format; empty for null. */
    String output() {
        return value == null ? "" : type.codec().format(value, context);
    }

    /** Returns the result of a cast to text, which differs from the text format for two types. */
    String cast() {
        if (value instanceof Boolean truth) {
            return truth.toString();
        }
        return type == Types.BPCHAR ? CodePoints.withoutPadding(output()) : output();
    }
}
