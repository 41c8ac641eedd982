package io.headgate.sql.value.json;

import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbBoolean;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import io.headgate.sql.value.text.CodePoints;
import io.headgate.sql.value.text.Utf8Text;
import java.math.BigDecimal;
import java.util.List;

/** The B-tree order of {@code jsonb}: by kind, containers then by size, and then by their content. */
public final class JsonbOrder {
    private JsonbOrder() {}

    /** Compares whole values, among which PostgreSQL sorts the empty array before all scalars. */
    static int compareDocuments(JsonbValue left, JsonbValue right) {
        int order = Boolean.compare(isEmptyArray(right), isEmptyArray(left));
        return order != 0 ? order : compare(left, right);
    }

    public static int compare(JsonbValue left, JsonbValue right) {
        if (left.kind() != right.kind()) {
            return left.kind().compareTo(right.kind());
        }
        return switch (left) {
            case JsonbNull _ -> 0;
            case JsonbBoolean(boolean value) -> Boolean.compare(value, ((JsonbBoolean) right).value());
            case JsonbNumber(BigDecimal value) -> value.compareTo(((JsonbNumber) right).value());
            case JsonbString(String value) -> CodePoints.compare(value, ((JsonbString) right).value());
            case JsonbValue.JsonbDateTime _ -> throw new IllegalArgumentException("not part of a document: " + left);
            case JsonbArray array -> compareElements(array.elements(), right.elements());
            case JsonbObject object -> compareMembers(object.members(), right.members());
        };
    }

    /** Compares in the order in which an object keeps its keys. */
    static int compareKeys(String left, String right) {
        int order = Integer.compare(Utf8Text.length(left), Utf8Text.length(right));
        return order != 0 ? order : CodePoints.compare(left, right);
    }

    private static boolean isEmptyArray(JsonbValue value) {
        return value instanceof JsonbArray && value.elements().isEmpty();
    }

    private static int compareElements(List<JsonbValue> left, List<JsonbValue> right) {
        int order = Integer.compare(left.size(), right.size());
        for (int i = 0; order == 0 && i < left.size(); i++) {
            order = compare(left.get(i), right.get(i));
        }
        return order;
    }

    private static int compareMembers(List<Member<JsonbValue>> left, List<Member<JsonbValue>> right) {
        int order = Integer.compare(left.size(), right.size());
        for (int i = 0; order == 0 && i < left.size(); i++) {
            order = CodePoints.compare(left.get(i).key(), right.get(i).key());
            if (order == 0) {
                order = compare(left.get(i).value(), right.get(i).value());
            }
        }
        return order;
    }
}
