package io.headgate.sql.function.json;

import static io.headgate.sql.function.json.JsonFunctions.invalidArgument;
import static io.headgate.sql.type.Types.ANY;
import static io.headgate.sql.type.Types.ANYARRAY;
import static io.headgate.sql.type.Types.ANYELEMENT;
import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.JSON;
import static io.headgate.sql.type.Types.RECORD;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonLimits;
import io.headgate.sql.value.json.JsonText;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The functions that build JSON from SQL values. */
final class JsonConstructors {
    /** Values with their types: the elements of an array, or the keys and values of an object in turn. */
    private record Items(List<@Nullable Object> values, IntFunction<DataType> types, ValueContext context) {
        String key(int index) {
            Object key = values.get(index);
            if (key == null) {
                throw invalidArgument("argument " + (index + 1) + " is a key, which must not be null");
            }
            return JsonConversion.key(key, types.apply(index), context);
        }

        JsonbValue jsonb(int index) {
            return JsonConversion.toJsonb(values.get(index), types.apply(index), context);
        }

        int sizeOfPairs() {
            if (values.size() % 2 != 0) {
                throw invalidArgument("argument list must have even number of elements");
            }
            return values.size();
        }
    }

    private JsonConstructors() {}

    static void register(FunctionTableBuilder table) {
        table.function("to_json", ANYELEMENT).general(JsonConstructors::toJson);
        table.function("array_to_json", ANYARRAY).general(JsonConstructors::toJson);
        table.function("array_to_json", ANYARRAY, BOOL).general(JsonConstructors::toJson);
        table.function("row_to_json", RECORD).general(JsonConstructors::toJson);
        table.function("row_to_json", RECORD, BOOL).general(JsonConstructors::toJson);
        table.function("to_jsonb", ANYELEMENT)
                .general(call -> JsonConversion.toJsonb(call.value(0), call.type(0), call.context()));
        table.function("json_strip_nulls", JSON)
                .general(call -> new JsonTextBuilder(call.context())
                        .withoutNulls(JsonText.decodable(call.text(0)))
                        .toString());
        variadic(table, "json_build_array", JsonConstructors::jsonArray);
        variadic(table, "jsonb_build_array", JsonConstructors::jsonbArray);
        variadic(table, "json_build_object", JsonConstructors::jsonObject);
        variadic(table, "jsonb_build_object", JsonConstructors::jsonbObject);
        fromTextArrays(table, "json_object", JsonConstructors::jsonObject);
        fromTextArrays(table, "jsonb_object", JsonConstructors::jsonbObject);
    }

    private static String toJson(FunctionArguments call) {
        String separator = call.size() > 1 && call.bool(1) ? ",\n " : ",";
        return new JsonTextBuilder(call.context())
                .value(call.value(0), call.type(0), separator)
                .toString();
    }

    private static void variadic(FunctionTableBuilder table, String name, Function<Items, Object> build) {
        FunctionBody.General body = call -> {
            if (call.types().isVariadicArray()) {
                return call.value(0) instanceof ArrayValue array
                        ? build.apply(
                                new Items(array.elements(), _ -> call.type(0).element(), call.context()))
                        : null;
            }
            var values = new ArrayList<@Nullable Object>();
            for (int i = 0; i < call.size(); i++) {
                values.add(call.value(i));
            }
            return build.apply(new Items(values, call::type, call.context()));
        };
        table.function(name).general(body);
        table.function(name, ANY).general(body);
    }

    private static void fromTextArrays(FunctionTableBuilder table, String name, Function<Items, Object> build) {
        FunctionBody.General body = call -> {
            ArrayValue first = call.get(0, ArrayValue.class);
            List<@Nullable Object> pairs = call.size() == 1 ? pairs(first) : zip(first, call.get(1, ArrayValue.class));
            for (int i = 0; i < pairs.size(); i += 2) {
                if (pairs.get(i) == null) {
                    throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "null value not allowed for object key");
                }
            }
            return build.apply(new Items(pairs, _ -> TEXT, call.context()));
        };
        table.function(name, TEXT.array()).general(body);
        table.function(name, TEXT.array(), TEXT.array()).general(body);
    }

    private static List<@Nullable Object> pairs(ArrayValue array) {
        List<ArrayValue.Dimension> shape = array.dimensions();
        if (shape.size() > 2
                || array.size() % 2 != 0
                || (shape.size() == 2 && shape.getLast().length() != 2)) {
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR, "array must have an even number of elements, or two columns");
        }
        return array.elements();
    }

    private static List<@Nullable Object> zip(ArrayValue keys, ArrayValue values) {
        if (keys.dimensions().size() > 1 || values.dimensions().size() > 1 || keys.size() != values.size()) {
            throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "mismatched array dimensions");
        }
        var pairs = new ArrayList<@Nullable Object>();
        for (int i = 0; i < keys.size(); i++) {
            pairs.add(keys.get(i));
            pairs.add(values.get(i));
        }
        return pairs;
    }

    private static String jsonArray(Items items) {
        var out = new JsonTextBuilder(items.context).append("[");
        for (int i = 0; i < items.values.size(); i++) {
            out.append(i == 0 ? "" : ", ").value(items.values.get(i), items.types.apply(i));
        }
        return out.append("]").toString();
    }

    private static String jsonObject(Items items) {
        var out = new JsonTextBuilder(items.context).append("{");
        for (int i = 0; i < items.sizeOfPairs(); i += 2) {
            out.append(i == 0 ? "" : ", ").string(items.key(i)).append(" : ");
            out.value(items.values.get(i + 1), items.types.apply(i + 1));
        }
        return out.append("}").toString();
    }

    private static JsonbValue jsonbArray(Items items) {
        var elements = new ArrayList<JsonbValue>();
        long bytes = 0;
        for (int i = 0; i < items.values.size(); i++) {
            elements.add(items.jsonb(i));
            bytes = JsonLimits.checkHeap(bytes + elements.getLast().heapBytes());
        }
        return new JsonbArray(elements);
    }

    private static JsonbValue jsonbObject(Items items) {
        var members = new ArrayList<Member<JsonbValue>>();
        long bytes = 0;
        for (int i = 0; i < items.sizeOfPairs(); i += 2) {
            members.add(new Member<>(items.key(i), items.jsonb(i + 1)));
            bytes = JsonLimits.checkHeap(bytes + members.getLast().value().heapBytes());
        }
        return new JsonbObject(members);
    }
}
