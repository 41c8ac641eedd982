package io.headgate.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BenchRouteTest {
    @Test
    void aCopyHasItsOwnNameHostServiceAndUid() {
        String stored = """
                {"name":"route-0","uid":"original","hostnames":["route-0.example.com"],"backend":"service-0"}""";

        assertThat(new BenchRoute(57).copyOf(new BenchRoute(0), stored))
                .contains("\"route-57\"", "\"route-57.example.com\"", "\"service-7\"")
                .doesNotContain("original", "route-0");
    }
}
