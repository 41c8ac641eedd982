package io.headgate.configuration.compile;

import static io.headgate.configuration.compile.ModelTestbed.SOURCE;
import static io.headgate.configuration.compile.ModelTestbed.connect;
import static io.headgate.configuration.compile.ModelTestbed.exchange;
import static io.headgate.configuration.compile.ModelTestbed.host;
import static io.headgate.configuration.compile.ModelTestbed.http;
import static io.headgate.configuration.compile.ModelTestbed.pool;
import static io.headgate.configuration.compile.ModelTestbed.prefix;
import static io.headgate.configuration.compile.ModelTestbed.respond;
import static io.headgate.configuration.compile.ModelTestbed.route;
import static io.headgate.configuration.compile.ModelTestbed.toPool;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.NamedObjects;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.Route;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests that a change compiles, and disturbs, only what it affects. */
final class PartialRecompilationTest {
    @AutoClose
    private final ModelTestbed bed = new ModelTestbed();

    private final ListenerConfig.Http web = http("web");

    private static HttpListener listener(ProxySnapshot snapshot) {
        return (HttpListener) snapshot.listeners().getFirst();
    }

    private static List<Route> routes(ProxySnapshot snapshot) {
        return listener(snapshot).hosts().all().getFirst().routes().all();
    }

    @Test
    void aChangedRouteLeavesTheOthersOfItsHostAsTheyAre() throws Exception {
        RouteConfig kept = route("kept", prefix("/kept"), respond("kept"));
        List<Route> before = routes(bed.serve(
                List.of(web),
                List.of(host("*", "web", List.of(kept, route("x", prefix("/"), respond("old"))))),
                List.of()));

        List<Route> after = routes(bed.serve(
                List.of(web),
                List.of(host("*", "web", List.of(kept, route("x", prefix("/"), respond("new"))))),
                List.of()));

        assertThat(after.getFirst()).isSameAs(before.getFirst());
        assertThat(exchange(web, "GET /", "", "")).endsWith("new");
    }

    @Test
    void aChangeOfEndpointsCompilesNoRouteAndKeepsConnectionsAndRequests() throws Exception {
        var arrived = new CountDownLatch(1);
        var released = new CountDownLatch(1);
        EndpointConfig removed = bed.start(_ -> {
            arrived.countDown();
            released.await();
            return "removed";
        });
        EndpointConfig staying =
                bed.start(request -> "from port " + request.getRemoteAddress().getPort());
        List<HostConfig> hosts = List.of(host("*", "web", toPool("app")));
        ProxySnapshot first = bed.serve(List.of(web), hosts, List.of(pool("app", staying, removed.leaving())));
        try (TlsTestClient client = connect(web);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            String connection = client.get("a.example");
            assertThat(client.get("a.example")).isEqualTo(connection);

            bed.serve(List.of(web), hosts, List.of(pool("app", staying.leaving(), removed)));
            Future<String> inFlight = threads.submit(() -> exchange(web, "GET /", "", ""));
            arrived.await();
            ProxySnapshot last = bed.serve(List.of(web), hosts, List.of(pool("app", staying)));
            released.countDown();

            assertThat(inFlight.get()).endsWith("removed");
            assertThat(client.get("a.example")).isEqualTo(connection);
            assertThat(listener(last).hosts()).isSameAs(listener(first).hosts());
        }
    }

    @Test
    void aChangedAuthenticatorCompilesOnlyItsRoutes() throws Exception {
        String text = """
                listeners: { web: { bind: "127.0.0.1:80" } }
                pools: { app: { endpoints: ["127.0.0.1:1"] }, sso: { endpoints: ["127.0.0.1:2"] } }
                authenticators: { sso: { forward: { pool: sso, path: %s } } }
                hosts: { "*": { routes: [{ match: { path: /private }, auth: sso, pool: app }, { pool: app }] } }
                """;
        Configuration first = TestConfigurations.valid(text.formatted("/old")).configuration();
        NamedObjects changed =
                TestConfigurations.valid(text.formatted("/new")).configuration().objects();
        var second = new Configuration(
                SOURCE,
                changed,
                /* admin= */ null,
                /* sql= */ null,
                /* accessLog= */ null,
                /* outboundProxy= */ null,
                first.announce(),
                first.drain(),
                first.tunnelDrain(),
                /* dns= */ null,
                /* delivery= */ null,
                first.listeners(),
                first.hosts(),
                first.pools());
        var compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));

        List<Route> before = routes(compiler.compile(first, 1));
        List<Route> after = routes(compiler.compile(second, 2));

        assertThat(after.getFirst()).isNotSameAs(before.getFirst());
        assertThat(after.getLast()).isSameAs(before.getLast());
    }
}
