package io.headgate.kubernetes.client;

import io.headgate.apiclient.RemoteApiException;
import io.headgate.apiclient.RemoteResponse;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.kubernetes.client.InformerMachine.Effect;
import io.headgate.kubernetes.client.InformerMachine.Input;
import io.headgate.kubernetes.client.InformerMachine.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps a listener up to date with the objects that a query selects, by a list and then a watch. It recovers from every
 * failure of the API server by itself, and deletes nothing in the meantime. {@link #status} and {@link #close} may be
 * called from any thread; everything else is confined to the informer's own.
 */
public final class Informer implements AutoCloseable {
    private final KubernetesClient client;

    /** The same query in each API version, the preferred one first. */
    private final List<ResourceQuery> queries;

    private final Listener listener;
    private final InformerMachine machine;
    private final SupervisedTask task;

    /** The next request; null once the client is closed. */
    private Effect.@Nullable Send next;

    /** The address of the API server at the last request. */
    private String server;

    /** Written by the informer's thread, after the changes that it describes were delivered. */
    private volatile InformerStatus status = InformerStatus.INITIAL;

    /**
     * Receives the changes, on the informer's thread. The informer reads no further while a method runs. An exception
     * is a programming error: the status reports it, and the informer lists and delivers everything again. A deletion
     * may then be repeated.
     */
    public interface Listener {
        /**
         * Receives the differences in one page of a list, or one watch event.
         *
         * @param updated new and changed objects, without {@code managedFields}. The listener may keep or modify them
         */
        void changed(List<ObjectNode> updated, List<ObjectName> deleted);

        /** Receives the status whenever it differs from the previous one. */
        void statusChanged(InformerStatus status);

        /** Receives the type, with its API version, of each page of a list, before its changes. */
        default void listed(ApiResource resource) {}
    }

    private Informer(
            KubernetesClient client,
            List<ResourceQuery> queries,
            boolean isOptional,
            InformerBackoff backoff,
            Listener listener) {
        this.client = client;
        this.queries = List.copyOf(queries);
        this.listener = listener;
        machine = new InformerMachine(isOptional, queries.size(), backoff);
        next = machine.start();
        server = client.address();
        task = client.tasks().task("kubernetes-informer", this::supervisedRequest);
    }

    /** Starts an informer for a resource type that must exist. A 404 is an error like any other. */
    public static Informer start(KubernetesClient client, ResourceQuery query, Listener listener) {
        return start(client, List.of(query), /* isOptional= */ false, listener);
    }

    /**
     * Starts an informer for a custom resource. While its CRD is absent, the informer is synced and has no objects.
     *
     * @param versions the same query in several API versions. Each list uses the first that the server has
     */
    public static Informer startOptional(KubernetesClient client, List<ResourceQuery> versions, Listener listener) {
        return start(client, versions, /* isOptional= */ true, listener);
    }

    private static Informer start(
            KubernetesClient client, List<ResourceQuery> queries, boolean isOptional, Listener listener) {
        var informer = new Informer(client, queries, isOptional, InformerBackoff.DEFAULT, listener);
        informer.task.wake();
        return informer;
    }

    /** As {@link #start}, but runs on the calling thread until that is interrupted or the client is closed. */
    public static void run(KubernetesClient client, ResourceQuery query, InformerBackoff backoff, Listener listener)
            throws InterruptedException {
        var informer = new Informer(client, List.of(query), /* isOptional= */ false, backoff, listener);
        while (informer.next != null) {
            informer.next = informer.request(informer.next);
        }
    }

    public InformerStatus status() {
        return status;
    }

    private Duration supervisedRequest() throws InterruptedException {
        if (next == null) {
            return SupervisedTask.UNTIL_WOKEN;
        }
        try {
            next = request(next);
            return Duration.ZERO;
        } catch (RuntimeException | Error bug) {
            var failed =
                    new InformerStatus(status.isSynced(), /* isListing= */ true, status.isAbsent(), ErrorText.of(bug));
            next = step(new Input.Aborted(failed));
            report(failed);
            throw bug;
        }
    }

    /** Waits for a request's delay, and reads its page or watch. Returns the next request, or null after a close. */
    private Effect.@Nullable Send request(Effect.Send send) throws InterruptedException {
        if (client.isClosedWithin(send.delay())) {
            return null;
        }
        String current = client.address();
        if (!current.equals(server)) {
            // The kubeconfig may name another cluster now, in which the resource version means nothing.
            server = current;
            return step(new Input.Failed(KubernetesClient.GONE, "the server has changed", Duration.ZERO));
        }
        try {
            return switch (send.request()) {
                case Request.Page(var limit, var continueToken) -> page(limit, continueToken);
                case Request.Watch(var resourceVersion) -> watch(resourceVersion);
            };
        } catch (RemoteApiException e) {
            return client.isClosedWithin(Duration.ZERO) ? null : step(failure(e));
        }
    }

    private ResourceQuery query() {
        return queries.get(machine.apiVersion());
    }

    private Effect.@Nullable Send page(int limit, String continueToken) throws InterruptedException {
        ListPage page = client.page(query(), limit, continueToken);
        listener.listed(query().resource());
        return step(new Input.PageReceived(page));
    }

    /** An upgraded CRD often keeps its older versions, so their watches do not fail. */
    private boolean hasBetterVersion() throws InterruptedException {
        for (ResourceQuery better : queries.subList(0, machine.apiVersion())) {
            try {
                client.page(better, /* limit= */ 1, /* continueToken= */ "");
                return true;
            } catch (RemoteApiException e) {
                if (e.status() != KubernetesClient.NOT_FOUND) {
                    throw e;
                }
            }
        }
        return false;
    }

    private Effect.@Nullable Send watch(String resourceVersion) throws InterruptedException {
        if (hasBetterVersion()) {
            return step(new Input.Failed(KubernetesClient.GONE, "the CRD has a newer version", Duration.ZERO));
        }
        try (RemoteResponse events = client.watch(query(), resourceVersion)) {
            Effect.Send send = step(new Input.WatchOpened());
            while (send == null) {
                Optional<JsonNode> event = events.next();
                send = step(event.isPresent() ? new Input.EventReceived(event.get()) : new Input.WatchEnded());
            }
            return send;
        }
    }

    private Input failure(RemoteApiException e) {
        String message = client.describe(e);
        return e.outcome() == RemoteApiException.Outcome.TOO_LARGE
                ? new Input.PageTooLarge(message)
                : new Input.Failed(e.status(), message, e.retryAfter());
    }

    /** Steps the machine and calls the listener. Returns the next request, or null if the watch stays open. */
    private Effect.@Nullable Send step(Input input) {
        double random = ThreadLocalRandom.current().nextDouble();
        for (Effect effect : machine.step(input, System.nanoTime(), random)) {
            switch (effect) {
                case Effect.Deliver(var updated, var deleted) -> listener.changed(updated, deleted);
                case Effect.Report(var current) -> report(current);
                case Effect.Send send -> {
                    return send;
                }
            }
        }
        return null;
    }

    private void report(InformerStatus current) {
        status = current;
        listener.statusChanged(current);
    }

    /** Stops the informer, without waiting for a call of the listener that is in progress. */
    @Override
    public void close() {
        task.close(Duration.ZERO);
    }
}
