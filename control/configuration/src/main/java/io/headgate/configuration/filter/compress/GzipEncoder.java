package io.headgate.configuration.filter.compress;

import io.headgate.proxy.filter.BodyTransformer.Mode;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/** Writes the gzip format (RFC 1952) around the JDK's zlib. */
final class GzipEncoder implements StreamEncoder {
    /** By the formula in zlib's {@code zconf.h}, with the JDK's window and memory level. */
    static final int MEMORY_BYTES = 262 << 10;

    /** Deflate, without a name or a time, from Unix. */
    private static final byte[] HEADER = {0x1f, (byte) 0x8b, Deflater.DEFLATED, 0, 0, 0, 0, 0, 0, 3};

    private final int level;
    private final CRC32 checksum = new CRC32();

    /** Null before the first input, and while suspended. */
    private @Nullable Deflater deflater;

    /** The length of the body so far, modulo 2^32. */
    private int length;

    private boolean isStarted;

    GzipEncoder(int level) {
        this.level = level;
    }

    @Override
    public void encode(ByteBuffer input, Mode mode, ByteBuf output) {
        if (!isStarted) {
            output.writeBytes(HEADER);
            isStarted = true;
        }
        if (deflater == null) {
            deflater = new Deflater(level, /* nowrap= */ true);
        }
        length += input.remaining();
        int start = input.position();
        checksum.update(input);
        deflater.setInput(input.position(start));
        if (mode == Mode.FINISH) {
            finish(deflater, output);
            return;
        }
        int flush = mode == Mode.FLUSH ? Deflater.SYNC_FLUSH : Deflater.NO_FLUSH;
        do {
            deflate(deflater, output, flush);
        } while (input.hasRemaining() || !output.isWritable());
    }

    private void finish(Deflater deflater, ByteBuf output) {
        deflater.finish();
        while (!deflater.finished()) {
            deflate(deflater, output, Deflater.NO_FLUSH);
        }
        output.writeIntLE((int) checksum.getValue()).writeIntLE(length);
        length = 0;
        deflater.reset();
        checksum.reset();
        isStarted = false;
    }

    private static void deflate(Deflater deflater, ByteBuf output, int flush) {
        output.ensureWritable(MIN_OUTPUT_BYTES);
        int written = deflater.deflate(output.internalNioBuffer(output.writerIndex(), output.writableBytes()), flush);
        output.writerIndex(output.writerIndex() + written);
    }

    /** A flush ends a block at a byte's boundary, and the blocks of a new deflater may follow it. */
    @Override
    public boolean suspend() {
        close();
        return true;
    }

    @Override
    public void close() {
        if (deflater != null) {
            deflater.end();
            deflater = null;
        }
    }
}
