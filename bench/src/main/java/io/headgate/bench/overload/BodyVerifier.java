package io.headgate.bench.overload;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.compression.BrotliDecoder;
import io.netty.handler.codec.compression.JdkZlibDecoder;
import io.netty.handler.codec.compression.ZlibWrapper;
import io.netty.handler.codec.compression.ZstdDecoder;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decompresses a body as it arrives, and compares it with the expected one. Confined to one thread. */
final class BodyVerifier implements AutoCloseable {
    private final SeededBody expected;
    private final @Nullable EmbeddedChannel decompression;
    private long position;
    private @Nullable String error;

    /** Creates a verifier for a body with this {@code Content-Encoding}, which is empty for none. */
    BodyVerifier(SeededBody expected, String encoding) {
        this.expected = expected;
        decompression = switch (encoding) {
            case "" -> null;
            case "gzip" -> new EmbeddedChannel(new JdkZlibDecoder(ZlibWrapper.GZIP, /* maxAllocation= */ 0));
            case "br" -> new EmbeddedChannel(new BrotliDecoder());
            case "zstd" -> new EmbeddedChannel(new ZstdDecoder());
            default -> {
                error = "unknown encoding " + encoding;
                yield null;
            }
        };
    }

    /** Verifies the next bytes. The caller keeps its reference to the buffer. */
    void accept(ByteBuf received) {
        if (error != null) {
            return;
        }
        if (decompression == null) {
            compare(received);
            return;
        }
        try {
            decompression.writeInbound(received.retainedSlice());
        } catch (DecoderException e) {
            error = "cannot be decompressed: " + e.getMessage();
        }
        while (decompression.readInbound() instanceof ByteBuf plain) {
            compare(plain);
            plain.release();
        }
    }

    private void compare(ByteBuf received) {
        int index = received.readerIndex();
        while (error == null && index < received.writerIndex()) {
            if (position == expected.length()) {
                error = "is longer than " + expected.length() + " bytes";
                return;
            }
            ByteBuffer part = expected.part(position, received.writerIndex() - index);
            int mismatch = part.mismatch(received.nioBuffer(index, part.remaining()));
            if (mismatch >= 0) {
                error = "differs at byte " + (position + mismatch) + " of " + expected.length();
            }
            index += part.remaining();
            position += part.remaining();
        }
    }

    /** Returns what is wrong with the bytes so far. */
    Optional<String> error() {
        return Optional.ofNullable(error);
    }

    /** Returns what is wrong with the body, which its sender has declared complete. */
    Optional<String> errorAtEnd() {
        if (error == null && position < expected.length()) {
            return Optional.of("ends after " + position + " of " + expected.length() + " bytes");
        }
        if (error == null
                && decompression != null
                && decompression.pipeline().first() instanceof JdkZlibDecoder gzip
                && !gzip.isClosed()) {
            return Optional.of("has no gzip trailer");
        }
        return error();
    }

    @Override
    public void close() {
        if (decompression != null) {
            try {
                decompression.finishAndReleaseAll();
            } catch (DecoderException _) {
                // The rest of an aborted or wrong body need not be valid.
            }
        }
    }
}
