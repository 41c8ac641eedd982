package io.headgate.fleet.sealed;

import io.headgate.base.Json;
import org.jspecify.annotations.Nullable;

/** Parses stored values that may be damaged. */
final class StoredJson {
    private StoredJson() {}

    /** Returns null for a damaged value. The parser's message is discarded, because it may quote a private key. */
    static <T> @Nullable T parse(byte[] json, Class<T> type) {
        try {
            return Json.read(json, type);
        } catch (RuntimeException _) {
            return null;
        }
    }
}
