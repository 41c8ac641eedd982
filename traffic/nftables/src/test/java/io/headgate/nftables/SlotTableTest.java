package io.headgate.nftables;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.Balancer;
import io.headgate.balance.BalancerConfig;
import io.headgate.balance.BalancerPlan;
import io.headgate.balance.Ejection;
import io.headgate.balance.EndpointLimits;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.Health;
import io.headgate.balance.KeyHash;
import io.headgate.balance.NewWork;
import io.headgate.balance.Policy;
import io.headgate.balance.Tried;
import io.headgate.balance.WhenAllDown;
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
        List<Health> health = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            specs.add(new EndpointSpec(
                    "e" + i, "", tc.draw(integers(0, 3), "weight"), tc.draw(sampledFrom(NewWork.values()), "newWork")));
            health.add(tc.draw(sampledFrom(Health.values()), "health"));
        }
        var plan = BalancerPlan.compile(
                new BalancerConfig(
                        new Policy.Maglev(SlotTable.SIZE),
                        /* ownSite= */ "",
                        tc.draw(sampledFrom(0, 50, 100), "panicPercent"),
                        tc.draw(sampledFrom(WhenAllDown.values()), "whenAllDown"),
                        (Ejection) null,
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
            assertThat(slots[slot]).isEqualTo(balancer.pick(hash, 0, new Tried(), 0));
        }
    }
}
