package io.headgate.drill.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SandboxProxyTest {
    private static Configuration parse(String text) {
        ConfigResult result = ConfigReader.read("front.yaml", text, Path.of("/"), Instant.EPOCH);
        assertThat(result).isInstanceOf(ConfigResult.Valid.class);
        return ((ConfigResult.Valid) result).configuration();
    }

    @Test
    void theSandboxConfigurationHasNoOutboundProxy() {
        String text = """
                outbound-proxy: { url: "http://proxy.example.test:3128" }
                sites: { west: {} }
                listeners: { db: { bind: "127.0.0.1:6432", protocol: tcp, pool: db } }
                pools: { db: { endpoints: { west: ["10.1.1.20:5432"] } } }
                """;
        var snapshot = new ProxyConfigSnapshot(parse(text), text, Path.of("/"), /* revision= */ 0);
        assertThat(snapshot.configuration().outboundProxy()).isNotNull();

        Configuration adapted = parse(SandboxProxy.forSandbox(snapshot, "west"));

        assertThat(adapted.outboundProxy()).isNull();
        assertThat(adapted.pools()).extracting(PoolConfig::name).containsExactly("db");
    }

    @Test
    void theSandboxHasNoRolloutPolicy() {
        String text = """
                sites: { east: {}, west: {} }
                rollout: {}
                listeners: { db: { bind: "127.0.0.1:6432", protocol: tcp, pool: db } }
                pools: { db: { endpoints: { west: ["10.1.1.20:5432"] } } }
                """;
        var snapshot = new ProxyConfigSnapshot(parse(text), text, Path.of("/"), /* revision= */ 0);

        assertThat(parse(SandboxProxy.forSandbox(snapshot, "west")).rollout()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "applications, 10.0.1.20:5432, '', true",
        "applications, 10.0.1.20:5432, SELECT, false",
        "applications, 10.0.1.20:5433, '', false",
        "applications.shop, 10.0.1.20:5432, '', false"
    })
    void onlyAnUnidentifiedEmptyConnectionToACheckedEndpointIsATcpHealthCheck(
            String subject, String to, String content, boolean isHealthCheck) {
        var read = (ConfigResult.Valid) ConfigReader.read("front.yaml", """
                sites: { east: {}, west: {} }
                listeners: { db: { bind: "127.0.0.1:6432", protocol: tcp, pool: db } }
                pools:
                  db: { health: { tcp: true }, endpoints: { east: ["10.0.1.20:5432"], west: ["10.1.1.20:5432"] } }
                """, Path.of("/"), Instant.EPOCH);
        var call = new ReadinessFinding(
                "calls-other-site",
                Severity.CRITICAL,
                subject,
                "a call",
                "a fix",
                new LinkedHashMap<>(Map.of("to", to, "content", content)));

        assertThat(SandboxProxy.isHealthCheck(call, read.configuration().pools(), "west"))
                .isEqualTo(isHealthCheck);
    }
}
