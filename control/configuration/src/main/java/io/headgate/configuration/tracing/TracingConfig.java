package io.headgate.configuration.tracing;

import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.proxy.message.CidrSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The top-level key {@code tracing}.
 *
 * @param serviceName null if the file omits it
 * @param resource further attributes of the resource, which is this node
 * @param sample the share of new traces that are recorded, {@code 0..1}; null if the file omits it
 * @param isOptIn whether only the routes that have a {@link RouteTracingConfig} are traced
 * @param trustedClients the clients whose sampled flag is followed
 */
public record TracingConfig(
        SourcePosition source,
        CollectorConfig collector,
        @Nullable String serviceName,
        Map<String, String> resource,
        @Nullable Double sample,
        boolean isOptIn,
        Incoming incoming,
        CidrSet trustedClients) {
    public static final String KEY = "tracing";

    public TracingConfig {
        resource = Collections.unmodifiableMap(new LinkedHashMap<>(resource));
    }

    /** The treatment of a client's {@code traceparent}. */
    public enum Incoming implements ConfigKeyword {
        /** The request's spans join the client's trace. */
        CONTINUE,
        /** Each request starts a new trace. */
        RESTART;

        @Override
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
