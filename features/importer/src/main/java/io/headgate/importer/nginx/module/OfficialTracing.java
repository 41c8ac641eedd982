package io.headgate.importer.nginx.module;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.TraceSampling;
import io.headgate.importer.source.Ledger;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates the {@code otel_*} directives of nginx's own module, nginx-otel. Confined to one import. */
final class OfficialTracing implements TracingModule {
    private static final String PARENT_SAMPLED = "$otel_parent_sampled";

    private final NginxScope top;
    private final Path prefix;
    private final OutputTracing output;
    private boolean hasExporter;

    OfficialTracing(NginxScope top, Path prefix, OutputTracing output) {
        this.top = top;
        this.prefix = prefix;
        this.output = output;
    }

    @Override
    public Optional<OutputMap> route(NginxScope scope, Values values) {
        Optional<NginxDirective> trace = scope.find("otel_trace").filter(it -> !it.isInert());
        Optional<NginxDirective> context = scope.find("otel_trace_context").filter(it -> !it.isInert());
        String mode =
                context.map(it -> it.use().arg(0).toLowerCase(Locale.ROOT)).orElse("ignore");
        if (!mode.matches("ignore|extract|inject|propagate")) {
            throw context.orElseThrow().invalid(mode + " (expected: ignore, extract, inject or propagate)");
        }
        boolean extracts = mode.matches("extract|propagate");
        boolean injects = mode.matches("inject|propagate");
        TraceSampling sampling = trace.map(it -> sampling(it.use(), values)).orElse(TraceSampling.NONE);
        if (!extracts) {
            sampling = new TraceSampling(sampling.percent(), /* followsParent= */ false);
        }
        if (sampling.equals(TraceSampling.NONE) && !injects) {
            return Optional.empty();
        }
        Ledger.Entry source = trace.or(() -> context).orElseThrow().entry();
        if (!injects) {
            context.map(NginxDirective::entry).orElse(source).differs(OutputTracing.PROPAGATES);
        }
        addExporter(source);
        OutputMap route = output.route(sampling, extracts, source);
        if (!sampling.equals(TraceSampling.NONE)) {
            scope.find("otel_span_name")
                    .ifPresent(name -> OutputTracing.nameSpans(route, values.withConstants(name.arg(0)), name.entry()));
            for (NginxDirective attribute : scope.all("otel_span_attr")) {
                OutputTracing.addAttribute(
                        route, attribute.arg(0), values.withConstants(attribute.arg(1)), attribute.entry());
            }
        }
        return Optional.of(route);
    }

    private TraceSampling sampling(NginxDirective trace, Values values) {
        Optional<NginxDirective> byParent =
                definition("map", trace.arg(0)).filter(map -> map.arg(0).equalsIgnoreCase(PARENT_SAMPLED));
        if (byParent.isEmpty()) {
            return sampling(trace, trace.arg(0), values);
        }
        NginxDirective map = byParent.get().use();
        TraceSampling otherwise = sampling(trace, row(map, "0"), values);
        if (map.children().stream().anyMatch(row -> row.name().startsWith("~"))
                || !row(map, "1").matches("on|1")) {
            trace.entry().unsupported("Headgate needs a map that is on for 1. Set tracing.sample by hand.");
            return TraceSampling.NONE;
        }
        if (otherwise.percent().signum() > 0) {
            trace.entry().differs("A request whose parent is not sampled is never sampled.");
        }
        return otherwise.followingParent();
    }

    private static String row(NginxDirective map, String key) {
        return Stream.concat(map.children(key).stream(), map.children("default").stream())
                .findFirst()
                .map(row -> row.arg(0))
                .orElse("");
    }

    private TraceSampling sampling(NginxDirective trace, String text, Values values) {
        String value = text.contains("$") ? values.resolved(trace, text).orElse("off") : text;
        Optional<NginxDirective> split = definition("split_clients", value);
        if (split.isPresent()) {
            return share(split.get().use());
        } else if (value.equals(PARENT_SAMPLED)) {
            return TraceSampling.NONE.followingParent();
        } else if (value.contains("$")) {
            trace.entry().unsupported("Headgate samples by route, at a fixed rate, so these requests are not sampled.");
        }
        return value.matches("on|1") ? TraceSampling.ALL : TraceSampling.NONE;
    }

    private Optional<NginxDirective> definition(String block, String variable) {
        return top.own(block).stream()
                .filter(it -> it.lastArg().equalsIgnoreCase(variable.replaceAll("[{}]", "")))
                .findFirst();
    }

    private static TraceSampling share(NginxDirective split) {
        if (!split.arg(0).matches("(?i).*\\$\\{?(otel_(trace|span)_id|request_id)\\b.*")) {
            split.entry().differs("Headgate samples each trace by itself, and not by " + split.arg(0) + ".");
        }
        BigDecimal rest = TraceSampling.ALL.percent();
        BigDecimal sampled = BigDecimal.ZERO;
        for (NginxDirective row : split.children()) {
            BigDecimal share = row.name().equals("*")
                    ? rest
                    : TraceSampling.ofPercent(row.name().replaceFirst("%$", ""), split.entry())
                            .percent()
                            .min(rest);
            rest = rest.subtract(share);
            sampled = row.arg(0).matches("on|1") ? sampled.add(share) : sampled;
        }
        return new TraceSampling(sampled, /* followsParent= */ false);
    }

    private void addExporter(Ledger.Entry source) {
        if (hasExporter) {
            return;
        }
        hasExporter = true;
        Optional<NginxDirective> exporter = top.find("otel_exporter");
        exporter.map(NginxDirective::entry).orElse(source).differs(OutputTracing.OWN_SPANS);
        if (exporter.isPresent()) {
            exporter.get().children().forEach(this::addSetting);
        } else {
            output.exporter().put("protocol", "grpc");
            source.differs("The source has no otel_exporter. Set tracing.endpoint and tracing.service-name.");
        }
        output.exporter().put("service-name", "unknown_service:nginx");
        top.own("otel_resource_attr").forEach(it -> output.addResource(it.arg(0), it.arg(1), it.entry()));
        top.find("otel_service_name").ifPresent(it -> output.addResource("service.name", it.arg(0), it.entry()));
    }

    private void addSetting(NginxDirective setting) {
        switch (setting.name()) {
            case "endpoint" -> output.exportByGrpc(setting.arg(0), isTls(setting), setting.entry());
            case "header" -> output.addHeader(setting.arg(0), setting.arg(1), prefix, setting.entry());
            case "trusted_certificate" -> {
                if (top.own("otel_exporter").getLast().children("endpoint").stream()
                        .anyMatch(OfficialTracing::isTls)) {
                    String file = setting.use().arg(0);
                    output.exporter().map("tls").put("ca", file.startsWith("/") ? file : prefix + "/" + file);
                } else {
                    setting.entry().unnecessary("The endpoint has no TLS.");
                }
            }
            case "interval", "batch_size", "batch_count" -> setting.entry().unnecessary(OutputTracing.BATCHES);
            default -> setting.entry().unsupported("The importer does not know this setting of the exporter.");
        }
    }

    private static boolean isTls(NginxDirective endpoint) {
        return endpoint.arg(0).toLowerCase(Locale.ROOT).startsWith("https://");
    }
}
