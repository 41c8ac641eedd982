package io.headgate.etcd;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.headgate.grpcjson.CrossSiteGuard;
import io.headgate.grpcjson.GrpcJsonMethod;
import io.headgate.grpcjson.GrpcPortExchange;
import io.headgate.grpcjson.GrpcPortHttpService;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Routes the HTTP requests on the client port, with etcd's paths: to the JSON gateway of the gRPC methods,
 * {@link HealthAndVersionEndpoint}, {@link HealthProbes} or the {@link MetricsEndpoint}. Called on any event loop.
 *
 * <p>Unlike etcd, it rejects cross-origin requests from browsers.
 */
final class EtcdHttpRouter implements GrpcPortHttpService {
    /** Releases of etcd have had these, clients with an old configuration ask for them still. */
    private static final List<String> VERSIONS = List.of("/v3/", "/v3beta/", "/v3alpha/");

    /** Ends with its client: who has said what to watch says no more. */
    private static final String WATCH = "etcdserverpb.Watch/Watch";

    /** By what follows the version. */
    private static final Map<String, String> METHODS = Map.ofEntries(
            Map.entry("kv/range", "etcdserverpb.KV/Range"),
            Map.entry("kv/put", "etcdserverpb.KV/Put"),
            Map.entry("kv/deleterange", "etcdserverpb.KV/DeleteRange"),
            Map.entry("kv/txn", "etcdserverpb.KV/Txn"),
            Map.entry("kv/compaction", "etcdserverpb.KV/Compact"),
            Map.entry("watch", WATCH),
            Map.entry("lease/grant", "etcdserverpb.Lease/LeaseGrant"),
            Map.entry("lease/revoke", "etcdserverpb.Lease/LeaseRevoke"),
            Map.entry("kv/lease/revoke", "etcdserverpb.Lease/LeaseRevoke"),
            Map.entry("lease/keepalive", "etcdserverpb.Lease/LeaseKeepAlive"),
            Map.entry("lease/timetolive", "etcdserverpb.Lease/LeaseTimeToLive"),
            Map.entry("kv/lease/timetolive", "etcdserverpb.Lease/LeaseTimeToLive"),
            Map.entry("lease/leases", "etcdserverpb.Lease/LeaseLeases"),
            Map.entry("kv/lease/leases", "etcdserverpb.Lease/LeaseLeases"),
            Map.entry("cluster/member/add", "etcdserverpb.Cluster/MemberAdd"),
            Map.entry("cluster/member/remove", "etcdserverpb.Cluster/MemberRemove"),
            Map.entry("cluster/member/update", "etcdserverpb.Cluster/MemberUpdate"),
            Map.entry("cluster/member/list", "etcdserverpb.Cluster/MemberList"),
            Map.entry("cluster/member/promote", "etcdserverpb.Cluster/MemberPromote"),
            Map.entry("maintenance/alarm", "etcdserverpb.Maintenance/Alarm"),
            Map.entry("maintenance/status", "etcdserverpb.Maintenance/Status"),
            Map.entry("maintenance/defragment", "etcdserverpb.Maintenance/Defragment"),
            Map.entry("maintenance/hash", "etcdserverpb.Maintenance/Hash"),
            Map.entry("maintenance/hashkv", "etcdserverpb.Maintenance/HashKV"),
            Map.entry("maintenance/snapshot", "etcdserverpb.Maintenance/Snapshot"),
            Map.entry("maintenance/transfer-leadership", "etcdserverpb.Maintenance/MoveLeader"),
            Map.entry("auth/authenticate", "etcdserverpb.Auth/Authenticate"),
            Map.entry("auth/status", "etcdserverpb.Auth/AuthStatus"),
            Map.entry("auth/enable", "etcdserverpb.Auth/AuthEnable"),
            Map.entry("auth/disable", "etcdserverpb.Auth/AuthDisable"),
            Map.entry("auth/user/add", "etcdserverpb.Auth/UserAdd"),
            Map.entry("auth/user/get", "etcdserverpb.Auth/UserGet"),
            Map.entry("auth/user/list", "etcdserverpb.Auth/UserList"),
            Map.entry("auth/user/delete", "etcdserverpb.Auth/UserDelete"),
            Map.entry("auth/user/changepw", "etcdserverpb.Auth/UserChangePassword"),
            Map.entry("auth/user/grant", "etcdserverpb.Auth/UserGrantRole"),
            Map.entry("auth/user/revoke", "etcdserverpb.Auth/UserRevokeRole"),
            Map.entry("auth/role/add", "etcdserverpb.Auth/RoleAdd"),
            Map.entry("auth/role/get", "etcdserverpb.Auth/RoleGet"),
            Map.entry("auth/role/list", "etcdserverpb.Auth/RoleList"),
            Map.entry("auth/role/delete", "etcdserverpb.Auth/RoleDelete"),
            Map.entry("auth/role/grant", "etcdserverpb.Auth/RoleGrantPermission"),
            Map.entry("auth/role/revoke", "etcdserverpb.Auth/RoleRevokePermission"),
            Map.entry("lock/lock", "v3lockpb.Lock/Lock"),
            Map.entry("lock/unlock", "v3lockpb.Lock/Unlock"),
            Map.entry("election/campaign", "v3electionpb.Election/Campaign"),
            Map.entry("election/proclaim", "v3electionpb.Election/Proclaim"),
            Map.entry("election/leader", "v3electionpb.Election/Leader"),
            Map.entry("election/observe", "v3electionpb.Election/Observe"),
            Map.entry("election/resign", "v3electionpb.Election/Resign"));

