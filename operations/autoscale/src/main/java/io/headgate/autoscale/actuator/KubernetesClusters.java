package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.autoscale.kubernetes.EndpointWatch;
import io.headgate.autoscale.kubernetes.PodEndpoint;
import io.headgate.autoscale.kubernetes.Workload;
import io.headgate.configuration.model.ScalingConfig.Actuator;
import io.headgate.kubernetes.client.Kubeconfig;
import io.headgate.kubernetes.client.KubeconfigPolicy;
import io.headgate.kubernetes.client.KubernetesAccess;
import io.headgate.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Holds a node's Kubernetes clients, and watches the Services whose pods are endpoints of its pools. Thread-safe. */
public final class KubernetesClusters implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final Path folder;
    private final KubeconfigPolicy policy;
    private final Runnable changed;
    private final Consumer<String> problems;

    /** Guarded by this. */
    private final Map<ClientKey, KubernetesClient> known = new HashMap<>();

    private final Map<Actuator.Kubernetes, Followed> followed = new ConcurrentHashMap<>();

    /** Both are null for the cluster that the node's pod runs in. */
    private record ClientKey(
            @Nullable String kubeconfig, @Nullable String context) {}

    /** A service. */
    private static final class Followed {
        private final CountDownLatch gone = new CountDownLatch(1);
        private volatile List<ReplicaEndpoint> replicas = List.of();
        private @Nullable Thread thread;
    }

    /**
     * Connects to nobody yet.
     *
     * @param folder of the configuration
     * @param policy the files and programs that kubeconfigs may use
     * @param changed told when pods come or go; must not wait
     * @param problems told, in words
     */
    public KubernetesClusters(Path folder, KubeconfigPolicy policy, Runnable changed, Consumer<String> problems) {
        this.folder = folder;
        this.policy = policy;
        this.changed = changed;
        this.problems = problems;
    }

    /** @throws IOException saying what is not there */
    synchronized KubernetesClient of(Actuator.Kubernetes config) throws IOException {
        var key = new ClientKey(config.kubeconfig(), config.context());
        KubernetesClient cluster = known.get(key);
        if (cluster == null) {
            KubernetesAccess access = config.kubeconfig() == null
                    ? KubernetesAccess.ofPod()
                    : Kubeconfig.read(folder.resolve(config.kubeconfig()), config.context(), policy);
            cluster = KubernetesClient.of(access);
            known.put(key, cluster);
        }
        return cluster;
    }

    String namespace(Actuator.Kubernetes config) throws IOException {
        return config.namespace() == null ? of(config).namespace() : config.namespace();
    }

    /** What is scaled there. */
    Workload workload(Actuator.Kubernetes config) throws IOException {
        String namespace = namespace(config);
        return config.isStatefulSet()
                ? Workload.statefulSet(namespace, config.workload())
                : Workload.deployment(namespace, config.workload());
    }

    /** Says what is wrong, to people. */
    void tell(String problem) {
        problems.accept(problem);
    }

    /** Follows these services from now on and no others. */
    public void follow(List<Actuator.Kubernetes> services) {
        followed.entrySet().removeIf(each -> {
            Thread thread = each.getValue().thread;
            boolean isGone = !services.contains(each.getKey());
            if (isGone && thread != null) {
                each.getValue().gone.countDown();
                thread.interrupt();
            }
            return isGone;
        });
        for (Actuator.Kubernetes config : services) {
            followed.computeIfAbsent(config, this::follow);
        }
    }

    private Followed follow(Actuator.Kubernetes config) {
        var its = new Followed();
        its.thread = Thread.ofVirtual()
                .name("headgate-endpoints-" + config.service())
                .start(() -> run(config, its));
        return its;
    }

    private void run(Actuator.Kubernetes config, Followed its) {
        var listener = new EndpointWatch.Listener() {
            @Override
            public void changed(List<PodEndpoint> endpoints) {
                its.replicas = endpoints.stream()
                        .filter(each -> each.state() != PodEndpoint.State.NOT_READY)
                        .map(each -> new ReplicaEndpoint(
                                each.address(), each.port(), each.state() == PodEndpoint.State.DRAINING))
                        .toList();
                changed.run();
            }

            @Override
            public void failed(String reason) {
                problems.accept(reason);
            }
        };
        String told = "";
        try {
            do {
                try {
                    new EndpointWatch(
                                    of(config),
                                    namespace(config),
                                    Objects.requireNonNull(config.service()),
                                    config.port(),
                                    listener)
                            .run();
                } catch (IOException | IllegalArgumentException e) {
                    String why = String.valueOf(e.getMessage());
                    if (!why.equals(told)) {
                        told = why;
                        tell(why);
                    }
                }
            } while (!its.gone.await(PAUSE.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Where the pods of a service take clients. */
    public List<ReplicaEndpoint> replicas(Actuator.Kubernetes config) {
        Followed its = followed.get(config);
        return its == null ? List.of() : its.replicas;
    }

    @Override
    public void close() {
        follow(List.of());
        synchronized (this) {
            // A method reference would load the client's class in a node that has no client.
            for (KubernetesClient client : known.values()) {
                client.close();
            }
            known.clear();
        }
    }
}
