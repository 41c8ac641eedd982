package io.headgate.tracing.settings;

import io.headgate.configuration.tracing.TracingConfig;
import io.headgate.proxy.message.CidrSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tracing of one node: its configuration, completed from its environment. A key wins over its variable.
 *
 * @param collector null if the environment disables tracing or has an invalid endpoint
 * @param error the reason if it has an invalid endpoint; otherwise null
 * @param sample {@code 0..1}
 * @param knownMethods the methods that spans report by name
 * @param warnings the variables that are ignored, in sentences without secrets
 */
public record TracingSettings(
        @Nullable CollectorSettings collector,
        @Nullable String error,
        BatchSettings batches,
        Map<String, String> resource,
        double sample,
        Set<String> knownMethods,
        List<String> warnings) {
    private static final String SERVICE_NAME = "service.name";
    private static final String SAMPLER = "OTEL_TRACES_SAMPLER";
    private static final String SAMPLER_ARGUMENT = "OTEL_TRACES_SAMPLER_ARG";
    private static final Set<String> STANDARD_METHODS =
            Set.of("CONNECT", "DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST", "PUT", "QUERY", "TRACE");

    /**
     * Evaluates the variables. Reads no file, and never fails.
     *
     * @param detected the attributes of the resource that the configuration and the environment may replace
     */
    public static TracingSettings of(
            TracingConfig config, Map<String, String> environment, Map<String, String> detected) {
        var variables = new OtelVariables(environment);
        BatchSettings batches = BatchSettings.of(variables);
        Map<String, String> resource = resource(config, variables, detected);
        double sample = config.sample() != null ? config.sample() : sample(config, variables);
        List<String> methods = variables.list("OTEL_INSTRUMENTATION_HTTP_KNOWN_METHODS");
        reviewPropagators(variables);
        boolean isEnabled = isEnabled(variables);
        CollectorSettings collector = isEnabled ? CollectorSettings.of(config.collector(), variables) : null;
        return new TracingSettings(
                collector,
                isEnabled && collector == null ? variables.warnings().getLast() : null,
                batches,
                resource,
                sample,
                methods.isEmpty() ? STANDARD_METHODS : Set.copyOf(methods),
                List.copyOf(variables.warnings()));
    }

    private static boolean isEnabled(OtelVariables variables) {
        if (variables.flag("OTEL_SDK_DISABLED")) {
            variables.warn("no request is traced, because OTEL_SDK_DISABLED is true");
            return false;
        }
        List<String> exporters = variables.list("OTEL_TRACES_EXPORTER");
        if (exporters.size() == 1 && exporters.getFirst().equalsIgnoreCase("none")) {
            variables.warn("no request is traced, because OTEL_TRACES_EXPORTER is none");
            return false;
        }
        if (!exporters.stream().allMatch("otlp"::equalsIgnoreCase)) {
            variables.ignore("OTEL_TRACES_EXPORTER", "otlp or none");
        }
        return true;
    }

    /** The header {@code baggage} is forwarded like any other. */
    private static void reviewPropagators(OtelVariables variables) {
        List<String> names = variables.list("OTEL_PROPAGATORS");
        if (!names.isEmpty()
                && (names.stream().noneMatch("tracecontext"::equalsIgnoreCase)
                        || !names.stream().allMatch(name -> name.matches("(?i)tracecontext|baggage")))) {
            variables.ignore("OTEL_PROPAGATORS", "tracecontext, with or without baggage");
        }
    }

    private static Map<String, String> resource(
            TracingConfig config, OtelVariables variables, Map<String, String> detected) {
        Map<String, String> resource = new TreeMap<>(detected);
        resource.putAll(variables.pairs("OTEL_RESOURCE_ATTRIBUTES"));
        String name = variables.text("OTEL_SERVICE_NAME");
        if (name != null) {
            resource.put(SERVICE_NAME, name);
        }
        resource.putAll(config.resource());
        if (config.serviceName() != null) {
            resource.put(SERVICE_NAME, config.serviceName());
        }
        resource.putIfAbsent(SERVICE_NAME, "headgate");
        return Collections.unmodifiableMap(resource);
    }

    /** Returns the sampler's rate. Only {@code trusted-clients} decides whose sampled flag is followed. */
    private static double sample(TracingConfig config, OtelVariables variables) {
        String sampler = variables.word(
                SAMPLER,
                "always_on",
                "always_off",
                "traceidratio",
                "parentbased_always_on",
                "parentbased_always_off",
                "parentbased_traceidratio");
        if (sampler == null) {
            return 1;
        }
        boolean trustsClients = !config.trustedClients().equals(CidrSet.NONE);
        if (sampler.startsWith("parentbased_") && !trustsClients) {
            variables.warn(SAMPLER + " is parent-based, but no client's sampled flag is followed. List the clients in"
                    + " tracing.trusted-clients.");
        } else if (!sampler.startsWith("parentbased_") && trustsClients) {
            variables.warn(
                    SAMPLER + " is not parent-based, but the sampled flag of tracing.trusted-clients is followed");
        }
        if (sampler.endsWith("traceidratio")) {
            return ratio(variables);
        }
        return sampler.endsWith("always_on") ? 1 : 0;
    }

    private static double ratio(OtelVariables variables) {
        String text = variables.text(SAMPLER_ARGUMENT);
        if (text == null) {
            return 1;
        }
        if (text.matches("[0-9]*\\.?[0-9]+([eE]-?[0-9]+)?") && Double.parseDouble(text) <= 1) {
            return Double.parseDouble(text);
        }
        variables.ignore(SAMPLER_ARGUMENT, "a number, 0..1");
        return 1;
    }
}
