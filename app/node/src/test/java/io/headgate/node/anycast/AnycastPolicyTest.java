package io.headgate.node.anycast;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.node.anycast.AnycastPolicy.Decision;
import io.headgate.node.anycast.AnycastPolicy.Facts;
import io.headgate.node.anycast.HostNetwork.RipLink;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AnycastPolicyTest {
    private static final InetAddress IPV4 = InetAddress.ofLiteral("192.0.2.10");
    private static final InetAddress IPV6 = InetAddress.ofLiteral("2001:db8::10");
    private static final List<InetAddress> BOTH = List.of(IPV4, IPV6);
    private static final RipLink LINK = new RipLink(1, new InetSocketAddress(520), new InetSocketAddress(520));
    private static final HostNetwork NETWORK = new HostNetwork(Set.of(IPV4, IPV6), "hg", /* isUp= */ true, LINK, LINK);
    private static final Configuration WILDCARD = listening(":80");

    private final AnycastPolicy policy = new AnycastPolicy(/* isSuccessor= */ false);

    private static Configuration listening(String bind) {
        String yaml = """
            listeners: { web: { bind: "%s" } }
            hosts: { "*": { routes: [{ respond: { status: 200 } }] } }
            """.formatted(bind);
        return ((ConfigResult.Valid) ConfigReader.read("front.yaml", yaml)).configuration();
    }

    private static Facts facts(@Nullable String unreadyReason) {
        return new Facts(BOTH, WILDCARD, NETWORK, unreadyReason, /* stall= */ null);
    }

    private static Facts ready(List<InetAddress> addresses, Configuration active, HostNetwork network) {
        return new Facts(addresses, active, network, /* unreadyReason= */ null, /* stall= */ null);
    }

    @Test
    void readinessDelaysOnlyTheFirstAnnouncement() {
        Decision starting = policy.step(facts("warming up"));
        assertThat(starting.announce()).isEmpty();
        assertThat(starting.withheld()).containsEntry(IPV4, "the node is not ready: warming up");
        assertThat(policy.step(facts(null)).announce()).isEqualTo(BOTH);
        assertThat(policy.step(facts("no sealing keys")).announce()).isEqualTo(BOTH);
    }

    @Test
    void allAddressesAreWithdrawnWhileAnEventLoopIsStalled() {
        assertThat(policy.step(facts(null)).announce()).isEqualTo(BOTH);

        Decision stalled = policy.step(new Facts(BOTH, WILDCARD, NETWORK, "stalled", "stalled"));
        assertThat(stalled.withdraw()).isEqualTo(BOTH);
        assertThat(stalled.withheld()).containsEntry(IPV4, "stalled");

        assertThat(policy.step(facts(null)).announce()).isEqualTo(BOTH);
    }

    @Test
    void anAddressIsWithdrawnWhenTheFileTheMachineOrTheListenersLackIt() {
        var withoutAddress = new HostNetwork(Set.of(IPV4), "hg", /* isUp= */ true, LINK, LINK);
        var withoutLink = new HostNetwork(Set.of(IPV4, IPV6), "hg", /* isUp= */ true, LINK, /* ipv6= */ null);
        for (Facts lacking : List.of(
                ready(List.of(IPV4), WILDCARD, NETWORK),
                ready(BOTH, WILDCARD, withoutAddress),
                ready(BOTH, WILDCARD, withoutLink),
                ready(BOTH, listening("ipv4:80"), NETWORK),
                ready(BOTH, listening("192.0.2.10:80"), NETWORK))) {
            assertThat(policy.step(facts(null)).announce()).isEqualTo(BOTH);
            Decision decision = policy.step(lacking);
            assertThat(decision.announce()).containsExactly(IPV4);
            assertThat(decision.withdraw()).containsExactly(IPV6);
        }
    }

    @Test
    void aStopWithdrawsEverythingForGood() {
        policy.step(facts(null));
        policy.stop();
        assertThat(policy.step(facts(null)).withdraw()).isEqualTo(BOTH);
        policy.takeOver();
        assertThat(policy.step(facts(null)).announce()).isEmpty();
    }

    @Test
    void aReplacedProcessNeitherRenewsNorWithdraws() {
        policy.step(facts(null));
        policy.release();
        policy.stop();
        Decision decision = policy.step(facts(null));
        assertThat(decision.announce()).isEmpty();
        assertThat(decision.withdraw()).isEmpty();
    }

    @Test
    void aSuccessorRenewsAtOnceAndWithdrawsOnlyAfterItHasTakenOver() {
        for (boolean hasTakenOver : List.of(false, true)) {
            var successor = new AnycastPolicy(/* isSuccessor= */ true);
            assertThat(successor.step(facts("no sealing keys")).announce()).isEqualTo(BOTH);
            if (hasTakenOver) {
                successor.takeOver();
            }
            successor.stop();
            Decision decision = successor.step(facts(null));
            assertThat(decision.announce()).isEmpty();
            assertThat(decision.withdraw()).isEqualTo(hasTakenOver ? BOTH : List.of());
        }
    }

    @Test
    void birdHasTheOtherAddressOfTheLink() throws UnknownHostException {
        assertThat(HostNetwork.rip(1, InetAddress.ofLiteral("10.0.0.5"), 30).bird())
                .isEqualTo(new InetSocketAddress("10.0.0.6", 520));
        assertThat(HostNetwork.rip(1, InetAddress.ofLiteral("10.0.0.5"), 31).bird())
                .isEqualTo(new InetSocketAddress("10.0.0.4", 520));
    }
}
