package io.headgate.kubernetes.ingress;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.auth.Authenticators;
import io.headgate.auth.spi.AuthServices;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.model.CidrBlock;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.testing.TestbedRequest;
import io.headgate.kubernetes.testing.TranslationTestbed;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster with Headgate's IngressClass, whose Ingresses a real proxy serves. */
final class IngressTestbed implements AutoCloseable {
    private final TranslationTestbed bed;
    private final Authenticators authenticators = new Authenticators(new AuthServices(
            InstantSource.system(),
            new TaskSupervisor(),
            OutboundProxySource.NONE,
            new EventLog(InstantSource.system()),
            PersistenceSecretSource.lasting(new byte[32]),
            /* store= */ null));

    IngressTestbed() {
        this(TranslationTestbed.SETTINGS);
    }

    IngressTestbed(ControllerSettings settings) {
        bed = new TranslationTestbed(settings, IngressTranslator::new);
        bed.useFilters(List.of(authenticators), authenticators::adopt);
        bed.apply(IngressManifest.OWN_CLASS);
    }

    static ControllerSettings reservingHosts() {
        return settings(
                Set.of(), /* servesWithoutClass= */ false, /* defaultCertificate= */ null, /* reservesHosts= */ true);
    }

    /** Returns the settings of {@code --nginx-compatible}, with a ConfigMap unless that is null. */
    static ControllerSettings nginxCompatible(@Nullable ObjectKey configMap) {
        return ControllerSettings.defaults(
                "headgate",
                new ControllerSettings.Ingresses(
                        8080,
                        8443,
                        Set.of(),
                        /* servesWithoutClass= */ false,
                        /* defaultCertificate= */ null,
                        /* reservesHosts= */ false,
                        Set.of(),
                        /* isNginxCompatible= */ true,
                        configMap,
                        /* http3= */ false));
    }

    static ControllerSettings settings(
            Set<String> classNames,
            boolean servesWithoutClass,
            @Nullable ObjectKey defaultCertificate,
            boolean reservesHosts) {
        return ControllerSettings.defaults(
                "headgate",
                new ControllerSettings.Ingresses(
                        8080, 8443, classNames, servesWithoutClass, defaultCertificate, reservesHosts, Set.of()));
    }

    /** Returns the default settings with the controller's Service {@code headgate/edge} and these trusted proxies. */
    static ControllerSettings behindLoadBalancer(List<CidrBlock> trustedProxies) {
        ControllerSettings defaults = TranslationTestbed.SETTINGS;
        return new ControllerSettings(
                defaults.controllerName(),
                defaults.namespace(),
                new ObjectKey("headgate", "edge"),
                List.of(),
                defaults.bindAddress(),
                trustedProxies,
                /* proxyProtocol= */ false,
                /* allowsExternalNames= */ false,
                defaults.ingresses(),
                defaults.gatewayPorts(),
                defaults.gatewayServiceType());
    }

    TranslationTestbed bed() {
        return bed;
    }

    /** Adds Services with port 80. */
    void services(String... keys) {
        Stream.of(keys).forEach(key -> bed.service(key, 80));
    }

    void apply(IngressManifest... ingresses) {
        Stream.of(ingresses).forEach(ingress -> bed.cluster().put(ingress.object()));
    }

    TestbedRequest http(String host, String target) {
        return bed.request(IngressListeners.HTTP, host, target);
    }

    TestbedRequest https(String host, String target) {
        return bed.request(IngressListeners.HTTPS, host, target);
    }

    /** Returns the {@link #outcome} of a request over plain HTTP. */
    String get(String host, String target) throws IOException, InterruptedException {
        return outcome(http(host, target));
    }

    /** Returns the Service that has responded, or else the status and any location. */
    static String outcome(TestbedRequest request) throws IOException, InterruptedException {
        TestbedRequest.Reply reply = request.send();
        String backend = reply.backend();
        String location = reply.header("location");
        return backend != null ? backend : reply.status() + (location == null ? "" : " " + location);
    }

    /** Returns the notices as {@code NAMESPACE/NAME REASON}. */
    List<String> notices() {
        return bed.translation().notices().stream()
                .map(notice -> notice.object().key() + " " + notice.reason())
                .toList();
    }

    @Override
    public void close() {
        bed.close();
        authenticators.close();
    }
}
