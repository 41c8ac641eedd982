package io.headgate.failover.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.etcd.EtcdAuthMethods;
import io.headgate.etcd.EtcdAuthProto.AuthEnableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGrantRoleRequest;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.EtcdLogin;
import io.headgate.etcd.EtcdServer;
import io.headgate.etcd.EtcdServerSettings;
import io.headgate.etcd.EtcdStore;
import io.headgate.failover.ActionResult;
import io.headgate.failover.CopyPlacement;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.stores.FakeQuorumCluster.Followers;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.MemberStore;
import io.headgate.telemetry.ReadinessFinding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests copying and promoting a store that implements the etcd API. */
@Tag("system-drill")
class QuorumDataStoreTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static int portOfOneThatHasEnded(InetSocketAddress anywhere) throws IOException {
        try (var member = new EphemeralMember();
                EtcdServer server = EtcdServer.start(member, EtcdServerSettings.at(anywhere))) {
            return server.address().getPort();
        }
    }

    /** A plan that lists members 1 and 2, and not the witness. */
    private static QuorumDataStore open(FakeQuorumCluster cluster, MemberStore own) {
        var endpoints = new LinkedHashMap<String, List<URI>>();
        endpoints.put("east", List.of(cluster.endpoint(1)));
        endpoints.put("west", List.of(cluster.endpoint(2)));
        return (QuorumDataStore) DataStores.open("state", new DataStoreSpec.Headgate(endpoints, null, null), own);
    }

    @Test
    void promotionMovesTheLeaderFromAnyMemberOfAnEtcd() throws IOException {
        try (var cluster = new FakeQuorumCluster(Followers.REJECT);
                var member = new EphemeralMember();
                var own = new MemberStore(member, PATIENCE)) {
            for (long leader = 1; leader <= 3; leader++) {
                cluster.elect(leader);
                assertThat(open(cluster, own).promote("west", 1).wasDone()).isEqualTo(leader == 2);
                assertThat(cluster.leader()).isEqualTo(2);
            }
        }
    }

    @Test
    void promotionOfHeadgatesStoreNeedsNoConnectionToTheLeader() throws IOException {
        try (var cluster = new FakeQuorumCluster(Followers.FORWARD);
                var member = new EphemeralMember();
                var own = new MemberStore(member, PATIENCE)) {
            cluster.advertiseForThirdMember();
            open(cluster, own).promote("west", 1);
            assertThat(cluster.leader()).isEqualTo(2);
        }
    }

    @Test
    void aFailedTransferReportsItsCause() throws IOException {
        try (var cluster = new FakeQuorumCluster(Followers.REJECT);
                var member = new EphemeralMember();
                var own = new MemberStore(member, PATIENCE)) {
            String closed = "http://127.0.0.1:"
                    + portOfOneThatHasEnded(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            cluster.advertiseForThirdMember(closed, cluster.endpoint(1).toString());
            LeaderTransfer transfer = open(cluster, own).transferTo("west");
            assertThat(transfer.attempt()).isFalse();
            assertThat(transfer.obstacle())
                    .contains("member 3, is not reachable", closed + ": UNAVAILABLE", "is member 1")
                    .doesNotContain("majority", "\n");
            cluster.elect(0);
            assertThat(transfer.attempt()).isFalse();
            assertThat(transfer.obstacle()).contains("no leader", "majority");
        }
    }

    @Test
    @Tag("exhaustive")
    void aStoreWithAuthenticationIsCopiedWithThePlansLogin(@TempDir Path directory) throws IOException {
        var anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (var member = new EphemeralMember();
                var own = new MemberStore(member, PATIENCE);
                EtcdServer server = EtcdServer.start(member, EtcdServerSettings.at(anywhere));
                var admin = EtcdConnection.to("127.0.0.1", server.address().getPort(), null)) {
            admin.call(
                    EtcdAuthMethods.USER_ADD,
                    AuthUserAddRequest.newBuilder()
                            .setName("root")
                            .setPassword("secret")
                            .build(),
                    PATIENCE);
            admin.call(
                    EtcdAuthMethods.USER_GRANT_ROLE,
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser("root")
                            .setRole("root")
                            .build(),
                    PATIENCE);
            admin.call(EtcdAuthMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance(), PATIENCE);
            var login = new EtcdLogin("root", Files.writeString(directory.resolve("password"), "secret"));
            var endpoints = new LinkedHashMap<String, List<URI>>();
            endpoints.put(
                    "east",
                    List.of(URI.create("http://127.0.0.1:" + server.address().getPort())));
            DataStore store = DataStores.open("state", new DataStoreSpec.Headgate(endpoints, null, login), own);

            try (DataStoreCopy fork = store.fork("east", CopyPlacement.onLoopback(directory), _ -> {});
                    EtcdStore copy =
                            EtcdStore.connect(List.of(URI.create("http://" + fork.address())), null, login, PATIENCE)) {
                assertThat(copy.get(Bytes.of("order"))).isEmpty();
            }
        }
    }

    @Test
    void aCopyHasAllOfOneRevisionAndTheStoreNothingOfTheCopy(@TempDir Path folder) throws IOException {
        var anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (var member = new EphemeralMember();
                var own = new MemberStore(member, PATIENCE);
                EtcdServer server = EtcdServer.start(member, EtcdServerSettings.at(anywhere))) {
            own.put(Bytes.of("order"), Bytes.of("1"));
            var endpoints = new LinkedHashMap<String, List<URI>>();
            endpoints.put(
                    "east",
                    List.of(URI.create("http://127.0.0.1:" + server.address().getPort())));
            endpoints.put("west", List.of(URI.create("http://127.0.0.1:" + portOfOneThatHasEnded(anywhere))));
            DataStore store = DataStores.open("state", new DataStoreSpec.Headgate(endpoints, null, null), own);
            assertThat(store.standing("east").role()).isEqualTo(Role.PRIMARY);
            assertThat(store.standing("west").role()).isEqualTo(Role.UNREACHABLE);
            assertThat(store.findings("east", "west"))
                    .extracting(ReadinessFinding::id)
                    .contains("member-unreachable");
            assertThat(store.findings("west", "east"))
                    .extracting(ReadinessFinding::id)
                    .doesNotContain("no-majority");
            assertThat(store.fence("east", 1)).matches(ActionResult::wasDone);
            long revision = member.keyspace().revision();
            try (DataStoreCopy fork = store.fork("east", CopyPlacement.onLoopback(folder), _ -> {});
                    EtcdStore copy =
                            EtcdStore.connect(List.of(URI.create("http://" + fork.address())), null, PATIENCE)) {
                assertThat(fork.position()).isEqualTo(new ReplicationPosition(String.valueOf(revision)));
                assertThat(copy.get(Bytes.of("order")).orElseThrow().value()).isEqualTo(Bytes.of("1"));
                copy.delete(KeyRange.of(Bytes.of("order")));
            }
            assertThat(own.get(Bytes.of("order"))).isPresent();
            assertThat(folder).isEmptyDirectory();
        }
    }
}
