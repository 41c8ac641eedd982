package io.headgate.importer.haproxy.otel;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.TraceSampling;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceLine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates the YAML files of HAProxy's OpenTelemetry filters. The first exporter counts. Confined to one import. */
public final class OtelPipeline {
    public static final String ONLY_TRACES =
            "Headgate exports only traces. Scrape its metrics, and collect its access log.";

    private static final Pattern TUNING = Pattern.compile(
            "thread_name|cpu_id|debug|timeout|max_\\w+|background_thread_wait_for|json_bytes_mapping|use_json_name");

    /** A key with its value. The report shows only the path, because values may be secret. */
    private record Setting(String path, String name, SourceLine at, YamlNode node) {
        List<Setting> children() {
            return children(node).toList();
        }

        /** Headers and resources are lists of mappings with one key. */
        private Stream<Setting> children(YamlNode value) {
            return switch (value) {
                case YamlNode.Scalar _ -> Stream.empty();
                case YamlNode.Sequence list -> list.items().stream().flatMap(this::children);
                case YamlNode.Mapping map ->
                    map.members().entrySet().stream()
                            .map(member -> new Setting(
                                    path.isEmpty() ? member.getKey() : path + "." + member.getKey(),
                                    member.getKey(),
                                    new SourceLine(
                                            at.file(), member.getValue().keyAt().line()),
                                    member.getValue().value()));
            };
        }

        Optional<Setting> child(String key) {
            return children(node).filter(child -> child.name.equals(key)).findFirst();
        }

        /** Returns the value, or the items of a list. */
        List<String> texts() {
            return (node instanceof YamlNode.Sequence list ? list.items() : List.of(node))
                    .stream()
                            .flatMap(item ->
                                    item instanceof YamlNode.Scalar scalar ? Stream.of(scalar.text()) : Stream.empty())
                            .toList();
        }

        String text() {
            return String.join(",", texts());
        }

        String text(String key, String otherwise) {
            return child(key).map(Setting::text).orElse(otherwise);
        }

        SourceException invalid(String problem) {
            return new SourceException(at, path + ": " + problem);
        }
    }

    private final Ledger ledger;
    private final Path directory;
    private final OutputTracing output;

    /** The exporter and the resource that the output has. */
    private List<String> exported = List.of();

    /** @param directory where relative file names start */
    public OtelPipeline(Ledger ledger, Path directory, OutputTracing output) {
        this.ledger = ledger;
        this.directory = directory;
        this.output = output;
    }

    /** Translates one context of a file's signals, and returns its sampler if Headgate can export its spans. */
    public Optional<TraceSampling> read(Path file, String text, String context, Ledger.Entry source) {
        var problems = new ProblemCollector();
        YamlNode node = YamlReader.read(file.toString(), text, problems);
        if (node == null || problems.refused()) {
            throw new SourceException(
                    source.at(),
                    file + " is not valid YAML"
                            + problems.sorted().stream()
                                    .findFirst()
                                    .map(it -> ", near line " + it.at().line())
                                    .orElse(""));
        }
        var root = new Setting("", "", new SourceLine(file.toString(), 1), node);
        List<Setting> signals = root.child("signals").map(Setting::children).orElse(List.of());
        signals.stream()
                .filter(signal -> !signal.name().equals("traces"))
                .forEach(signal -> entry(signal).unsupported(ONLY_TRACES));
        // Early versions of the file have no contexts.
        Optional<Setting> traces = signals.stream()
                .filter(signal -> signal.name().equals("traces"))
                .findFirst()
                .flatMap(
                        signal -> signal.child("scope_name").isPresent() ? Optional.of(signal) : signal.child(context));
        Optional<Setting> exporter = traces.flatMap(signal -> exporter(referenced(root, signal, "exporters")));
        if (exporter.isEmpty()) {
            return Optional.empty();
        }
        List<Setting> resource = referenced(root, traces.get(), "providers").stream()
                .flatMap(provider -> provider.child("resources").stream())
                .flatMap(list -> list.children().stream())
                .toList();
        List<String> settings = Stream.concat(exporter.get().children().stream(), resource.stream())
                .flatMap(each -> Stream.concat(Stream.of(each), each.children().stream()))
                .map(each -> each.name() + "=" + each.text())
                .toList();
        if (exported.isEmpty()) {
            exported = settings;
            addExporter(exporter.get());
            resource.forEach(each -> output.addResource(each.name(), each.text(), entry(each)));
        } else if (!exported.equals(settings)) {
            source.unsupported("Headgate has one exporter and one resource, so the spans get the first filter's.");
        }
        referenced(root, traces.get(), "processors").forEach(each -> entry(each).unnecessary(OutputTracing.BATCHES));
        return Optional.of(referenced(root, traces.get(), "samplers").stream()
                .findFirst()
                .map(this::sampler)
                .orElse(TraceSampling.ALL));
    }

