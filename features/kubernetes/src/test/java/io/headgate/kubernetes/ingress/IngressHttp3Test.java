package io.headgate.kubernetes.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.ListenerConfig;
import io.headgate.kubernetes.settings.ControllerSettings;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class IngressHttp3Test {
    @Test
    void itIsOffByDefault() {
        try (var cluster = new IngressTestbed()) {
            assertThat(cluster.bed().translation().listeners()).hasSize(2).noneMatch(ListenerConfig::http3);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theHttpsListenerAnnouncesThePortOfTheService() throws Exception {
        var ingresses = new ControllerSettings.Ingresses(
                8080,
                8443,
                Set.of(),
                /* servesWithoutClass= */ false,
                /* defaultCertificate= */ null,
                /* reservesHosts= */ false,
                Set.of(),
                /* isNginxCompatible= */ false,
                /* nginxConfigMap= */ null,
                /* http3= */ true);
        try (var cluster = new IngressTestbed(ControllerSettings.defaults("headgate", ingresses))) {
            assertThat(cluster.https("a.test", "/").send().header("alt-svc")).isEqualTo("h3=\":443\"; ma=86400");
            assertThat(cluster.http("a.test", "/").send().header("alt-svc")).isNull();
        }
    }
}
