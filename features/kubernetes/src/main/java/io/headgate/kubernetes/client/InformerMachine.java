package io.headgate.kubernetes.client;

import static io.headgate.kubernetes.client.KubernetesClient.GONE;
import static io.headgate.kubernetes.client.KubernetesClient.NOT_FOUND;

import io.headgate.apiclient.JsonApiClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The decisions of an {@link Informer}, following "Efficient detection of changes" in the Kubernetes API concepts.
 * Sans-I/O; confined to the informer's thread.
 *
 * <pre>
 *        next page; failure                      event; end of the stream; failure
 *             ┌───┐         last page                  ┌───┐
 *             ▼   │   ───────────────────────────▶     ▼   │
 *            listing                                 watching
 *                     ◀───────────────────────────
 *                      404, 410, 504; ERROR event
 * </pre>
 *
 * <p>Invariant: {@code delivered} has exactly the objects that the listener holds. A list can therefore skip unchanged
 * objects, and derive the deletions that happened while no watch was open.
 */
final class InformerMachine {
    /** A watch that ends sooner without an event counts as a failure, so that a broken proxy causes no busy loop. */
    private static final Duration MIN_HEALTHY_WATCH = Duration.ofSeconds(5);

    /** A larger {@code Retry-After} is a mistake, and would leave the objects stale. */
    private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(1);

    private static final int TOO_MANY_REQUESTS = 429;

    /** The status for a resource version that the server has not reached, as after a restore of etcd. */
    private static final int VERSION_TOO_LARGE = 504;

    sealed interface Input {
        record PageReceived(ListPage page) implements Input {}

        record PageTooLarge(String message) implements Input {}

        record WatchOpened() implements Input {}

        record EventReceived(JsonNode event) implements Input {}

        record WatchEnded() implements Input {}

        /** An exception has interrupted the last step's effects. {@code status} replaces any that it reported. */
        record Aborted(InformerStatus status) implements Input {}

        /** A failed request or a broken watch. {@code status} is 0 if there was no HTTP response. */
        record Failed(int status, String message, Duration retryAfter) implements Input {}
    }

    sealed interface Effect {
        record Deliver(List<ObjectNode> updated, List<ObjectName> deleted) implements Effect {}

        record Report(InformerStatus status) implements Effect {}

        /** Closes an open watch, waits, and sends a request. Always the last effect of a step. */
        record Send(Request request, Duration delay) implements Effect {}
    }

    sealed interface Request {
        record Page(int limit, String continueToken) implements Request {}

        record Watch(String resourceVersion) implements Request {}
    }

    private final boolean isOptional;
    private final InformerBackoff backoff;

    /** The number of API versions in which the server may have the resource type. */
    private final int apiVersions;

    /** The lists that have got 404 since the last one that has not. Selects the API version. */
    private int notFound;

    /** The API version of the delivered objects, and of their watch. */
    private int listedApiVersion;

    /** The resource version of every object that the listener holds. */
    private final Map<ObjectName, String> delivered = new LinkedHashMap<>();

    /** During a list, the delivered objects that none of its pages has contained so far. */
    private Set<ObjectName> unlisted = new LinkedHashSet<>();

    /** The deletions of the last step, which the listener may have missed if that step was aborted. */
    private List<ObjectName> lastDeleted = List.of();

    /** The request that continues from what has been delivered. */
    private Request next = new Request.Page(ListPage.DEFAULT_LIMIT, "");

    /** Only shrinks, when a page exceeds the size limit of a response. */
    private int pageLimit = ListPage.DEFAULT_LIMIT;

    /** The failures since the last healthy watch. A list does not reset it, or a list and a 410 could loop. */
    private int failures;

    /** Null unless a watch is open. */
    private @Nullable Long watchOpenedNanos;

    private InformerStatus status = InformerStatus.INITIAL;

