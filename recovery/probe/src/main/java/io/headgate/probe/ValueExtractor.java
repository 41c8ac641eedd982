package io.headgate.probe;

/** Specifies where to extract a value from an HTTP response: a header, the body text or a JSON Pointer. */
public sealed interface ValueExtractor {
    /**
     * In a field.
     *
     * @param name of the field, in any case
     * @param after the value begins behind this; empty: at the beginning
     * @param before the value ends before this; empty: at the end
     */
    record Field(String name, String after, String before) implements ValueExtractor {
        /** All that the field says. */
        public Field(String name) {
            this(name, "", "");
        }
    }

    /** In the body, behind one text and before the next; as in {@link Field}. */
    record Text(String after, String before) implements ValueExtractor {}

    /** In a body that is JSON, as in {@link ResponseExpectation.Json}. */
    record Json(String pointer) implements ValueExtractor {
        public Json {
            JsonPointers.check(pointer);
        }
    }
}
