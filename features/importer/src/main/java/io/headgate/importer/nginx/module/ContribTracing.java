package io.headgate.importer.nginx.module;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.TraceSampling;
import io.headgate.importer.source.Ledger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Translates the {@code opentelemetry*} directives of the module in opentelemetry-cpp-contrib, which traces every
 * request once it is loaded. Its current releases export over HTTP. Earlier ones use gRPC, and take their settings from
 * the file of {@code opentelemetry_config}. Confined to one import.
 */
final class ContribTracing implements TracingModule {
    private static final String SERVICE = "unknown:nginx";
    private static final String PROPAGATE = "opentelemetry_propagate";

    private record Sampler(TraceSampling sampling, Ledger.Entry source) {}

    private final NginxDirective main;
    private final NginxScope top;
    private final Ledger.Entry module;
    private final Path prefix;
    private final OutputTracing output;

    /** Null until a route is traced. */
    private @Nullable Sampler sampler;

    /** @param first the first directive that shows the module, which gets the findings about its defaults */
    ContribTracing(NginxDirective main, NginxScope top, NginxDirective first, Path prefix, OutputTracing output) {
        this.main = main;
        this.top = top;
        this.prefix = prefix;
        this.output = output;
        module = first.entry();
    }

    @Override
    public Optional<OutputMap> route(NginxScope scope, Values values) {
        if (scope.value("opentelemetry", "on").equalsIgnoreCase("off")
                || scope.use("opentelemetry_ignore_paths")
                        .flatMap(ignored -> values.targetMatches(ignored, ignored.arg(0)))
                        .orElse(false)) {
            return Optional.empty();
        }
        if (sampler == null) {
            sampler = addExporter();
        }
        boolean continues =
                !scope.value("opentelemetry_trust_incoming_spans", "on").equalsIgnoreCase("off");
        OutputMap route = output.route(sampler.sampling(), continues, sampler.source());
        reportPropagation(scope);
        scope.find("opentelemetry_operation_name")
                .ifPresent(name -> OutputTracing.nameSpans(route, values.withConstants(name.arg(0)), name.entry()));
        // Unlike most of nginx's lists, the attributes of a block are added to those around it.
        for (NginxScope block : scope.chain().reversed()) {
            block.own("opentelemetry_attribute").forEach(attribute -> addAttribute(route, attribute, values));
        }
        if (scope.isOn("opentelemetry_capture_headers")) {
            scope.find("opentelemetry_capture_headers")
                    .orElseThrow()
                    .entry()
                    .unsupported("Spans have no headers. Log them beside the variable trace-id.");
        }
        return Optional.of(route);
    }

    private static void addAttribute(OutputMap route, NginxDirective attribute, Values values) {
        if (attribute.arg(0).contains("$")) {
            attribute.entry().unsupported("The name of an attribute cannot have variables.");
            return;
        }
        OutputTracing.addAttribute(route, attribute.arg(0), values.withConstants(attribute.arg(1)), attribute.entry());
    }

    private void reportPropagation(NginxScope scope) {
        Optional<NginxDirective> propagate = scope.use(PROPAGATE);
        propagate
                .filter(it -> !it.args().isEmpty() && !it.arg(0).equals("w3c"))
                .ifPresent(it -> it.entry()
                        .unsupported("Headgate reads and sends only traceparent. B3 headers pass unchanged."));
        for (String protocol : List.of("proxy", "fastcgi", "grpc", "uwsgi")) {
            String headers = protocol + (protocol.matches("proxy|grpc") ? "_set_header" : "_param");
            boolean propagates = protocol.matches("proxy|fastcgi")
                    && scope.declaring(headers, PROPAGATE)
                            .filter(it -> !it.own(PROPAGATE).isEmpty())
                            .isPresent();
            if (!propagates && scope.find(protocol + "_pass").isPresent()) {
                propagate.map(NginxDirective::entry).orElse(module).differs(OutputTracing.PROPAGATES);
            }
        }
    }

