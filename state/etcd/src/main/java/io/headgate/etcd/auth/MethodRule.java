package io.headgate.etcd.auth;

import io.headgate.store.auth.AccessRights;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The callers that a gRPC method admits while authentication is enabled. A method without a rule admits none. */
public enum MethodRule {
    /** Every client. Credentials are ignored. */
    OPEN,

    /** Every client. The handler rejects each watch of an unauthenticated one on the stream, as etcd does. */
    WATCH,

    /** Any user. The handler checks each request when it reads, or submits it in the caller's name. */
    CHECKED_BY_HANDLER,

    /** Any user. */
    USER,

    /** A user who may read and write all keys below {@code /headgate/}, as a node does. */
    NODE,

    /** A user with the root role, according to this member's state, so that the method works without a quorum. */
    ROOT,

    /** A user with the root role, after the member has caught up: the leader does not check the request again. */
    ROOT_LINEARIZABLE;

    private static final byte[] NODE_KEYS_START = "/headgate/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NODE_KEYS_END = "/headgate0".getBytes(StandardCharsets.US_ASCII);

    private static final Map<String, MethodRule> BY_METHOD = table();

    private static Map<String, MethodRule> table() {
        var rules = new HashMap<String, MethodRule>();
        OPEN.add(rules, "grpc.health.v1.Health", "Check", "Watch");
        OPEN.add(rules, "grpc.reflection.v1.ServerReflection", "ServerReflectionInfo");
        OPEN.add(rules, "etcdserverpb.Auth", "Authenticate");
        WATCH.add(rules, "etcdserverpb.Watch", "Watch");
        CHECKED_BY_HANDLER.add(rules, "etcdserverpb.KV", "Range", "Put", "DeleteRange", "Txn", "Compact");
        CHECKED_BY_HANDLER.add(rules, "etcdserverpb.Lease", "LeaseGrant", "LeaseRevoke", "LeaseKeepAlive");
        CHECKED_BY_HANDLER.add(rules, "etcdserverpb.Lease", "LeaseTimeToLive", "LeaseLeases");
        CHECKED_BY_HANDLER.add(rules, "etcdserverpb.Auth", "UserGet", "RoleGet");
        CHECKED_BY_HANDLER.add(rules, "v3lockpb.Lock", "Lock", "Unlock");
        CHECKED_BY_HANDLER.add(rules, "v3electionpb.Election", "Campaign", "Proclaim", "Leader", "Observe", "Resign");
        CHECKED_BY_HANDLER.add(rules, "headgate.v1.Transactions", "Commit");
        CHECKED_BY_HANDLER.add(rules, "headgate.v1.Locks", "Call", "Validate");
        USER.add(rules, "headgate.v1.Transactions", "Begin");
        USER.add(rules, "etcdserverpb.Cluster", "MemberList");
        // Raising or clearing an alarm is a command, which needs root when it is applied.
        USER.add(rules, "etcdserverpb.Maintenance", "Status", "Alarm");
        NODE.add(rules, "headgate.v1.Events", "Call");
        ROOT.add(rules, "headgate.v1.Events", "Backup");
        ROOT.add(rules, "etcdserverpb.Maintenance", "Defragment", "Hash", "HashKV", "Snapshot");
        ROOT.add(rules, "etcdserverpb.Auth", "AuthEnable", "AuthDisable", "AuthStatus", "UserList", "RoleList");
        ROOT.add(rules, "etcdserverpb.Auth", "UserAdd", "UserDelete", "UserChangePassword");
        ROOT.add(rules, "etcdserverpb.Auth", "UserGrantRole", "UserRevokeRole", "RoleAdd", "RoleDelete");
        ROOT.add(rules, "etcdserverpb.Auth", "RoleGrantPermission", "RoleRevokePermission");
        ROOT_LINEARIZABLE.add(rules, "etcdserverpb.Cluster", "MemberAdd", "MemberRemove", "MemberUpdate");
        ROOT_LINEARIZABLE.add(rules, "etcdserverpb.Cluster", "MemberPromote");
        ROOT_LINEARIZABLE.add(rules, "etcdserverpb.Maintenance", "MoveLeader");
        return Map.copyOf(rules);
    }

    private void add(Map<String, MethodRule> rules, String service, String... methods) {
        for (String method : methods) {
            rules.put(service + "/" + method, this);
        }
    }

    /** Returns the rule of a method, such as {@code etcdserverpb.KV/Range}. */
    public static Optional<MethodRule> of(String fullMethodName) {
        return Optional.ofNullable(BY_METHOD.get(fullMethodName));
    }

    /** Returns whether a caller with these rights can make any use of the method. */
    public boolean isMetBy(AccessRights rights) {
        return switch (this) {
            case OPEN -> true;
            case WATCH, CHECKED_BY_HANDLER, USER -> rights.isAuthenticated();
            case NODE ->
                rights.isRoot()
                        || (rights.readable().covers(NODE_KEYS_START, NODE_KEYS_END)
                                && rights.writable().covers(NODE_KEYS_START, NODE_KEYS_END));
            case ROOT, ROOT_LINEARIZABLE -> rights.isRoot();
        };
    }
}
