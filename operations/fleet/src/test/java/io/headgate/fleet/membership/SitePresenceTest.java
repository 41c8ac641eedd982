package io.headgate.fleet.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SitePresenceTest {
    private final SitePresence sites = new SitePresence();

    private static NodeReport node(String name, @Nullable String site) {
        return NodeReport.starting(name, site, name, "127.0.0.1:7946");
    }

    private static final List<NodeReport> NODES =
            List.of(node("e1", "east"), node("e2", "east"), node("w1", "west"), node("x", null));

    @Test
    void aSiteIsDesertedWhenTheLastOfItsNodesIsGoneAndNotBeforeOneWasHeard() {
        assertThat(sites.deserted(NODES, Set.of("e1", "x"))).isEmpty();
        assertThat(sites.deserted(NODES, Set.of("e2"))).isEmpty();
        assertThat(sites.deserted(NODES, Set.of("w1"))).containsExactly("east");
        assertThat(sites.deserted(NODES, Set.of("x"))).containsExactlyInAnyOrder("east", "west");
    }

    @Test
    void nodesThatHaveLeftAreMissedUntilOthersTakeTheirPlace() {
        assertThat(sites.deserted(NODES, Set.of("e1", "w1"))).isEmpty();
        List<NodeReport> left = List.of(node("w1", "west"));
        assertThat(sites.deserted(left, Set.of("w1"))).containsExactly("east");
        List<NodeReport> others = List.of(node("w1", "west"), node("e3", "east"));
        assertThat(sites.deserted(others, Set.of("w1"))).containsExactly("east");
        assertThat(sites.deserted(others, Set.of("w1", "e3"))).isEmpty();
    }
}
