package io.headgate.sql.function.json;

import static io.headgate.sql.type.Types.JSON;
import static io.headgate.sql.type.Types.JSONB;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.json.JsonItem;
import io.headgate.sql.value.json.JsonText;

/** Registers the functions, operators and casts on JSON. */
public final class JsonFunctions {
    private JsonFunctions() {}

    public static void register(FunctionTableBuilder table) {
        JsonAccessors.register(table, JSON);
        JsonAccessors.register(table, JSONB);
        JsonConstructors.register(table);
        JsonAggregates.register(table);
        JsonRecords.register(table);
        JsonbEditing.register(table);
        JsonbContainment.register(table);
        JsonPathFunctions.register(table);
    }

    /** Returns a value of either JSON type for reading. */
    static JsonItem item(Object value) {
        return value instanceof String json ? JsonText.decodable(json) : (JsonItem) value;
    }

    static SqlException invalidArgument(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }

    static SqlException wrongDimensions() {
        return new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "wrong number of array subscripts");
    }
}
