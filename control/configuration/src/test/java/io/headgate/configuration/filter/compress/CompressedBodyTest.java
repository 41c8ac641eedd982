package io.headgate.configuration.filter.compress;

import static org.assertj.core.api.Assertions.assertThat;

import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import com.github.luben.zstd.ZstdInputStream;
import io.headgate.configuration.filter.compress.CompressionPolicy.Encoding;
import io.headgate.proxy.filter.BodyTransformer.Mode;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.memory.MemoryReading;
import io.headgate.proxy.memory.MemoryUse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CompressedBodyTest {
    private final SharedResources shared = new SharedResources(SharedResources.BASE_HEAP_BYTES);

    @AutoClose
    private final EncoderPool pool = new EncoderPool(Runnable::run, shared);

    private CompressedBody body(Encoding encoding) {
        return new CompressedBody(
                encoding, Objects.requireNonNull(pool.acquire(encoding, /* isStreamed= */ true)), pool, (_, _) -> {});
    }

    private static byte[] transform(CompressedBody body, byte[] input, Mode mode) {
        ByteBuf output = body.transform(Unpooled.wrappedBuffer(input), mode, ByteBufAllocator.DEFAULT);
        byte[] bytes = ByteBufUtil.getBytes(output);
        output.release();
        return bytes;
    }

    private static InputStream decoder(ContentCoding coding, byte[] encoded) throws IOException {
        var in = new ByteArrayInputStream(encoded);
        return switch (coding) {
            case ZSTD -> new ZstdInputStream(in).setLongMax(23); // 8 MiB, the largest window of RFC 9659
            case BROTLI -> {
                var brotli = new BrotliInputStream(in);
                brotli.enableEagerOutput();
                yield brotli;
            }
            case GZIP -> new GZIPInputStream(in);
        };
    }

    /** Reads the last byte alone: after filling an array, BrotliInputStream reads ahead and fails at a flush. */
    private static byte[] readExactly(InputStream in, int length) throws IOException {
        byte[] bytes = Arrays.copyOf(in.readNBytes(length - 1), length);
        int last = in.read();
        assertThat(last).isNotNegative();
        bytes[length - 1] = (byte) last;
        return bytes;
    }

    /** Returns an empty, short or long part, which is either incompressible or repetitive. */
    private static byte[] part(Random random) {
        byte[] part = new byte[List.of(0, 1, 700, 65_536, 100_000).get(random.nextInt(5))];
        if (random.nextBoolean()) {
            random.nextBytes(part);
        }
        return part;
    }

    @ParameterizedTest
    @EnumSource
    void allInputCanBeDecodedAfterEachFlushAndAtTheEnd(ContentCoding coding) throws IOException {
        var random = new Random(1);
        for (int round = 0; round < 12; round++) {
            int level = round % 3 == 0 ? coding.levels().min() : coding.defaultLevel();
            CompressedBody body = body(new Encoding(coding, level));
            var plain = new ByteArrayOutputStream();
            var encoded = new ByteArrayOutputStream();
            for (int left = random.nextInt(5); left >= 0; left--) {
                Mode mode = left == 0 ? Mode.FINISH : (random.nextBoolean() ? Mode.FLUSH : Mode.CONTINUE);
                byte[] part = part(random);
                plain.writeBytes(part);
                encoded.writeBytes(transform(body, part, mode));
                if (mode == Mode.FINISH || (mode == Mode.FLUSH && plain.size() > 0)) {
                    try (InputStream in = decoder(coding, encoded.toByteArray())) {
                        byte[] decoded = mode == Mode.FINISH ? in.readAllBytes() : readExactly(in, plain.size());
                        assertThat(Arrays.mismatch(decoded, plain.toByteArray()))
                                .isEqualTo(-1);
                    }
                }
            }
            body.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void nothingOfAnAbortedBodyReachesTheNext(ContentCoding coding) throws IOException {
        var encoding = new Encoding(coding, coding.defaultLevel());
        CompressedBody aborted = body(encoding);
        transform(aborted, new byte[] {1}, Mode.CONTINUE);
        aborted.close();

        try (InputStream in = decoder(coding, transform(body(encoding), new byte[] {2}, Mode.FINISH))) {
            assertThat(in.readAllBytes()).containsExactly(2);
        }
    }

    @Test
    void thePoolBoundsItsMemoryAndReusesFinishedEncoders() {
        var encoding = new Encoding(ContentCoding.ZSTD, 3);
        StreamEncoder first = Objects.requireNonNull(pool.acquire(encoding, /* isStreamed= */ true));
        List<CompressedBody> others = new ArrayList<>();
        for (int i = 1; i < 32; i++) {
            others.add(body(encoding));
        }
        assertThat(pool.acquire(encoding, /* isStreamed= */ true)).isNull();

        assertThat(new EncoderPool(Runnable::run, shared).acquire(encoding, /* isStreamed= */ true))
                .as("on another worker")
                .isNull();
        pool.recycle(encoding, first);
        assertThat(pool.acquire(encoding, /* isStreamed= */ true)).isSameAs(first);
        others.removeLast().close();
        others.add(body(encoding));
        assertThat(pool.acquire(encoding, /* isStreamed= */ true)).isNull();

        others.forEach(CompressedBody::close);
        pool.discard(encoding, first);
    }

    @Test
    void aSmallHeapAllowsFewerEncodersButAtLeastOne() {
        var small = new EncoderPool(Runnable::run, new SharedResources(128 << 20));
        var usual = new Encoding(ContentCoding.ZSTD, 3);
        var largest = new Encoding(ContentCoding.BROTLI, 9);
        List<StreamEncoder> active = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            active.add(Objects.requireNonNull(small.acquire(usual, /* isStreamed= */ true)));
            assertThat(small.acquire(largest, /* isStreamed= */ true)).isNull();
        }
        assertThat(small.acquire(usual, /* isStreamed= */ true)).isNull();
        active.forEach(encoder -> small.discard(usual, encoder));

        StreamEncoder alone = Objects.requireNonNull(small.acquire(largest, /* isStreamed= */ true));
        assertThat(small.acquire(largest, /* isStreamed= */ true)).isNull();
        assertThat(small.acquire(usual, /* isStreamed= */ true)).isNull();
        small.discard(largest, alone);
    }

    @Test
    void theIdleEncodersOfAllWorkersShareOneBudget() {
        var encoding = new Encoding(ContentCoding.ZSTD, 3);
        List<EncoderPool> workers = new ArrayList<>();
        List<StreamEncoder> encoders = new ArrayList<>();
        // Forty fit.
        for (int i = 0; i < 41; i++) {
            workers.add(new EncoderPool(Runnable::run, shared));
            encoders.add(Objects.requireNonNull(workers.getLast().acquire(encoding, /* isStreamed= */ true)));
            workers.getLast().recycle(encoding, encoders.getLast());
        }
        for (int i = 40; i >= 0; i--) {
            StreamEncoder again = Objects.requireNonNull(workers.get(i).acquire(encoding, /* isStreamed= */ true));
            assertThat(again.equals(encoders.get(i)))
                    .as("worker %d kept its encoder", i)
                    .isEqualTo(i > 0);
            workers.get(i).discard(encoding, again);
        }
    }

    @Test
    void slowStreamsLeaveEncodersForCompleteBodiesAndForGzip() {
        var zstd = new Encoding(ContentCoding.ZSTD, 3);
        List<CompressedBody> streams = new ArrayList<>();
        for (int i = 0; i < 32; i++) {
            streams.add(body(zstd));
        }
        assertThat(pool.acquire(zstd, /* isStreamed= */ true)).isNull();
        pool.discard(zstd, Objects.requireNonNull(pool.acquire(zstd, /* isStreamed= */ false)));
        for (int i = 0; i < 2000; i++) {
            streams.add(body(new Encoding(ContentCoding.GZIP, 5)));
            transform(streams.getLast(), new byte[] {1}, Mode.FLUSH);
        }
        assertThat(shared.memory().reservedBytes(MemoryUse.ENCODERS))
                .isLessThanOrEqualTo(2L * EncoderPool.MAX_ACTIVE_BYTES);
        streams.forEach(CompressedBody::close);
        assertThat(shared.memory().reservedBytes()).isZero();
    }

    @Test
    void aGzipStreamThatGivesUpItsEncoderAtEachFlushIsOneValidMember() throws IOException {
        var unused = new MemoryReading.Ceiling(0, 1 << 30);
        shared.memory().add(MemoryUse.QUEUES, 1 << 29);
        shared.update(
                new MemoryReading(
                        1 << 30, /* freeBytes= */ 1 << 30, new MemoryReading.Ceiling(1 << 30, 1 << 30), unused, unused),
                0);
        var random = new Random(1);
        CompressedBody body = body(new Encoding(ContentCoding.GZIP, 5));
        var plain = new ByteArrayOutputStream();
        var encoded = new ByteArrayOutputStream();
        for (int i = 0; i < 20; i++) {
            byte[] part = part(random);
            plain.writeBytes(part);
            encoded.writeBytes(transform(body, part, Mode.FLUSH));
            assertThat(shared.memory().reservedBytes(MemoryUse.ENCODERS)).isZero();
        }
        encoded.writeBytes(transform(body, new byte[0], Mode.FINISH));
        assertThat(decoder(ContentCoding.GZIP, encoded.toByteArray()).readAllBytes())
                .isEqualTo(plain.toByteArray());
    }
}
