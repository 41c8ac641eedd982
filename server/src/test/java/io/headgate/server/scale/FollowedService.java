package io.headgate.server.scale;

import io.headgate.autoscale.kubernetes.EndpointWatch;
import io.headgate.autoscale.kubernetes.PodEndpoint;
import io.headgate.kubernetes.client.KubernetesClient;
import io.headgate.testkit.Await;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** The endpoints of a Service in the namespace {@code shop}, as Headgate watches them. Thread-safe. */
final class FollowedService implements EndpointWatch.Listener, AutoCloseable {
    private final Queue<String> reasons = new ConcurrentLinkedQueue<>();
    private final Thread thread;

    /** Null until they are known. */
    private volatile @Nullable List<PodEndpoint> endpoints;

    FollowedService(KubernetesClient client, String service) {
        var watch = new EndpointWatch(client, "shop", service, /* port= */ null, this);
        thread = Thread.ofVirtual().start(() -> {
            try {
                watch.run();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public void changed(List<PodEndpoint> now) {
        endpoints = now;
    }

    @Override
    public void failed(String reason) {
        reasons.add(reason);
    }

    /** Why nothing was heard at times. */
    List<String> reasons() {
        return List.copyOf(reasons);
    }

    /** How many there are; -1 as long as that is not known. */
    int count() {
        List<PodEndpoint> now = endpoints;
        return now == null ? -1 : now.size();
    }

    /** Waits until there are so many. */
    void await(int count) throws Exception {
        Await.until(() -> count + " endpoints, not " + endpoints + reasons, () -> count() == count);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
