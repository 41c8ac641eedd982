package io.headgate.failover.stores;

import io.grpc.MethodDescriptor;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.Member;
import io.headgate.etcd.EtcdProto.MemberListRequest;
import io.headgate.etcd.EtcdProto.MoveLeaderRequest;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.failover.DataStoreException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * The failover step that moves the leadership of Headgate's store or an etcd cluster to the target site. Confined to
 * one thread.
 *
 * <p>The request goes to the target member first: Headgate's store forwards it to the leader, so the leader's client
 * port need not be reachable. etcd accepts it only on the leader, which is then looked for at the plan's endpoints and
 * at the client URLs in the member list. An advertised URL can lead elsewhere ({@code localhost}), so the member's
 * identity is verified before it gets the request.
 */
final class LeaderTransfer {
    /** Sends one request, and throws {@link DataStoreException} if it fails. */
    interface Client {
        <Q, R> R call(URI endpoint, MethodDescriptor<Q, R> method, Q request);
    }

    private final Client client;
    private final List<URI> targets;
    private final List<URI> others;
    private String obstacle = "";

    /**
     * Prepares a transfer.
     *
     * @param targets the endpoints at the site that is to lead
     * @param others the plan's other endpoints
     */
    LeaderTransfer(Client client, List<URI> targets, List<URI> others) {
        this.client = client;
        this.targets = List.copyOf(targets);
        this.others = List.copyOf(others);
    }

    /** Returns the reason why the last attempt returned false. */
    String obstacle() {
        return obstacle;
    }

    /** Returns true if a member at the site leads. Otherwise requests the transfer, which a later call confirms. */
    boolean attempt() {
        var errors = new ArrayList<String>();
        var voters = new LinkedHashMap<URI, StatusResponse>();
        for (URI endpoint : targets) {
            try {
                StatusResponse status = status(endpoint);
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    return true;
                } else if (status.getIsLearner()) {
                    errors.add(endpoint + " is a learner");
                } else {
                    voters.put(endpoint, status);
                }
            } catch (DataStoreException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        obstacle = voters.isEmpty()
                ? "the site has no reachable voting member: " + String.join("; ", errors)
                : voters.entrySet().stream()
                        .filter(voter -> voter.getValue().getLeader() != 0)
                        .findFirst()
                        .map(this::request)
                        .orElse("its members have no leader. An election needs a majority of the voting members");
        return false;
    }

    /** Requests the transfer, and returns what to report if the target does not become the leader. */
    private String request(Map.Entry<URI, StatusResponse> target) {
        StatusResponse status = target.getValue();
        MoveLeaderRequest request = MoveLeaderRequest.newBuilder()
                .setTargetID(status.getHeader().getMemberId())
                .build();
        String leader = "the leader, member " + Long.toHexString(status.getLeader()) + ",";
        String accepted = leader + " accepted the transfer, but " + target.getKey() + " has not taken over";
        var errors = new ArrayList<String>();
        try {
            client.call(target.getKey(), EtcdMethods.MOVE_LEADER, request);
            return accepted;
        } catch (DataStoreException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        var candidates = new LinkedHashSet<>(advertised(target.getKey(), status.getLeader(), errors));
        candidates.addAll(others);
        for (URI endpoint : candidates) {
            if (isLeader(endpoint, status, errors)) {
                try {
                    client.call(endpoint, EtcdMethods.MOVE_LEADER, request);
                    return accepted;
                } catch (DataStoreException e) {
                    return leader + " did not transfer its leadership: " + e.getMessage();
                }
            }
        }
        return leader + " is not reachable from this machine (" + String.join("; ", errors)
                + "). Allow connections to its client URL, or add its endpoint to the plan";
    }

    private List<URI> advertised(URI endpoint, long leader, List<String> errors) {
        var urls = new ArrayList<URI>();
        try {
            for (Member member : client.call(endpoint, EtcdMethods.MEMBER_LIST, MemberListRequest.getDefaultInstance())
                    .getMembersList()) {
                if (member.getID() == leader) {
                    member.getClientURLsList().forEach(url -> addUrl(url, urls, errors));
                }
            }
        } catch (DataStoreException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        return urls;
    }

    private static void addUrl(String text, List<URI> urls, List<String> errors) {
        try {
            var url = new URI(text);
            if (url.getHost() != null && url.getPort() > 0) {
                urls.add(url);
            } else {
                errors.add(text + " has no host and port");
            }
        } catch (URISyntaxException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
    }

    private boolean isLeader(URI endpoint, StatusResponse target, List<String> errors) {
        try {
            var header = status(endpoint).getHeader();
            if (header.getClusterId() != target.getHeader().getClusterId()) {
                errors.add(endpoint + " belongs to another cluster");
            } else if (header.getMemberId() != target.getLeader()) {
                errors.add(endpoint + " is member " + Long.toHexString(header.getMemberId()));
            } else {
                return true;
            }
        } catch (DataStoreException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        return false;
    }

    private StatusResponse status(URI endpoint) {
        return client.call(endpoint, EtcdMethods.STATUS, StatusRequest.getDefaultInstance());
    }
}
