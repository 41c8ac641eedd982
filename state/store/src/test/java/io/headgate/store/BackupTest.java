package io.headgate.store;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that reading a backup either restores the original state or reports where the backup is corrupt. */
class BackupTest {
    private static final long CLUSTER = 0xc0ffee;

    @HegelTest
    void whatWasBackedUpIsReadBackHoweverItIsCut(TestCase tc) throws IOException {
        Keyspace keyspace = filled(tc.draw(integers(0, 200), "keys"), tc.draw(integers(0, 3_000), "value bytes"));
        byte[] bytes = backup(keyspace, tc.draw(integers(1, 5_000), "cut"));

        BackupReader.Backup read = BackupReader.read(new ByteArrayInputStream(bytes));

        assertThat(read.header()).isEqualTo(new BackupHeader(CLUSTER, keyspace.slot(), keyspace.revision()));
        assertThat(read.keyspace().hash(0)).isEqualTo(keyspace.hash(0));
    }

    @HegelTest
    void aFlippedBitIsFoundAtItsPieceOrAfter(TestCase tc) throws IOException {
        byte[] bytes = backup(filled(60, tc.draw(booleans(), "large") ? 3_000 : 3), 4_096);
        int at = tc.draw(integers(0, bytes.length - 1), "byte");
        bytes[at] ^= (byte) (1 << tc.draw(integers(0, 7), "bit"));

        assertThatThrownBy(() -> BackupReader.read(new ByteArrayInputStream(bytes)))
                .isInstanceOf(BackupException.class);
    }

    @HegelTest
    void aBackupThatEndsTooEarlyOrTooLateIsRefused(TestCase tc) throws IOException {
        byte[] whole = backup(filled(10, 100), 4_096);
        int length = tc.draw(integers(0, whole.length + 10).filter(drawn -> drawn != whole.length), "length");

        assertThatThrownBy(() -> BackupReader.read(new ByteArrayInputStream(Arrays.copyOf(whole, length))))
                .isInstanceOf(BackupException.class);
    }

    @Test
    void aPieceThatIsBrokenIsNamedWithItsPlace() throws IOException {
        byte[] bytes = backup(filled(60, 3_000), 4_096);
        bytes[BackupFormat.HEADER_BYTES + BackupFormat.PIECE_HEAD_BYTES + BackupFormat.PIECE_BYTES + 100] ^= 1;

        assertThatThrownBy(() -> BackupReader.read(new ByteArrayInputStream(bytes)))
                .hasMessageContaining("chunk 1: checksum mismatch")
                .extracting(e -> ((BackupException) e).offset())
                .isEqualTo((long) BackupFormat.HEADER_BYTES + BackupFormat.PIECE_HEAD_BYTES + BackupFormat.PIECE_BYTES);
    }

    /** All that the checksum of a piece can miss. */
    @Test
    void aPieceThatWasReplacedWithItsChecksumIsFoundByTheDigest() {
        var keyspace = new Keyspace();
        put(keyspace, "key", "original".getBytes(US_ASCII));
        ByteBuffer bytes = ByteBuffer.wrap(backup(keyspace, 4_096));
        int at = new String(bytes.array(), ISO_8859_1).indexOf("original");
        bytes.put(at, "tampered".getBytes(US_ASCII));
        int head = BackupFormat.HEADER_BYTES;
        ByteBuffer piece = bytes.slice(head + BackupFormat.PIECE_HEAD_BYTES, bytes.getInt(head));
        bytes.putInt(head + Integer.BYTES, BackupFormat.checksum(0, piece));

        assertThatThrownBy(() -> BackupReader.read(new ByteArrayInputStream(bytes.array())))
                .isInstanceOf(BackupException.class)
                .hasMessage("SHA-256 mismatch for the whole file");
    }

    @HegelTest
    void aBrokenDigestIsFound(TestCase tc) {
        byte[] bytes = backup(filled(3, 3), 4_096);
        int at = bytes.length - 1 - tc.draw(integers(0, BackupFormat.DIGEST_BYTES - 1), "byte from the end");
        bytes[at] ^= (byte) (1 << tc.draw(integers(0, 7), "bit"));

        assertThatThrownBy(() -> BackupReader.read(new ByteArrayInputStream(bytes)))
                .isInstanceOf(BackupException.class)
                .hasMessage("SHA-256 mismatch for the whole file");
    }

