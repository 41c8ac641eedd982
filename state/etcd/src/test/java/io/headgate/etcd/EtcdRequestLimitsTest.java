package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.RequestOp;
import io.headgate.etcd.EtcdProto.TxnRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.store.Limits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EtcdRequestLimitsTest {
    @Test
    void lowLimitsApplyToEveryServiceThatWrites() throws Exception {
        try (var server = start(new EtcdRequestLimits(100, 2));
                var queues = new QueueClient(server.address())) {
            EtcdClient client = queues.etcd();
            client.call(EtcdClient.PUT, put("k", 95));
            client.call(EtcdClient.TXN, puts(2, 0));
            var commit = TransactionsProto.CommitRequest.newBuilder()
                    .addWrites(TransactionsProto.Write.newBuilder().setKey(ByteString.copyFrom(new byte[100])));

            assertThatThrownBy(() -> client.call(EtcdClient.PUT, put("k", 96)))
                    .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
            assertThatThrownBy(() -> client.call(EtcdClient.TXN, puts(3, 0)))
                    .hasMessage("INVALID_ARGUMENT: etcdserver: too many operations in txn request");
            assertThatThrownBy(() -> client.call(EtcdClient.COMMIT, commit.build()))
                    .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
            assertThat(queues.campaign("name", 1, "x".repeat(100)).next())
                    .isEqualTo("UNKNOWN: etcdserver: request is too large");
        }
    }

    @Test
    @Tag("exhaustive")
    void theLargestRequestsArriveAsJsonAndReachAWatchInOneResponse() throws Exception {
        try (var server = start(new EtcdRequestLimits(Limits.REQUEST_BYTES_CEILING, 200));
                var client = EtcdClient.to(server.address());
                var json = new JsonClient(server.address());
                var watch = new RecordedStream(client)) {
            TxnRequest txn = puts(200, Limits.REQUEST_BYTES_CEILING / 200 - 20);

            assertThat(json.ask("/v3/kv/txn", JsonClient.text(txn)).status()).isEqualTo(200);

            watch.create(WatchCreateRequest.newBuilder()
                    .setKey(KvRequests.LEAST_KEY)
                    .setRangeEnd(KvRequests.LEAST_KEY)
                    .setStartRevision(1)
                    .build());
            watch.await(responses -> responses.size() > 1);
            assertThat(watch.answers().get(1).getEventsCount()).isEqualTo(200);

            PutRequest largest = put("k", Limits.REQUEST_BYTES_CEILING - 8);
            assertThat(json.ask("/v3/kv/put", JsonClient.text(largest)).status())
                    .isEqualTo(200);
        }
    }

    private static EphemeralServer start(EtcdRequestLimits limits) throws IOException {
        return EphemeralServer.start(EtcdServerSettings.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .withLimits(limits));
    }

    private static TxnRequest puts(int count, int valueBytes) {
        var txn = TxnRequest.newBuilder();
        for (int key = 0; key < count; key++) {
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(Integer.toString(key), valueBytes)));
        }
        return txn.build();
    }

    private static PutRequest put(String key, int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }
}
