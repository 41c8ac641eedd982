package io.headgate.kubernetes.client;

import io.headgate.apiclient.JsonApiClient;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.apiclient.RemoteApiException;
import io.headgate.base.ErrorText;
import io.headgate.base.task.TaskSupervisor;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client of a {@link KubernetesClient}, which is replaced when its kubeconfig changes. Requests check the file
 * themselves, so an idle client does no work. Guarded by {@code this}.
 */
final class ReloadingApiClient implements AutoCloseable {
    private static final int UNAUTHORIZED = 401;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Duration longestRequest;
    private final TaskSupervisor tasks;
    private final OutboundProxySource proxy;
    private final CountDownLatch closed = new CountDownLatch(1);

    private KubernetesAccess access;
    private JsonApiClient api;
    private long checkedAtNanos = System.nanoTime();
    private @Nullable String problem;

    /** A request, which may be sent twice. */
    @FunctionalInterface
    interface Call<T> {
        T send(JsonApiClient api) throws InterruptedException;
    }

    /** @param longestRequest the time that a replaced client gets to finish its requests */
    ReloadingApiClient(
            KubernetesAccess access, Duration longestRequest, TaskSupervisor tasks, OutboundProxySource proxy)
            throws IOException {
        this.access = access;
        this.longestRequest = longestRequest;
        this.tasks = tasks;
        this.proxy = proxy;
        api = connect(access);
    }

    TaskSupervisor tasks() {
        return tasks;
    }

    private JsonApiClient connect(KubernetesAccess access) throws IOException {
        try {
            return JsonApiClient.multiplexed(access.address(), access.credentials(), access.tls(), proxy);
        } catch (IllegalArgumentException e) {
            throw new IOException("the address of the API server is " + ErrorText.of(e), e);
        }
    }

    /** Sends a request. After a 401, it is repeated once if the kubeconfig has changed. */
    <T> T send(Call<T> call) throws InterruptedException {
        JsonApiClient first = current();
        try {
            return call.send(first);
        } catch (RemoteApiException e) {
            JsonApiClient second = e.status() == UNAUTHORIZED ? reload() : first;
            if (second.equals(first)) {
                throw e;
            }
            return call.send(second);
        }
    }

    synchronized JsonApiClient current() {
        return System.nanoTime() - checkedAtNanos < CHECK_INTERVAL.toNanos() ? api : reload();
    }

    /** Keeps the previous client if the files are invalid, as they may be while a job rewrites them. */
    private synchronized JsonApiClient reload() {
        checkedAtNanos = System.nanoTime();
        KubernetesAccess.Source source = access.source();
        if (source == null || closed.getCount() == 0) {
            return api;
        }
        try {
            Optional<KubernetesAccess> changed = source.reread();
            if (changed.isPresent()) {
                JsonApiClient replaced = api;
                api = connect(changed.get());
                access = changed.get();
                tasks.executor("kubernetes-client-retire").execute(() -> closeLater(replaced));
            }
            problem = null;
        } catch (IOException | IllegalArgumentException e) {
            problem = ErrorText.of(e);
        }
        return api;
    }

    private void closeLater(JsonApiClient replaced) {
        try (replaced) {
            boolean _ = isClosedWithin(longestRequest);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns why the current contents of the kubeconfig are not in use; null if they are. */
    synchronized @Nullable String problem() {
        return problem;
    }

    boolean isClosedWithin(Duration time) throws InterruptedException {
        return closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public synchronized void close() {
        closed.countDown();
        api.close();
    }
}
