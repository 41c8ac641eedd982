package io.headgate.sql.value.json;

import io.headgate.sql.value.datetime.IsoDateTimes;
import io.headgate.sql.value.datetime.TypedDateTime;
import io.headgate.sql.value.json.JsonItem.Member;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value of the type {@code jsonb}. Immutable. Values are equal if PostgreSQL finds them equal: 1.0 equals 1. */
public sealed interface JsonbValue extends JsonItem {

    /** Parses JSON text. Of duplicate keys the last one stays. */
    static JsonbValue parse(String text) {
        return new JsonbParser(text).document();
    }

    /** Returns roughly the bytes of heap, which is also at least a sixth of the length of the text. */
    default long heapBytes() {
        return 16;
    }

    /** Returns the levels of arrays and objects; 0 for a scalar. */
    default int depth() {
        return 0;
    }

    @Override
    default String text() {
        return JsonWriter.compact(this);
    }

    @Override
    default @Nullable String unquoted() {
        return this instanceof JsonbString(String value) ? value : kind() == Kind.NULL ? null : text();
    }

    @Override
    default Object sqlValue() {
        return this;
    }

    @Override
    default List<JsonbValue> elements() {
        return List.of();
    }

    @Override
    default List<Member<JsonbValue>> members() {
        return List.of();
    }

    @Override
    default @Nullable JsonbValue member(String key) {
        return null;
    }

    /** JSON's null, which is not SQL's. */
    record JsonbNull() implements JsonbValue {
        public static final JsonbValue INSTANCE = new JsonbNull();

        @Override
        public Kind kind() {
            return Kind.NULL;
        }
    }

    /** {@code true} or {@code false}. */
    record JsonbBoolean(boolean value) implements JsonbValue {
        @Override
        public Kind kind() {
            return Kind.BOOLEAN;
        }
    }

    /** A string, without escapes. */
    record JsonbString(String value) implements JsonbValue {
        @Override
        public Kind kind() {
            return Kind.STRING;
        }

        @Override
        public long heapBytes() {
            return 56L + value.length();
        }
    }

    /** The result of {@code .datetime()}. It exists only while a {@code jsonpath} runs, and leaves it as a string. */
    record JsonbDateTime(TypedDateTime value) implements JsonbValue {
        @Override
        public Kind kind() {
            return Kind.STRING;
        }

        public JsonbString asString() {
            return new JsonbString(IsoDateTimes.typed(value));
        }
    }

    /** A number in the range of {@code numeric}. */
    record JsonbNumber(BigDecimal value) implements JsonbValue {
        @Override
        public Kind kind() {
            return Kind.NUMBER;
        }

        @Override
        public long heapBytes() {
            return 56L + value.precision() + Math.abs(value.scale());
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof JsonbNumber number && value.compareTo(number.value) == 0;
        }

        @Override
        public int hashCode() {
            return Double.hashCode(value.doubleValue());
        }
    }

    /** An array. */
    final class JsonbArray implements JsonbValue {
        private final List<JsonbValue> elements;
        private final int depth;
        private final int heapBytes;

        public JsonbArray(List<? extends JsonbValue> elements) {
            int deepest = 0;
            long bytes = 48;
            for (JsonbValue element : elements) {
                deepest = Math.max(deepest, element.depth());
                bytes += 4 + element.heapBytes();
            }
            depth = JsonLimits.checkDepth(deepest + 1);
            heapBytes = JsonLimits.checkHeap(bytes);
            this.elements = List.copyOf(elements);
        }

        @Override
        public Kind kind() {
            return Kind.ARRAY;
        }

        @Override
        public List<JsonbValue> elements() {
            return elements;
        }

        @Override
        public int depth() {
            return depth;
        }

        @Override
        public long heapBytes() {
            return heapBytes;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof JsonbArray array && JsonbOrder.compare(this, array) == 0;
        }

        @Override
        public int hashCode() {
            return elements.hashCode();
        }
    }

    /** An object, with unique keys that are ordered by their length in UTF-8, and then by their bytes. */
    final class JsonbObject implements JsonbValue {
        private static final Comparator<Member<JsonbValue>> BY_KEY =
                (left, right) -> JsonbOrder.compareKeys(left.key(), right.key());

        private final List<Member<JsonbValue>> members;
        private final int depth;
        private final int heapBytes;

        /** Takes members in any order. Of duplicate keys the last one stays. */
        public JsonbObject(List<Member<JsonbValue>> unordered) {
            var sorted = new ArrayList<>(unordered);
            sorted.sort(BY_KEY);
            int count = 0;
            int deepest = 0;
            long bytes = 48;
            for (int i = 0; i < sorted.size(); i++) {
                Member<JsonbValue> member = sorted.get(i);
                if (i + 1 == sorted.size()
                        || !member.key().equals(sorted.get(i + 1).key())) {
                    sorted.set(count++, member);
                    deepest = Math.max(deepest, member.value().depth());
                    bytes += 68L + member.key().length() + member.value().heapBytes();
                }
            }
            depth = JsonLimits.checkDepth(deepest + 1);
            heapBytes = JsonLimits.checkHeap(bytes);
            members = List.copyOf(sorted.subList(0, count));
        }

        @Override
        public Kind kind() {
            return Kind.OBJECT;
        }

        @Override
        public List<Member<JsonbValue>> members() {
            return members;
        }

        @Override
        public @Nullable JsonbValue member(String key) {
            int index = Collections.binarySearch(members, new Member<>(key, JsonbNull.INSTANCE), BY_KEY);
            return index < 0 ? null : members.get(index).value();
        }

        /** Returns a copy in which a key has a value, or is absent if the value is null. */
        public JsonbObject with(String key, @Nullable JsonbValue value) {
            var changed = new ArrayList<>(members);
            if (value == null) {
                changed.removeIf(member -> member.key().equals(key));
            } else {
                changed.add(new Member<>(key, value));
            }
            return new JsonbObject(changed);
        }

        @Override
        public int depth() {
            return depth;
        }

        @Override
        public long heapBytes() {
            return heapBytes;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof JsonbObject object && JsonbOrder.compare(this, object) == 0;
        }

        @Override
        public int hashCode() {
            int hash = 0;
            for (Member<JsonbValue> member : members) {
                hash = 31 * (31 * hash + member.key().hashCode())
                        + member.value().hashCode();
            }
            return hash;
        }
    }
}
