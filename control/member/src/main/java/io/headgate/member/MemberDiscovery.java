package io.headgate.member;

import io.grpc.StatusRuntimeException;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.MemberListRequest;
import io.headgate.store.MemberInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Finds the other members of a store for a node that is configured with only its own. Stateless. */
public final class MemberDiscovery {
    private MemberDiscovery() {}

    /** Returns the members that the first endpoint knows; none if it does not respond. Blocks. */
    public static List<MemberInfo> list(StoreConnectionSettings store, Duration timeout) {
        try (EtcdConnection connection = store.connection(store.endpoints().getFirst())) {
            return connection
                    .call(EtcdMethods.MEMBER_LIST, MemberListRequest.getDefaultInstance(), timeout)
                    .getMembersList()
                    .stream()
                    .map(member -> new MemberInfo(
                            member.getID(),
                            member.getName(),
                            member.getPeerURLsList(),
                            member.getClientURLsList(),
                            member.getIsLearner()))
                    .toList();
        } catch (StatusRuntimeException | IOException _) {
            return List.of();
        }
    }

    /** Returns the settings of the member {@code name}, with the endpoints of the other voters before its own. */
    public static StoreConnectionSettings othersFirst(
            StoreConnectionSettings own, String name, List<MemberInfo> members) {
        Stream<StoreEndpoint> others = members.stream()
                .filter(member -> !member.learner() && !member.name().equals(name))
                .flatMap(MemberDiscovery::clientEndpoints)
                .filter(endpoint -> endpoint.isTls() == own.isTls());
        return new StoreConnectionSettings(
                Stream.concat(others, own.endpoints().stream()).distinct().toList(), own.tls(), own.login());
    }

    /** Returns one endpoint of each member, so that none counts twice in a vote. */
    static List<StoreEndpoint> oneEach(StoreConnectionSettings store, List<MemberInfo> members) {
        return members.stream()
                .flatMap(member -> clientEndpoints(member)
                        .filter(endpoint -> endpoint.isTls() == store.isTls())
                        .limit(1))
                .toList();
    }

    /** Omits the local addresses of a member on another machine. Here, they could lead to an unrelated store. */
    private static Stream<StoreEndpoint> clientEndpoints(MemberInfo member) {
        boolean isOnThisMachine = parse(member.peerUrls()).anyMatch(MemberDiscovery::isLocal);
        return parse(member.clientUrls()).filter(endpoint -> isOnThisMachine || !isLocal(endpoint));
    }

    private static boolean isLocal(StoreEndpoint endpoint) {
        boolean isWildcard = endpoint.host().matches("[0.:]+");
        return isWildcard || endpoint.isOnLoopback();
    }

    private static Stream<StoreEndpoint> parse(List<String> urls) {
        return urls.stream().flatMap(url -> StoreEndpoint.parse(url).stream());
    }
}
