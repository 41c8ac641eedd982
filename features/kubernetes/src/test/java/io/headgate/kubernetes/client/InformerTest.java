package io.headgate.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskStatus;
import io.headgate.testkit.Await;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

final class InformerTest {
    private static final ResourceQuery SECRETS = ResourceQuery.all(new ApiResource("v1", "secrets"));

    private final BlockingQueue<String> changes = new LinkedBlockingQueue<>();
    private final AtomicBoolean failsOnce = new AtomicBoolean();
    private final Informer.Listener listener = new Informer.Listener() {
        @Override
        public void changed(List<ObjectNode> updated, List<ObjectName> deleted) {
            if (failsOnce.getAndSet(false)) {
                throw new IllegalStateException("a bug");
            }
            changes.add(updated + " " + deleted);
        }

        @Override
        public void statusChanged(InformerStatus status) {}
    };

    @Test
    void itListsInPagesAndThenWatchesWithTheSameSelectors() throws Exception {
        ResourceQuery query = SECRETS.inNamespace("shop").withLabels("a=b").withFields("type!=c");
        String selectors = "&labelSelector=a%3Db&fieldSelector=type%21%3Dc";
        String path = "GET /api/v1/namespaces/shop/secrets";
        try (var server = new ScriptedApiServer();
                KubernetesClient client = server.client();
                Informer informer = Informer.start(client, query, listener)) {
            String firstPage = """
                    {"apiVersion": "v1", "kind": "SecretList", "metadata": {"resourceVersion": "5", "continue": "x"},
                     "items": [{"metadata": {"name": "a", "managedFields": []}}]}""";
            assertThat(server.respond(200, firstPage).line()).isEqualTo(path + "?limit=500" + selectors);
            assertThat(changes.take())
                    .isEqualTo("[{\"metadata\":{\"name\":\"a\"},\"apiVersion\":\"v1\",\"kind\":\"Secret\"}] []");
            assertThat(informer.status().isSynced()).isFalse();

            assertThat(server.respond(200, "{\"metadata\": {\"resourceVersion\": \"5\"}}")
                            .line())
                    .endsWith("&continue=x");
            String event = """
                    {"type": "DELETED", "object": {"metadata": {"name": "a", "resourceVersion": "6"}}}
                    """;
            assertThat(server.respond(200, event).line())
                    .startsWith(path + "?watch=true&allowWatchBookmarks=true")
                    .endsWith(selectors + "&resourceVersion=5");
            assertThat(changes.take()).isEqualTo("[] [a]");
            assertThat(server.next().line()).endsWith("&resourceVersion=6");
            assertThat(informer.status()).isEqualTo(InformerStatus.CURRENT);
        }
    }

    @Test
    void changesThatTheListenerFailedOnAreDeliveredAgain() throws Exception {
        String list = """
                {"metadata": {"resourceVersion": "5"},
                 "items": [{"metadata": {"name": "%s", "resourceVersion": "4"}}]}""";
        try (var server = new ScriptedApiServer();
                KubernetesClient client = server.client();
                Informer informer = Informer.start(client, SECRETS, listener)) {
            server.respond(200, list.formatted("old"));
            assertThat(changes.take()).contains("old");
            failsOnce.set(true);
            server.respond(410, "{}");
            server.respond(200, list.formatted("new"));

            ScriptedApiServer.Call relist = server.next();
            assertThat(informer.status().error()).isEqualTo("a bug");
            assertThat(client.tasks().status()).singleElement().returns(true, TaskStatus::isFailing);
            relist.respond(200, list.formatted("new"));

            assertThat(changes.take()).contains("new").endsWith(" [old]");
            assertThat(server.next().line()).contains("watch=true");
            assertThat(informer.status()).isEqualTo(InformerStatus.CURRENT);
            assertThat(client.tasks().status()).singleElement().returns(false, TaskStatus::isFailing);
        }
    }

    @Test
    void anAbsentOptionalTypeIsSynced() throws Exception {
        try (var server = new ScriptedApiServer();
                KubernetesClient client = server.client();
                Informer informer = Informer.startOptional(client, List.of(SECRETS), listener)) {
            server.respond(404, "404 page not found");
            Await.until("the absence", () -> informer.status().equals(InformerStatus.ABSENT));
        }
    }

    @Test
    void aPreferredVersionThatAppearsReplacesTheWatchedOne() throws Exception {
        List<ResourceQuery> versions = List.of(
                ResourceQuery.all(new ApiResource("g/v1", "routes")),
                ResourceQuery.all(new ApiResource("g/v1beta1", "routes")));
        String empty = "{\"metadata\": {\"resourceVersion\": \"5\"}}";
        try (var server = new ScriptedApiServer();
                KubernetesClient client = server.client();
                var _ = Informer.startOptional(client, versions, listener)) {
            assertThat(server.respond(404, "{}").line()).endsWith("/g/v1/routes?limit=500");
            assertThat(server.respond(200, empty).line()).endsWith("/g/v1beta1/routes?limit=500");
            assertThat(server.respond(404, "{}").line()).endsWith("/g/v1/routes?limit=1");
            assertThat(server.respond(200, "").line()).contains("/g/v1beta1/routes?watch=true");

            assertThat(server.respond(200, empty).line()).endsWith("/g/v1/routes?limit=1");
            assertThat(server.respond(200, empty).line()).endsWith("/g/v1/routes?limit=500");
            assertThat(server.next().line()).contains("/g/v1/routes?watch=true");
        }
    }

    @Test
    void aResponseThatIsNoListIsAnErrorAndNotAnEmptyList() throws Exception {
        try (var server = new ScriptedApiServer();
                KubernetesClient client = server.client();
                Informer informer = Informer.start(client, SECRETS, listener)) {
            server.respond(200, "{}");
            Await.until("the error", () -> informer.status().error() != null);
            assertThat(informer.status().isSynced()).isFalse();
        }
    }
}