    private Sampler addExporter() {
        module.differs(OutputTracing.OWN_SPANS);
        List<NginxDirective> environment = main.children("env").stream()
                .filter(env -> env.arg(0).startsWith("OTEL_"))
                .toList();
        environment.forEach(
                env -> env.entry().differs("Give Headgate this variable too. A key of tracing wins over it."));
        if (environment.stream().noneMatch(env -> env.arg(0).startsWith("OTEL_SERVICE_NAME"))) {
            output.exporter().put("service-name", SERVICE);
        }
        Optional<NginxDirective> config = top.use("opentelemetry_config");
        return config.isPresent() ? fromFile(config.get()) : fromDirectives();
    }

    private Sampler fromDirectives() {
        top.find("opentelemetry_otlp_traces_endpoint")
                .ifPresentOrElse(
                        it -> output.exportByHttp(it.arg(0), it.entry()),
                        () -> module.differs("The source names no collector. Set tracing.endpoint, or its variable."));
        top.find("opentelemetry_service_name")
                .ifPresent(it -> output.addResource("service.name", it.arg(0), it.entry()));
        top.block().children().stream()
                .filter(it -> it.name().matches("opentelemetry_(span_processor|bsp_.*)"))
                .forEach(it -> it.entry().unnecessary(OutputTracing.BATCHES));
        Optional<NginxDirective> directive = top.find("opentelemetry_traces_sampler");
        Ledger.Entry source = directive.map(NginxDirective::entry).orElse(module);
        String name = directive.map(it -> it.arg(0)).orElse("parentbased_always_on");
        TraceSampling sampling = switch (name.replaceFirst("^parentbased_", "")) {
            case "always_on" -> TraceSampling.ALL;
            case "always_off" -> TraceSampling.NONE;
            case "traceidratio" ->
                top.use("opentelemetry_traces_sampler_ratio")
                        .map(it -> TraceSampling.ofRatio(it.arg(0), it.entry()))
                        .orElse(TraceSampling.ALL);
            default -> {
                source.differs("The sampler is unknown, so as in nginx it is parentbased_always_on.");
                yield TraceSampling.ALL.followingParent();
            }
        };
        return new Sampler(name.startsWith("parentbased_") ? sampling.followingParent() : sampling, source);
    }

    private Sampler fromFile(NginxDirective config) {
        output.exporter().put("protocol", "grpc");
        if (config.children().isEmpty()) {
            config.entry().unsupported("The file is empty or not on this machine. Copy it here and import again.");
            return new Sampler(TraceSampling.NONE, config.entry());
        }
        var file = new NginxScope(config, null);
        boolean isTls = file.value("exporters.otlp.use_ssl", "false").equals("true");
        String port = file.value("exporters.otlp.port", "4317");
        file.find("exporters.otlp.host")
                .ifPresentOrElse(
                        host -> output.exportByGrpc(host.arg(0) + ":" + port, isTls, host.entry()),
                        () -> config.entry()
                                .differs("The file names no collector. Set tracing.endpoint, or its variable."));
        file.use("exporters.otlp.ssl_cert_path")
                .map(it -> it.arg(0))
                .filter(ca -> isTls && !ca.isEmpty())
                .ifPresent(ca -> output.exporter().map("tls").put("ca", ca.startsWith("/") ? ca : prefix + "/" + ca));
        file.use("exporter");
        file.find("service.name").ifPresent(it -> output.addResource(it.name(), it.arg(0), it.entry()));
        Optional<NginxDirective> ratio = file.use("sampler.ratio");
        TraceSampling sampling = switch (file.value("sampler.name", "AlwaysOn")) {
            case "AlwaysOn" -> TraceSampling.ALL;
            case "AlwaysOff" -> TraceSampling.NONE;
            case "TraceIdRatioBased" ->
                ratio.map(it -> TraceSampling.ofRatio(it.arg(0), it.entry())).orElse(TraceSampling.NONE);
            default ->
                throw file.own("sampler.name")
                        .getLast()
                        .invalid("unknown (expected: AlwaysOn, AlwaysOff or TraceIdRatioBased)");
        };
        boolean followsParent = file.value("sampler.parent_based", "false").equals("true");
        config.children().stream()
                .filter(it -> !it.entry().hasVerdict())
                .forEach(it -> it.entry()
                        .unnecessary(
                                it.name().startsWith("processor")
                                        ? OutputTracing.BATCHES
                                        : "The module ignores it too."));
        return new Sampler(followsParent ? sampling.followingParent() : sampling, config.entry());
    }
}
