package io.headgate.probe;

/** Where a value stands in an answer. */
public sealed interface Taking {
    /**
     * In a field.
     *
     * @param name of the field, in any case
     * @param after the value begins behind this; empty: at the beginning
     * @param before the value ends before this; empty: at the end
     */
    record Field(String name, String after, String before) implements Taking {
        /** All that the field says. */
        public Field(String name) {
            this(name, "", "");
        }
    }

    /** In the body, behind one text and before the next; as in {@link Field}. */
    record Text(String after, String before) implements Taking {}

    /** In a body that is JSON, as in {@link Expectation.Json}. */
    record Json(String pointer) implements Taking {
        public Json {
            Pointers.check(pointer);
        }
    }
}
