package io.headgate.sql.value.json;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A JSON value of either type, {@code json} or {@code jsonb}, for reading. */
public interface JsonItem {
    /** The JSON types, in the order in which {@code jsonb} sorts them. */
    enum Kind {
        NULL,
        STRING,
        NUMBER,
        BOOLEAN,
        ARRAY,
        OBJECT;

        public boolean isScalar() {
            return this != ARRAY && this != OBJECT;
        }

        /** Returns the name as {@code json_typeof} does. */
        public String typeName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A key of an object with its value. */
    record Member<T>(String key, T value) {}

    Kind kind();

    /** Returns the JSON text. */
    String text();

    /** Returns the value as the operator {@code ->>} does: a string without quotes, and null for JSON's null. */
    @Nullable
    String unquoted();

    /** Returns the Java value of the item's SQL type. */
    Object sqlValue();

    /** Returns the elements of an array; empty for other kinds. */
    List<? extends JsonItem> elements();

    /** Returns the members of an object; empty for other kinds. */
    List<? extends Member<? extends JsonItem>> members();

    /** Returns the value of the last member with a key, or null. */
    @Nullable
    JsonItem member(String key);

    /** Returns an element, counted from the end if the index is negative, or null. */
    default @Nullable JsonItem element(int index) {
        List<? extends JsonItem> elements = elements();
        int offset = index < 0 ? index + elements.size() : index;
        return offset >= 0 && offset < elements.size() ? elements.get(offset) : null;
    }
}
