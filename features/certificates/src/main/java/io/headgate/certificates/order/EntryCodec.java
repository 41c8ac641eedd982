package io.headgate.certificates.order;

import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.secrets.Secret;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Converts {@link Stored} values to and from JSON objects with a {@code version}. */
final class EntryCodec {
    private static final int VERSION = 1;

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private EntryCodec() {}

    /** The result of reading an entry. */
    sealed interface Decoded {
        record Value(Object value, @Nullable Secret secret) implements Decoded {}

        /** An entry that this node must neither use nor change. */
        record Unreadable(String message, String advice) implements Decoded {}
    }

    static String encode(Object value) {
        ObjectNode json = MAPPER.createObjectNode().put("version", VERSION);
        ObjectNode fields = MAPPER.valueToTree(value);
        return MAPPER.writeValueAsString(json.setAll(fields));
    }

    static Decoded decode(EntryType<?> type, String key, Entry entry) {
        try {
            JsonNode json = MAPPER.readTree(entry.json());
            int version = json.path("version").asInt(0);
            if (version > VERSION) {
                return new Decoded.Unreadable(
                        "the entry " + key + " has version " + version + " (expected: " + VERSION + ")",
                        "A newer release of Headgate wrote it. Upgrade this node.");
            }
            if (version < VERSION || (type.needsSecret() && entry.secret() == null)) {
                return damaged(key);
            }
            return new Decoded.Value(MAPPER.treeToValue(json, type.value()), entry.secret());
        } catch (JacksonException _) {
            return damaged(key);
        }
    }

    private static Decoded damaged(String key) {
        return new Decoded.Unreadable("the entry " + key + " is damaged", "Restore it from a backup, or delete it.");
    }
}
