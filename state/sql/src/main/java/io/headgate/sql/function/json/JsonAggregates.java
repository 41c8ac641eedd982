package io.headgate.sql.function.json;

import static io.headgate.sql.type.Types.ANY;
import static io.headgate.sql.type.Types.ANYELEMENT;

import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The aggregates that collect rows into a JSON array or object. Without rows they return null. */
final class JsonAggregates {
    private JsonAggregates() {}

    static void register(FunctionTableBuilder table) {
        table.function("json_agg", ANYELEMENT).aggregateWithNulls(TextArray::new);
        table.function("json_object_agg", ANY, ANY).aggregateWithNulls(TextObject::new);
        table.function("jsonb_agg", ANYELEMENT).aggregateWithNulls(TreeArray::new);
        table.function("jsonb_object_agg", ANY, ANY).aggregateWithNulls(TreeObject::new);
    }

    private static String key(@Nullable Object key, FunctionArguments call) {
        if (key == null) {
            throw JsonFunctions.invalidArgument("field name must not be null");
        }
        return JsonConversion.key(key, call.type(0), call.context());
    }

    private record TextArray(FunctionArguments call, JsonTextBuilder out) implements Accumulator {
        TextArray(FunctionArguments call) {
            this(call, new JsonTextBuilder(call.context()));
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            int before = out.length();
            boolean startsLine = arguments[0] instanceof ArrayValue || arguments[0] instanceof RowValue;
            out.append(before == 0 ? "[" : startsLine ? ", \n " : ", ").value(arguments[0], call.type(0));
            call.context().reserve(2L * (out.length() - before));
        }

        @Override
        public @Nullable Object result() {
            return out.length() == 0 ? null : out + "]";
        }
    }

    private record TextObject(FunctionArguments call, JsonTextBuilder out) implements Accumulator {
        TextObject(FunctionArguments call) {
            this(call, new JsonTextBuilder(call.context()));
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            int before = out.length();
            out.append(before == 0 ? "{ " : ", ")
                    .string(key(arguments[0], call))
                    .append(" : ");
            out.value(arguments[1], call.type(1));
            call.context().reserve(2L * (out.length() - before));
        }

        @Override
        public @Nullable Object result() {
            return out.length() == 0 ? null : out + " }";
        }
    }

    private record TreeArray(FunctionArguments call, List<JsonbValue> elements) implements Accumulator {
        TreeArray(FunctionArguments call) {
            this(call, new ArrayList<>());
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            JsonbValue value = JsonConversion.toJsonb(arguments[0], call.type(0), call.context());
            call.context().reserve(8 + value.heapBytes());
            elements.add(value);
        }

        @Override
        public @Nullable Object result() {
            return elements.isEmpty() ? null : new JsonbArray(elements);
        }
    }

    private record TreeObject(FunctionArguments call, List<Member<JsonbValue>> members) implements Accumulator {
        TreeObject(FunctionArguments call) {
            this(call, new ArrayList<>());
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            String key = key(arguments[0], call);
            JsonbValue value = JsonConversion.toJsonb(arguments[1], call.type(1), call.context());
            call.context().reserve(72L + key.length() + value.heapBytes());
            members.add(new Member<>(key, value));
        }

        @Override
        public @Nullable Object result() {
            return members.isEmpty() ? null : new JsonbObject(members);
        }
    }
}
