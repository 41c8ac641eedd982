package io.headgate.sql.function.json;

import static io.headgate.sql.type.Types.JSONB;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The containment and existence operators of {@code jsonb}. */
final class JsonbContainment {
    private JsonbContainment() {}

    static void register(FunctionTableBuilder table) {
        table.operator("@>", JSONB, JSONB).general(call -> contains(call, 0, 1));
        table.operator("<@", JSONB, JSONB).general(call -> contains(call, 1, 0));
        table.operator("?", JSONB, TEXT).binary(JsonbContainment::exists);
        table.operator("?|", JSONB, TEXT.array())
                .general(call -> eachExists(call).anyMatch(exists -> exists));
        table.operator("?&", JSONB, TEXT.array())
                .general(call -> eachExists(call).allMatch(exists -> exists));
    }

    private static boolean exists(JsonbValue value, String key) {
        return value instanceof JsonbString(String text)
                ? text.equals(key)
                : value.member(key) != null || value.elements().contains(new JsonbString(key));
    }

    private static Stream<Boolean> eachExists(FunctionArguments call) {
        return call.get(1, ArrayValue.class).elements().stream()
                .filter(Objects::nonNull)
                .map(key -> {
                    call.context().checkCancelled();
                    return exists(call.get(0, JsonbValue.class), (String) key);
                });
    }

    private static boolean contains(FunctionArguments call, int wholeIndex, int partIndex) {
        JsonbValue whole = call.get(wholeIndex, JsonbValue.class);
        JsonbValue part = call.get(partIndex, JsonbValue.class);
        // Only at the top level does an array contain a bare scalar.
        return (whole instanceof JsonbArray && part.kind().isScalar())
                ? whole.elements().contains(part)
                : contains(whole, part, call.context());
    }

    private static boolean contains(JsonbValue whole, JsonbValue part, ValueContext context) {
        context.checkCancelled();
        if (whole.kind() != part.kind() || part.kind().isScalar()) {
            return whole.equals(part);
        }
        for (Member<JsonbValue> member : part.members()) {
            JsonbValue value = whole.member(member.key());
            if (value == null || !contains(value, member.value(), context)) {
                return false;
            }
        }
        for (JsonbValue element : part.elements()) {
            if (!anyContains(whole.elements(), element, context)) {
                return false;
            }
        }
        return true;
    }

    private static boolean anyContains(List<JsonbValue> candidates, JsonbValue part, ValueContext context) {
        for (JsonbValue candidate : candidates) {
            if (contains(candidate, part, context)) {
                return true;
            }
        }
        return false;
    }
}
