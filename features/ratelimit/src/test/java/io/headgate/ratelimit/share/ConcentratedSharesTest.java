package io.headgate.ratelimit.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.KeyBans;
import io.headgate.limit.RateShare;
import io.headgate.ratelimit.share.ShareTestbed.Client;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests fleets in which a few holders have nearly all of a limit; see {@link ShareLayout}. */
class ConcentratedSharesTest {
    private static final int NODES = 12;
    private static final RateShare LIMIT = new RateShare(10, 10);

    private static long grantsWith(ShareTestbed fleet, Client client) {
        return fleet.store.contents(KeyRange.prefix(Bytes.of(ShareRecords.GIVEN_ROOT)), Long.MAX_VALUE).stream()
                .filter(grant ->
                        ShareGrant.of(grant.value()).limit("api").keys().containsKey(GlobalLimit.text(client.key)))
                .count();
    }

    private static ShareTestbed started(ShareTestbed fleet) {
        fleet.addNodes(NODES);
        fleet.run(6);
        return fleet;
    }

    @Test
    void manyKeysGetTheirRateAndInvolveOnlyTheHoldersAndTheirOwnNodes() {
        try (var fleet = started(new ShareTestbed(LIMIT, 1))) {
            List<Client> clients = fleet.addClients(80, NODES);
            fleet.run(6);

            assertThat(fleet.worstUse(clients, 10)).isGreaterThanOrEqualTo(0.9);
            assertThat(clients).allMatch(client -> grantsWith(fleet, client) <= 7);
        }
    }

    @Test
    @Tag("slow")
    void oneRejectedRequestBringsATokenAndTheKeyIsForgottenLater() {
        try (var fleet = started(new ShareTestbed(new RateShare(1_000, 1), 1))) {
            Client client = fleet.addClient(0);
            assertThat(client.request(5, 1)).isZero();
            fleet.run(3);
            assertThat(client.request(5, 1)).isOne();

            fleet.run(75);
            assertThat(grantsWith(fleet, client)).isZero();
        }
    }

    @Test
    @Tag("slow")
    void theTokensOfADailyLimitSurviveAChangeOfTheDivider() {
        try (var fleet = started(new ShareTestbed(new RateShare(0.001, 10), 1))) {
            int divider = fleet.divider();
            fleet.hosts.get(divider).crash();
            fleet.run(15);
            Client client = fleet.addClient(5_000, (divider + 1) % NODES);
            fleet.run(6);

            // The divider may have been one of the four holders.
            assertThat(client.admitted).isBetween(7L, 10L);
        }
    }

    @Test
    @Tag("slow")
    void lastSharesStayWithinTheBoundThroughAnOutage() {
        try (var fleet = started(new ShareTestbed(LIMIT, GlobalLimit.Away.LAST, /* ban= */ null, 1))) {
            List<Client> clients = fleet.addClients(10, NODES);
            fleet.run(6);
            fleet.hosts.forEach(host -> host.connection.cut(true));
            fleet.run(15);
            for (int node = 0; node < NODES; node++) {
                ShareTestbed.Host host = fleet.hosts.get(node);
                fleet.threads.after(node * ShareTestbed.SECOND / 2, () -> host.connection.cut(false));
            }

            assertThat(fleet.worstUse(clients, 15)).isGreaterThanOrEqualTo(0.9);
        }
    }

    @Test
    @Tag("slow")
    void onlyKeysThatExceedTheirQuotaAtTheirNodesTogetherAreBanned() {
        var ban = new KeyBans.Policy(60 * ShareTestbed.SECOND, /* countsFailures= */ false, /* isShared= */ true);
        try (var fleet = started(new ShareTestbed(LIMIT, GlobalLimit.Away.HOLD, ban, 1))) {
            List<Client> offenders = fleet.addClients(80, NODES);
            Client modest = fleet.addClient(0.8, 1, 2, 3);
            fleet.run(15);

            assertThat(offenders).allMatch(client -> fleet.isBanned(0, client));
            assertThat(fleet.isBanned(0, modest)).isFalse();
        }
    }

    /** The fleet sizes are close to those at which the layout switches, or keys are yielded. */
    @ParameterizedTest
    @CsvSource({"12, 10, 8, 12", "20, 10, 8, 6", "72, 100, 80, 2", "72, 70, 80, 1", "72, 1000, 80, 1"})
    @Tag("exhaustive")
    void sharesFitIntoTheLimitUnderRandomFaults(int nodes, int burst, int keys, int seeds) {
        for (int seed = 0; seed < seeds; seed++) {
            try (var fleet = new ShareTestbed(new RateShare(10, burst), seed)) {
                fleet.addNodes(nodes);
                fleet.run(6);
                List<Client> clients = fleet.addClients(keys, nodes);
                fleet.injectFaults(60, List.of(fleet.currentRelease()));
                fleet.run(20);

                assertThat(clients).as("seed %d", seed).allMatch(Client::hasShare);
            }
        }
    }

    @Test
    @Tag("slow")
    void aFleetThatHasShrunkKeepsEqualPartsAfterAnOutage() {
        try (var fleet = started(new ShareTestbed(LIMIT, 1))) {
            fleet.hosts.subList(6, NODES).forEach(ShareTestbed.Host::crash);
            fleet.run(20);
            List<ShareTestbed.Host> live = fleet.hosts.subList(0, 6);
            live.forEach(host -> host.connection.cut(true));
            fleet.run(15);
            live.forEach(host -> host.connection.cut(false));
            fleet.run(8);

            assertThat(live)
                    .allMatch(host -> host.instance
                                    .buckets(1)
                                    .allowance()
                                    .share(fleet.threads.nowNanos())
                                    .burst()
                            > 1);
        }
    }
}
