package io.headgate.proxy.resolve;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sets;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.proxy.resolve.AddressSelector.AddressState;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AddressSelectorTest {
    private List<SharedAddress> shared = List.of();

    private List<SharedAddress> resolved(List<InetSocketAddress> addresses) {
        shared = SharedAddress.update(shared, addresses);
        return shared;
    }

    private static List<InetSocketAddress> addresses(Collection<Integer> ports) {
        return ports.stream()
                .sorted()
                .map(port -> InetSocketAddress.createUnresolved("api", port))
                .toList();
    }

    private static Map<SocketAddress, Integer> connect(AddressSelector choice, int connections) {
        Map<SocketAddress, Integer> made = new HashMap<>();
        for (int i = 0; i < connections; i++) {
            AddressState place = choice.order(0).getFirst();
            choice.opened(place);
            made.merge(place.address(), 1, Integer::sum);
        }
        return made;
    }

    @HegelTest(testCases = 300)
    void newConnectionsAreSharedEquallyGiveOrTakeOne(TestCase tc) {
        var ports = tc.draw(sets(integers(1, 9)).minSize(1), "ports");
        int connections = tc.draw(integers(9, 50), "connections");
        Map<SocketAddress, Integer> made = connect(new AddressSelector(resolved(addresses(ports))), connections);
        assertThat(made.keySet()).containsExactlyInAnyOrderElementsOf(addresses(ports));
        assertThat(made.values())
                .allMatch(count -> count == connections / ports.size() || count == connections / ports.size() + 1);
    }

    /** Counts are kept, whatever comes and goes; who refused is last, and whoever is left is tried. */
    @HegelTest(testCases = 500)
    void everyAddressIsTriedOnceAndWhoRefusedIsLast(TestCase tc) {
        var choice = new AddressSelector(List.of());
        List<AddressState> open = new ArrayList<>();
        List<InetSocketAddress> now = List.of();
        for (int steps = tc.draw(integers(1, 30), "steps"); steps > 0; steps--) {
            if (now.isEmpty() || tc.draw(booleans(0.3), "moves")) {
                now = addresses(tc.draw(sets(integers(1, 5)), "ports"));
                choice.adopt(resolved(now));
            } else if (tc.draw(booleans(), "ends") && !open.isEmpty()) {
                choice.closed(open.remove((int) tc.draw(integers(0, open.size() - 1), "which")));
            } else {
                AddressState place = choice.order(0).getFirst();
                choice.opened(place);
                open.add(place);
            }
            assertThat(choice.order(0).stream().map(AddressState::address)).containsExactlyInAnyOrderElementsOf(now);
            assertThat(choice.hasStaleConnections()).isEqualTo(open.stream().anyMatch(AddressState::isGone));
            if (!now.isEmpty()) {
                AddressState refusing = choice.order(0).getFirst();
                choice.refused(refusing, 0);
                assertThat(choice.order(1).getLast()).isSameAs(refusing);
                choice.accepted(refusing);
            }
        }
    }

    @Test
    void workersShareTheOrderAndTheBackoff() {
        var one = new AddressSelector(resolved(addresses(List.of(1, 2, 3))));
        connect(one, 1);
        one.refused(one.order(0).getFirst(), 0);
        assertThat(connect(new AddressSelector(shared), 1)).containsOnlyKeys(addresses(List.of(3)));
    }

    @Test
    void anAddressThatRefusedIsTriedAgainLater() {
        var choice = new AddressSelector(resolved(addresses(List.of(1, 2))));
        AddressState refusing = choice.order(0).getFirst();
        choice.refused(refusing, 0);
        assertThat(choice.order(AddressSelector.BACKOFF_NANOS - 1).getFirst()).isNotSameAs(refusing);
        assertThat(choice.order(AddressSelector.BACKOFF_NANOS).getFirst()).isSameAs(refusing);
    }

    @Test
    void anAddressThatIsNewOrBackGetsConnectionsUntilItHasHalfOfTheOthers() {
        var choice = new AddressSelector(resolved(addresses(List.of(1))));
        connect(choice, 4);
        assertThat(choice.isUneven(0)).isFalse();
        choice.adopt(resolved(addresses(List.of(1, 2))));
        int more = 0;
        while (choice.isUneven(0)) {
            connect(choice, 1);
            more++;
        }
        assertThat(more).isEqualTo(2);
    }
}
