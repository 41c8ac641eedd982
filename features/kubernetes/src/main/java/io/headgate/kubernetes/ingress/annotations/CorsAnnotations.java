package io.headgate.kubernetes.ingress.annotations;

import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.CORS_ALLOW_CREDENTIALS;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.CORS_ALLOW_HEADERS;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.CORS_ALLOW_METHODS;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.CORS_ALLOW_ORIGIN;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.CORS_EXPOSE_HEADERS;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.CORS_MAX_AGE;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.ENABLE_CORS;

import io.headgate.configuration.filter.cors.CorsPolicy;
import io.headgate.configuration.filter.cors.OriginPattern;
import io.headgate.kubernetes.values.ObjectValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the annotations for cross-origin resource sharing. Stateless. */
final class CorsAnnotations {
    private static final List<String> ANY = List.of("*");
    private static final List<String> DEFAULT_METHODS = List.of("GET", "PUT", "POST", "DELETE", "PATCH", "OPTIONS");
    private static final List<String> DEFAULT_HEADERS = List.of(
            "dnt",
            "keep-alive",
            "user-agent",
            "x-requested-with",
            "if-modified-since",
            "cache-control",
            "content-type",
            "range",
            "authorization");
    private static final int DEFAULT_MAX_AGE_SECONDS = 1_728_000;
    private static final Pattern ORIGIN = Pattern.compile("[^*?]+://(?:\\*\\.)?[^*?]+");

    private CorsAnnotations() {}

    /** Returns null if CORS is off. */
    static @Nullable CorsPolicy read(AnnotationReader reader) {
        if (!reader.flag(ENABLE_CORS)) {
            return null;
        }
        // An invalid list that the operator ignores must not become the default, which allows every origin.
        List<String> origins = reader.read(
                CORS_ALLOW_ORIGIN, reader.has(CORS_ALLOW_ORIGIN) ? List.of() : ANY, value -> origins(reader, value));
        return new CorsPolicy(
                        origins,
                        reader.read(CORS_ALLOW_METHODS, DEFAULT_METHODS, value -> tokens(value, String::toUpperCase)),
                        reader.read(CORS_ALLOW_HEADERS, DEFAULT_HEADERS, value -> tokens(value, String::toLowerCase)),
                        reader.read(CORS_EXPOSE_HEADERS, List.of(), value -> tokens(value, String::toLowerCase)),
                        // ingress-nginx sends both, and browsers then reject every request with credentials.
                        reader.read(CORS_ALLOW_CREDENTIALS, true, AnnotationValue::flag) && !origins.equals(ANY),
                        Duration.ofSeconds(reader.read(
                                CORS_MAX_AGE, DEFAULT_MAX_AGE_SECONDS, value -> value.integer(0, Integer.MAX_VALUE))))
                .withLenientPreflights();
    }

    /** Skips malformed origins, as ingress-nginx does. That only narrows the policy. */
    private static List<String> origins(AnnotationReader reader, AnnotationValue value) {
        List<String> written = value.list(AnnotationValue::text);
        if (written.containsAll(ANY)) {
            return ANY;
        }
        List<String> origins = new ArrayList<>();
        for (String text : written) {
            // The wildcard of ingress-nginx stands for exactly one label.
            String origin = ORIGIN.matcher(text).matches() ? OriginPattern.normalize(text.replace('*', '?')) : null;
            if (origin == null) {
                reader.warn(
                        CORS_ALLOW_ORIGIN, ObjectValues.shown(text) + " is skipped (expected: SCHEME://HOST[:PORT])");
            } else {
                origins.add(origin);
            }
        }
        return Collections.unmodifiableList(origins);
    }

    private static List<String> tokens(AnnotationValue value, BiFunction<String, Locale, String> changeCase) {
        List<String> tokens =
                value.looseList(item -> changeCase.apply(ObjectValues.token(item.name(), item.text()), Locale.ROOT));
        return tokens.containsAll(ANY) ? ANY : tokens;
    }
}
