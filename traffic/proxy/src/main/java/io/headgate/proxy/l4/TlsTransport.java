package io.headgate.proxy.l4;

import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.tls.TlsStream;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link TlsStream} over a {@link TcpSocket}. Confined to one event loop.
 *
 * <p>Records pass through one buffer of the worker, and data through its relay buffer. One {@code recv} and one {@code
 * send} thus carry several records, and an idle connection holds no buffer.
 */
final class TlsTransport {
    /** Fits a full relay buffer with the overhead of its records. */
    private static final int RECORD_BUFFER_BYTES = 132 * 1024;

    /** Bounds the data that arrives with the end of a handshake, and is kept until the endpoint has accepted. */
    private static final int HANDSHAKE_READ_BYTES = 16 * 1024;

    private static final WorkerLocal<RecordBuffer> RECORDS =
            new WorkerLocal<>(RecordBuffer.class, (_, _) -> new RecordBuffer(), RecordBuffer::release);

    private static final class RecordBuffer {
        private @Nullable ByteBuf buffer;

        ByteBuf of(ProxyWorker worker) {
            if (buffer == null) {
                buffer = worker.allocator().directBuffer(RECORD_BUFFER_BYTES, RECORD_BUFFER_BYTES);
            }
            return buffer;
        }

        void release() {
            if (buffer != null) {
                buffer.release();
            }
        }
    }

    private final ProxyWorker worker;
    private final TcpSocket socket;
    private final TlsStream stream;
    private final ByteBuf records;

    private boolean isEstablished;
    private boolean isOutputClosed;
    /** Whether the input has failed. That is reported after the data that preceded the failure. */
    private boolean isBroken;

    private @Nullable SSLException failure;

    TlsTransport(ProxyWorker worker, TcpSocket socket, TlsStream stream) {
        this.worker = worker;
        this.socket = socket;
        this.stream = stream;
        records = worker.local(RECORDS).of(worker);
    }

    /** Continues the handshake as far as the socket allows, and returns whether it is complete. */
    boolean handshake() throws IOException {
        // A failed write also ends the input.
        var _ = socket.writeUnsent();
        int received;
        do {
            stream.restoreInput(records.clear());
            received = socket.readable() ? receive(HANDSHAKE_READ_BYTES) : 0;
            ByteBuf out = worker.relayBuffer().clear();
            try {
                isEstablished = stream.handshake(records, out);
            } finally {
                var _ = socket.sendOrQueue(out, /* isMoreDue= */ false, worker.allocator());
            }
            if (isEstablished) {
                isBroken = received == TcpSocket.BROKEN;
                if (socket.inputEnded() || stream.hasUnconsumedInput()) {
                    socket.readAgain();
                }
                return true;
            }
            if (socket.inputEnded()) {
                throw new ClosedChannelException();
            }
        } while (received > 0 && socket.readable());
        return false;
    }

    /** See {@link TcpSocket#read}. */
    int read(ByteBuf data) {
        stream.restoreInput(records.clear());
        int room = data.capacity() - TlsStream.MAX_RECORD_BYTES - records.readableBytes();
        int received = isBroken ? TcpSocket.BROKEN : receive(socket.readBytes(room));
        data.clear();
        try {
            if (records.isReadable()) {
                stream.decrypt(records, data);
            }
        } catch (SSLException e) {
            failure = e;
        }
        int length = data.readableBytes();
        if (stream.isInputClosed() && failure == null) {
            socket.endInput();
            return length > 0 ? length : TcpSyscalls.END;
        }
        isBroken = failure != null || received == TcpSocket.BROKEN;
        if (length > 0) {
            if (isBroken) {
                socket.readAgain();
            }
            return length;
        }
        if (isBroken) {
            socket.endInput();
            return TcpSocket.BROKEN;
        }
        return received > 0 && socket.readable() ? TcpSocket.NO_DATA_YET : Math.min(received, 0);
    }

    private int receive(int length) {
        int received = socket.receive(records.memoryAddress() + records.writerIndex(), length);
        records.writerIndex(records.writerIndex() + Math.max(0, received));
        return received;
    }

    /** Sends the first {@code length} bytes of {@code data}. Returns false if the connection has failed. */
    boolean write(ByteBuf data, int length) {
        data.setIndex(0, length);
        try {
            while (data.isReadable()) {
                stream.encrypt(data, records.clear());
                if (!socket.sendOrQueue(records, /* isMoreDue= */ false, worker.allocator())) {
                    return false;
                }
            }
            return true;
        } catch (SSLException _) {
            return false;
        }
    }

    /** Sends {@code close_notify}, once. It shares a packet with the FIN, which has to follow. */
    void closeOutput() {
        if (isOutputClosed) {
            return;
        }
        isOutputClosed = true;
        try {
            stream.closeOutput(records.clear());
            var _ = socket.sendOrQueue(records, /* isMoreDue= */ true, worker.allocator());
        } catch (SSLException _) {
            // The connection has failed, so the peer must not take its end for an orderly one.
        }
    }

    boolean isEstablished() {
        return isEstablished;
    }

    boolean hasReceivedCloseNotify() {
        return stream.isInputClosed();
    }

    /** Returns the alert or the invalid record that has ended the input, or null. */
    @Nullable
    SSLException failure() {
        return failure;
    }

    void release() {
        stream.release();
    }
}
