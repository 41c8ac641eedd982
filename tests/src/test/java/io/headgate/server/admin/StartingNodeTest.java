package io.headgate.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.admin.AdminRoute;
import io.headgate.component.NodeComponent;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.node.api.ConfigApi;
import io.headgate.node.api.NodeAdmin;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.server.testing.RunningNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Requests the admin routes of a node whose components have no configuration yet. */
final class StartingNodeTest {
    private static final String CONFIGURATION = """
        listeners: { web: { bind: "127.0.0.1:80" } }
        hosts: { "*": { routes: [{ respond: { body: ok } }] } }
        """;

    @AutoClose
    private final RunningNode node = new RunningNode();

    private HttpResponse<String> send(String method, String target) throws IOException, InterruptedException {
        return node.send(method, node.adminAddress(), target, "Authorization", "Bearer admin");
    }

    private HttpResponse<String> send(AdminRoute route) throws IOException, InterruptedException {
        String query = route.parameters().stream()
                .filter(AdminRoute.Parameter::isRequired)
                .map(parameter -> parameter.name() + "="
                        + switch (parameter.form()) {
                            case NUMBER, TEXT -> "1";
                            case FLAG -> "true";
                            case DURATION -> "1s";
                        })
                .collect(Collectors.joining("&"));
        return send(route.method(), route.path() + (query.isEmpty() ? "" : "?" + query));
    }

    @Test
    void onlyTheRoutesOfTheNodeAndOfTheSharedConfigurationRespondBeforeTheFirstConfiguration() throws Exception {
        node.admin.become(new AdminConfig(
                SourcePosition.wholeFile("test"),
                RunningNode.ANY_PORT,
                /* certificate= */ null,
                List.of(new AdminConfig.Token("ops", AdminRole.ADMIN, AdminConfig.Token.hash("admin"))),
                AdminConfig.Console.DEFAULT));

        List<String> deferred = new ArrayList<>();
        for (NodeComponent component : node.components()) {
            for (AdminRoute route : component.adminRoutes()) {
                HttpResponse<String> response = send(route);
                if (component instanceof ConfigApi) {
                    assertThat(response.body()).as(route.path()).doesNotContain(NodeAdmin.STARTING);
                } else {
                    assertThat(response.statusCode()).as(route.path()).isEqualTo(503);
                    assertThat(response.body()).as(route.path()).contains(NodeAdmin.STARTING);
                    assertThat(response.headers().firstValue("Retry-After")).contains("1");
                    deferred.add(route.path());
                }
            }
        }
        assertThat(deferred).contains("/v1/cache/purge", "/v1/certs", "/v1/limits/ban", "/v1/rollout");
        for (String path : List.of("/", "/healthz", "/status", "/metrics", "/events", "/openapi.json")) {
            assertThat(send("GET", path).statusCode()).as(path).isEqualTo(200);
        }
    }

    @Test
    void routesRespondOnceTheLastComponentHasCommitted() throws Exception {
        List<Integer> duringCommit = new ArrayList<>();
        node.components().add(new NodeComponent() {
            @Override
            public Change prepare(Configuration next, ProxySnapshot snapshot) {
                return () -> duringCommit.add(awaitPurge());
            }
        });
        node.requireTokens();

        node.apply(CONFIGURATION, RunningNode.ANY_PORT);

        assertThat(duringCommit).containsExactly(503);
        assertThat(awaitPurge()).isEqualTo(409);
    }

    private int awaitPurge() {
        try {
            return send("GET", "/v1/cache/purge/wait?id=1").statusCode();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
