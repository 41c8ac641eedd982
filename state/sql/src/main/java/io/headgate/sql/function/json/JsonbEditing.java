package io.headgate.sql.function.json;

import static io.headgate.sql.function.json.JsonFunctions.invalidArgument;
import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.JSONB;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.json.JsonItem.Kind;
import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonWriter;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The functions and operators that return a changed copy of a {@code jsonb} value. */
final class JsonbEditing {
    /** The changes at the end of a path. */
    private enum Action {
        DELETE,
        REPLACE,
        REPLACE_OR_ADD,
        INSERT_BEFORE,
        INSERT_AFTER
    }

    private JsonbEditing() {}

    static void register(FunctionTableBuilder table) {
        DataType path = TEXT.array();
        table.operator("||", JSONB, JSONB).binary(JsonbEditing::concatenate);
        table.operator("-", JSONB, TEXT).binary((JsonbValue target, String key) -> deleteKeys(target, Set.of(key)));
        table.operator("-", JSONB, path)
                .binary((JsonbValue target, ArrayValue keys) -> deleteKeys(target, new HashSet<>(flat(keys))));
        table.operator("-", JSONB, INT4).binary(JsonbEditing::deleteElement);
        table.operator("#-", JSONB, path).general(call -> edit(call, Action.DELETE, JsonbNull.INSTANCE));
        table.function("jsonb_set", JSONB, path, JSONB, BOOL).general(call -> set(call, call.get(2, JsonbValue.class)));
        table.function("jsonb_set_lax", JSONB, path, JSONB, BOOL, TEXT).general(JsonbEditing::setLax);
        table.function("jsonb_insert", JSONB, path, JSONB, BOOL)
                .general(call -> edit(
                        call,
                        call.bool(3) ? Action.INSERT_AFTER : Action.INSERT_BEFORE,
                        call.get(2, JsonbValue.class)));
        table.function("jsonb_strip_nulls", JSONB).unary(JsonbEditing::stripNulls);
        table.function("jsonb_pretty", JSONB).unary(JsonWriter::indented);
    }

    private static JsonbValue concatenate(JsonbValue left, JsonbValue right) {
        if (left instanceof JsonbObject && right instanceof JsonbObject) {
            var members = new ArrayList<>(left.members());
            members.addAll(right.members());
            return new JsonbObject(members);
        }
        var elements = new ArrayList<>(asElements(left));
        elements.addAll(asElements(right));
        return new JsonbArray(elements);
    }

    private static List<JsonbValue> asElements(JsonbValue value) {
        return value instanceof JsonbArray ? value.elements() : List.of(value);
    }

    private static JsonbValue deleteKeys(JsonbValue target, Set<?> keys) {
        return switch (target) {
            case JsonbObject object ->
                new JsonbObject(object.members().stream()
                        .filter(member -> !keys.contains(member.key()))
                        .toList());
            case JsonbArray array ->
                new JsonbArray(array.elements().stream()
                        .filter(element -> !(element instanceof JsonbString(String text) && keys.contains(text)))
                        .toList());
            default -> throw invalidArgument("cannot delete from scalar");
        };
    }

    private static JsonbValue deleteElement(JsonbValue target, Integer index) {
        JsonAccessors.require(target, Kind.ARRAY, "delete by index from");
        return new PathEdit(List.of(index.toString()), Action.DELETE, JsonbNull.INSTANCE).apply(target, 0);
    }

    private static JsonbValue stripNulls(JsonbValue value) {
        if (value instanceof JsonbObject) {
            var members = new ArrayList<Member<JsonbValue>>();
            for (Member<JsonbValue> member : value.members()) {
                if (member.value().kind() != Kind.NULL) {
                    members.add(new Member<>(member.key(), stripNulls(member.value())));
                }
            }
            return new JsonbObject(members);
        }
        if (value instanceof JsonbArray) {
            var elements = new ArrayList<>(value.elements());
            elements.replaceAll(JsonbEditing::stripNulls);
            return new JsonbArray(elements);
        }
        return value;
    }

