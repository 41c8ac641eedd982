package io.headgate.tracing.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.tracing.CollectorConfig.Compression;
import io.headgate.configuration.tracing.CollectorConfig.Protocol;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TracingSettingsTest {
    private static TracingSettings settings(String tracing, String... variables) {
        var result = (ConfigResult.Valid)
                ConfigReader.read("front.yaml", "listeners: { web: { bind: 80 } }\ntracing: " + tracing);
        Map<String, String> environment = new HashMap<>();
        for (String variable : variables) {
            String[] parts = variable.split("=", 2);
            environment.put("OTEL_" + parts[0].replace("*", "EXPORTER_OTLP_"), parts[1]);
        }
        return TracingSettings.of(
                Objects.requireNonNull(result.configuration().tracing()), environment, Map.of("host.name", "edge"));
    }

    private static CollectorSettings collector(String tracing, String... variables) {
        return Objects.requireNonNull(settings(tracing, variables).collector());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                            | *ENDPOINT=                        | http://localhost:4318/v1/traces
            {}                            | *PROTOCOL=GRPC                    | http://localhost:4317
            {}                            | *ENDPOINT=http://c:1              | http://c:1/v1/traces
            {}                            | *ENDPOINT=https://c/base/         | https://c/base/v1/traces
            {}                            | *ENDPOINT=http://a *TRACES_ENDPOINT=http://c | http://c/
            {}                            | *TRACES_ENDPOINT=http://[::1]:2/x | http://[::1]:2/x
            { protocol: grpc }            | *ENDPOINT=c:4317                  | https://c:4317
            { protocol: grpc }            | *ENDPOINT=c:4317 *INSECURE=True   | http://c:4317
            { protocol: grpc }            | *ENDPOINT=https://c *INSECURE=true | https://c
            { endpoint: "http://k/" }     | *ENDPOINT=http://c                | http://k/v1/traces
            { endpoint: "http://k/otlp" } | *TRACES_ENDPOINT=http://c         | http://k/otlp
            """)
    void theUrlFollowsTheSpecification(String tracing, String variables, String url) {
        assertThat(collector(tracing, variables.split(" ", -1)).url()).hasToString(url);
        assertThat(settings(tracing, variables.split(" ", -1)).warnings()).isEmpty();
    }

    @Test
    void aKeyWinsOverItsVariable() {
        String[] variables = {
            "SERVICE_NAME=env",
            "RESOURCE_ATTRIBUTES=service.name=x, a=1%2C+2,b=env",
            "TRACES_SAMPLER=traceidratio",
            "TRACES_SAMPLER_ARG=0.25",
            "*PROTOCOL=grpc",
            "*COMPRESSION=gzip",
            "*HEADERS=A=env,b=x%20y=="
        };
        String keys = "{ service-name: key, resource: { b: key }, sample: 0.5%, protocol: http/protobuf,"
                + " compression: none, headers: { a: key } }";

        assertThat(settings("{}", variables).resource())
                .isEqualTo(Map.of("host.name", "edge", "service.name", "env", "a", "1,+2", "b", "env"));
        assertThat(settings("{}", variables).sample()).isEqualTo(0.25);
        assertThat(collector("{}", variables).compression()).isEqualTo(Compression.GZIP);
        assertThat(settings(keys, variables).resource())
                .containsEntry("service.name", "key")
                .containsEntry("b", "key");
        assertThat(settings(keys, variables).sample()).isEqualTo(0.005);
        assertThat(collector(keys, variables).protocol()).isEqualTo(Protocol.HTTP);
        assertThat(collector(keys, variables).compression()).isEqualTo(Compression.NONE);
        assertThat(collector(keys, variables).headers()).isEqualTo(Map.of("a", "key", "b", "x y=="));
    }

    @Test
    void credentialsFromTheEnvironmentGoOnlyToItsOwnCollector() {
        String[] variables = {"*ENDPOINT=https://own", "*HEADERS=api-key=hunter2", "*CLIENT_CERTIFICATE=/own.pem"};

        CollectorSettings own = collector("{}", variables);
        assertThat(own.headers()).containsKey("api-key");
        assertThat(Objects.requireNonNull(own.tls()).files()).contains(Path.of("/own.pem"));
        assertThat(settings("{}", variables).toString()).doesNotContain("hunter2");

        String other = "{ endpoint: \"https://other\" }";
        assertThat(collector(other, variables).headers()).isEmpty();
        assertThat(collector(other, variables).tls()).isEqualTo(new CollectorTls.Loaded(List.of(), null));
        assertThat(settings(other, variables).warnings()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SDK_DISABLED=1",
                "TRACES_EXPORTER=zipkin",
                "PROPAGATORS=b3",
                "PROPAGATORS=none",
                "TRACES_SAMPLER=xray",
                "RESOURCE_ATTRIBUTES=a=%zz",
                "BSP_MAX_QUEUE_SIZE=0",
                "BSP_MAX_EXPORT_BATCH_SIZE=99999",
                "BSP_SCHEDULE_DELAY=5s",
                "*PROTOCOL=http/json",
                "*COMPRESSION=zstd",
                "*TIMEOUT=-1",
                "*HEADERS=hunter2",
                "*HEADERS=Key: hunter2=",
                "*HEADERS=a=hunter2%0Ab"
            })
    void anUnsupportedValueIsIgnoredWithAWarning(String variable) {
        TracingSettings settings = settings("{}", variable);

        assertThat(settings.warnings())
                .singleElement()
                .asString()
                .contains(variable.replace("*", "").split("=", 2)[0], "is ignored", "expected")
                .doesNotContain("hunter2");
        assertThat(settings)
                .usingRecursiveComparison()
                .ignoringFields("warnings")
                .isEqualTo(settings("{}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SDK_DISABLED=TRUE", "TRACES_EXPORTER=none", "*ENDPOINT=c:4318", "*ENDPOINT=http://a:hunter2@c"})
    void theEnvironmentCanDisableTracing(String variable) {
        TracingSettings settings = settings("{}", variable);

        assertThat(settings.collector()).isNull();
        assertThat(settings.error() != null).isEqualTo(variable.startsWith("*"));
        assertThat(settings.warnings())
                .singleElement()
                .asString()
                .startsWith("no request is traced")
                .doesNotContain("hunter2");
    }

    @Test
    void aParentBasedSamplerNeedsTrustedClients() {
        String sampler = "TRACES_SAMPLER=parentbased_always_off";

        assertThat(settings("{}", sampler).sample()).isZero();
        assertThat(settings("{}", sampler).warnings())
                .singleElement()
                .asString()
                .contains("trusted-clients");
        assertThat(settings("{ trusted-clients: [10.0.0.0/8] }", sampler).warnings())
                .isEmpty();
    }
}