    @Test
    void itEndsAsASnapshotOfEtcdDoes() throws Exception {
        byte[] bytes = backup(filled(3, 3), 4_096);

        assertThat(bytes.length % 512).isEqualTo(32);
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(bytes, 0, bytes.length - 32);
        assertThat(Arrays.copyOfRange(bytes, bytes.length - 32, bytes.length)).isEqualTo(digest.digest());
    }

    @Test
    void aBackupShowsTheMomentItWasBegun() throws IOException {
        Keyspace keyspace = filled(5, 3);
        long revision = keyspace.revision();
        try (var writer = new BackupWriter(keyspace.snapshot(), CLUSTER)) {
            put(keyspace, "later", new byte[3]);
            BackupReader.Backup read = BackupReader.read(new ByteArrayInputStream(bytes(writer, 4_096)));
            assertThat(read.keyspace().revision()).isEqualTo(revision);
        }
    }

    @Test
    void aScanReportsEachVersionOnceAndEveryEmptyRevision() throws IOException {
        var keyspace = new Keyspace();
        List.of("b", "a", "c").forEach(key -> put(keyspace, key, new byte[1]));
        keyspace.apply(keyspace.slot() + 1, 1, new Command.Compact(4));
        put(keyspace, "a", new byte[1]);
        assertThat(scanned(keyspace)).containsExactly("base a 3", "base b 2", "change c 4", "change a 5");

        keyspace.skip(10);
        assertThat(scanned(keyspace)).containsExactly("base a 5", "base b 2", "base c 4", "empty 15");
    }

    private static List<String> scanned(Keyspace keyspace) throws IOException {
        List<String> calls = new ArrayList<>();
        BackupScanner.scan(new ByteArrayInputStream(backup(keyspace, 4_096)), new BackupVisitor() {
            @Override
            public void base(KeyValue version) {
                calls.add("base " + version.key() + " " + version.modRevision());
            }

            @Override
            public void change(KeyValue version) {
                calls.add("change " + version.key() + " " + version.modRevision());
            }

            @Override
            public void emptyRevision(long revision) {
                calls.add("empty " + revision);
            }
        });
        return calls;
    }

    /** An export would silently lack these keys or revisions. */
    @Test
    void aScanRejectsMissingChanges() throws IOException {
        var header = new StateRecord.Header(1, /* revision= */ 4, /* compactedRevision= */ 2, 0, 0, 0);
        var untraced = new StateScan(BackupVisitor.NONE);
        untraced.add(header);
        untraced.add(new StateRecord.Base(new KeyValue(Bytes.of("a"), Bytes.EMPTY, 2, 2, 1, 0)));
        var gap = new StateScan(BackupVisitor.NONE);
        gap.add(header);

        assertThatThrownBy(() -> untraced.add(new StateRecord.Nothing(3)))
                .hasMessage("1 changes of the compacted revision 2 are missing");
        assertThatThrownBy(() -> gap.add(new StateRecord.Nothing(4)))
                .hasMessage("changes of revision 4 (expected: of 3, up to 4)");
    }

    private static Keyspace filled(int keys, int valueBytes) {
        var keyspace = new Keyspace();
        for (int i = 0; i < keys; i++) {
            put(keyspace, "key/" + i, new byte[valueBytes]);
        }
        return keyspace;
    }

    private static void put(Keyspace keyspace, String key, byte[] value) {
        var put = new Operation.Put(Bytes.of(key), Bytes.copyOf(value), 0, false, false, false);
        keyspace.apply(keyspace.slot() + 1, 1, new Command.Execute(put));
    }

    private static byte[] backup(Keyspace keyspace, int cut) {
        try (var writer = new BackupWriter(keyspace.snapshot(), CLUSTER)) {
            return bytes(writer, cut);
        }
    }

    private static byte[] bytes(BackupWriter writer, int cut) {
        var all = new ByteArrayOutputStream();
        ByteBuffer buffer = ByteBuffer.allocate(cut);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = writer.write(buffer.clear());
            all.write(buffer.array(), 0, buffer.position());
        }
        return all.toByteArray();
    }
}
