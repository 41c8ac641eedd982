package io.headgate.probe;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Validates and evaluates JSON Pointers (RFC 6901). Stateless. */
final class JsonPointers {
    static final JsonMapper JSON = new JsonMapper();

    private JsonPointers() {}

    static void check(String pointer) {
        try {
            JsonPointer.compile(pointer);
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException("\"" + pointer + "\" (expected: a JSON Pointer such as /items/0/price)");
        }
    }

    /** The value as text; null if the body is no JSON, or has none there. */
    static @Nullable String find(String pointer, String body) {
        try {
            JsonNode found = JSON.readTree(body).at(pointer);
            return found.isMissingNode() ? null : found.isString() ? found.stringValue() : found.toString();
        } catch (JacksonException _) {
            return null;
        }
    }
}
