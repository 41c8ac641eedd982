package io.headgate.autoscale.kubernetes;

import io.headgate.autoscale.metrics.JsonApiClient;
import io.headgate.autoscale.metrics.JsonApiClient.Request;
import io.headgate.autoscale.metrics.RemoteApiException;
import io.headgate.autoscale.metrics.RemoteResponse;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/**
 * A client of the Kubernetes API. Every failure is a {@link RemoteApiException}, which reports whether the request may
 * have taken effect. Thread-safe.
 */
public final class KubernetesClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Objects in one answer; thousands of pods come in parts. */
    private static final int PAGE = 500;

    /** Of a list that changes faster than it is read. */
    private static final int MOST_LISTINGS = 3;

    /** The cluster ends a watch then, and another one begins where it ended: so a dead connection is noticed soon. */
    private static final Duration WATCH = Duration.ofMinutes(1);

    private final JsonApiClient api;
    private final String namespace;
    private final CountDownLatch closed = new CountDownLatch(1);

    private KubernetesClient(JsonApiClient api, String namespace) {
        this.api = api;
        this.namespace = namespace;
    }

    /**
     * Reads the files that are named there, and connects to nobody yet.
     *
     * @throws IllegalArgumentException if the address is none
     * @throws IOException naming a file that is not what it should be
     */
    public static KubernetesClient of(KubernetesAccess access) throws IOException {
        return new KubernetesClient(
                JsonApiClient.of(access.address(), access.login(), access.tls()), access.namespace());
    }

    /** That is meant where none is named. */
    public String namespace() {
        return namespace;
    }

    JsonNode get(String path) throws InterruptedException {
        return api.json(Request.get(path, TIMEOUT));
    }

    /** @param type of the patch, which says how it is applied */
    JsonNode patch(String path, String type, JsonNode body) throws InterruptedException {
        return api.json(new Request("PATCH", path, new Request.Body(type, body.toString()), TIMEOUT));
    }

    /** Objects, and the version that a watch goes on from. */
    record Listing(List<JsonNode> objects, String version) {}

    /** All objects of a kind; none where the cluster does not know that kind. */
    List<JsonNode> listIfKnown(String path) throws InterruptedException {
        try {
            return list(path, "").objects();
        } catch (RemoteApiException e) {
            if (e.status() == 404) {
                return List.of();
            }
            throw e;
        }
    }

    /** @param selector of labels; nothing: all */
    Listing list(String path, String selector) throws InterruptedException {
        for (int listings = 1; ; listings++) {
            try {
                return listOnce(path, selector);
            } catch (RemoteApiException e) {
                // What was before the next part is forgotten: it has to be read from the beginning.
                if (e.status() != 410 || listings == MOST_LISTINGS) {
                    throw e;
                }
            }
        }
    }

    private Listing listOnce(String path, String selector) throws InterruptedException {
        List<JsonNode> objects = new ArrayList<>();
        String next = "";
        while (true) {
            JsonNode part = get(path + "?limit=" + PAGE + query("labelSelector", selector) + query("continue", next));
            part.path("items").forEach(objects::add);
            next = part.path("metadata").path("continue").asString("");
            if (next.isEmpty()) {
                return new Listing(
                        objects, part.path("metadata").path("resourceVersion").asString(""));
            }
        }
    }

    private static String query(String name, String value) {
        return value.isEmpty() ? "" : "&" + name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /** What happens to the objects of a kind after a version, one document for each event. To be closed. */
    RemoteResponse watch(String path, String selector, String version) throws InterruptedException {
        return api.open(Request.get(
                path + "?watch=true&allowWatchBookmarks=true&timeoutSeconds=" + WATCH.toSeconds()
                        + query("labelSelector", selector)
                        + query("resourceVersion", version),
                WATCH.plus(TIMEOUT)));
    }

    /** Waits for that long, or until this is closed; whether it is. */
    boolean isClosedWithin(Duration time) throws InterruptedException {
        return closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Ends requests and watches that are under way. */
    @Override
    public void close() {
        closed.countDown();
        api.close();
    }
}
