package io.headgate.kubernetes.client;

import io.headgate.apiclient.JsonApiClient.Request;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.apiclient.RemoteApiException;
import io.headgate.apiclient.RemoteResponse;
import io.headgate.base.task.TaskSupervisor;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A blocking client of the Kubernetes API. Every failure is a {@link RemoteApiException}, which reports whether the
 * request may have taken effect and how long the server asks to wait. Thread-safe; requests and watches share an HTTP/2
 * connection.
 */
public final class KubernetesClient implements AutoCloseable {
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;
    static final int GONE = 410;

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** The API server ends a watch after this time, so a watch that lasts longer is on a dead connection. */
    private static final Duration WATCH_DURATION = Duration.ofMinutes(1);

    private static final Duration WATCH_TIMEOUT = WATCH_DURATION.plusSeconds(15);

    /** The attempts at a list whose continue token keeps expiring. */
    private static final int MAX_LIST_ATTEMPTS = 3;

    private static final String FIELD_MANAGER = "?fieldManager=headgate";
    private static final String JSON_TYPE = "application/json";

    private final ReloadingApiClient api;
    private final String namespace;
    private final Duration timeout;

    private KubernetesClient(ReloadingApiClient api, String namespace, Duration timeout) {
        this.api = api;
        this.namespace = namespace;
        this.timeout = timeout;
    }

    /**
     * Creates a client. It reads the TLS files, but does not connect yet.
     *
     * @throws IOException if the address is invalid, or a TLS file is missing or invalid
     */
    public static KubernetesClient of(KubernetesAccess access) throws IOException {
        return of(access, new TaskSupervisor(), OutboundProxySource.NONE);
    }

    /** Like {@link #of(KubernetesAccess)}, for a node. The client's informers and electors run under {@code tasks}. */
    public static KubernetesClient of(KubernetesAccess access, TaskSupervisor tasks, OutboundProxySource proxy)
            throws IOException {
        return new KubernetesClient(
                new ReloadingApiClient(access, WATCH_TIMEOUT, tasks, proxy), access.namespace(), DEFAULT_TIMEOUT);
    }

    /** Returns the supervisor of the background work that uses this client. */
    public TaskSupervisor tasks() {
        return api.tasks();
    }

    /** Returns a view of this client whose requests have another timeout. */
    KubernetesClient withTimeout(Duration other) {
        return new KubernetesClient(api, namespace, other);
    }

    /** Returns the API server's address, for messages. */
    public String address() {
        return api.current().address();
    }

    /** Returns the message of a failure, and the reason why a changed kubeconfig is not in use if there is one. */
    public String describe(RemoteApiException failure) {
        String problem = api.problem();
        return failure.getMessage() + (problem == null ? "" : ". The kubeconfig could not be reloaded: " + problem);
    }

    /** Returns the namespace of the pod, or of the kubeconfig's context when the client was created. */
    public String namespace() {
        return namespace;
    }

    /** Reads a path, such as that of a subresource. */
    public JsonNode get(String path) throws InterruptedException {
        return api.send(http -> http.json(Request.get(path, timeout)));
    }

    /** Sends a patch of the given media type to a path, and returns the patched object. */
    public JsonNode patch(String path, String type, JsonNode patch) throws InterruptedException {
        return send("PATCH", path, type, patch);
    }

