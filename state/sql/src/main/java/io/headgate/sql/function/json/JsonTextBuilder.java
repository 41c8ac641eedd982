package io.headgate.sql.function.json;

import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.JSON;
import static io.headgate.sql.type.Types.JSONB;

import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonItem;
import io.headgate.sql.value.json.JsonItem.Kind;
import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonLimits;
import io.headgate.sql.value.json.JsonWriter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the text of a {@code json} value, up to the limit on its length. Confined to one call or group. */
final class JsonTextBuilder {
    private final StringBuilder out = new StringBuilder();
    private final ValueContext context;

    JsonTextBuilder(ValueContext context) {
        this.context = context;
    }

    JsonTextBuilder append(String text) {
        JsonLimits.checkLength((long) out.length() + text.length());
        out.append(text);
        return this;
    }

    JsonTextBuilder string(String text) {
        JsonLimits.checkLength((long) out.length() + text.length());
        JsonWriter.quote(text, out);
        return this;
    }

    /** Appends a SQL value as {@code to_json} converts it. */
    JsonTextBuilder value(@Nullable Object value, DataType type) {
        return value(value, type, ",");
    }

    /** Appends a SQL value, with a separator of choice between the items of the outermost array or row. */
    JsonTextBuilder value(@Nullable Object value, DataType type, String separator) {
        context.checkCancelled();
        return switch (value) {
            case null -> append("null");
            case ArrayValue array when array.size() == 0 -> append("[]");
            case ArrayValue array -> subarray(array.dimensions(), array.elements(), type.element(), separator);
            case RowValue row -> row(row, separator);
            default -> {
                String text = JsonConversion.scalarText(value, type, context);
                boolean isJson =
                        type == BOOL || type.isSame(JSON) || type == JSONB || JsonConversion.isNumber(type, text);
                yield isJson ? append(text) : string(text);
            }
        };
    }

    /** Appends a JSON value without white space, and without the members of objects that are null. */
    JsonTextBuilder withoutNulls(JsonItem item) {
        context.checkCancelled();
        String separator = "";
        switch (item.kind()) {
            case OBJECT -> {
                append("{");
                for (Member<? extends JsonItem> member : item.members()) {
                    if (member.value().kind() != Kind.NULL) {
                        append(separator).string(member.key()).append(":").withoutNulls(member.value());
                        separator = ",";
                    }
                }
                append("}");
            }
            case ARRAY -> {
                append("[");
                for (JsonItem element : item.elements()) {
                    append(separator).withoutNulls(element);
                    separator = ",";
                }
                append("]");
            }
            case STRING -> string(Objects.requireNonNull(item.unquoted()));
            case NULL, NUMBER, BOOLEAN -> append(item.text());
        }
        return this;
    }

    int length() {
        return out.length();
    }

    @Override
    public String toString() {
        return out.toString();
    }

    private JsonTextBuilder row(RowValue row, String separator) {
        append("{");
        for (int i = 0; i < row.size(); i++) {
            DataType.Field field = row.fields().get(i);
            append(i == 0 ? "" : separator).string(field.name()).append(":").value(row.get(i), field.type());
        }
        return append("}");
    }

    private JsonTextBuilder subarray(
            List<ArrayValue.Dimension> shape, List<@Nullable Object> elements, DataType type, String separator) {
        int stride = elements.size() / shape.getFirst().length();
        for (int from = 0; from < elements.size(); from += stride) {
            append(from == 0 ? "[" : separator);
            if (shape.size() == 1) {
                value(elements.get(from), type);
            } else {
                subarray(shape.subList(1, shape.size()), elements.subList(from, from + stride), type, ",");
            }
        }
        return append("]");
    }
}
