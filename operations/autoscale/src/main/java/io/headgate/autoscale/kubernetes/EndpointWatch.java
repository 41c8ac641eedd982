package io.headgate.autoscale.kubernetes;

import io.headgate.autoscale.metrics.RemoteApiException;
import io.headgate.autoscale.metrics.RemoteResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Watches the endpoints of a Kubernetes Service. While the API server is unreachable, the last known endpoints stay in
 * use. Confined to one thread.
 */
public final class EndpointWatch {
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private static final int NOT_FOUND = 404;
    private static final int GONE = 410;

    private final KubernetesClient cluster;
    private final String path;
    private final String selector;
    private final EndpointSlices slices;
    private final Listener listener;

    /** How long nobody is asked after so many watches in a row that have failed. */
    private final IntFunction<Duration> pause;

    /** Whether {@code slices} are known, and a watch may go on from their version. */
    private boolean isListed;

    /** Null at first. */
    private @Nullable List<PodEndpoint> told;

    /** Called by the thread that runs the watch. */
    public interface Listener {
        /** All endpoints that there are: at first, and whenever they are others. */
        void changed(List<PodEndpoint> endpoints);

        /** Why changes are not heard of for the moment, for people. The watch goes on by itself. */
        void failed(String reason);
    }

    /** @param port by its name in the service; null if that has but one */
    public EndpointWatch(
            KubernetesClient cluster, String namespace, String service, @Nullable String port, Listener listener) {
        this(cluster, namespace, service, port, listener, EndpointWatch::pause);
    }

    EndpointWatch(
            KubernetesClient cluster,
            String namespace,
            String service,
            @Nullable String port,
            Listener listener,
            IntFunction<Duration> pause) {
        Workload.checkName("namespace", namespace);
        Workload.checkName("service", service);
        this.cluster = cluster;
        this.listener = listener;
        this.pause = pause;
        path = "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices";
        selector = "kubernetes.io/service-name=" + service;
        slices = new EndpointSlices(port);
    }

    /** Twice as long each time, up to a bound, and anywhere in its second half: nodes must not ask all at once. */
    private static Duration pause(int failures) {
        long most = Math.min(LONGEST_PAUSE.toMillis(), 500L << Math.min(failures, 10));
        return Duration.ofMillis(ThreadLocalRandom.current().nextLong(most / 2, most));
    }

    /** Follows them until it is interrupted, or the client of the cluster closed. */
    public void run() throws InterruptedException {
        int failures = 0;
        do {
            boolean isWell = false;
            try {
                if (!isListed) {
                    slices.reset(cluster.list(path, selector));
                    isListed = true;
                    tell();
                }
                isWell = follow();
            } catch (RemoteApiException e) {
                if (e.status() == GONE) {
                    isListed = false;
                } else {
                    // Clusters that know slices answer for every service and namespace, be it with nothing.
                    listener.failed(e.getMessage()
                            + (e.status() == NOT_FOUND ? ". EndpointSlices require Kubernetes 1.21 or newer." : ""));
                }
            }
            failures = isWell ? 0 : failures + 1;
        } while (!cluster.isClosedWithin(pause.apply(failures)));
    }

    /** Hears what happens until the cluster ends the watch. False if everything has to be listed anew. */
    private boolean follow() throws InterruptedException {
        try (RemoteResponse events = cluster.watch(path, selector, slices.version())) {
            for (Optional<JsonNode> event = events.next(); event.isPresent(); event = events.next()) {
                switch (slices.step(event.get())) {
                    case CHANGE -> tell();
                    case NOTHING -> {}
                    case FORGOTTEN -> {
                        isListed = false;
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private void tell() {
        List<PodEndpoint> now = slices.endpoints();
        if (!now.equals(told)) {
            told = now;
            listener.changed(now);
        }
    }
}
