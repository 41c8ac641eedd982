package io.headgate.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.headgate.etcd.ElectionProto.CampaignRequest;
import io.headgate.etcd.ElectionProto.CampaignResponse;
import io.headgate.etcd.ElectionProto.LeaderKey;
import io.headgate.etcd.ElectionProto.LeaderRequest;
import io.headgate.etcd.ElectionProto.LeaderResponse;
import io.headgate.etcd.ElectionProto.ProclaimRequest;
import io.headgate.etcd.ElectionProto.ProclaimResponse;
import io.headgate.etcd.ElectionProto.ResignRequest;
import io.headgate.etcd.ElectionProto.ResignResponse;
import io.headgate.etcd.EtcdAuthProto.AuthEnableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGrantPermissionRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGrantRoleRequest;
import io.headgate.etcd.EtcdAuthProto.AuthenticateRequest;
import io.headgate.etcd.EtcdProto.LeaseGrantRequest;
import io.headgate.etcd.EtcdProto.LeaseRevokeRequest;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.RangeResponse;
import io.headgate.etcd.LockProto.LockRequest;
import io.headgate.etcd.LockProto.LockResponse;
import io.headgate.etcd.LockProto.UnlockRequest;
import io.headgate.etcd.LockProto.UnlockResponse;
import io.headgate.testkit.Await;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Starts calls of the Lock and Election services without waiting for them. */
final class QueueClient implements AutoCloseable {
    private final EtcdClient client;
    private final Metadata headers = new Metadata();
    private final Channel channel;

    QueueClient(InetSocketAddress address) {
        client = EtcdClient.to(address);
        channel = ClientInterceptors.intercept(client.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** A call in flight. */
    static final class Call<R extends Message> extends ClientCall.Listener<R> {
        private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        private final ClientCall<?, R> call;

        private Call(ClientCall<?, R> call) {
            this.call = call;
        }

        @Override
        public void onMessage(R message) {
            received.add(NormalizedResponses.of(message));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            received.add(status.getCode() + ": " + status.getDescription());
        }

        /** Waits for the next response, or for the final status as {@code CODE: text}. */
        Object next() throws InterruptedException {
            return Objects.requireNonNull(received.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS), "no response");
        }

        @SuppressWarnings("unchecked") // the only messages in the queue are responses
        R response() throws InterruptedException {
            Object next = next();
            if (next instanceof Message) {
                return (R) next;
            }
            throw new AssertionError(next);
        }

        boolean isWaiting() {
            return received.isEmpty();
        }

        void cancel() {
            call.cancel("cancelled by the test", /* cause= */ null);
        }
    }

    EtcdClient etcd() {
        return client;
    }

    /** Enables authentication with root and a user that may read and write one prefix. Passwords equal the names. */
    void enableAuth(String user, String prefix) {
        for (String name : List.of("root", user)) {
            call(
                    EtcdAuthMethods.USER_ADD,
                    AuthUserAddRequest.newBuilder()
                            .setName(name)
                            .setPassword(name)
                            .build());
            call(
                    EtcdAuthMethods.ROLE_ADD,
                    AuthRoleAddRequest.newBuilder().setName(name).build());
            call(
                    EtcdAuthMethods.USER_GRANT_ROLE,
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(name)
                            .setRole(name)
                            .build());
        }
        var permission = AuthProto.Permission.newBuilder()
                .setPermType(AuthProto.Permission.Type.READWRITE)
                .setKey(bytes(prefix))
                .setRangeEnd(bytes(prefix.replace('/', '0')));
        call(
                EtcdAuthMethods.ROLE_GRANT_PERMISSION,
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(user)
                        .setPerm(permission)
                        .build());
        call(EtcdAuthMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance());
    }

    /** Makes all further calls as this user. */
    void logIn(String user) {
        var request = AuthenticateRequest.newBuilder().setName(user).setPassword(user);
        headers.put(
                EtcdAuthMethods.TOKEN,
                call(EtcdAuthMethods.AUTHENTICATE, request.build()).getToken());
    }

    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(Await.LIMIT.toSeconds(), TimeUnit.SECONDS),
                request);
    }

    Call<LockResponse> lock(String name, long lease) {
        var request = LockRequest.newBuilder().setName(bytes(name)).setLease(lease);
        return start(LockProto.getDescriptor(), "Lock", request.build(), LockResponse.getDefaultInstance());
    }

    Call<UnlockResponse> unlock(String key) {
        var request = UnlockRequest.newBuilder().setKey(bytes(key));
        return start(LockProto.getDescriptor(), "Unlock", request.build(), UnlockResponse.getDefaultInstance());
    }

    Call<CampaignResponse> campaign(String name, long lease, String value) {
        var request = CampaignRequest.newBuilder()
                .setName(bytes(name))
                .setLease(lease)
                .setValue(bytes(value));
        return election("Campaign", request.build(), CampaignResponse.getDefaultInstance());
    }

    Call<ProclaimResponse> proclaim(LeaderKey leader, String value) {
        var request = ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value));
        return election("Proclaim", request.build(), ProclaimResponse.getDefaultInstance());
    }

    Call<ResignResponse> resign(LeaderKey leader) {
        var request = ResignRequest.newBuilder().setLeader(leader);
        return election("Resign", request.build(), ResignResponse.getDefaultInstance());
    }

    Call<LeaderResponse> leader(String name) {
        var request = LeaderRequest.newBuilder().setName(bytes(name));
        return election("Leader", request.build(), LeaderResponse.getDefaultInstance());
    }

    Call<LeaderResponse> observe(String name) {
        var request = LeaderRequest.newBuilder().setName(bytes(name));
        return election("Observe", request.build(), LeaderResponse.getDefaultInstance());
    }

    <Q extends Message, R extends Message> Call<R> election(String method, Q request, R response) {
        return start(ElectionProto.getDescriptor(), method, request, response);
    }

    private <Q extends Message, R extends Message> Call<R> start(
            FileDescriptor file, String method, Q request, R response) {
        var descriptor = GrpcServiceBuilder.describe(file.getServices().getFirst(), method, request, response);
        ClientCall<Q, R> call = channel.newCall(descriptor, CallOptions.DEFAULT);
        var started = new Call<>(call);
        call.start(started, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        call.halfClose();
        return started;
    }

    void grant(long... leases) {
        for (long lease : leases) {
            client.call(
                    EtcdClient.GRANT,
                    LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
        }
    }

    void revoke(long lease) {
        client.call(
                EtcdClient.REVOKE, LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    RangeResponse keys(String name) {
        var request = RangeRequest.newBuilder().setKey(bytes(name + "/")).setRangeEnd(bytes(name + "0"));
        return (RangeResponse) NormalizedResponses.of(call(EtcdMethods.RANGE, request.build()));
    }

    /** Waits until the queue has this many keys, and returns them. */
    RangeResponse awaitKeys(String name, int count) throws Exception {
        Await.until(count + " keys of " + name, () -> keys(name).getCount() == count);
        return keys(name);
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    @Override
    public void close() {
        client.close();
    }
}
