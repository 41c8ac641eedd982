package io.headgate.autoscale.actuator;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.apiclient.RemoteApiException;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingDecision.Stage;
import io.headgate.autoscale.kubernetes.EndpointWatch;
import io.headgate.autoscale.kubernetes.PodEndpoint;
import io.headgate.autoscale.kubernetes.Workload;
import io.headgate.autoscale.kubernetes.WorkloadScaler;
import io.headgate.base.Backoff;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.ScalingConfig.Actuator;
import io.headgate.kubernetes.client.Kubeconfig;
import io.headgate.kubernetes.client.KubeconfigPolicy;
import io.headgate.kubernetes.client.KubernetesAccess;
import io.headgate.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Holds a node's Kubernetes clients, and watches the Services whose pods are endpoints of its pools. Thread-safe. */
public final class KubernetesClusters implements AutoCloseable {
    /** The delay before an invalid kubeconfig is read again. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final Path directory;
    private final KubeconfigPolicy policy;
    private final TaskSupervisor tasks;
    private final OutboundProxySource proxy;
    private final Runnable changed;
    private final Consumer<String> problems;

    /** Guarded by this. */
    private final Map<ClientKey, KubernetesClient> clients = new HashMap<>();

    private final Map<Actuator.Kubernetes, WatchedService> services = new ConcurrentHashMap<>();

    /** The results of API discovery, until the scaling configuration changes. */
    private final Map<Actuator.Kubernetes, Workload> discovered = new ConcurrentHashMap<>();

    /** Both are null for the cluster that the node's pod runs in. */
    private record ClientKey(
            @Nullable String kubeconfig, @Nullable String context) {}

    /**
     * Does not connect yet.
     *
     * @param directory the directory of the configuration
     * @param policy the files and programs that kubeconfigs may use
     * @param changed called when the endpoints or the problem of a Service change; must not block
     * @param problems receives messages for the log
     */
    public KubernetesClusters(
            Path directory,
            KubeconfigPolicy policy,
            TaskSupervisor tasks,
            OutboundProxySource proxy,
            Runnable changed,
            Consumer<String> problems) {
        this.directory = directory;
        this.policy = policy;
        this.tasks = tasks;
        this.proxy = proxy;
        this.changed = changed;
        this.problems = problems;
    }

    /** @throws IOException describing what is missing or invalid in the kubeconfig or the service account */
    synchronized KubernetesClient client(Actuator.Kubernetes config) throws IOException {
        var key = new ClientKey(config.kubeconfig(), config.context());
        KubernetesClient client = clients.get(key);
        if (client == null) {
            KubernetesAccess access = config.kubeconfig() == null
                    ? KubernetesAccess.ofPod()
                    : Kubeconfig.read(directory.resolve(config.kubeconfig()), config.context(), policy);
            client = KubernetesClient.of(access, tasks, proxy);
            clients.put(key, client);
        }
        return client;
    }

    String describe(Actuator.Kubernetes config, RemoteApiException failure) {
        try {
            return client(config).describe(failure);
        } catch (IOException _) {
            return ErrorText.of(failure);
        }
    }

    String namespace(Actuator.Kubernetes config) throws IOException {
        return config.namespace() == null ? client(config).namespace() : config.namespace();
    }

    /** Returns the workload to scale. The first call for a {@code resource} sends a request. */
    Workload workload(Actuator.Kubernetes config) throws IOException, InterruptedException {
        String namespace = namespace(config);
        Actuator.ScalableKind type = config.resource();
        if (type == null) {
            return config.isStatefulSet()
                    ? Workload.statefulSet(namespace, config.workload())
                    : Workload.deployment(namespace, config.workload());
        }
        Workload workload = discovered.get(config);
        if (workload == null) {
            workload = new WorkloadScaler(client(config))
                    .discover(namespace, type.apiVersion(), type.kind(), config.workload());
            discovered.put(config, workload);
        }
        return workload;
    }

    static String noSelector(Workload workload) {
        return "the scale of " + workload + " has no status.selector. Set labelSelectorPath in its"
                + " CustomResourceDefinition.";
    }

    TaskSupervisor tasks() {
        return tasks;
    }

    void log(String problem) {
        problems.accept(problem);
    }

    /** Watches the Services of these actuators from now on, and no others. */
    public void follow(List<Actuator.Kubernetes> configs) {
        discovered.clear();
        services.entrySet().removeIf(each -> {
            boolean isRemoved = !configs.contains(each.getKey());
            if (isRemoved) {
                each.getValue().task.close(Duration.ZERO);
            }
            return isRemoved;
        });
        for (Actuator.Kubernetes config : configs) {
            if (!services.containsKey(config)) {
                var service = new WatchedService(config);
                services.put(config, service);
                service.task.wake();
            }
        }
    }

    /** Waits until each watched Service has been listed or has a problem, at most for {@code timeout} in total. */
    public void awaitEndpoints(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (WatchedService service : services.values()) {
            if (!service.firstResult.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return;
            }
        }
    }

    /** Returns the endpoints of the actuator's Service, as Kubernetes reports them; none without a Service. */
    List<PodEndpoint> endpoints(Actuator.Kubernetes config) {
        WatchedService service = services.get(config);
        return service == null ? List.of() : service.endpoints;
    }

