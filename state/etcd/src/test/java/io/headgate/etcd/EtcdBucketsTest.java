package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.headgate.etcd.snapshot.EtcdSnapshot;
import io.headgate.etcd.snapshot.EtcdSnapshotException;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Keyspace;
import io.headgate.store.Operation;
import io.headgate.store.Refusal;
import io.headgate.store.Response;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks data that etcd writes only in rare states, and data of etcd versions that are not available here, modelled on
 * their source code.
 */
class EtcdBucketsTest {
    @TempDir
    private Path folder;

    private final BoltPages file = new BoltPages();

    private void put(String key, String value, long created, long revision, long version) {
        file.put("key", place(revision), version(key, value, created, revision, version));
    }

    private static byte[] version(String key, String value, long created, long revision, long version) {
        return KvProto.KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setCreateRevision(created)
                .setModRevision(revision)
                .setVersion(version)
                .build()
                .toByteArray();
    }

    private void delete(String key, long revision) {
        byte[] place =
                ByteBuffer.allocate(18).put(place(revision)).put((byte) 't').array();
        file.put(
                "key",
                place,
                KvProto.KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build()
                        .toByteArray());
    }

    private static byte[] place(long revision) {
        return ByteBuffer.allocate(17)
                .putLong(revision)
                .put((byte) '_')
                .putLong(0)
                .array();
    }

    private Keyspace read() throws IOException {
        var store = new Keyspace();
        EtcdSnapshot.read(Files.write(folder.resolve("db"), file.bytes()), store, _ -> {});
        return store;
    }

    private static List<String> at(Keyspace store, long revision) {
        var ranged = (Response.Ranged) store.range(Operation.Range.at(KeyRange.ALL, revision));
        return ranged.keyValues().stream()
                .map(kv -> kv.key().text() + "=" + kv.value().text())
                .toList();
    }

    /** etcd goes on with it at its next start; until then nothing of it may be seen. */
    @Test
    void aCompactionThatHadOnlyBegunIsCarriedOut() throws Exception {
        put("a", "1", 2, 2, 1);
        put("a", "2", 2, 3, 2);
        put("b", "1", 4, 4, 1);
        delete("b", 5);
        put("a", "3", 2, 6, 3);
        file.put("meta", "finishedCompactRev", place(2)).put("meta", "scheduledCompactRev", place(5));

        Keyspace store = read();

        assertThat(store.range(Operation.Range.at(KeyRange.ALL, 4)))
                .isEqualTo(new Response.Refused(new Refusal.Compacted(4, 5)));
        assertThat(at(store, 5)).containsExactly("a=2");
        assertThat(at(store, 6)).containsExactly("a=3");
    }

    @Test
    void whatLaterVersionsWriteBesideIsNoObstacle() throws Exception {
        put("a", "1", 2, 2, 1);
        delete("b", 3);
        put("b", "again", 4, 4, 1);
        file.put("meta", "finishedCompactRev", place(3)).put("meta", "scheduledCompactRev", place(3));
        file.put("meta", "consistent_index", new byte[8]).put("meta", "term", new byte[8]);
        file.put("meta", "confState", "{\"voters\":[1]}".getBytes(StandardCharsets.US_ASCII));
        file.put("meta", "storageVersion", "3.6.0".getBytes(StandardCharsets.US_ASCII));
        file.put("cluster", "downgrade", "{}".getBytes(StandardCharsets.US_ASCII));

        Keyspace store = read();

        assertThat(at(store, 3)).containsExactly("a=1");
        assertThat(at(store, 4)).containsExactly("a=1", "b=again");
    }

    @Test
    void aRevisionThatWasRaisedBeforeIsGoneOnFrom() throws Exception {
        put("a", "1", 2, 2, 1);
        file.put("key", place(1_002), new byte[0]).put("meta", "scheduledCompactRev", place(1_002));
        put("a", "2", 2, 1_003, 2);

        Keyspace store = read();

        assertThat(store.revision()).isEqualTo(1_003);
        assertThat(at(store, 1_002)).containsExactly("a=1");
    }

    @Test
    void anEmptyEtcdGivesAnEmptyStore() throws Exception {
        file.put("meta", "consistent_index", new byte[8]).put("key", place(1), new byte[0]);
        assertThat(read().revision()).isEqualTo(1);
    }

    @Test
    void whatCannotBeIsNamedWithItsPlace() throws Exception {
        put("a", "1", 2, 2, 1);
        put("a", "2", 2, 4, 2);
        assertThatThrownBy(this::read)
                .isInstanceOf(EtcdSnapshotException.class)
                .hasMessageContaining("changes of revision 4 (expected: of 3");
        file.put("key", place(3), version("c", "1", 2, 2, 1));
        assertThatThrownBy(this::read)
                .isInstanceOf(EtcdSnapshotException.class)
                .hasMessageContaining("c: created at 2, changed at 2, version 1 (expected: a version of revision 3)");
    }

    @Test
    void aValueThatNoStoreHereTakesIsNamed() throws Exception {
        put("large", "x".repeat(11 << 20), 2, 2, 1);
        assertThatThrownBy(this::read)
                .isInstanceOf(EtcdSnapshotException.class)
                .hasMessageContaining("large has 11534341 bytes at revision 2 (expected: at most 11010048");
    }

    /** Leases whose time is shorter than any here, and keys of one that has ended, as etcd has them after a crash. */
    @Test
    void keysKeepTheNumberOfALeaseThatIsGone() throws Exception {
        file.put(
                "key",
                place(2),
                KvProto.KeyValue.parseFrom(version("a", "1", 2, 2, 1)).toBuilder()
                        .setLease(9)
                        .build()
                        .toByteArray());
        file.put("lease", ByteBuffer.allocate(8).putLong(0, 7).array(), new byte[] {8, 7, 16, 1});

        Keyspace store = read();

        assertThat(store.leaseIds()).containsExactly(7L);
        assertThat(store.lease(7).orElseThrow().ttlSeconds()).isEqualTo(2);
        assertThat(store.range(Operation.Range.of(KeyRange.ALL)))
                .isEqualTo(
                        new Response.Ranged(List.of(new KeyValue(Bytes.of("a"), Bytes.of("1"), 2, 2, 1, 9)), 1, false));
    }
}
