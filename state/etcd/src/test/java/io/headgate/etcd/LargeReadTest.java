package io.headgate.etcd;

import static io.headgate.etcd.ResponseMemoryInterceptorTest.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.RangeRequest.SortOrder;
import io.headgate.etcd.EtcdProto.RangeRequest.SortTarget;
import io.headgate.etcd.EtcdProto.RangeResponse;
import io.headgate.etcd.EtcdProto.RequestOp;
import io.headgate.etcd.EtcdProto.TxnRequest;
import io.headgate.etcd.EtcdProto.TxnResponse;
import io.headgate.pages.MemoryFile;
import io.headgate.pages.PageFile;
import io.headgate.pages.PageSettings;
import io.headgate.pages.PageSnapshot;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.Keyspace;
import io.headgate.store.KeyspaceView;
import io.headgate.store.Operation;
import io.headgate.store.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the responses that are sent in pieces, on a server with memory for one of them at a time. */
@Tag("slow")
final class LargeReadTest {
    private static final int KEYS = 45;
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(KvRequests.LEAST_KEY)
            .setRangeEnd(KvRequests.LEAST_KEY)
            .build();
    private static final RangeRequest ONE =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key1")).build();

    private final MemoryFile file = new MemoryFile();
    private final EphemeralMember member = new EphemeralMember(new Keyspace(
            PageFile.create(file, new PageSettings(/* cacheBytes= */ 0, 1 << 20))
                    .snapshot(),
            Runnable::run));
    private EtcdServer server;
    private EtcdClient client;

    @BeforeEach
    void start() throws IOException {
        var random = new Random(0);
        for (int i = 0; i < KEYS; i++) {
            byte[] value = new byte[i % 9 == 0 ? i : 200_000 + random.nextInt(100_000)];
            random.nextBytes(value);
            var put = Operation.Put.of(Bytes.of("key" + i), Bytes.wrap(value));
            member.submit(new Command.Execute(put)).join();
        }
        server = EtcdServer.start(
                member,
                EtcdServerSettings.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                new ResponseMemoryBudget(64 << 20),
                /* largeReads= */ new ResponseMemoryBudget(1, /* graceNanos= */ TimeUnit.HOURS.toNanos(1)));
        client = EtcdClient.to(server.address());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        member.close();
    }

    private RangeResponse inMemory(RangeRequest request) {
        Reply reply = member.keyspace().read(KvRequests.range(request));
        return KvResponses.range(new EtcdResponseHeaders(member).at(reply.revision()), reply.response());
    }

    private static RequestOp range(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    @Test
    void aRangeEqualsTheOneThatIsBuiltInMemory() {
        List<RangeRequest> requests = List.of(
                ALL,
                ALL.toBuilder()
                        .setLimit(KEYS - 1)
                        .setSortOrder(SortOrder.DESCEND)
                        .build(),
                ALL.toBuilder().setRevision(KEYS).setSortTarget(SortTarget.MOD).build(),
                ALL.toBuilder()
                        .setKeysOnly(true)
                        .setSortTarget(SortTarget.VALUE)
                        .setLimit(KEYS / 2)
                        .build());

        for (RangeRequest request : requests) {
            assertThat(client.call(EtcdClient.RANGE, request).equals(inMemory(request)))
                    .as("%s", request)
                    .isTrue();
        }
        assertThat(server.largeReads().started()).isEqualTo(requests.size());
    }

    @Test
    void aTransactionEqualsTheOneThatIsBuiltInMemoryOverGrpcAndAsJson() throws Exception {
        TxnRequest request = TxnRequest.newBuilder()
                .addSuccess(range(ALL.toBuilder().setCountOnly(true)))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(TxnRequest.getDefaultInstance()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder().addSuccess(range(ALL.toBuilder()))))
                .addSuccess(range(ALL.toBuilder().setLimit(2).setKeysOnly(true)))
                .build();
        Reply reply = member.keyspace().read(KvRequests.txn(request, EtcdRequestLimits.DEFAULT));
        TxnResponse expected = KvResponses.txn(new EtcdResponseHeaders(member).at(reply.revision()), reply.response());

        assertThat(client.call(EtcdClient.TXN, request).equals(expected)).isTrue();
        try (var json = new JsonClient(server.address())) {
            JsonElement responses = json.ask("/v3/kv/txn", JsonClient.text(request))
                    .json()
                    .getAsJsonObject()
                    .get("responses");
            assertThat(responses.equals(JsonParser.parseString(JsonClient.text(expected))
                            .getAsJsonObject()
                            .get("responses")))
                    .isTrue();
        }
        assertThat(server.largeReads().started()).isEqualTo(2);
    }

