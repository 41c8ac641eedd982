package io.headgate.ratelimit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.proxy.template.Template;
import io.headgate.proxy.template.Variable;
import java.util.stream.Stream;

/** The part of a key that is the value of a map. Immutable. */
final class MappedKey implements LimitKeyExtractor {
    private final Template map;
    /** Whether the map reads a part of the request that may have credentials, which its value could repeat. */
    private final boolean isSecret;

    MappedKey(Template map) {
        this.map = map;
        isSecret = Stream.of(
                        Variable.HEADER,
                        Variable.COOKIE,
                        Variable.CLAIM,
                        Variable.PARAMETER,
                        Variable.QUERY,
                        Variable.QUERY_WITH_MARK,
                        Variable.QUERY_WITH_AMPERSAND,
                        Variable.URI,
                        Variable.ENCODED_URI)
                .anyMatch(map::uses);
    }

    @Override
    public int read(LimitRequest request, int index, LimitKeySink sink) {
        String value = request.valueOf(map);
        if (value == null) {
            // Rejects the request. As a missing value, it could be exempt.
            return LimitKey.MAX_KEYS + 1;
        }
        if (index == 0 && !value.isEmpty()) {
            write(value.getBytes(ISO_8859_1), sink);
        }
        return value.isEmpty() ? 0 : 1;
    }

    void write(byte[] value, LimitKeySink sink) {
        if (isSecret) {
            sink.secret(value, 0, value.length);
        } else {
            sink.text(value, 0, value.length);
        }
    }
}
