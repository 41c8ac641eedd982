package io.headgate.sql.function.json;

import static io.headgate.sql.type.Types.ANYELEMENT;
import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.JSON;
import static io.headgate.sql.type.Types.JSONB;
import static io.headgate.sql.type.Types.RECORD;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.ArrayValue.Dimension;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.DataType.Field;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonItem;
import io.headgate.sql.value.json.JsonItem.Kind;
import io.headgate.sql.value.json.JsonLimits;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts JSON objects to rows, matching keys with the names of fields. One instance serves one call. */
final class JsonRecords {
    private final ValueContext context;
    private final List<Field> resultFields;

    /** The row that supplies the fields for which an object has no key. */
    private final @Nullable RowValue base;

    private final @Nullable Object json;

    /** The heap of the values so far, which padding or an exponent can make far larger than their JSON text. */
    private long heapBytes;

    private JsonRecords(FunctionArguments call) {
        boolean hasBase = call.size() > 1;
        if (hasBase && !call.type(0).isRow()) {
            throw new SqlException(SqlState.DATATYPE_MISMATCH, "the first argument must be a row type");
        }
        context = call.context();
        base = hasBase ? (RowValue) call.value(0) : null;
        json = call.value(hasBase ? 1 : 0);
        resultFields = resultFields(call.types().result(), base);
    }

    static void register(FunctionTableBuilder table) {
        FunctionBody.General one = call -> new JsonRecords(call).one();
        FunctionBody.SetReturning many = call -> new JsonRecords(call).many();
        table.function("json_populate_record", ANYELEMENT, JSON, BOOL).general(one);
        table.function("jsonb_populate_record", ANYELEMENT, JSONB).general(one);
        table.function("json_to_record", JSON).general(one);
        table.function("jsonb_to_record", JSONB).general(one);
        table.function("json_populate_recordset", ANYELEMENT, JSON, BOOL).setReturning(many);
        table.function("jsonb_populate_recordset", ANYELEMENT, JSONB).setReturning(many);
        table.function("json_to_recordset", JSON).setReturning(many);
        table.function("jsonb_to_recordset", JSONB).setReturning(many);
    }

    private static List<Field> resultFields(DataType result, @Nullable RowValue base) {
        List<Field> declared = result.fields();
        if (base == null) {
            if (declared.isEmpty() && result.isSame(RECORD)) {
                throw SqlException.unsupported("a result of type record without a column definition list");
            }
            return declared;
        }
        if (!declared.isEmpty() && !typeOids(declared).equals(typeOids(base.fields()))) {
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH, "function return row and query-specified return row do not match");
        }
        return result.isSame(RECORD) ? base.fields() : declared;
    }

    private static List<Integer> typeOids(List<Field> fields) {
        return fields.stream().map(field -> field.type().oid()).toList();
    }

    private @Nullable RowValue one() {
        return json == null ? base : row(JsonFunctions.item(json), resultFields, base);
    }

    private Iterator<RowValue> many() {
        if (json == null) {
            return Collections.emptyIterator();
        }
        return JsonAccessors.require(JsonFunctions.item(json), Kind.ARRAY, "populate rows from").elements().stream()
                .map(object -> row(object, resultFields, base))
                .toList()
                .iterator();
    }

    private RowValue row(JsonItem object, List<Field> fields, @Nullable RowValue defaults) {
        var byKey = new HashMap<String, JsonItem>();
        for (var member : JsonAccessors.require(object, Kind.OBJECT, "populate a row from")
                .members()) {
            byKey.put(member.key(), member.value());
        }
        @Nullable Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            Field field = fields.get(i);
            JsonItem item = byKey.get(field.name());
            Object old = defaults == null ? null : defaults.get(i);
            values[i] = item == null ? old : convert(item, field.type(), field.modifier(), old);
        }
        return new RowValue(fields, values);
    }

    private @Nullable Object convert(JsonItem item, DataType type, int modifier, @Nullable Object old) {
        context.checkCancelled();
        Kind kind = item.kind();
        if (kind == Kind.NULL) {
            return null;
        }
        if (type.isArray() && kind != Kind.STRING) {
            return array(item, type.element(), modifier);
        }
        if (type.isRow() && kind != Kind.STRING) {
            RowValue defaults = (RowValue) old;
            return row(item, defaults == null ? type.fields() : defaults.fields(), defaults);
        }
        String text = Objects.requireNonNull(item.unquoted());
        if (kind == Kind.STRING && (type.isSame(JSON) || type == JSONB)) {
            text = new JsonbString(text).text();
        }
        Object value = type.codec().parse(text, modifier, context);
        heapBytes = JsonLimits.checkHeap(heapBytes + type.codec().heapBytes(value));
        return value;
    }

    /** The first element that is not an array decides how many dimensions there are. */
    private ArrayValue array(JsonItem array, DataType elementType, int modifier) {
        var shape = new ArrayList<Dimension>();
        List<JsonItem> level = List.of(array);
        do {
            int length = level.getFirst().elements().size();
            var inner = new ArrayList<JsonItem>();
            for (JsonItem item : level) {
                if (item.kind() != Kind.ARRAY) {
                    throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "expected JSON array");
                }
                List<? extends JsonItem> elements = item.elements();
                if (elements.size() != length) {
                    throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "malformed JSON array")
                            .withDetail("The sub-arrays differ in length.");
                }
                inner.addAll(elements);
                ArrayValue.checkSize(inner.size());
            }
            shape.add(new Dimension(1, length));
            ArrayValue.checkRank(shape.size());
            level = inner;
        } while (!level.isEmpty() && level.getFirst().kind() == Kind.ARRAY);
        return ArrayValue.of(shape, level.toArray()).map(item -> convert((JsonItem) item, elementType, modifier, null));
    }
}
