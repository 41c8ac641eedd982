package io.headgate.kubernetes.ingress.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.tracing.RouteTracingConfig;
import io.headgate.configuration.tracing.TracingConfig;
import io.headgate.kubernetes.testing.Manifests;
import io.headgate.kubernetes.translation.ClusterTranslator.Declared;
import io.headgate.kubernetes.translation.ClusterTranslator.OperatorTracing;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TracingAnnotationsTest {
    private static final String SETTINGS = "headgate/nginx";
    private static final String ENABLE = "enable-opentelemetry=true";
    private static final String TRUST = "opentelemetry-trust-incoming-span=";
    private static final String NAME = "opentelemetry-operation-name=shop";

    @AutoClose
    private final AnnotationTestbed testbed = new AnnotationTestbed(Manifests.key(SETTINGS), new String[0]);

    @BeforeEach
    void addConfigMap() {
        testbed.bed.apply(Manifests.configMap(SETTINGS, Map.of()));
    }

    private void enable(boolean isOptIn, boolean restarts) {
        testbed.bed.declare(new Declared(Set.of(), Set.of(), new OperatorTracing(isOptIn, restarts)));
    }

    private @Nullable RouteTracingConfig tracing(String... annotations) {
        testbed.annotate(annotations);
        return testbed.bed.translation().hosts().stream()
                .flatMap(host -> host.routes().stream())
                .filter(route -> !route.pools().isEmpty())
                .findFirst()
                .orElseThrow()
                .tracing();
    }

    @Test
    void anIngressCannotEnableTracingAndIsToldWhy() {
        assertThat(tracing(ENABLE, TRUST + true, NAME)).isNull();
        assertThat(testbed.notices()).hasSize(3).allMatch(notice -> notice.contains("has no tracing key"));

        enable(/* isOptIn= */ false, /* restarts= */ false);
        assertThat(testbed.notices()).isEmpty();
    }

    @Test
    void anIngressCannotTrustClientsMoreThanTheOperator() {
        enable(/* isOptIn= */ false, /* restarts= */ true);

        assertThat(tracing(ENABLE, TRUST + true)).isEqualTo(RouteTracingConfig.ON);
        assertThat(testbed.notices()).singleElement().asString().contains("tracing.incoming: restart");
    }

    @Test
    void anIngressCanOptOutRestartTracesAndNameItsSpans() {
        enable(/* isOptIn= */ false, /* restarts= */ false);

        assertThat(tracing("enable-opentelemetry=false")).isEqualTo(RouteTracingConfig.OFF);
        assertThat(tracing(TRUST + false, NAME))
                .isEqualTo(new RouteTracingConfig(true, null, TracingConfig.Incoming.RESTART, "shop", Map.of()));
        assertThat(tracing(NAME + " $uri")).isEqualTo(RouteTracingConfig.ON);
        assertThat(testbed.notices()).singleElement().asString().contains("without variables");
    }

    @Test
    void withOptInANameAloneDoesNotEnableTracing() {
        enable(/* isOptIn= */ true, /* restarts= */ false);

        assertThat(tracing(NAME)).isNull();
        assertThat(testbed.notices()).singleElement().asString().contains("without enable-opentelemetry");
        assertThat(tracing(ENABLE)).isEqualTo(RouteTracingConfig.ON);
    }

    @Test
    void theConfigMapSuppliesDefaultsButNoCollector() {
        testbed.bed.apply(
                Manifests.configMap(SETTINGS, Map.of("enable-opentelemetry", "true", "otlp-collector-host", "otel")));

        assertThat(tracing()).isNull();
        assertThat(testbed.notices()).hasSize(2).anyMatch(notice -> notice.contains("as tracing.endpoint"));

        enable(/* isOptIn= */ true, /* restarts= */ false);
        assertThat(tracing()).isEqualTo(RouteTracingConfig.ON);
        assertThat(tracing("enable-opentelemetry=false")).isNull();
    }
}
