package io.headgate.ratelimit;

import static io.headgate.ratelimit.HeaderAuthentication.AUTH;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests keys and plans from maps. Rates per day refill nothing during a test. */
@Tag("slow")
final class MappedKeyTest {
    private static final String TENANTS = """
            t: { key: "${header.x-key}", entries: { k1: acme, k2: acme, k3: other%s },
                 patterns: [{ regex: '(.*a){12}\\1b', value: slow }] }\
            """;
    private static final String HARD = "a".repeat(60);

    @Test
    void equalValuesShareABucketThatSurvivesAChangeOfTheMap() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_2)) {
            String limit = "a: { key: 'map:t', missing: skip, rate: 1/d, burst: 2, overrides: { other: { rate: 0 } } }";
            front.useMaps(TENANTS.formatted(""));
            front.serve(limit, "limits: [a]", "");
            assertThat(front.statuses(1, "/", "x-key", "k1")).isEqualTo(Map.of(200, 1));
            assertThat(front.statuses(2, "/", "x-key", "k2")).isEqualTo(Map.of(200, 1, 429, 1));
            assertThat(front.statuses(1, "/", "x-key", "k3")).isEqualTo(Map.of(429, 1));
            assertThat(front.statuses(3, "/", "x-key", "k4")).isEqualTo(Map.of(200, 3));
            assertThat(front.statuses(1, "/", "x-key", HARD)).isEqualTo(Map.of(400, 1));

            front.useMaps(TENANTS.formatted(", k4: acme"));
            front.serve(limit, "limits: [a]", "");
            assertThat(front.statuses(1, "/", "x-key", "k4")).isEqualTo(Map.of(429, 1));
        }
    }

    @Test
    void aMapSelectsThePlanAndFailsClosed() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.useMaps(TENANTS.formatted(""));
            front.serve("a: { rate: unlimited, plan: 'map:t', plans: { acme: { rate: 1/d } } }", "limits: [a]", "");

            assertThat(front.statuses(2, "/", "x-key", "k1")).isEqualTo(Map.of(200, 1, 429, 1));
            assertThat(front.statuses(2, "/", "x-key", "k3")).isEqualTo(Map.of(200, 2));
            assertThat(front.statuses(1, "/", "x-key", HARD)).isEqualTo(Map.of(400, 1));
        }
    }

    @Test
    void aMapOfTheUserIsReadAfterAuthentication() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.useMaps("u: { key: '${auth.user}', entries: { ann: team, bob: team } }");
            front.serve("a: { key: 'map:u', missing: skip, rate: 1/d }", AUTH + ", limits: [a]", "");

            assertThat(front.statuses(1, "/", "x-user", "ann")).isEqualTo(Map.of(200, 1));
            assertThat(front.statuses(1, "/", "x-user", "bob")).isEqualTo(Map.of(429, 1));
        }
    }

    @Test
    void aConcurrencyLimitCountsByAMap() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.useMaps(TENANTS.formatted(""));
            front.serve("a: { key: 'map:t', missing: skip, concurrency: 1 }", "limits: [a]", "");
            var slow = front.send("/slow", "x-key", "k1");
            front.awaitWorking(1);

            assertThat(front.statuses(1, "/", "x-key", "k2")).isEqualTo(Map.of(429, 1));
            assertThat(front.statuses(1, "/", "x-key", "k3")).isEqualTo(Map.of(200, 1));
            assertThat(front.statuses(1, "/", "x-key", HARD)).isEqualTo(Map.of(400, 1));
            front.answerSlow(1);
            slow.join();
        }
    }
}
