package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.TraceSampling;
import io.headgate.importer.output.ValueTemplate;
import java.util.regex.Pattern;

/** Translates {@code tracing}. Like Headgate, Caddy takes the exporter and the sampler from its environment. */
final class TracingDirective {
    /** Matches the placeholders that later directives may change, since Caddy evaluates attributes last. */
    private static final Pattern CHANGEABLE = Pattern.compile("\\{(http\\.)?vars\\.");

    private TracingDirective() {}

    static void apply(CaddyDirective directive, ChainState state, OutputTracing output) {
        if (!directive.args().isEmpty()) {
            throw directive.invalid("it takes no arguments (expected: a block with span or span_attributes)");
        }
        directive.translated();
        if (state.tracing().has(OutputTracing.KEY)) {
            directive.unsupported("Another tracing has run for these requests, and a request has one span.");
            return;
        }
        directive
                .entry()
                .differs("Give Headgate Caddy's OTEL_* variables. Before 2.11 Caddy exported only"
                        + " with gRPC, which needs tracing.protocol: grpc.");
        directive.entry().differs(OutputTracing.OWN_SPANS);
        OutputMap route = output.route(TraceSampling.ALL.followingParent(), /* continues= */ true, directive.entry());
        state.tracing().put(OutputTracing.KEY, route);
        state.request().variables().put("trace_id", "{tracing.trace_id}");
        state.request().variables().put("span_id", "{tracing.span_id}");
        for (CaddyDirective option : directive.children()) {
            switch (option.name()) {
                case "span" -> OutputTracing.nameSpans(route, value(option, state), option.entry());
                case "span_attributes" ->
                    option.children()
                            .forEach(it -> OutputTracing.addAttribute(route, it.name(), value(it, state), it.entry()));
                default -> throw option.invalid("unknown option of tracing (expected: span or span_attributes)");
            }
        }
    }

    /** Returns a value that has a variable unless it is the same for all requests. */
    private static ValueTemplate value(CaddyDirective option, ChainState state) {
        String text = option.arg(0);
        try {
            return CHANGEABLE.matcher(text).find()
                    ? ValueTemplate.variable(text)
                    : ValueTemplate.literal(state.placeholders().literal(text));
        } catch (NoEquivalentException _) {
            return ValueTemplate.variable(text);
        }
    }
}
