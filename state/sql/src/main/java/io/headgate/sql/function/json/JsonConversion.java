package io.headgate.sql.function.json;

import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.FLOAT4;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INT2;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.JSON;
import static io.headgate.sql.type.Types.JSONB;
import static io.headgate.sql.type.Types.NUMERIC;

import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.datetime.IsoDateTimes;
import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonLimits;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbBoolean;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import io.headgate.sql.value.number.NumericValue;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/** Converts SQL values of any type to {@code jsonb}, and has the rules for scalars that {@code json} shares. */
final class JsonConversion {
    private JsonConversion() {}

    static JsonbValue toJsonb(@Nullable Object value, DataType type, ValueContext context) {
        context.checkCancelled();
        return switch (value) {
            case null -> JsonbNull.INSTANCE;
            case JsonbValue jsonb -> jsonb;
            case Boolean bool -> new JsonbBoolean(bool);
            case String json when type.isSame(JSON) -> JsonbValue.parse(json);
            case ArrayValue array -> nest(array, type.element(), context);
            case RowValue row -> object(row, context);
            default -> {
                String text = scalarText(value, type, context);
                yield isNumber(type, text)
                        ? new JsonbNumber(NumericValue.parse(text).decimal())
                        : new JsonbString(text);
            }
        };
    }

    /** Returns a value as the key of an object. */
    static String key(Object value, DataType type, ValueContext context) {
        if (type.isArray() || type.isRow() || type.isSame(JSON) || type == JSONB) {
            throw JsonFunctions.invalidArgument("key value must be scalar, not array, composite, or json");
        }
        return scalarText(value, type, context);
    }

    /** Returns the text format, except that dates and timestamps follow ISO 8601 whatever {@code DateStyle} is. */
    static String scalarText(Object value, DataType type, ValueContext context) {
        if (type == BOOL) {
            return value.toString();
        }
        if (type == Types.DATE) {
            return IsoDateTimes.date((Integer) value);
        }
        if (type == Types.TIMESTAMP) {
            return IsoDateTimes.timestamp((Long) value);
        }
        return type == Types.TIMESTAMPTZ
                ? IsoDateTimes.timestamptz((Long) value, context)
                : type.codec().format(value, context);
    }

    /** Returns whether a scalar becomes a JSON number. NaN and the infinities become strings. */
    static boolean isNumber(DataType type, String text) {
        return (type == INT4 || type == INT8 || type == NUMERIC || type == FLOAT8 || type == INT2 || type == FLOAT4)
                && Character.isDigit(text.charAt(text.length() - 1));
    }

    private static JsonbValue object(RowValue row, ValueContext context) {
        var members = new ArrayList<Member<JsonbValue>>();
        long bytes = 0;
        for (int i = 0; i < row.size(); i++) {
            DataType.Field field = row.fields().get(i);
            JsonbValue value = toJsonb(row.get(i), field.type(), context);
            bytes = JsonLimits.checkHeap(bytes + value.heapBytes());
            members.add(new Member<>(field.name(), value));
        }
        return new JsonbObject(members);
    }

    private static JsonbValue nest(ArrayValue array, DataType elementType, ValueContext context) {
        var level = new ArrayList<JsonbValue>();
        long bytes = 0;
        for (Object element : array.elements()) {
            level.add(toJsonb(element, elementType, context));
            bytes = JsonLimits.checkHeap(bytes + level.getLast().heapBytes());
        }
        for (int i = array.dimensions().size() - 1; i > 0; i--) {
            int length = array.dimensions().get(i).length();
            var outer = new ArrayList<JsonbValue>();
            for (int from = 0; from < level.size(); from += length) {
                outer.add(new JsonbArray(level.subList(from, from + length)));
            }
            level = outer;
        }
        return new JsonbArray(level);
    }
}