    private Ledger.Entry entry(Setting setting) {
        return ledger.enter(setting.at(), setting.path());
    }

    private static List<Setting> referenced(Setting root, Setting signal, String section) {
        return signal.child(section).stream()
                .flatMap(names -> names.texts().stream()
                        .map(name -> root.child(section)
                                .flatMap(all -> all.child(name))
                                .orElseThrow(() -> names.invalid(name + " is not defined in " + section))))
                .toList();
    }

    private Optional<Setting> exporter(List<Setting> exporters) {
        Optional<Setting> first = exporters.stream()
                .filter(each -> each.text("type", "").matches("otlp_(grpc|http)"))
                .findFirst();
        exporters.stream()
                .filter(each -> !first.equals(Optional.of(each)))
                .forEach(each ->
                        entry(each).unsupported("Headgate exports to one collector, with OTLP over gRPC or HTTP."));
        return first;
    }

    private void addExporter(Setting exporter) {
        boolean isGrpc = exporter.text("type", "").equals("otlp_grpc");
        String url = exporter.text("endpoint", "");
        boolean isTls = url.startsWith("https://")
                || exporter.text("use_ssl_credentials", "").equals("true");
        output.exporter().put("protocol", isGrpc ? "grpc" : "http/protobuf");
        if (url.isEmpty()) {
            entry(exporter).differs("It names no collector. Set tracing.endpoint, or its variable.");
        }
        for (Setting setting : exporter.children()) {
            Ledger.Entry entry = entry(setting);
            String value = setting.text();
            if (setting.name().equals("http_headers")) {
                entry.translated();
                setting.children()
                        .forEach(header -> output.addHeader(header.name(), header.text(), directory, entry(header)));
            } else if (value.isEmpty() || (setting.name().startsWith("ssl_") && !isTls)) {
                entry.unnecessary("It is empty, or the endpoint has no TLS.");
            } else if (setting.name().equals("ssl_client_key_path")
                    && exporter.text("ssl_client_cert_path", "").isEmpty()) {
                entry.unsupported("The certificate has to be in a file too.");
            } else if (TUNING.matcher(setting.name()).matches()) {
                entry.unnecessary(OutputTracing.BATCHES);
            } else if (setting.name().equals("endpoint") && isGrpc) {
                output.exportByGrpc(value, isTls, entry);
            } else {
                addSetting(setting.name(), value, entry);
            }
        }
    }

    private void addSetting(String name, String value, Ledger.Entry entry) {
        entry.translated();
        switch (name) {
            case "type", "use_ssl_credentials" -> {}
            case "endpoint" -> output.exportByHttp(value, entry);
            case "content_type" -> {
                if (value.equals("json")) {
                    entry.differs("Headgate sends Protobuf, not JSON.");
                }
            }
            case "compression" -> {
                if (value.matches("gzip|none")) {
                    output.exporter().put("compression", value);
                } else {
                    entry.unsupported("Headgate compresses spans only with gzip.");
                }
            }
            case "ssl_credentials_cacert_path", "ssl_ca_cert_path" -> addFile("ca", value);
            case "ssl_client_cert_path" -> addFile("cert", value);
            case "ssl_client_key_path" -> addFile("key", value);
            case "ssl_insecure_skip_verify" -> {
                if (value.equals("true")) {
                    entry.differs("Headgate verifies the collector's certificate. Put its CA into tracing.tls.");
                }
            }
            default ->
                entry.unsupported(
                        name.endsWith("_string")
                                ? "Put the text into a file, and name that in tracing.tls."
                                : "Headgate has no equivalent.");
        }
    }

    private void addFile(String key, String name) {
        output.exporter().map("tls").put(key, name.startsWith("/") ? name : directory + "/" + name);
    }

    private TraceSampling sampler(Setting sampler) {
        entry(sampler).translated();
        boolean followsParent = sampler.text("type", "").equals("parent_based");
        TraceSampling sampling =
                switch (followsParent ? sampler.text("delegate", "always_on") : sampler.text("type", "")) {
                    case "always_on" -> TraceSampling.ALL;
                    case "always_off" -> TraceSampling.NONE;
                    case "trace_id_ratio_based" -> TraceSampling.ofRatio(sampler.text("ratio", "1"), entry(sampler));
                    default ->
                        throw sampler.invalid(
                                "unknown type (expected: always_on, always_off, trace_id_ratio_based or parent_based)");
                };
        sampler.children().stream()
                .filter(each -> (each.name() + " " + each.text())
                        .matches("(remote|local)_(sampled always_off|not_sampled always_on)"))
                .forEach(each -> entry(each).unsupported("Headgate follows the decision of a parent as it is."));
        return followsParent ? sampling.followingParent() : sampling;
    }
}
