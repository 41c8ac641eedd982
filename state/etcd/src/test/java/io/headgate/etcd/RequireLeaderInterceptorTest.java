package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.etcd.EtcdProto.WatchRequest;
import io.headgate.etcd.EtcdProto.WatchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests clients that require a leader, on a member that loses its leader. */
final class RequireLeaderInterceptorTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("a");

    private EphemeralServer server;
    private EtcdClient client;
    private Channel demanding;

    @BeforeEach
    void start() throws Exception {
        server = EphemeralServer.start();
        client = EtcdClient.to(server.address());
        var headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        demanding = ClientInterceptors.intercept(client.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    /** Watches a key. */
    private static final class Watch extends ClientCall.Listener<WatchResponse> {
        final CompletableFuture<WatchResponse> created = new CompletableFuture<>();
        final CompletableFuture<Status> ended = new CompletableFuture<>();

        Watch(Channel channel) {
            ClientCall<WatchRequest, WatchResponse> call =
                    channel.newCall(EtcdClient.WATCH.descriptor(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.request(10);
            call.sendMessage(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                    .build());
        }

        @Override
        public void onMessage(WatchResponse answer) {
            created.complete(answer);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
        }
    }

    @Test
    void aWatchThatWantsALeaderEndsWithoutOneAndAnotherGoesOn() throws Exception {
        var wanting = new Watch(demanding);
        var patient = new Watch(client.channel());
        wanting.created.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
        patient.created.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
        server.member().loseLeader();

        Status status = wanting.ended.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(status.getDescription()).isEqualTo("etcdserver: no leader");
        assertThat(patient.ended).isNotDone();
        assertThat(new Watch(demanding).ended.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS))
                .hasToString(status.toString());
    }

    @Test
    void closingTheServerEndsAWatchInsteadOfWaitingForIt() throws Exception {
        var watch = new Watch(client.channel());
        watch.created.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
        server.server().close();

        Status status = watch.ended.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(status.getDescription()).isEqualTo("etcdserver: server stopped");
    }

    @Test
    void aReadThatWantsALeaderIsRefusedWithoutOneEvenIfAnyMemberCouldAnswerIt() {
        var read = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
        server.member().loseLeader();
        assertThat(client.call(EtcdClient.RANGE, read).getCount()).isZero();
        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                        demanding, EtcdClient.RANGE.descriptor(), CallOptions.DEFAULT, read))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("etcdserver: no leader");
    }
}
