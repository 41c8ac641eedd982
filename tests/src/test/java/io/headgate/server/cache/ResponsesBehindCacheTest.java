package io.headgate.server.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.stats.RouteStats;
import io.headgate.server.testing.RunningNode;
import io.headgate.testkit.Await;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the counters by which a rollout judges a candidate. */
@Tag("system-node")
class ResponsesBehindCacheTest {
    @Test
    void hitsAreLeftOutAndHiddenFailuresCount() throws Exception {
        var status = new AtomicInteger(200);
        try (var node = new RunningNode();
                var backend = StubBackend.start(request -> Reply.of(status.get(), "body")
                        .header("Age", "10")
                        .header("Cache-Control", "max-age=1, " + request.path().substring(1) + "=600"))) {
            node.apply("""
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ name: site, pool: app, cache: true }] } }
                pools: { app: { endpoints: ["127.0.0.1:%d"] } }
                """.formatted(backend.port()), null);
            for (int backendStatus : new int[] {200, 500}) {
                status.set(backendStatus);
                for (String path : List.of("/s-maxage", "/s-maxage", "/stale-if-error", "/stale-while-revalidate")) {
                    assertThat(node.request("web", path).statusCode()).isEqualTo(200);
                }
            }

            Await.until("three successes and two failures", () -> {
                RouteStats seen = Objects.requireNonNull(
                        Objects.requireNonNull(node.proxy.stats().routes().get("*"))
                                .get("site"));
                RouteStats behind = seen.behindCache();
                return seen.responses(2) == 8 && behind.responses(2) == 3 && behind.responses(5) == 2;
            });
        }
    }
}
