package io.headgate.sql.function.json;

import static io.headgate.sql.function.json.JsonFunctions.invalidArgument;
import static io.headgate.sql.function.json.JsonFunctions.item;
import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.FLOAT4;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INT2;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.JSONB;
import static io.headgate.sql.type.Types.NUMERIC;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.value.json.JsonItem;
import io.headgate.sql.value.json.JsonItem.Kind;
import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonText;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbBoolean;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The functions and casts that take a JSON value apart. */
final class JsonAccessors {
    private JsonAccessors() {}

    /** Registers the functions of {@code json} or {@code jsonb}. */
    static void register(FunctionTableBuilder table, DataType type) {
        String prefix = type.name();
        extraction(table, type, "", JsonItem::sqlValue);
        extraction(table, type, "_text", JsonItem::unquoted);
        table.function(prefix + "_typeof", type)
                .unary(value -> outline(value).kind().typeName());
        table.function(prefix + "_array_length", type)
                .unary(value -> require(outline(value), Kind.ARRAY, "get array length of")
                        .elements()
                        .size());
        table.function(prefix + "_object_keys", type)
                .setReturning(arguments ->
                        argument(arguments, Kind.OBJECT, "call " + prefix + "_object_keys on").members().stream()
                                .map(Member::key)
                                .iterator());
        if (type == JSONB) {
            casts(table);
        }
    }

    /** Returns an item if it is of a kind, and otherwise throws an error that names the action. */
    static JsonItem require(JsonItem item, Kind kind, String action) {
        if (item.kind() != kind) {
            String actual =
                    item.kind().isScalar() ? "a scalar" : "an " + item.kind().typeName();
            throw invalidArgument("cannot " + action + " " + actual);
        }
        return item;
    }

    private static void extraction(
            FunctionTableBuilder table, DataType type, String suffix, Function<JsonItem, @Nullable Object> convert) {
        String prefix = type.name();
        Function<@Nullable JsonItem, @Nullable Object> result = found -> found == null ? null : convert.apply(found);
        table.function(prefix + "_object_field" + suffix, type, TEXT)
                .binary((Object value, String key) -> result.apply(item(value).member(key)));
        table.function(prefix + "_array_element" + suffix, type, INT4)
                .binary((Object value, Integer index) -> result.apply(element(item(value), index)));
        table.function(prefix + "_extract_path" + suffix, type, TEXT.array())
                .binary((Object value, ArrayValue path) ->
                        result.apply(JsonbSubscripts.follow(item(value), path.elements())));
        table.function(prefix + "_array_elements" + suffix, type).setReturning(arguments -> {
            Object value = arguments.get(0, Object.class);
            JsonItem array = suffix.isEmpty() ? outline(value) : item(value);
            return require(array, Kind.ARRAY, "extract elements from").elements().stream()
                    .<@Nullable Object>map(convert)
                    .iterator();
        });
        table.function(prefix + "_each" + suffix, type).setReturning(arguments -> {
            List<DataType.Field> fields = List.of(
                    new DataType.Field("key", TEXT), new DataType.Field("value", suffix.isEmpty() ? type : TEXT));
            return argument(arguments, Kind.OBJECT, "call " + prefix + "_each" + suffix + " on").members().stream()
                    .map(member ->
                            new RowValue(fields, new @Nullable Object[] {member.key(), convert.apply(member.value())}))
                    .iterator();
        });
    }

    /** PostgreSQL stores a {@code jsonb} scalar as an array of one element, and {@code ->} shows that. */
    private static @Nullable JsonItem element(JsonItem item, int index) {
        boolean isScalarItself = item instanceof JsonbValue && item.kind().isScalar() && (index == 0 || index == -1);
        return isScalarItself ? item : item.element(index);
    }

    /** Returns an item for a function that decodes no string, and so accepts every escape. */
    private static JsonItem outline(Object value) {
        return value instanceof String json ? JsonText.of(json) : (JsonItem) value;
    }

    private static JsonItem argument(FunctionArguments arguments, Kind kind, String action) {
        return require(item(arguments.get(0, Object.class)), kind, action);
    }

    private static void casts(FunctionTableBuilder table) {
        table.cast(JSONB, BOOL).unary((JsonbValue value) -> {
            if (value instanceof JsonbBoolean(boolean bool)) {
                return bool;
            }
            throw cannotCast(value, BOOL);
        });
        numberCast(table, NUMERIC, number -> number);
        numberCast(table, INT2, NumericValue::toInt2);
        numberCast(table, INT4, NumericValue::toInt4);
        numberCast(table, INT8, NumericValue::toInt8);
        numberCast(table, FLOAT4, NumericValue::toFloat4);
        numberCast(table, FLOAT8, NumericValue::toFloat8);
    }

    private static void numberCast(
            FunctionTableBuilder table, DataType target, Function<NumericValue, Object> convert) {
        table.cast(JSONB, target).unary((JsonbValue value) -> {
            if (value instanceof JsonbNumber(BigDecimal number)) {
                return convert.apply(NumericValue.of(number));
            }
            throw cannotCast(value, target);
        });
    }

    private static SqlException cannotCast(JsonbValue value, DataType target) {
        String kind = value.kind() == Kind.NUMBER ? "numeric" : value.kind().typeName();
        return invalidArgument("cannot cast jsonb " + kind + " to type " + target);
    }
}
