package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class OtelFiltersTest {
    private static final String FILTER = "filter opentelemetry id edge config otel.cfg";
    private static final String RESTRICTION = "; http-request deny if { var(txn.blocked) -m found }";

    @TempDir
    private Path directory = Path.of("");

    @BeforeEach
    void writeFiles() throws IOException {
        Files.writeString(directory.resolve("otel.cfg"), """
                [other]
                otel-instrumentation other
                [edge]
                otel-instrumentation main
                    config otel.yml
                    rate-limit 50.0
                    scopes request
                otel-scope request
                    extract -in
                    span edge parent -in root
                        attribute team str(shop)
                        attribute url url
                        inject -
                    set-var-ctx txn.trace edge trace-id
                    set-var txn.blocked str(1) if { src 10.0.0.1 }
                    otel-event on-frontend-http-request
                """);
        Files.writeString(directory.resolve("otel.yml"), """
                exporters:
                  out: { type: otlp_http, endpoint: "https://otel/v1/traces", http_headers: [{ Api-Key: hunter2 }] }
                samplers:
                  some: { type: trace_id_ratio_based, ratio: 0.1 }
                providers:
                  me: { resources: [{ service.name: edge }, { service.version: 1.0 }] }
                signals:
                  traces:
                    default: { scope_name: x, exporters: out, samplers: some, providers: me }
                  metrics: {}
                """);
    }

    @Test
    void bothFilesOfTheFilterAreTranslated() throws IOException {
        var proxy = ImportedProxy.listen(
                directory,
                FILTER + "; http-response set-header X-Trace %[var(txn.trace)]; http-response otel-group edge group");

        assertThat(proxy.output().replace("\"", ""))
                .contains("endpoint: https://otel/v1/traces", "service-name: edge", "sample: 5%", "value-file")
                .contains("span-name: edge", "team: shop", "${trace-id}")
                .doesNotContain("restart", "trusted-clients");
        assertThat(proxy.result().toString()).doesNotContain("hunter2");
        assertThat(proxy.result().isSuccess()).isTrue();
        assertThat(proxy.reported(Verdict.UNSUPPORTED))
                .contains("attribute url url", "signals.metrics")
                .hasSize(4);
    }

    @Test
    void theFilterOfABackendTracesOnlyItsRoutes() throws IOException {
        var proxy = ImportedProxy.listen(
                directory,
                "use_backend api if { path_beg /api }; server a 10.0.0.1:80; backend api; mode http; " + FILTER);

        assertThat(proxy.output())
                .containsPattern("pool: api.*span-name: edge|span-name: edge.*tracing: false")
                .containsPattern("tracing: false|opt-in: true");
    }

    @Test
    void aRestrictionThatTestsAVariableOfTheFilterIsDenied() throws IOException {
        assertThat(ImportedProxy.listen(directory, FILTER + RESTRICTION).reported(Verdict.DENIED))
                .hasSize(1);

        Files.delete(directory.resolve("otel.cfg"));
        assertThat(ImportedProxy.listen(directory, FILTER + RESTRICTION).reported(Verdict.DENIED))
                .hasSize(1);
        assertThat(ImportedProxy.listen(directory, FILTER).reported(Verdict.UNSUPPORTED))
                .containsExactly(FILTER);
    }

    @Test
    void badYamlIsAnErrorThatDoesNotQuoteTheFile() throws IOException {
        Files.writeString(directory.resolve("otel.yml"), "a: b\nkey: [hunter2");

        assertThatThrownBy(() -> ImportedProxy.listen(directory, FILTER))
                .hasMessageEndingWith("otel.yml is not valid YAML, near line 2");
    }
}
