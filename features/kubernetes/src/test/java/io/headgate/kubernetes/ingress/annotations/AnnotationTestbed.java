package io.headgate.kubernetes.ingress.annotations;

import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PREFIX;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.auth.Authenticators;
import io.headgate.auth.spi.AuthServices;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.kubernetes.backend.BackendPool;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.ingress.IngressTranslator;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.testing.EchoBackend;
import io.headgate.kubernetes.testing.Manifests;
import io.headgate.kubernetes.testing.TestbedRequest;
import io.headgate.kubernetes.testing.TestbedRequest.Reply;
import io.headgate.kubernetes.testing.TranslationTestbed;
import io.headgate.kubernetes.translation.ClusterTranslation;
import io.headgate.kubernetes.translation.ClusterTranslator;
import io.headgate.ratelimit.RateLimits;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves Ingresses of {@link #HOST} with a node's authenticators and limits. The Service {@code web} is their backend,
 * and the Service {@code login} stands in for the host of every {@code auth-url}.
 */
final class AnnotationTestbed implements AutoCloseable {
    static final String HOST = "shop.example.com";

    final TranslationTestbed bed;
    final EchoBackend web;
    final EchoBackend login;

    private final EventLog events = new EventLog(InstantSource.system());
    private final Authenticators authenticators = new Authenticators(new AuthServices(
            InstantSource.system(),
            new TaskSupervisor(),
            OutboundProxySource.NONE,
            events,
            PersistenceSecretSource.lasting(new byte[32]),
            /* store= */ null));
    /** The clock stands still, so that no bucket refills. */
    private final RateLimits limits = new RateLimits(() -> new byte[16], () -> 0, new TaskSupervisor());

    AnnotationTestbed(String... ignoredAnnotations) {
        this(/* configMap= */ null, ignoredAnnotations);
    }

    /** Creates a testbed with {@code --nginx-compatible} and this ConfigMap, unless it is null. */
    AnnotationTestbed(@Nullable ObjectKey configMap, String[] ignoredAnnotations) {
        var ingresses = new ControllerSettings.Ingresses(
                8080,
                8443,
                Set.of(),
                /* servesWithoutClass= */ true,
                /* defaultCertificate= */ null,
                /* reservesHosts= */ false,
                Set.of(ignoredAnnotations),
                /* isNginxCompatible= */ configMap != null,
                configMap,
                /* http3= */ false);
        bed = new TranslationTestbed(ControllerSettings.defaults("headgate", ingresses), AnnotationTestbed::translator);
        bed.useFilters(
                Stream.concat(limits.providers().stream(), Stream.of(authenticators))
                        .toList(),
                configuration -> {
                    authenticators.adopt(configuration);
                    limits.adopt(configuration);
                });
        web = bed.service("web", 80);
        login = bed.service("login", 80);
    }

    private static ClusterTranslator translator(ControllerSettings settings) {
        var translator = new IngressTranslator(settings);
        return (cluster, declared) -> {
            ClusterTranslation real = translator.translate(cluster, declared);
            List<BackendPool> pools = real.pools().stream()
                    .map(pool -> pool.service() != null
                            ? pool
                            : new BackendPool(pool.config().with(List.of()), Manifests.key("login"), "http"))
                    .toList();
            return new ClusterTranslation(
                    real.listeners(),
                    real.hosts(),
                    pools,
                    real.limits(),
                    real.authenticators(),
                    real.statuses(),
                    real.notices(),
                    real.owned());
        };
    }

    /** Returns an Ingress. Each annotation is {@code NAME=VALUE}, and a name without a slash is of ingress-nginx. */
    static String manifest(String name, String path, String service, String... annotations) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (String annotation : annotations) {
            String[] parts = annotation.split("=", 2);
            json.put(parts[0].contains("/") ? parts[0] : PREFIX + parts[0], parts[1]);
        }
        return """
                apiVersion: networking.k8s.io/v1
                kind: Ingress
                metadata: { name: %s, annotations: %s }
                spec:
                  rules:
                    - host: %s
                      http:
                        paths:
                          - path: '%s'
                            pathType: ImplementationSpecific
                            backend: { service: { name: %s, port: { number: 80 } } }
                """.formatted(name, json, HOST, path, service);
    }

    /** Adds or replaces the Ingress {@code main}, with the path {@code /}. */
    void annotate(String... annotations) {
        annotatePath("/", annotations);
    }

    void annotatePath(String path, String... annotations) {
        bed.apply(manifest("main", path, "web", annotations));
    }

    TestbedRequest http(String target) {
        return bed.request("ingress-http", HOST, target);
    }

    TestbedRequest https(String target) {
        return bed.request("ingress-https", HOST, target);
    }

    Reply get(String target) throws IOException, InterruptedException {
        return http(target).send();
    }

    /** Returns the notices as {@code SEVERITY MESSAGE}, without the prefix of ingress-nginx. */
    List<String> notices() {
        return bed.translation().notices().stream()
                .map(notice -> notice.severity() + " " + notice.message().replace(PREFIX, ""))
                .toList();
    }

    @Override
    public void close() {
        bed.close();
        authenticators.close();
        limits.close();
        events.close();
    }
}
