package io.headgate.importer.nginx.module;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.ValueTemplate;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** One of nginx's two OpenTelemetry modules, in one http block. Confined to one import. */
public interface TracingModule {
    /** The values of nginx's variables for the requests of one route. */
    interface Values {
        /** Returns a text with the values of {@code $server_name} and of the variables of {@code set}. */
        ValueTemplate withConstants(String text);

        /**
         * Returns a text with the values that maps have on this route, and {@code $NAME} for any other variable.
         * Reports the directive and returns nothing if routes cannot tell those values apart.
         */
        Optional<String> resolved(NginxDirective directive, String text);

        /** Returns whether the request's target matches in any case, or nothing if the directive is reported. */
        Optional<Boolean> targetMatches(NginxDirective directive, String regex);
    }

    /** Returns the module that a configuration uses. Without one, the result traces no route. */
    static TracingModule of(NginxDirective main, NginxScope top, Path prefix, OutputTracing output) {
        boolean isOfficial = top.block().descendants().anyMatch(it -> it.name().startsWith("otel_") && !it.isInert());
        List<NginxDirective> contrib = main.descendants()
                .filter(it -> it.name().startsWith("opentelemetry")
                        || (it.name().equals("load_module") && it.arg(0).endsWith("otel_ngx_module.so")))
                .toList();
        if (!isOfficial && !contrib.isEmpty()) {
            return new ContribTracing(main, top, contrib.getFirst(), prefix, output);
        }
        contrib.forEach(it -> it.entry().unsupported("The source has two tracing modules. Only otel_* is translated."));
        return new OfficialTracing(top, prefix, output);
    }

    /** Returns the value of {@code tracing} for the requests of a block, if they are traced. */
    Optional<OutputMap> route(NginxScope scope, Values values);
}