    @Test
    void aClientThatDoesNotReadKeepsItsRevisionAndDelaysOnlyLargeReads() throws Exception {
        RangeResponse before = inMemory(ALL);
        var late = new CompletableFuture<RangeResponse>();
        ClientCall<RangeRequest, RangeResponse> unread = startUnread(late);

        try (EtcdClient other = EtcdClient.to(server.address())) {
            List<Future<RangeResponse>> waiting = new ArrayList<>();
            for (int i = 0; i < EtcdLimits.WAITING_LARGE_READS; i++) {
                waiting.add(ClientCalls.futureUnaryCall(
                        other.channel().newCall(EtcdClient.RANGE.descriptor(), CallOptions.DEFAULT), ALL));
            }
            await(() -> server.largeReads().waiting() == waiting.size());
            assertThatThrownBy(() -> other.call(EtcdClient.RANGE, ALL)).hasMessageEndingWith("too many requests");
            assertThat(server.largeReads().rejected()).isEqualTo(1);
            assertThat(other.call(EtcdClient.RANGE, ONE).getCount()).isEqualTo(1);
            waiting.subList(1, waiting.size()).forEach(read -> read.cancel(true));
            await(() -> server.largeReads().waiting() == 1);
            var deleted = member.submit(new Command.Execute(new Operation.DeleteRange(KeyRange.ALL, false)))
                    .join();
            member.submit(new Command.Compact(deleted.revision())).join();

            unread.request(1);

            assertThat(late.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS).equals(before))
                    .isTrue();
            assertThat(waiting.getFirst()
                            .get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS)
                            .getCount())
                    .isZero();
        }
    }

    @Test
    void aDamagedPageInTheMiddleOfAResponseFailsItOverGrpcAndAsJson() throws Exception {
        // Beyond the 8 MiB after which the attempt to build the response in memory ends.
        damage(inMemory(ALL).getKvs(KEYS - 3).getValue());

        assertThatThrownBy(() -> client.call(EtcdClient.RANGE, ALL)).hasMessageStartingWith("UNAVAILABLE");
        try (var json = new JsonClient(server.address())) {
            // The status 200 has been sent, so only the missing last chunk can report the failure.
            assertThatThrownBy(() -> json.ask("/v3/kv/range", JsonClient.text(ALL)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("chunked");
        }
        assertThat(server.largeReads().started()).isEqualTo(2);
        await(() -> server.largeReads().reservedBytes() == 0);
        assertThat(client.call(EtcdClient.RANGE, ONE).getCount()).isEqualTo(1);
    }

    /** Overwrites the start of a value in the page file. */
    private void damage(ByteString value) {
        try (KeyspaceView view = member.keyspace().view();
                PageSnapshot merged = view.pages().merge()) {
            member.keyspace().rebase(view, merged);
        }
        byte[] bytes = new byte[Math.toIntExact(file.size())];
        file.read(0, ByteBuffer.wrap(bytes));
        String start = value.substring(0, 64).toString(ISO_8859_1);
        file.write(new String(bytes, ISO_8859_1).indexOf(start), ByteBuffer.allocate(start.length()));
    }

    @Test
    void aCancelledReadReturnsItsMemory() throws Exception {
        startUnread(new CompletableFuture<>()).cancel("enough", null);

        await(() -> server.largeReads().reservedBytes() == 0);
        assertThat(client.call(EtcdClient.RANGE, ALL).getKvsCount()).isEqualTo(KEYS);
    }

    /** Returns a call whose response has begun, and which flow control holds back until it is requested. */
    private ClientCall<RangeRequest, RangeResponse> startUnread(CompletableFuture<RangeResponse> response)
            throws InterruptedException {
        var hasBegun = new AtomicBoolean();
        ClientCall<RangeRequest, RangeResponse> call =
                client.channel().newCall(EtcdClient.RANGE.descriptor(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        hasBegun.set(true);
                    }

                    @Override
                    public void onMessage(RangeResponse message) {
                        response.complete(message);
                    }
                },
                new Metadata());
        call.sendMessage(ALL);
        call.halfClose();
        await(hasBegun::get);
        return call;
    }

    @Test
    void aResponseAboveTheLimitOfGrpcIsRejectedAndCounted() {
        for (int i = 0; i < 10; i++) {
            var put = Operation.Put.of(Bytes.of("large" + i), Bytes.wrap(new byte[1 << 20]));
            member.submit(new Command.Execute(put)).join();
        }
        TxnRequest request = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(EtcdLimits.TXN_OPERATIONS, range(ALL.toBuilder())))
                .build();

        assertThatThrownBy(() -> client.call(EtcdClient.TXN, request))
                .hasMessageEndingWith("a gRPC message has at most 2147483647 bytes");
        assertThat(server.largeReads().rejected()).isEqualTo(1);
    }
}
