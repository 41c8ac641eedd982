package io.headgate.bbolt;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files that bbolt 1.3.6 wrote, by {@code samples.go} beside them: with and without a free list, with pages of 1, 4 and
 * 64 KiB, all of the same content. It has a tree of three levels from which entries were deleted, an entry that takes
 * ten pages, small buckets, an empty one, and buckets in a bucket.
 */
class BoltFileTest {
    private static final String SMALL_PAGES = "free-list-1k.db";

    @TempDir
    private static Path folder;

    @ParameterizedTest
    @ValueSource(strings = {SMALL_PAGES, "no-free-list-4k.db", "free-list-64k.db"})
    void whatBboltWroteIsReadWhole(String name) throws IOException {
        assertThat(content(sample(name))).isEqualTo(new String(sample("content.txt"), StandardCharsets.UTF_8));
    }

    @Test
    void whateverFollowsTheFileIsLeftAlone() throws IOException {
        byte[] sample = sample(SMALL_PAGES);
        byte[] longer = Arrays.copyOf(sample, sample.length + 32);
        Path file = Files.write(folder.resolve("longer"), longer);
        try (BoltFile open = BoltFile.open(file, sample.length, _ -> {})) {
            assertThat(open.usedBytes()).isBetween(40_000L, (long) sample.length);
        }
    }

    @Test
    void entriesAreFoundByTheirKeys() throws IOException {
        Path file = Files.write(folder.resolve("found"), sample(SMALL_PAGES));
        try (BoltFile open = BoltFile.open(file, Files.size(file), _ -> {})) {
            BoltBucket many = open.root().bucket(bytes("many")).orElseThrow();
            for (int i = 0; i < 7 * 300; i++) {
                byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(0, i).array();
                boolean isThere = i % 7 == 0 && (i / 7 < 50 || i / 7 >= 150);
                assertThat(many.entry(key).map(BoltEntry::valueBytes))
                        .as("%s", i)
                        .isEqualTo(isThere ? Optional.of((long) (i / 7 % 40)) : Optional.empty());
            }
            assertThat(many.last().orElseThrow().key()).endsWith(new byte[] {8, 45});
            assertThat(open.root().bucket(bytes("empty")).orElseThrow().last()).isEmpty();
            assertThat(open.root().entry(bytes("many"))).isEmpty();
            assertThat(many.bucket(bytes("many"))).isEmpty();
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @HegelTest(testCases = 200)
    void aFileThatWasCutIsRefused(TestCase tc) throws IOException {
        byte[] sample = sample(SMALL_PAGES);
        int size = tc.draw(integers(0, sample.length - 1), "size");
        assertThatThrownBy(() -> content(Arrays.copyOf(sample, size))).isInstanceOf(BoltException.class);
    }

    /** A value has no checksum; anything else that is damaged is found, and nothing makes the reader go in circles. */
    @HegelTest(testCases = 500)
    void damageIsRefusedOrInAValue(TestCase tc) throws IOException {
        byte[] sample = sample(SMALL_PAGES);
        int at = tc.draw(integers(0, sample.length - 1), "at");
        byte[] damage = tc.draw(binary().minSize(1).maxSize(8), "damage");
        System.arraycopy(damage, 0, sample, at, Math.min(damage.length, sample.length - at));
        String intact = new String(sample("content.txt"), StandardCharsets.UTF_8);
        try {
            tc.classify(content(sample).equals(intact) ? "equal" : "another value or key");
        } catch (BoltException refused) {
            tc.classify("refused");
            assertThat(refused.offset()).isBetween(0L, (long) sample.length);
            assertThat(refused.getMessage()).isNotBlank();
        }
    }

    /** Though bbolt would go on from the other one: that is the state before the last transaction. */
    @HegelTest(testCases = 200)
    void aFileWithADamagedMetaPageIsRefused(TestCase tc) throws IOException {
        byte[] sample = sample(SMALL_PAGES);
        int page = tc.draw(integers(0, 1), "page");
        int at = 1_024 * page + tc.draw(integers(BoltPage.HEAD_BYTES, BoltPage.HEAD_BYTES + 63), "at");
        sample[at] ^= (byte) (1 << tc.draw(integers(0, 7), "bit"));
        assertThatThrownBy(() -> content(sample)).isInstanceOf(BoltException.class);
    }

    /** All of a file as text: a line for each entry, and what is in a bucket in braces. */
    private static String content(byte[] bytes) throws IOException {
        Path file = Files.write(folder.resolve("file"), bytes);
        var text = new StringBuilder();
        try (BoltFile open = BoltFile.open(file, bytes.length, _ -> {})) {
            append(open.root(), "", text);
        }
        return text.toString();
    }

    private static void append(BoltBucket bucket, String indent, StringBuilder text) {
        bucket.forEach(entry -> {
            String key = indent + HexFormat.of().formatHex(entry.key());
            if (entry.isBucket()) {
                text.append(key).append(" {\n");
                append(bucket.bucket(entry.key()).orElseThrow(), indent + " ", text);
                text.append(indent).append("}\n");
            } else {
                text.append(key)
                        .append(' ')
                        .append(HexFormat.of().formatHex(entry.value()))
                        .append('\n');
            }
        });
    }

    private static byte[] sample(String name) throws IOException {
        try (InputStream packed = Objects.requireNonNull(BoltFileTest.class.getResourceAsStream(name + ".gz"));
                InputStream sample = new GZIPInputStream(packed)) {
            return sample.readAllBytes();
        }
    }
}
