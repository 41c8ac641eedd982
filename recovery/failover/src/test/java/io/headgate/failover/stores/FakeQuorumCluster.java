package io.headgate.failover.stores;

import io.grpc.Status;
import io.headgate.etcd.EtcdServer;
import io.headgate.etcd.EtcdServerSettings;
import io.headgate.store.EphemeralMember;
import io.headgate.store.Member;
import io.headgate.store.MemberInfo;
import io.headgate.store.MemberStatus;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Three real etcd API servers, with the ids 1 to 3, whose election state the test controls. Member 3 leads first. */
final class FakeQuorumCluster implements AutoCloseable {
    private final EphemeralMember data = new EphemeralMember();
    private final List<EtcdServer> servers = new ArrayList<>();
    private final Followers followers;
    private volatile long leader = 3;
    private volatile List<String> thirdMembersUrls;

    /** The reaction of a follower to a request for a transfer. */
    enum Followers {
        /** As in Headgate's store. */
        FORWARD,
        /** As in etcd. */
        REJECT
    }

    FakeQuorumCluster(Followers followers) throws IOException {
        this.followers = followers;
        thirdMembersUrls = List.of();
        var anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        for (long id = 1; id <= 3; id++) {
            servers.add(EtcdServer.start(member(id), EtcdServerSettings.at(anywhere)));
        }
        thirdMembersUrls = List.of(endpoint(3).toString());
    }

    URI endpoint(int id) {
        return URI.create("http://127.0.0.1:" + servers.get(id - 1).address().getPort());
    }

    long leader() {
        return leader;
    }

    void elect(long id) {
        leader = id;
    }

    void advertiseForThirdMember(String... urls) {
        thirdMembersUrls = List.of(urls);
    }

    private Member member(long id) {
        return (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "status" -> status(id);
                    case "members" -> List.of(info(1), info(2), info(3));
                    case "transferLeadership" -> transfer(id, (Long) arguments[0]);
                    default -> method.invoke(data, arguments);
                });
    }

    private MemberInfo info(long id) {
        return new MemberInfo(id, "m" + id, List.of(), id == 3 ? thirdMembersUrls : List.of(), false);
    }

    private MemberStatus status(long id) {
        return new MemberStatus(
                1,
                id,
                false,
                leader,
                1,
                1,
                1,
                1,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                data.status().format(),
                List.of());
    }

    private CompletableFuture<Void> transfer(long asked, long to) {
        if (asked != leader && followers == Followers.REJECT) {
            return CompletableFuture.failedFuture(
                    Status.FAILED_PRECONDITION.withDescription("not leader").asRuntimeException());
        }
        leader = to;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
        servers.forEach(EtcdServer::close);
        data.close();
    }
}
