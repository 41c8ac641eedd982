package io.headgate.nftables;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.AllDownPolicy;
import io.headgate.balance.Balancer;
import io.headgate.balance.BalancerConfig;
import io.headgate.balance.BalancerPlan;
import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EjectionPolicy;
import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointLimits;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.KeyHash;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.balance.TriedEndpoints;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

final class SlotTableTest {
    private static final int CLIENTS = 200;

    /** Whatever is known of the endpoints, and however many are left. */
    @HegelTest(testCases = 60)
    void aClientsSlotLeadsWhereUserSpaceWouldSendIt(TestCase tc) {
        int count = tc.draw(integers(0, 12), "endpoints");
        List<EndpointSpec> specs = new ArrayList<>();
        List<EndpointHealth> health = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            specs.add(new EndpointSpec(
                    "e" + i,
                    "",
                    tc.draw(integers(0, 3), "weight"),
                    tc.draw(sampledFrom(NewWorkPolicy.values()), "newWork")));
            health.add(tc.draw(sampledFrom(EndpointHealth.values()), "health"));
        }
        var plan = BalancerPlan.compile(
                new BalancerConfig(
                        new BalancingPolicy.Maglev(SlotTable.SIZE),
                        /* ownSite= */ "",
                        tc.draw(sampledFrom(0, 50, 100), "panicPercent"),
                        tc.draw(sampledFrom(AllDownPolicy.values()), "whenAllDown"),
                        (EjectionPolicy) null,
                        Duration.ZERO,
                        EndpointLimits.UNLIMITED,
                        /* spillOverPercent= */ 140,
                        tc.draw(booleans(), "healthChecked")),
                specs);
        int[] slots = SlotTable.of(plan, health);

        var balancer = new Balancer(plan, 0);
        for (int i = 0; i < count; i++) {
            balancer.health(i, health.get(i), 0);
        }
        var random = new SplittableRandom(tc.draw(integers(0, 1_000_000), "seed"));
        for (int i = 0; i < CLIENTS; i++) {
            var address = new byte[random.nextBoolean() ? 4 : 16];
            random.nextBytes(address);
            long hash = KeyHash.ofNetwork(address, address.length * 8);
            // The slot as the kernel computes it.
            int slot = (int) Math.unsignedMultiplyHigh(KeyHash.mix(hash), SlotTable.SIZE);
            assertThat(slots[slot]).isEqualTo(balancer.pick(hash, 0, new TriedEndpoints(), 0));
        }
    }
}
