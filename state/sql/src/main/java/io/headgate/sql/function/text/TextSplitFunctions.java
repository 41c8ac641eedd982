package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions that split a text at a fixed delimiter. */
final class TextSplitFunctions {
    private TextSplitFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("split_part", TEXT, TEXT, INT4).general(TextSplitFunctions::splitPart);
        for (DataType[] parameters : new DataType[][] {{TEXT, TEXT}, {TEXT, TEXT, TEXT}}) {
            table.function("string_to_array", parameters)
                    .general(call -> call.isNull(0) ? null : toArray(fields(call)));
            table.function("string_to_table", parameters)
                    .setReturning(call -> fields(call).iterator());
        }
    }

    /** Collects strings into an array, and fails as soon as there are too many. */
    static ArrayValue toArray(Stream<? extends @Nullable String> strings) {
        var elements = new ArrayList<@Nullable String>();
        strings.forEach(each -> {
            ArrayValue.checkSize(elements.size() + 1);
            elements.add(each);
        });
        return ArrayValue.of(elements);
    }

    private static String splitPart(FunctionArguments call) {
        long number = call.int4(2);
        if (number == 0) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "field position must not be zero");
        }
        long index = number > 0 ? number - 1 : split(call).count() + number;
        return index < 0 ? "" : split(call).skip(index).findFirst().orElse("");
    }

    /** Returns the fields, with null for those that equal the optional third argument. */
    private static Stream<@Nullable String> fields(FunctionArguments call) {
        if (call.isNull(0) || call.text(0).isEmpty()) {
            return Stream.empty();
        }
        Object nullText = call.size() > 2 ? call.value(2) : null;
        Stream<String> fields = call.isNull(1) ? call.text(0).codePoints().mapToObj(Character::toString) : split(call);
        return fields.<@Nullable String>map(field -> field.equals(nullText) ? null : field);
    }

    private static Stream<String> split(FunctionArguments call) {
        String text = call.text(0);
        String delimiter = call.text(1);
        if (delimiter.isEmpty()) {
            return Stream.of(text);
        }
        FunctionContext context = call.context();
        var search = new TextSearch(delimiter);
        IntFunction<Field> fieldAt = start -> {
            context.checkCancelled();
            int found = search.indexIn(text, start);
            return new Field(start, found < 0 ? text.length() : found);
        };
        return Stream.iterate(
                        fieldAt.apply(0),
                        field -> field.start() <= text.length(),
                        field -> fieldAt.apply(field.end() + delimiter.length()))
                .map(field -> text.substring(field.start(), field.end()));
    }

    private record Field(int start, int end) {}
}
