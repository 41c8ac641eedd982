package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.BytesValue;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.LockCall;
import io.headgate.store.LockItem;
import io.headgate.store.LockReply;
import io.headgate.store.MemberStore;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses one member's locks and validation in process and over gRPC. */
final class SqlLocksTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(Programs.PATIENCE_SECONDS);
    private static final Bytes ROW = Bytes.of("row2499");

    private final EphemeralServer server;
    private final Store local;
    private final Store remote;

    SqlLocksTest() throws IOException {
        server = EphemeralServer.start();
        local = new MemberStore(server.member(), TIMEOUT);
        URI url = URI.create("http://127.0.0.1:" + server.address().getPort());
        remote = EtcdStore.connect(List.of(url), /* tls= */ null, TIMEOUT);
    }

    @AfterEach
    void stop() {
        remote.close();
        server.close();
    }

    private static LockCall acquire(int owner, int sequence) {
        var item = new LockItem(ROW, 1, 1, /* isFair= */ true);
        return new LockCall.Acquire(owner, sequence, owner, List.of(item), LockCall.Policy.WAIT, /* waitMillis= */ 1);
    }

    @Test
    void remoteAndLocalClientsShareOneQueue() {
        assertThat(local.lock(acquire(1, 0))).isEqualTo(new LockReply.Granted(0));
        assertThat(remote.lock(acquire(2, 0))).isEqualTo(new LockReply.Blocked(0, 0));
        local.lock(new LockCall.End(1, 7));
        assertThat(local.lock(acquire(3, 0))).isEqualTo(new LockReply.Blocked(0, 7));
        assertThat(remote.lock(acquire(2, 1))).isEqualTo(new LockReply.Granted(7));
        server.member().loseLocks();
        assertThat(remote.lock(acquire(2, 2))).isEqualTo(new LockReply.Lost());
    }

    @Test
    void aMalformedCallIsRejected() {
        try (var client = EtcdClient.to(server.address())) {
            assertThatThrownBy(() -> client.call(EtcdClient.SQL_LOCK, BytesValue.getDefaultInstance()))
                    .hasMessageStartingWith("INVALID_ARGUMENT");
        }
    }

    @Test
    void putsDeletesAndCompactionCountAsChanges() {
        List<KeyRange> rows = IntStream.range(0, 2_500)
                .mapToObj(i -> KeyRange.of(Bytes.of("row" + i)))
                .toList();
        for (Store store : List.of(local, remote)) {
            long put = local.put(ROW, ROW);
            long other = local.put(Bytes.of("other"), ROW);
            assertThat(store.modRevisionAt(other, ROW)).isEqualTo(put);
            assertThat(store.isUnchanged(rows, put, other)).contains(true);
            assertThat(store.isUnchanged(rows, put - 1, other)).contains(false);
            assertThatThrownBy(() -> store.isUnchanged(rows, put, other + 1)).isInstanceOf(RefusedException.class);
            local.compact(other);
            assertThat(store.isUnchanged(rows, put, other)).contains(false);
            local.delete(KeyRange.of(ROW));
            assertThat(store.isUnchanged(List.of(KeyRange.ALL), other, other + 1))
                    .contains(false);
        }
    }
}