    /**
     * Creates a machine for which a 404 in all API versions means "no objects" if {@code isOptional}, and is an error
     * otherwise.
     */
    InformerMachine(boolean isOptional, int apiVersions, InformerBackoff backoff) {
        this.apiVersions = apiVersions;
        this.isOptional = isOptional;
        this.backoff = backoff;
    }

    /** Returns the index of the API version for the next request. */
    int apiVersion() {
        return next instanceof Request.Page page && page.continueToken().isEmpty()
                ? notFound % apiVersions
                : listedApiVersion;
    }

    /** Returns the first request. */
    Effect.Send start() {
        return new Effect.Send(next, Duration.ZERO);
    }

    /**
     * Handles the result of the last request. The effects end with a {@code Send} unless a watch stays open.
     *
     * @param random uniform in [0, 1)
     */
    List<Effect> step(Input input, long nowNanos, double random) {
        List<Effect> effects = new ArrayList<>();
        List<ObjectName> unconfirmed = lastDeleted;
        lastDeleted = List.of();
        if (watchOpenedNanos != null && nowNanos - watchOpenedNanos >= MIN_HEALTHY_WATCH.toNanos()) {
            failures = 0;
        }
        switch (input) {
            case Input.PageReceived(var page) -> onPage(page, effects);
            case Input.PageTooLarge(var message) -> onPageTooLarge(message, random, effects);
            case Input.WatchOpened _ -> {
                watchOpenedNanos = nowNanos;
                report(InformerStatus.CURRENT, effects);
            }
            case Input.EventReceived(var event) -> onEvent(event, random, effects);
            case Input.WatchEnded _ -> onWatchEnded(random, effects);
            case Input.Aborted(var current) -> onAborted(current, unconfirmed, random, effects);
            case Input.Failed failure -> onFailure(failure, random, effects);
        }
        return effects;
    }

    private void onPage(ListPage page, List<Effect> effects) {
        if (next instanceof Request.Page request && request.continueToken().isEmpty()) {
            unlisted = new LinkedHashSet<>(delivered.keySet());
            if (listedApiVersion != apiVersion()) {
                listedApiVersion = apiVersion();
                // An object keeps its resource version in every API version, but not its fields.
                delivered.replaceAll((_, _) -> "");
            }
            notFound = 0;
        }
        List<ObjectNode> updated = new ArrayList<>();
        for (ObjectNode object : page.items()) {
            ObjectName name = ObjectName.of(object);
            String version = version(object);
            unlisted.remove(name);
            if (!version.equals(delivered.put(name, version))) {
                updated.add(object);
            }
        }
        if (page.continueToken().isEmpty()) {
            deliver(updated, List.copyOf(unlisted), effects);
            unlisted = new LinkedHashSet<>();
            report(InformerStatus.CURRENT, effects);
            next = new Request.Watch(page.resourceVersion());
        } else {
            report(new InformerStatus(status.isSynced(), /* isListing= */ true, /* isAbsent= */ false, null), effects);
            deliver(updated, List.of(), effects);
            next = new Request.Page(pageLimit, page.continueToken());
        }
        send(Duration.ZERO, effects);
    }

    private void onPageTooLarge(String message, double random, List<Effect> effects) {
        if (pageLimit > 1 && next instanceof Request.Page request) {
            pageLimit = Math.max(1, pageLimit / 4);
            next = new Request.Page(pageLimit, request.continueToken());
            send(Duration.ZERO, effects);
        } else {
            onFailure(new Input.Failed(0, message, Duration.ZERO), random, effects);
        }
    }

    private void onEvent(JsonNode event, double random, List<Effect> effects) {
        String type = event.path("type").asString("");
        if (!(event.path("object") instanceof ObjectNode object)
                || version(object).isEmpty()) {
            onErrorEvent(event.path("object"), random, effects);
            return;
        }
        switch (type) {
            case "ADDED", "MODIFIED" -> {
                delivered.put(ObjectName.of(object), version(object));
                deliver(List.of(ListPage.withoutManagedFields(object)), List.of(), effects);
            }
            case "DELETED" -> deliver(List.of(), List.of(ObjectName.of(object)), effects);
            case "BOOKMARK" -> {}
            default -> {
                onErrorEvent(object, random, effects);
                return;
            }
        }
        next = new Request.Watch(version(object));
        failures = 0;
    }

