package io.headgate.proxy.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One end of a TLS connection that has no Netty channel. It converts between the caller's direct buffers, and keeps
 * only an incomplete record between calls. Sans-I/O; confined to one event loop.
 *
 * <p>Each direction ends by itself: data can still be sent after the peer's {@code close_notify}.
 */
public final class TlsStream {
    /** The most that {@link #decrypt} produces beyond the size of its input: a record that was incomplete before. */
    public static final int MAX_RECORD_BYTES = 18 * 1024;

    /** The JDK queues a reply to each key update. BoringSSL has the same limit. */
    private static final int MAX_UNANSWERED_RECORDS = 32;

    /** The most steps of a handshake in a row that move no bytes. Only the engine's few tasks need any. */
    private static final int MAX_STALLS = 16;

    private static final byte[] NOTHING = new byte[0];

    private final SSLEngine engine;
    private final @Nullable BoringSslReader nativeReader;
    private byte[] unconsumed;
    private boolean isInputClosed;
    private boolean isReleased;
    /** The records without data that the JDK's engine has read since the last data in either direction. */
    private int unansweredRecords;

    /** Takes ownership of a client's engine. */
    public TlsStream(SSLEngine engine) {
        this(engine, NOTHING);
    }

    /** @param received the bytes that have already been read from the peer */
    TlsStream(SSLEngine engine, byte[] received) {
        this.engine = engine;
        nativeReader = BoringSslReader.of(engine);
        unconsumed = received;
    }

    /** Moves the input that earlier calls have left over to {@code in}. New input must be appended after it. */
    public void restoreInput(ByteBuf in) {
        if (unconsumed.length > 0) {
            in.writeBytes(unconsumed);
            unconsumed = NOTHING;
        }
    }

    public boolean hasUnconsumedInput() {
        return unconsumed.length > 0;
    }

    /**
     * Continues the handshake, and returns whether it is complete. The caller must send {@code out} in any case: after
     * a failure it contains the alert.
     */
    public boolean handshake(ByteBuf in, ByteBuf out) throws SSLException {
        try {
            boolean isComplete = exchangeHandshakeRecords(in, out);
            keep(in);
            if (isComplete && nativeReader != null) {
                nativeReader.forbidRenegotiation();
            }
            return isComplete;
        } catch (SSLException e) {
            try {
                wrap(Unpooled.EMPTY_BUFFER, out);
            } catch (SSLException second) {
                e.addSuppressed(second);
            }
            throw e;
        } catch (RuntimeException e) {
            // No pipeline would catch it, and it must end only this connection.
            throw new SSLException(e);
        }
    }

    /** Wraps before each unwrap. The engine thus reports the end of the handshake before it reads any data. */
    private boolean exchangeHandshakeRecords(ByteBuf in, ByteBuf out) throws SSLException {
        int stalls = 0;
        while (stalls < MAX_STALLS) {
            int before = in.readerIndex() + out.writerIndex();
            SSLEngineResult result = wrap(Unpooled.EMPTY_BUFFER, out);
            if (result.getStatus() == Status.OK && result.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP) {
                result = unwrap(in, out);
                if (result.bytesProduced() > 0) {
                    out.clear();
                    throw new SSLException("data arrived during the handshake");
                }
            }
            if (result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
                return true;
            }
            if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
                return false;
            }
            if (result.getStatus() != Status.OK || result.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
                throw new SSLException("the handshake ended with " + result.getStatus());
            }
            if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
                for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                    task.run();
                }
            }
            stalls = in.readerIndex() + out.writerIndex() == before ? stalls + 1 : 0;
        }
        throw new SSLException("the handshake makes no progress");
    }

    /**
     * Consumes all of {@code in}, and appends its data to {@code out}, also the data that precedes a failure.
     *
     * @param out has room for {@code in} and {@link #MAX_RECORD_BYTES}
     */
    public void decrypt(ByteBuf in, ByteBuf out) throws SSLException {
        if (nativeReader != null) {
            isInputClosed |= nativeReader.read(in, out);
            return;
        }
        while (in.isReadable() && !isInputClosed) {
            SSLEngineResult result = unwrap(in, out);
            if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
                keep(in);
                return;
            }
            isInputClosed = result.getStatus() == Status.CLOSED;
            unansweredRecords = result.bytesProduced() > 0 ? 0 : unansweredRecords + 1;
            if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK
                    || unansweredRecords > MAX_UNANSWERED_RECORDS) {
                throw new SSLException("the peer renegotiates, or sends too many records without data");
            }
        }
    }

    /** Returns whether the peer has sent {@code close_notify}. */
    public boolean isInputClosed() {
        return isInputClosed;
    }

    /** Appends records to {@code out} until it is full or {@code in} is consumed. */
    public void encrypt(ByteBuf in, ByteBuf out) throws SSLException {
        unansweredRecords = 0;
        while (in.isReadable()) {
            SSLEngineResult result = wrap(in, out);
            if (result.getStatus() == Status.BUFFER_OVERFLOW && out.isReadable()) {
                return;
            }
            if (result.bytesConsumed() == 0 && result.bytesProduced() == 0) {
                throw new SSLException("the connection is closed");
            }
        }
    }

    /** Appends {@code close_notify} to {@code out}. */
    public void closeOutput(ByteBuf out) throws SSLException {
        engine.closeOutbound();
        while (wrap(Unpooled.EMPTY_BUFFER, out).bytesProduced() > 0) {
            // Other records may be queued before the alert.
        }
    }

    SSLSession session() {
        return engine.getSession();
    }

    /** Frees the engine's native memory. May be called again. */
    public void release() {
        if (!isReleased) {
            isReleased = true;
            ReferenceCountUtil.release(engine);
        }
    }

    private void keep(ByteBuf in) {
        unconsumed = in.isReadable() ? ByteBufUtil.getBytes(in) : NOTHING;
    }

    private SSLEngineResult wrap(ByteBuf in, ByteBuf out) throws SSLException {
        return advance(engine.wrap(readable(in), writable(out)), in, out);
    }

    private SSLEngineResult unwrap(ByteBuf in, ByteBuf out) throws SSLException {
        return advance(engine.unwrap(readable(in), writable(out)), in, out);
    }

    private static ByteBuffer readable(ByteBuf in) {
        return in.internalNioBuffer(in.readerIndex(), in.readableBytes());
    }

    private static ByteBuffer writable(ByteBuf out) {
        return out.internalNioBuffer(out.writerIndex(), out.writableBytes());
    }

    private static SSLEngineResult advance(SSLEngineResult result, ByteBuf in, ByteBuf out) {
        in.skipBytes(result.bytesConsumed());
        out.writerIndex(out.writerIndex() + result.bytesProduced());
        return result;
    }
}