    private final Map<String, ServerMethodDefinition<?, ?>> served = new HashMap<>();

    private final List<HttpEndpoint> endpoints;
    private final boolean isLoopback;
    private final int maxJsonBytes;

    /** @param isLoopback whether the port is one of loopback */
    EtcdHttpRouter(List<HttpEndpoint> endpoints, boolean isLoopback, int maxJsonBytes) {

        this.endpoints = endpoints;
        this.isLoopback = isLoopback;
        this.maxJsonBytes = maxJsonBytes;
    }

    /** Has the methods of these services asked for in JSON. To be called before the port is listened on. */
    void serve(List<ServerServiceDefinition> services) {
        for (ServerServiceDefinition service : services) {
            service.getMethods()
                    .forEach(method -> served.put(method.getMethodDescriptor().getFullMethodName(), method));
        }
    }

    @Override
    public void begin(GrpcPortExchange exchange) {
        String foreign = CrossSiteGuard.refusal(exchange.head(), isLoopback);
        if (foreign != null) {
            exchange.refuse(Status.PERMISSION_DENIED.withDescription(foreign));
            return;
        }
        var query = new QueryStringDecoder(exchange.head().uri());
        String path;
        try {
            path = query.path();
            query.parameters();
        } catch (IllegalArgumentException _) { // an escape that is none
            refuse(exchange, HttpResponseStatus.BAD_REQUEST, Status.INVALID_ARGUMENT);
            return;
        }
        ServerMethodDefinition<?, ?> method = method(path);
        if (method != null) {
            boolean endsWithBody =
                    !method.getMethodDescriptor().getFullMethodName().equals(WATCH);
            new GrpcJsonMethod<>(method, maxJsonBytes, endsWithBody).answer(exchange);
            return;
        }
        HttpEndpoint endpoint =
                endpoints.stream().filter(each -> each.knows(path)).findFirst().orElse(null);
        if (endpoint == null) {
            refuse(exchange, HttpResponseStatus.NOT_FOUND, Status.NOT_FOUND);
        } else if (endpoint.methods().contains(exchange.head().method())) {
            endpoint.answer(exchange, query);
        } else {
            exchange.refuseMethod(endpoint.methods());
        }
    }

    private static void refuse(GrpcPortExchange exchange, HttpResponseStatus status, Status why) {
        exchange.refuse(status, why.withDescription(status.reasonPhrase()));
    }

    private @Nullable ServerMethodDefinition<?, ?> method(String path) {
        for (String version : VERSIONS) {
            String name = path.startsWith(version) ? METHODS.get(path.substring(version.length())) : null;
            if (name != null) {
                return served.get(name);
            }
        }
        return null;
    }
}