    /** Reads an object. Returns empty if it does not exist. */
    public Optional<ObjectNode> find(ApiResource resource, ObjectName name) throws InterruptedException {
        try {
            return Optional.of(object(get(resource.path(name))));
        } catch (RemoteApiException e) {
            if (e.status() == NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Passes the selected objects to {@code consumer}, and holds only one page of them at a time. */
    public void list(ResourceQuery query, Consumer<ObjectNode> consumer) throws InterruptedException {
        list(query.path(), selectors(query), consumer);
    }

    /**
     * Returns the objects of the collection at a path. If the continue token expires, the list starts again.
     *
     * @param labelSelector empty for all objects
     */
    public List<JsonNode> list(String path, String labelSelector) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                List<JsonNode> objects = new ArrayList<>();
                list(path, parameter("labelSelector", labelSelector), objects::add);
                return objects;
            } catch (RemoteApiException e) {
                if (e.status() != GONE || attempt == MAX_LIST_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Returns all objects of the collection at a path, or none if the cluster does not serve their type. */
    public List<JsonNode> listIfKnown(String path) throws InterruptedException {
        try {
            return list(path, "");
        } catch (RemoteApiException e) {
            if (e.status() == NOT_FOUND) {
                return List.of();
            }
            throw e;
        }
    }

    private void list(String path, String selectors, Consumer<ObjectNode> consumer) throws InterruptedException {
        String continueToken = "";
        do {
            ListPage page = page(path, selectors, ListPage.DEFAULT_LIMIT, continueToken);
            page.items().forEach(consumer);
            continueToken = page.continueToken();
        } while (!continueToken.isEmpty());
    }

    /** Reads one page of a list that a watch will continue. */
    ListPage page(ResourceQuery query, int limit, String continueToken) throws InterruptedException {
        ListPage page = page(query.path(), selectors(query), limit, continueToken);
        if (page.resourceVersion().isEmpty()) {
            // Some other JSON document would otherwise count as an empty list, and delete every object.
            throw api.current()
                    .unexpected(
                            "the response has no resourceVersion",
                            "a list of " + query.resource().plural());
        }
        return page;
    }

    private ListPage page(String path, String selectors, int limit, String continueToken) throws InterruptedException {
        return ListPage.of(get(path + "?limit=" + limit + selectors + parameter("continue", continueToken)));
    }

    /** Opens the stream of events after a resource version. The caller closes it. */
    RemoteResponse watch(ResourceQuery query, String resourceVersion) throws InterruptedException {
        Request request = Request.get(
                query.path() + "?watch=true&allowWatchBookmarks=true&timeoutSeconds=" + WATCH_DURATION.toSeconds()
                        + selectors(query)
                        + parameter("resourceVersion", resourceVersion),
                WATCH_TIMEOUT);
        return api.send(http -> http.open(request));
    }

    private static String selectors(ResourceQuery query) {
        return parameter("labelSelector", query.labelSelector()) + parameter("fieldSelector", query.fieldSelector());
    }

    private static String parameter(String name, String value) {
        return value.isEmpty() ? "" : "&" + name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /** Creates an object in the namespace that its metadata names. It is a conflict if the object exists. */
    public WriteResult create(ApiResource resource, ObjectNode object) throws InterruptedException {
        return write("POST", resource.path(ObjectName.of(object).namespace()) + FIELD_MANAGER, JSON_TYPE, object);
    }

    /**
     * Replaces an object, unless it has changed since the {@code resourceVersion} in its metadata.
     *
     * @throws IllegalArgumentException if the object has no resource version
     */
    public WriteResult update(ApiResource resource, ObjectNode object) throws InterruptedException {
        String path = resource.path(ObjectName.of(object));
        requireResourceVersion(path, object);
        return write("PUT", path + FIELD_MANAGER, JSON_TYPE, object);
    }

    /**
     * As {@link #update}, but replaces only the {@code status}. This is a patch, because a PUT to the status of a
     * built-in kind also replaces the object's annotations, labels and finalizers.
     */
    public WriteResult updateStatus(ApiResource resource, ObjectNode object) throws InterruptedException {
        String path = resource.path(ObjectName.of(object)) + "/status";
        requireResourceVersion(path, object);
        ArrayNode patch = JsonNodeFactory.instance.arrayNode();
        for (String field : List.of("/metadata/resourceVersion", "/status")) {
            patch.addObject().put("op", "add").put("path", field).set("value", object.requiredAt(field));
        }
        return write("PATCH", path + FIELD_MANAGER, "application/json-patch+json", patch);
    }

    private static void requireResourceVersion(String path, ObjectNode object) {
        if (object.path("metadata").path("resourceVersion").asString("").isEmpty()) {
            throw new IllegalArgumentException(path + " has no resourceVersion, so it could overwrite another change");
        }
    }

    /**
     * Creates or updates an object with server-side apply. The given fields are taken over from other field managers,
     * fields that an earlier call set and this one omits are removed, and all others stay.
     */
    public WriteResult apply(ApiResource resource, ObjectNode object) throws InterruptedException {
        String path = resource.path(ObjectName.of(object)) + FIELD_MANAGER + "&force=true";
        return write("PATCH", path, "application/apply-patch+yaml", object);
    }

    /**
     * Deletes an object.
     *
     * @param uid the UID that the object must have, which protects a newer object of the same name; empty for any
     */
    public WriteResult delete(ApiResource resource, ObjectName name, String uid) throws InterruptedException {
        ObjectNode options = JsonNodeFactory.instance.objectNode().put("propagationPolicy", "Background");
        if (!uid.isEmpty()) {
            options.putObject("preconditions").put("uid", uid);
        }
        return write("DELETE", resource.path(name), JSON_TYPE, options);
    }

    private WriteResult write(String method, String path, String type, JsonNode body) throws InterruptedException {
        try {
            return new WriteResult.Written(object(send(method, path, type, body)));
        } catch (RemoteApiException e) {
            return switch (e.status()) {
                case CONFLICT -> new WriteResult.Conflict();
                case NOT_FOUND -> new WriteResult.NotFound();
                default -> throw e;
            };
        }
    }

    private JsonNode send(String method, String path, String type, JsonNode body) throws InterruptedException {
        var request = new Request(method, path, new Request.Body(type, body.toString()), timeout);
        return api.send(http -> http.json(request));
    }

    private ObjectNode object(JsonNode response) {
        if (response instanceof ObjectNode object) {
            return ListPage.withoutManagedFields(object);
        }
        throw api.current().unexpected("the response is not a JSON object", "a Kubernetes object");
    }

    /** Waits for the given time or until the client is closed, and returns whether it is closed. */
    boolean isClosedWithin(Duration time) throws InterruptedException {
        return api.isClosedWithin(time);
    }

    /** Aborts the requests in flight, and stops the client's informers. */
    @Override
    public void close() {
        api.close();
    }
}
