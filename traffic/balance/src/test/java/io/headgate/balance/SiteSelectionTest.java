package io.headgate.balance;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SiteSelectionTest {
    private static final TriedEndpoints NOTHING = new TriedEndpoints();

    private static List<EndpointSpec> endpoints(TestCase tc) {
        return tc.draw(BalanceGenerators.pools(8)).stream()
                .map(each -> new EndpointSpec(
                        each.id(), each.site(), each.weight(), each.newWork(), tc.draw(integers(0, 2))))
                .toList();
    }

    @HegelTest
    void nothingMakesASelectionLeaveItsSite(TestCase tc) {
        BalancerConfig config = tc.draw(BalanceGenerators.configs());
        var balancer = new Balancer(BalancerPlan.compile(config, endpoints(tc)).withSites(), 0);
        var tried = new TriedEndpoints();
        for (int step = 0; step < 20 && balancer.size() > 0; step++) {
            long nowNanos = step * Pools.SECOND / 4;
            int some = tc.draw(integers(0, balancer.size() - 1));
            switch (tc.draw(integers(0, 4))) {
                case 0 -> balancer.health(some, tc.draw(sampledFrom(EndpointHealth.values())), nowNanos);
                case 1 -> balancer.end(balancer.begin(some), EndpointOutcome.FAILURE, 1, nowNanos);
                case 2 -> balancer.begin(some);
                case 3 -> tried.add(balancer.endpoint(some));
                default ->
                    balancer = balancer.successor(
                            BalancerPlan.compile(config, endpoints(tc)).withSites(), nowNanos);
            }
            for (String site : List.of("a", "b", "empty")) {
                int picked = balancer.at(site).pick(KeyHash.mix(step), KeyHash.mix(some), tried, nowNanos);
                for (int i = 0; i < balancer.size(); i++) {
                    if (i == picked || balancer.at(site).accepts(i, /* persisted= */ true)) {
                        assertThat(balancer.endpoint(i).spec().site()).isEqualTo(site);
                    }
                }
            }
        }
    }

    @HegelTest
    void aSiteUsesTheSameEndpointsAsAnUndrainedPoolOfItsOwn(TestCase tc) {
        BalancerConfig config = tc.draw(BalanceGenerators.configs());
        List<EndpointSpec> all = endpoints(tc);
        var shared = new Balancer(BalancerPlan.compile(config, all).withSites(), 0);
        Balancer alone = Pools.balancer(
                config,
                all.stream()
                        .filter(each -> each.site().equals("b"))
                        .map(SiteSelectionTest::withoutSiteDrain)
                        .toList());
        shared.reportOn("b");
        for (int i = 0; i < all.size(); i++) {
            EndpointHealth health = tc.draw(sampledFrom(EndpointHealth.values()));
            shared.health(i, health, 0);
            int same = alone.indexOf(all.get(i).id());
            if (same >= 0) {
                alone.health(same, health, 0);
            }
        }
        assertThat(shared.inPanic()).isEqualTo(alone.inPanic());
        for (int i = 0; i < alone.size(); i++) {
            int index = shared.indexOf(alone.endpoint(i).id());
            for (boolean persisted : List.of(false, true)) {
                assertThat(shared.at("b").accepts(index, persisted)).isEqualTo(alone.accepts(i, persisted));
            }
        }
    }

    private static EndpointSpec withoutSiteDrain(EndpointSpec spec) {
        NewWorkPolicy newWork = spec.draining() ? NewWorkPolicy.NEVER : NewWorkPolicy.ALWAYS;
        return new EndpointSpec(spec.id(), spec.site(), spec.weight(), newWork, spec.backupLevel());
    }

    @Test
    void ejectionDoesNotEmptyASiteAndLimitsAreShared() {
        var config = new BalancerConfig(
                new BalancingPolicy.RoundRobin(),
                "a",
                /* panicPercent= */ 0,
                AllDownPolicy.REFUSE,
                new EjectionPolicy(1, Duration.ofSeconds(30), 50),
                Duration.ZERO,
                new EndpointLimits(1, 0, 1),
                /* spillOverPercent= */ 140,
                /* healthChecked= */ false);
        var endpoints = List.of(
                new EndpointSpec("local", "", 1, NewWorkPolicy.ALWAYS),
                new EndpointSpec("remote", "b", 1, NewWorkPolicy.ALWAYS));
        var balancer = new Balancer(BalancerPlan.compile(config, endpoints).withSites(), 0);
        balancer.end(balancer.begin(0), EndpointOutcome.FAILURE, 1, 0);
        assertThat(balancer.endpoint(0).ejected()).isTrue();
        assertThat(balancer.at("a").pick(0, 0, NOTHING, 0)).isZero();
        balancer.begin(balancer.pick(0, 0, NOTHING, 0));
        assertThat(balancer.at("b").pick(0, 0, NOTHING, 0)).isEqualTo(Balancer.FULL);
    }
}
