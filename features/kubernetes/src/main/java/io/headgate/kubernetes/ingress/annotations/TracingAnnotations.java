package io.headgate.kubernetes.ingress.annotations;

import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.ENABLE_OPENTELEMETRY;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.OPENTELEMETRY_OPERATION_NAME;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.OPENTELEMETRY_TRUST_INCOMING_SPAN;

import io.headgate.configuration.tracing.RouteTracingConfig;
import io.headgate.configuration.tracing.TracingConfig;
import io.headgate.kubernetes.translation.ClusterTranslator.OperatorTracing;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The OpenTelemetry annotations of an Ingress, or their defaults in the ConfigMap. They can only narrow the operator's
 * tracing: the result never has a sampling rate, and never continues traces that the operator restarts.
 *
 * @param isEnabled null if it is not set, like the others
 */
record TracingAnnotations(
        @Nullable Boolean isEnabled,
        @Nullable Boolean trustsClients,
        @Nullable String spanName) {
    private static final String NOT_ENABLED =
            "has no effect, because the controller's configuration has no tracing key (in the chart: config.tracing).";

    /** The keys of the ConfigMap for the exporter and the sampler, with the operator's keys that replace them. */
    private static final Map<String, String> OPERATOR_KEYS = new TreeMap<>(Map.of(
            "otlp-collector-host", "tracing.endpoint and tracing.protocol: grpc",
            "otlp-collector-port", "tracing.endpoint and tracing.protocol: grpc",
            "otel-service-name", "tracing.service-name",
            "otel-sampler", "tracing.sample",
            "otel-sampler-ratio", "tracing.sample",
            "otel-sampler-parent-based", "tracing.trusted-clients"));

    /** Reads the defaults, and reports the keys that only the operator's configuration can replace. */
    static TracingAnnotations read(ConfigMapReader keys) {
        OPERATOR_KEYS.forEach((key, replacement) -> {
            AnnotationValue value = keys.take(key);
            if (value != null) {
                keys.warn(value.problem("belongs in the controller's configuration, as " + replacement));
            }
        });
        return new TracingAnnotations(
                keys.read(ENABLE_OPENTELEMETRY.shortName(), null, AnnotationValue::flag),
                keys.read(OPENTELEMETRY_TRUST_INCOMING_SPAN.shortName(), null, AnnotationValue::flag),
                keys.read(OPENTELEMETRY_OPERATION_NAME.shortName(), null, TracingAnnotations::spanName));
    }

    /** Returns the settings of an Ingress's routes, or null for the operator's, and reports what has no effect. */
    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    static @Nullable RouteTracingConfig read(AnnotationReader reader, @Nullable OperatorTracing operator) {
        var own = new TracingAnnotations(
                reader.read(ENABLE_OPENTELEMETRY, AnnotationValue::flag),
                reader.read(OPENTELEMETRY_TRUST_INCOMING_SPAN, AnnotationValue::flag),
                reader.read(OPENTELEMETRY_OPERATION_NAME, TracingAnnotations::spanName));
        TracingAnnotations all = own.over(reader.defaults().tracing());
        boolean isTraced = operator != null && Objects.requireNonNullElse(all.isEnabled, !operator.isOptIn());
        own.ineffective(operator, isTraced).forEach(reader::warn);
        if (!isTraced) {
            return operator == null || operator.isOptIn() ? null : RouteTracingConfig.OFF;
        }
        return new RouteTracingConfig(
                /* isEnabled= */ true,
                /* sample= */ null,
                Boolean.FALSE.equals(all.trustsClients) ? TracingConfig.Incoming.RESTART : null,
                all.spanName,
                Map.of());
    }

    private static String spanName(AnnotationValue value) {
        if (!value.text().matches("[ -~&&[^$]]{1,256}")) {
            throw value.expected("up to 256 ASCII characters, without variables");
        }
        return value.text();
    }

    private TracingAnnotations over(TracingAnnotations defaults) {
        return new TracingAnnotations(
                isEnabled == null ? defaults.isEnabled : isEnabled,
                trustsClients == null ? defaults.trustsClients : trustsClients,
                spanName == null ? defaults.spanName : spanName);
    }

    /** Returns the settings that have no effect, each with the reason. */
    Map<NginxAnnotation, String> ineffective(@Nullable OperatorTracing operator, boolean isTraced) {
        Map<NginxAnnotation, String> reasons = new EnumMap<>(NginxAnnotation.class);
        if (operator == null || !isTraced) {
            String reason = operator == null ? NOT_ENABLED : "has no effect without enable-opentelemetry: \"true\".";
            if (Boolean.TRUE.equals(isEnabled)) {
                reasons.put(ENABLE_OPENTELEMETRY, reason);
            }
            if (trustsClients != null) {
                reasons.put(OPENTELEMETRY_TRUST_INCOMING_SPAN, reason);
            }
            if (spanName != null) {
                reasons.put(OPENTELEMETRY_OPERATION_NAME, reason);
            }
        } else if (operator.restarts() && Boolean.TRUE.equals(trustsClients)) {
            reasons.put(
                    OPENTELEMETRY_TRUST_INCOMING_SPAN,
                    "has no effect, because the controller's configuration has tracing.incoming: restart.");
        }
        return reasons;
    }
}
