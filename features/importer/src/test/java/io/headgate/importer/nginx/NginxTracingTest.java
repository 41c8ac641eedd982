package io.headgate.importer.nginx;

import static io.headgate.importer.source.Verdict.DIFFERS;
import static io.headgate.importer.source.Verdict.UNSUPPORTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.importer.ImportResult;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class NginxTracingTest extends NginxImportFixture {
    private static final String EXPORTER = "otel_exporter { endpoint otel:4317; } otel_trace_context propagate;";

    private static String http(String settings, String server) {
        return "http { " + settings + " server { listen 80; " + server + " location / { " + PASS + " } } }";
    }

    /** Returns the top-level key of a complete import. */
    private String top(String settings) throws IOException {
        return completeOutput(http(settings, ""))
                .replaceFirst(".* tracing: (?=protocol|service-name)", "")
                .strip();
    }

    @Test
    void theExporterUsesGrpcAndKeepsItsCredentialsOutOfTheOutputAndTheReport() throws IOException {
        ImportResult result = imported(http("""
                otel_exporter {
                    endpoint https://otel.example.com; trusted_certificate ca.pem; interval 1s;
                    header X-Auth "Bearer hunter2"; header X-Scope-OrgID shop;
                }
                otel_resource_attr service.name old; otel_resource_attr zone 1; otel_service_name edge; otel_trace on;
                """, ""));

        assertThat(output(result).replace("\"", ""))
                .contains("protocol: grpc", "endpoint: https://otel.example.com:443", "service-name: edge")
                .contains("value-file: " + directory + "/tracing-x-auth", "x-scope-orgid: shop", "zone: 1")
                .contains("ca: " + directory + "/ca.pem", "incoming: restart");
        assertThat(result.toString()).doesNotContain("hunter2");
        assertThat(reported(result, DIFFERS)).contains("header X-Auth ...", "otel_trace on");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"https://me:hunter2@otel:4317", "otel:4317?key=hunter2", "unix:/run/otel", "https://a:99999"})
    void anUnusableEndpointIsReported(String endpoint) throws IOException {
        ImportResult result = imported(
                http("otel_exporter { endpoint " + endpoint + "; trusted_certificate a; } otel_trace on;", ""));

        assertThat(reported(result, UNSUPPORTED)).singleElement().asString().startsWith("endpoint");
        assertThat(result.toString()).doesNotContain("hunter2");
    }

    @Test
    void aCollectorOnTheSameMachineIsValid() throws IOException {
        assertThat(top("otel_exporter { endpoint localhost:4317; } otel_trace on;"))
                .contains("http://localhost:4317");
    }

    @Test
    void theIdiomsOfSamplingBecomeARateAndTrustedClients() throws IOException {
        String split = EXPORTER + " split_clients $otel_trace_id $ratio { 0.5% on; 10% off; 2% 1; * off; }";

        assertThat(top(split + " otel_trace $ratio;")).endsWith("sample: 2.5%");
        assertThat(top(EXPORTER + " otel_trace $otel_parent_sampled;"))
                .contains("sample: 0%", "trusted-clients", "::/0");
        assertThat(top(split + " map $otel_parent_sampled $on { 1 on; default $ratio; } otel_trace $on;"))
                .contains("sample: 2.5%", "trusted-clients");
        assertThat(top(EXPORTER)).endsWith("sample: 0%");
    }

    @Test
    void aMapThatSwitchesTracingBecomesRoutes() throws IOException {
        String settings =
                "otel_exporter { endpoint otel:4317; } map $uri $on { default on; /health off; } otel_trace $on;";

        assertThat(completeOutput(http(settings, "")))
                .containsPattern("regex: off .*tracing: false - pool.* /health: off");
        assertThat(reported(http(EXPORTER + " otel_trace $http_x_trace;", ""), UNSUPPORTED))
                .containsExactly("otel_trace $http_x_trace");
    }

    @Test
    void aLocationsAttributesReplaceTheInheritedOnesAndCannotHaveVariables() throws IOException {
        ImportResult result = imported(http("otel_exporter { endpoint otel:4317; } otel_span_attr outer x;", """
                server_name shop.test;
                location = /a { otel_trace on; otel_span_name $server_name; \
                otel_span_attr inner y; otel_span_attr path $uri; return 204; }
                location = /b { return 204; }
                """));

        assertThat(output(result))
                .contains("opt-in: true", "span-name: shop.test", "inner: ")
                .doesNotContain("outer");
        assertThat(reported(result, UNSUPPORTED)).containsExactly("otel_span_attr path $uri");
    }

    @Test
    void theSettingsOfANamedLocationAreReported() throws IOException {
        String server = "location /a { try_files $uri @app; } location @app { otel_span_name app; " + PASS + " }";

        assertThat(imported(http(EXPORTER + " otel_trace on;", server)).findings())
                .anyMatch(finding -> finding.message().contains("keeps the tracing of its first route"));
    }

    @Test
    void theVariablesWorkInHeadersAndLogs() throws IOException {
        String log = " otel_trace on; log_format ids '$otel_span_id $otel_parent_id $otel_parent_sampled';"
                + " access_log /a ids;";

        assertThat(completeOutput(http(EXPORTER + log, "add_header X-Trace $otel_trace_id;")))
                .contains("${trace-id", "${span-id", "${header.traceparent", "[13579bdf]");
    }

    @Test
    void theContribModuleTracesByDefaultAndMergesAttributes() throws IOException {
        String output = completeOutput(http("""
                opentelemetry_otlp_traces_endpoint http://otel:4318/v1/traces; opentelemetry_attribute outer x;
                opentelemetry_traces_sampler traceidratio; opentelemetry_traces_sampler_ratio 0.25;
                """, """
                location = /a { opentelemetry_attribute inner z; opentelemetry_trust_incoming_spans off; return 204; }
                location = /b { opentelemetry off; return 204; }
                """));

        assertThat(output)
                .contains("protocol: http/protobuf", "sample: 25%", "service-name: unknown:nginx", "tracing: false")
                .contains("incoming: restart attributes: outer: x inner: z")
                .doesNotContain("trusted-clients");
        assertThat(completeOutput("load_module otel_ngx_module.so; " + http("", "")))
                .contains("trusted-clients");
    }

    @Test
    void propagationKeepsABlockFromInheritingHeaders() throws IOException {
        String text = "http { proxy_set_header X-Outer a; server { listen 80; location / { opentelemetry_propagate; "
                + PASS + " } } }";

        assertThat(completeOutput(text)).doesNotContain("x-outer");
    }

    @Test
    void theContribModulesFileIsRead() throws IOException {
        assertThat(reported(http("opentelemetry_config /conf/otel.toml;", ""), UNSUPPORTED))
                .hasSize(1);
        write("otel.toml", """
                exporter = "otlp"
                [exporters.otlp]
                host = "otel" # the collector
                port = 4317
                [sampler]
                name = "TraceIdRatioBased"
                ratio = 0.1
                parent_based = true
                """);

        assertThat(top("opentelemetry_config /conf/otel.toml;"))
                .contains("protocol: grpc", "endpoint: http://otel:4317", "sample: 10%", "trusted-clients");
    }

    @Test
    void aBadNumberIsAnErrorWithItsPlace() {
        assertThatThrownBy(() ->
                        top("opentelemetry_traces_sampler traceidratio; opentelemetry_traces_sampler_ratio half;"))
                .hasMessageEndingWith("nginx.conf:1: half (expected: a ratio, 0.0..1.0)");
    }
}
