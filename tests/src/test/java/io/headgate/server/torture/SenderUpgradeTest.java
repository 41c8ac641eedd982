package io.headgate.server.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.headgate.delivery.manage.BlockingEventStore;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.RemoteEventStore;
import io.headgate.events.EventCommand;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.SenderEntry;
import io.headgate.member.MemberValues;
import io.headgate.testkit.Await;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Sends the requests of a large fleet's senders to real members, while these are upgraded from release 0.3.0. */
@Tag("system-store")
@Tag("exhaustive")
@EnabledIfSystemProperty(named = PreviousReleaseTest.PROPERTY, matches = ".+")
final class SenderUpgradeTest {
    @Test
    void aBriefSyncIsUnsupportedUntilAllMembersAreUpgraded() throws Exception {
        String older = StoreUpgrade.classPath(Path.of(System.getProperty(PreviousReleaseTest.PROPERTY)));
        try (var cluster = StoreCluster.start(/* wantsLinks= */ false, older, MemberValues.MIN_CACHE_BYTES);
                var remote = connect(cluster.network().client(0))) {
            var probe = new StoreProbe(cluster, new StoreTally());
            probe.demandProgress(StoreFaults.RECOVERY);
            var store = new BlockingEventStore(remote);
            Await.until("the store supports events", () -> catchThrowable(store::usage) == null);
            long first = store.submit(new EventCommand.Join("first", 1));
            long second = store.submit(new EventCommand.Join("second", 2));
            var sync = new EventCommand.Sync(first, 1, List.of(), List.of(), List.of());
            var brief = new EventCommand.BriefSync(sync, 2, second, List.of(second));

            for (int member : cluster.members()) {
                assertThat(store.usage().senders()).map(SenderEntry::id).startsWith(first);
                assertThat(catchThrowable(() -> store.submit(brief))).matches(EventStoreRejection::isUnsupported);
                cluster.member(member).terminate();
                cluster.member(member).install(StoreUpgrade.CURRENT);
                cluster.member(member).start();
                probe.demandProgress(StoreFaults.RECOVERY);
            }

            Await.until("the format has risen", () -> catchThrowable(() -> store.submit(brief)) == null);
            assertThat(store.submit(brief).senders()).map(SenderEntry::id).containsExactly(second);
            assertThat(store.submit(sync).senders()).map(SenderEntry::id).containsExactly(first, second);
            assertThat(store.usage().senders()).map(SenderEntry::id).containsExactly(first);
        }
    }

    private static RemoteEventStore connect(InetSocketAddress address) {
        RemoteEventStore.Endpoint member =
                () -> EtcdConnection.to(address.getHostString(), address.getPort(), /* tls= */ null);
        return new RemoteEventStore(List.of(member), StoreFaults.RECOVERY);
    }
}
