package io.headgate.bbolt;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads written files back with {@link BoltFile}, which validates their structure. EtcdExportTest uses real bbolt. */
class BoltWriterTest {
    private static final byte[] NAME = {1};

    @TempDir
    private static Path directory;

    private static Path file() {
        return directory.resolve("db");
    }

    private static FileChannel create() throws IOException {
        Files.deleteIfExists(file());
        return FileChannel.open(file(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    private static byte[] key(int number, int bytes) {
        return ByteBuffer.allocate(Integer.BYTES + bytes).putInt(number).array();
    }

    @HegelTest(testCases = 50)
    void interleavedBucketsAreReadBack(TestCase tc) throws IOException {
        int entries = tc.draw(integers(0, 300), "entries");
        int keyBytes = 1 << tc.draw(integers(0, 12), "key bits");
        int valueBytes = 1 << tc.draw(integers(0, 14), "value bits");
        var random = new Random(tc.draw(integers(0, 1_000), "seed"));
        List<List<ByteBuffer>> expected = List.of(new ArrayList<>(), new ArrayList<>());
        try (FileChannel channel = create()) {
            var writer = new BoltWriter(channel);
            List<BoltBucketWriter> buckets = List.of(writer.bucket(new byte[] {-1}), writer.bucket(NAME));
            for (int i = 0; i < entries; i++) {
                byte[] key = key(i, random.nextInt(keyBytes));
                byte[] value = new byte[random.nextInt(valueBytes)];
                random.nextBytes(value);
                int bucket = random.nextInt(2);
                buckets.get(bucket).put(key, value);
                expected.get(bucket).addAll(List.of(ByteBuffer.wrap(key), ByteBuffer.wrap(value)));
            }
            assertThat(writer.finish()).isEqualTo(channel.size());
        }
        try (BoltFile read = BoltFile.open(file(), Files.size(file()), _ -> {})) {
            assertThat(List.of(content(read, new byte[] {-1}), content(read, NAME)))
                    .isEqualTo(expected);
            // bbolt's own check rejects a page that is neither used nor free.
            assertThat(read.usedBytes()).isEqualTo(Files.size(file()) - 2 * BoltWriter.PAGE_BYTES);
        }
    }

    private static List<ByteBuffer> content(BoltFile file, byte[] name) {
        List<ByteBuffer> content = new ArrayList<>();
        file.root().bucket(name).orElseThrow().forEach(entry -> {
            content.add(ByteBuffer.wrap(entry.key()));
            content.add(ByteBuffer.wrap(entry.value()));
        });
        return content;
    }

    @Test
    void everyBranchHasAtLeastTwoChildren() throws IOException {
        for (int entries = 1; entries <= 60; entries++) {
            try (FileChannel channel = create()) {
                var writer = new BoltWriter(channel);
                BoltBucketWriter bucket = writer.bucket(NAME);
                for (int i = 0; i < entries; i++) {
                    bucket.put(key(i, 1_300), new byte[2_700]);
                }
                writer.finish();
            }
            MemorySegment bytes = MemorySegment.ofArray(Files.readAllBytes(file()));
            for (long offset = 0; offset < bytes.byteSize(); offset += BoltWriter.PAGE_BYTES) {
                if (BoltPage.kind(bytes.asSlice(offset)) == BoltPage.BRANCH) {
                    assertThat(BoltPage.size(bytes.asSlice(offset))).isGreaterThan(1);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 1_400, 2_100, 4_100})
    void pagesAreDenselyFilled(int valueBytes) throws IOException {
        try (FileChannel channel = create()) {
            var writer = new BoltWriter(channel);
            BoltBucketWriter bucket = writer.bucket(NAME);
            for (int i = 0; i < 1_000; i++) {
                bucket.put(key(i, 0), new byte[valueBytes]);
            }
            assertThat(writer.finish()).isLessThan(1_300L * valueBytes);
        }
    }

    @Test
    void invalidKeysAndUnfinishedFilesAreRejected() throws IOException {
        try (FileChannel channel = create()) {
            var writer = new BoltWriter(channel);
            BoltBucketWriter bucket = writer.bucket(NAME);
            bucket.put(new byte[] {-1}, new byte[2 << 20]);
            bucket.put(new byte[] {-1, 0}, new byte[8 << 10]);

            assertThatThrownBy(() -> bucket.put(NAME, NAME)).hasMessage("key: 0x01 (expected: after 0xff00)");
            assertThatThrownBy(() -> bucket.put(new byte[0], NAME)).hasMessage("key: 0 bytes (expected: 1..32768)");
            assertThatThrownBy(() -> writer.bucket(NAME)).hasMessage("the bucket 0x01 already exists");
        }
        assertThat(file()).isNotEmptyFile();
        assertThat(BoltFile.isOne(file())).isFalse();
    }
}