    /** Returns why the Service has no endpoints, or why they may be outdated; empty if there is no such problem. */
    String serviceProblem(Actuator.Kubernetes config) {
        WatchedService service = services.get(config);
        return service == null ? "" : service.problem;
    }

    /** Sets the names of the pods that this node, as the leader, has chosen to remove. */
    void drain(Actuator.Kubernetes config, Set<String> pods) {
        WatchedService service = services.get(config);
        if (service != null && !service.drained.equals(pods)) {
            service.drained = Set.copyOf(pods);
            changed.run();
        }
    }

    /** Returns the endpoints that this node has chosen to remove, which it must publish to all nodes. */
    public List<ReplicaEndpoint> draining(Actuator.Kubernetes config) {
        WatchedService service = services.get(config);
        if (service == null) {
            return List.of();
        }
        Set<String> drained = service.drained;
        return service.endpoints.stream()
                .filter(endpoint -> drained.contains(endpoint.pod()))
                .map(endpoint -> replica(endpoint, /* isLeaving= */ true))
                .toList();
    }

    /**
     * Returns the pool's endpoints: the Service's pods that serve.
     *
     * @param decision null before the first one
     * @param published the results of {@link #draining} on all nodes
     */
    public List<ReplicaEndpoint> replicas(
            Actuator.Kubernetes config,
            @Nullable ScalingDecision decision,
            Collection<List<ReplicaEndpoint>> published) {
        List<PodEndpoint> serving = endpoints(config).stream()
                .filter(endpoint -> endpoint.state() != PodEndpoint.State.NOT_READY)
                .toList();
        boolean isReducing =
                decision != null && (decision.stage() == Stage.DRAINING || decision.stage() == Stage.SHRINKING);
        boolean removesAll = decision != null && decision.stage() == Stage.SHRINKING && decision.size() == 0;
        Set<ReplicaEndpoint> drained =
                isReducing ? published.stream().flatMap(List::stream).collect(Collectors.toSet()) : Set.of();
        List<ReplicaEndpoint> replicas = serving.stream()
                .map(endpoint -> replica(
                        endpoint, removesAll || isTerminating(endpoint) || drained.contains(replica(endpoint, true))))
                .toList();
        if (removesAll || !replicas.stream().allMatch(ReplicaEndpoint::isLeaving)) {
            return replicas;
        }
        // The pods that were to stay have failed, and the leader has not chosen again yet.
        return serving.stream()
                .map(endpoint -> replica(endpoint, isTerminating(endpoint)))
                .toList();
    }

    private static boolean isTerminating(PodEndpoint endpoint) {
        return endpoint.state() == PodEndpoint.State.DRAINING;
    }

    private static ReplicaEndpoint replica(PodEndpoint endpoint, boolean isLeaving) {
        return new ReplicaEndpoint(endpoint.address(), endpoint.port(), isLeaving);
    }

    @Override
    public void close() {
        follow(List.of());
        synchronized (this) {
            // A method reference would load the client's class in a node that has no client.
            for (KubernetesClient client : clients.values()) {
                client.close();
            }
            clients.clear();
        }
    }

    /** The watch of one Service, on its own thread. */
    private final class WatchedService implements EndpointWatch.Listener, SupervisedTask.Step {
        private final Actuator.Kubernetes config;
        private final SupervisedTask task;
        private final CountDownLatch firstResult = new CountDownLatch(1);

        /** Written by the watch's thread. */
        private volatile List<PodEndpoint> endpoints = List.of();

        private volatile String problem = "";

        /** Written by the actuator's thread. */
        private volatile Set<String> drained = Set.of();

        /** The watch that the next step runs. Confined to the task. */
        private @Nullable EndpointWatch prepared;

        WatchedService(Actuator.Kubernetes config) {
            this.config = config;
            task = tasks.task("scaling-endpoints", this);
        }

        /** Preparing is a step of its own, so that the task recovers before the watch, which does not end. */
        @Override
        public Duration run() throws IOException, InterruptedException {
            EndpointWatch watch = prepared;
            prepared = null;
            try {
                if (watch != null) {
                    watch.run();
                    return RETRY_DELAY;
                }
                String name = Objects.requireNonNull(config.service());
                prepared = new EndpointWatch(client(config), namespace(config), name, config.port(), this);
                problemChanged("");
                return Duration.ZERO;
            } catch (IOException | IllegalArgumentException e) {
                problemChanged(ErrorText.of(e));
                throw new IOException(ErrorText.of(e), e);
            }
        }

        @Override
        public Backoff backoff() {
            return new Backoff(RETRY_DELAY, RETRY_DELAY);
        }

        @Override
        public void changed(List<PodEndpoint> current) {
            endpoints = current;
            firstResult.countDown();
            changed.run();
        }

        @Override
        public void failed(String reason) {
            problemChanged(reason);
        }

        @Override
        public void problemChanged(String current) {
            if (!current.equals(problem)) {
                problem = current;
                if (!current.isEmpty()) {
                    log(current);
                    firstResult.countDown();
                }
                changed.run();
            }
        }
    }
}
