package io.headgate.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.outbound.OutboundProxyConfig;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class OutboundProxyReaderTest {
    private static final String SERVED = """
            listeners: { web: { bind: "127.0.0.1:8080" } }
            hosts: { a.test: { routes: [{ respond: { status: 200 } }] } }
            """;

    @Test
    void listedAndLocalHostsBypassTheProxy() {
        OutboundProxyConfig proxy = Objects.requireNonNull(
                TestConfigurations.valid(SERVED + """
                outbound-proxy:
                  url: http://squid.test:3128
                  no-proxy: [Corp.test, .a.test, "*.b.test", 10.1.0.0/16, 192.0.2.1, "fd00::/8"]
                """).configuration().outboundProxy());
        Predicate<String> isDirect = host -> proxy.bypasses(host, "2001:db8::1");
        assertThat(List.of("corp.test", "SSO.corp.test.", "a.test", "x.b.test", "10.1.2.3", "192.0.2.1", "[fd00::1]"))
                .allMatch(isDirect);
        assertThat(List.of("localhost", "127.0.0.2", "[::1]", "[2001:db8::1]", "kubernetes.default.svc"))
                .allMatch(isDirect);
        assertThat(List.of("notcorp.test", "corp.test.example", "10.2.0.1", "192.0.2.2", "[2001:db8::2]"))
                .noneMatch(isDirect);
    }

    @Test
    void aPasswordInTheUrlIsRejectedWithoutBeingQuoted() {
        for (String value : List.of("{ url: 'http://a:hunter2@squid.test:1' }", "http://a:hunter2@squid.test:1")) {
            assertThat(ConfigReader.read("front.yaml", SERVED + "outbound-proxy: " + value))
                    .isInstanceOf(ConfigResult.Invalid.class)
                    .asString()
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void theSharedConfigurationCannotNameAProxy() {
        String text = SERVED + "outbound-proxy: { url: 'http://squid.test:3128' }";
        var document = Objects.requireNonNull(YamlReader.read("shared", text, new ProblemCollector()));
        ReferencedFiles ofApply = ConfigFiles.elsewhere(TestConfigurations.FOLDER);
        ReferencedFiles ofNode =
                ReferencedFiles.beside(Path.of("node.yaml"), _ -> {}).within(/* folders= */ null);
        for (ReferencedFiles files : List.of(ofApply, ofNode)) {
            assertThat(ConfigReader.read(document, files))
                    .isInstanceOf(ConfigResult.Invalid.class)
                    .asString()
                    .contains("Set it in each node file");
        }
    }
}