    private static JsonbValue set(FunctionArguments call, JsonbValue value) {
        return edit(call, call.bool(3) ? Action.REPLACE_OR_ADD : Action.REPLACE, value);
    }

    private static @Nullable Object setLax(FunctionArguments call) {
        if (call.isNull(0) || call.isNull(1) || call.isNull(3)) {
            return null;
        }
        if (!call.isNull(2) && !call.isNull(4)) {
            return set(call, call.get(2, JsonbValue.class));
        }
        return switch (String.valueOf(call.value(4))) {
            case "use_json_null" -> set(call, JsonbNull.INSTANCE);
            case "delete_key" -> edit(call, Action.DELETE, JsonbNull.INSTANCE);
            case "return_target" -> call.value(0);
            case "raise_exception" ->
                throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "JSON value must not be null");
            default ->
                throw invalidArgument("null_value_treatment must be \"delete_key\", \"return_target\", "
                        + "\"use_json_null\", or \"raise_exception\"");
        };
    }

    /** Edits the first argument at the path in the second. */
    private static JsonbValue edit(FunctionArguments call, Action action, JsonbValue value) {
        JsonbValue target = call.get(0, JsonbValue.class);
        List<@Nullable Object> path = flat(call.get(1, ArrayValue.class));
        if (target.kind().isScalar()) {
            throw invalidArgument("cannot " + (action == Action.DELETE ? "delete" : "set") + " path in scalar");
        }
        var edit = new PathEdit(path, action, value);
        boolean isEmpty = target.elements().isEmpty() && target.members().isEmpty();
        return path.isEmpty() || (isEmpty && !edit.mayAdd()) ? target : edit.apply(target, 0);
    }

    private static List<@Nullable Object> flat(ArrayValue array) {
        if (array.dimensions().size() > 1) {
            throw JsonFunctions.wrongDimensions();
        }
        return array.elements();
    }

    /** A change at a path. If a step before the last one is missing, nothing changes. */
    private record PathEdit(List<? extends @Nullable Object> path, Action action, JsonbValue value) {
        boolean mayAdd() {
            return action != Action.DELETE && action != Action.REPLACE;
        }

        JsonbValue apply(JsonbValue target, int level) {
            if (!(path.get(level) instanceof String step)) {
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED, "path element at position " + (level + 1) + " is null");
            }
            return switch (target) {
                case JsonbObject object -> inObject(object, step, level);
                case JsonbArray array -> inArray(array, JsonbSubscripts.requireIndex(step, level), level);
                default -> target;
            };
        }

        private JsonbValue inObject(JsonbObject object, String key, int level) {
            JsonbValue old = object.member(key);
            boolean isLast = level == path.size() - 1;
            if (old == null) {
                return isLast && mayAdd() ? object.with(key, value) : object;
            }
            if (!isLast) {
                return object.with(key, apply(old, level + 1));
            }
            return switch (action) {
                case DELETE -> object.with(key, null);
                case REPLACE, REPLACE_OR_ADD -> object.with(key, value);
                case INSERT_BEFORE, INSERT_AFTER -> throw invalidArgument("cannot replace existing key");
            };
        }

        private JsonbValue inArray(JsonbArray array, int subscript, int level) {
            var elements = new ArrayList<>(array.elements());
            int index = subscript < 0 ? subscript + elements.size() : subscript;
            boolean isLast = level == path.size() - 1;
            if (index < 0 || index >= elements.size()) {
                if (isLast && mayAdd()) {
                    elements.add(index < 0 ? 0 : elements.size(), value);
                }
            } else if (!isLast) {
                elements.set(index, apply(elements.get(index), level + 1));
            } else {
                switch (action) {
                    case DELETE -> elements.remove(index);
                    case REPLACE, REPLACE_OR_ADD -> elements.set(index, value);
                    case INSERT_BEFORE -> elements.add(index, value);
                    case INSERT_AFTER -> elements.add(index + 1, value);
                }
            }
            return new JsonbArray(elements);
        }
    }
}
