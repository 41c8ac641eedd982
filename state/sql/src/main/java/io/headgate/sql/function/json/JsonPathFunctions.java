package io.headgate.sql.function.json;

import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.JSONB;
import static io.headgate.sql.type.Types.JSONPATH;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.json.JsonItem.Kind;
import io.headgate.sql.value.json.JsonPath;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbBoolean;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The functions and operators that evaluate a {@code jsonpath}. One instance serves one call. */
final class JsonPathFunctions {
    private final JsonPathEvaluator evaluator;
    private final JsonPath path;

    /** Whether errors of the path are suppressed. The operators always suppress them. */
    private final boolean isSilent;

    private JsonPathFunctions(FunctionArguments call, boolean usesTimeZone) {
        boolean isOperator = call.size() == 2;
        JsonbValue variables = isOperator ? null : call.get(2, JsonbValue.class);
        if (variables != null && variables.kind() != Kind.OBJECT) {
            throw JsonFunctions.invalidArgument("\"vars\" argument is not an object");
        }
        path = call.get(1, JsonPath.class);
        isSilent = isOperator || call.bool(3);
        evaluator = new JsonPathEvaluator(
                call.get(0, JsonbValue.class), variables, path.isStrict(), isSilent, usesTimeZone, call.context());
    }

    static void register(FunctionTableBuilder table) {
        table.operator("@?", JSONB, JSONPATH)
                .general(call -> new JsonPathFunctions(call, /* usesTimeZone= */ false).exists());
        table.operator("@@", JSONB, JSONPATH)
                .general(call -> new JsonPathFunctions(call, /* usesTimeZone= */ false).match());
        for (String suffix : List.of("", "_tz")) {
            boolean usesTimeZone = !suffix.isEmpty();
            Function<String, FunctionTableBuilder.Slot> function =
                    name -> table.function("jsonb_path_" + name + suffix, JSONB, JSONPATH, JSONB, BOOL);
            function.apply("exists").general(call -> new JsonPathFunctions(call, usesTimeZone).exists());
            function.apply("match").general(call -> new JsonPathFunctions(call, usesTimeZone).match());
            function.apply("query")
                    .setReturning(call ->
                            new JsonPathFunctions(call, usesTimeZone).query().iterator());
            function.apply("query_array")
                    .general(call -> new JsonbArray(new JsonPathFunctions(call, usesTimeZone).query()));
            function.apply("query_first")
                    .general(call -> new JsonPathFunctions(call, usesTimeZone)
                            .query().stream().findFirst().orElse(null));
        }
    }

    private @Nullable Boolean exists() {
        try {
            return evaluator.exists(path.root());
        } catch (SqlException e) {
            suppress(e);
            return null;
        }
    }

    private @Nullable Boolean match() {
        List<JsonbValue> items = query();
        if (items.size() == 1 && items.getFirst() instanceof JsonbBoolean(boolean value)) {
            return value;
        }
        if (isSilent || items.equals(List.of(JsonbNull.INSTANCE))) {
            return null;
        }
        throw new SqlException(SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED, "single boolean result is expected");
    }

    /** Returns the items of the path, or those that came before a suppressed error. */
    private List<JsonbValue> query() {
        var items = new ArrayList<JsonbValue>();
        try {
            evaluator.collect(path.root(), items);
        } catch (SqlException e) {
            suppress(e);
        }
        return items;
    }

    private void suppress(SqlException error) {
        if (!isSilent || !JsonPathEvaluator.isPathError(error)) {
            throw error;
        }
    }
}