    /** Handles an {@code ERROR} event, whose object is a {@code Status}, or an event that makes no sense. */
    private void onErrorEvent(JsonNode error, double random, List<Effect> effects) {
        int code = error.path("code").asInt(0);
        if (code != TOO_MANY_REQUESTS) {
            restartList();
        }
        String message = JsonApiClient.clipped(error.path("message").asString("invalid event"));
        if (code != GONE) {
            reportError("the watch failed: " + message, /* isAbsent= */ false, effects);
        }
        retry(Duration.ofSeconds(error.path("details").path("retryAfterSeconds").asInt(0)), random, effects);
    }

    private void onWatchEnded(double random, List<Effect> effects) {
        // The next watch starts at once, but counts as a failure until it proves healthy.
        send(failures == 0 ? Duration.ZERO : backoff.delay(failures, random), effects);
        failures++;
    }

    private void onFailure(Input.Failed failure, double random, List<Effect> effects) {
        boolean wasWatching = next instanceof Request.Watch;
        int code = failure.status();
        if (code == GONE || code == NOT_FOUND || (code == VERSION_TOO_LARGE && wasWatching)) {
            restartList();
        }
        if (code == NOT_FOUND && isOptional && !wasWatching) {
            // An upgrade of the CRD between two requests can make all versions seem absent, but only once.
            int rounds = delivered.isEmpty() || apiVersions == 1 ? 1 : 2;
            if (++notFound < rounds * apiVersions) {
                send(Duration.ZERO, effects);
                return;
            }
            notFound = 0;
            deliver(List.of(), List.copyOf(delivered.keySet()), effects);
            report(InformerStatus.ABSENT, effects);
        } else if (code == NOT_FOUND && !isOptional) {
            reportError(failure.message(), /* isAbsent= */ true, effects);
        } else if (code != GONE && code != NOT_FOUND) {
            reportError(failure.message(), status.isAbsent() && isOptional, effects);
        }
        retry(failure.retryAfter(), random, effects);
    }

    /** The listener's objects are unknown now, so the next list delivers all of them, and repeats the deletions. */
    private void onAborted(InformerStatus current, List<ObjectName> unconfirmed, double random, List<Effect> effects) {
        delivered.replaceAll((_, _) -> "");
        unconfirmed.forEach(name -> delivered.put(name, ""));
        restartList();
        status = current;
        retry(Duration.ZERO, random, effects);
    }

    private void restartList() {
        next = new Request.Page(pageLimit, "");
    }

    private void retry(Duration retryAfter, double random, List<Effect> effects) {
        failures++;
        long requestedNanos = Math.clamp(retryAfter.toNanos(), 0L, MAX_RETRY_AFTER.toNanos());
        send(backoff.delay(failures, random).plusNanos(requestedNanos), effects);
    }

    private void send(Duration delay, List<Effect> effects) {
        watchOpenedNanos = null;
        effects.add(new Effect.Send(next, delay));
    }

    private void deliver(List<ObjectNode> updated, List<ObjectName> deleted, List<Effect> effects) {
        deleted.forEach(delivered::remove);
        lastDeleted = deleted;
        if (!updated.isEmpty() || !deleted.isEmpty()) {
            effects.add(new Effect.Deliver(updated, deleted));
        }
    }

    private void reportError(String message, boolean isAbsent, List<Effect> effects) {
        report(new InformerStatus(status.isSynced(), status.isListing(), isAbsent, message), effects);
    }

    private void report(InformerStatus current, List<Effect> effects) {
        if (!current.equals(status)) {
            status = current;
            effects.add(new Effect.Report(current));
        }
    }

    private static String version(JsonNode object) {
        return object.path("metadata").path("resourceVersion").asString("");
    }
}
