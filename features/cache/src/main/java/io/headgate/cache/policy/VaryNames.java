package io.headgate.cache.policy;

import io.headgate.http.HeaderNameAliases;
import io.headgate.proxy.message.ByteSink;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the names of the request headers that select a response. */
final class VaryNames {
    /** Each name costs a pass over the request's headers on every hit. */
    static final int MAX_NAMES = 16;

    /** Headgate writes these itself, so the client's value does not identify the variant. */
    private static final Set<String> GENERATED =
            Set.of("x-forwarded-for", "forwarded", "traceparent", "tracestate", "client-cert", "client-cert-chain");

    /** The cache key includes the scheme and authority that these report. */
    private static final Set<String> IN_KEY = Set.of("x-forwarded-proto", "x-forwarded-host", "x-forwarded-port");

    private VaryNames() {}

    /** Returns the names in lower case and sorted, or null if the cache cannot tell the variants apart. */
    static @Nullable List<String> of(List<String> elements, boolean isEncoded) {
        var names = new TreeSet<String>();
        for (String element : elements) {
            String name = element.toLowerCase(Locale.ROOT);
            if (name.equals("*") || !isToken(name) || isGenerated(name)) {
                return null;
            }
            names.add(name);
        }
        if (isEncoded) {
            // Many endpoints compress without declaring it.
            names.add("accept-encoding");
        }
        return names.size() > MAX_NAMES ? null : List.copyOf(names);
    }

    /** Includes the headers that reach the endpoint only from a trusted proxy, such as {@code X-Real-IP}. */
    private static boolean isGenerated(String name) {
        return GENERATED.contains(name)
                || (!IN_KEY.contains(name)
                        && HeaderNameAliases.isForged(
                                ByteSink.ascii(name), 0, name.length(), /* byTrustedProxy= */ false));
    }

    static boolean isToken(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c <= ' ' || c > '~' || "\"(),/:;<=>?@[\\]{}".indexOf(c) >= 0) {
                return false;
            }
        }
        return true;
    }
}
