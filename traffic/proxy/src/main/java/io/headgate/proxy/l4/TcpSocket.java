package io.headgate.proxy.l4;

import io.headgate.proxy.io.SplicePipe;
import io.headgate.proxy.io.TcpKeepAlive;
import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.io.TransferBuffers;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.tls.TlsStream;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelException;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One end of a {@link TcpRelay}: a non-blocking socket on the worker's epoll, without a Netty channel. Confined to that
 * worker's event loop.
 *
 * <p>The socket is registered once, edge-triggered, for all events. Epoll reports readiness only once, so this class
 * remembers it until it is exhausted. A connection therefore costs one {@code epoll_ctl} call, however often
 * backpressure pauses and resumes its directions.
 *
 * <p>Only the remainder of a partial {@link #write} is buffered; an idle connection holds no buffer.
 */
final class TcpSocket implements EpollIoHandle {
    /** Returned by {@link #read} and {@link #splice}: the connection was reset or has otherwise failed. */
    static final int BROKEN = TcpSyscalls.BROKEN;

    /** Returned by {@link #read}: TLS records without data have arrived, and more input is available. */
    static final int NO_DATA_YET = -3;

    /** The approximate read size from which splicing is cheaper than copying. */
    private static final int SPLICE_THRESHOLD_BYTES = 64 * 1024;

    /** {@code EPOLLPRI}, for which Netty has no constant. */
    private static final int URGENT = 0x2;

    private static final EpollIoOps EDGES = EpollIoOps.valueOf(URGENT)
            .with(EpollIoOps.EPOLLIN)
            .with(EpollIoOps.EPOLLOUT)
            .with(EpollIoOps.EPOLLRDHUP)
            .with(EpollIoOps.EPOLLET);

    private static final int IN = EpollIoOps.EPOLLIN.value();
    private static final int OUT = EpollIoOps.EPOLLOUT.value();
    private static final int ERROR = EpollIoOps.EPOLLERR.value();
    private static final int HANG_UP = 0x10;
    private static final int ENDED = EpollIoOps.EPOLLRDHUP.value();

    /**
     * The errors of a connection that ended without FIN: ENETUNREACH, ECONNABORTED, ECONNRESET, ETIMEDOUT and
     * EHOSTUNREACH. Linux reports a reset that follows FIN as EPIPE.
     */
    private static final Set<Integer> ABORT_ERRORS = Set.of(101, 103, 104, 110, 113);

    // linux/tcp.h: getsockopt(TCP_INFO) and field offsets in struct tcp_info.
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final int TCP_NOTSENT_LOWAT = 25;
    private static final int UNACKNOWLEDGED_AT = 24;
    private static final int LAST_ACK_MILLIS_AT = 56;
    private static final int NOT_SENT_AT = 144;
    private static final int TCP_INFO_BYTES = 148;

    private final FileDescriptor descriptor;
    private final TcpSyscalls libc;
    private final TcpRelay relay;
    private final ConnectionMemory memory;
    /** Whether this is a Unix socket, which has none of TCP's options. */
    private boolean isUnix;

    /** Null for clear text. */
    private @Nullable TlsTransport tls;

    private @Nullable IoRegistration registration;
    /**
     * True until the end of the loop iteration that registered this socket. Events in that iteration are stale: they
     * belong to a socket that had the same descriptor and has just been closed.
     */
    private boolean fresh;

    /** Whether the socket may have unread input. */
    private boolean readable;
    /** No further read event will arrive, so reading continues until {@link TcpSyscalls#END} or {@link #BROKEN}. */
    private boolean readsToEnd;
    /** The peer has sent FIN, and all preceding data is in the receive buffer. */
    private boolean finReceived;
    /** Urgent data has arrived. A read stops at the urgent mark even if more data is available. */
    private boolean urgent;

    private boolean inputEnded;
    private boolean outputEnded;
    private boolean writeFailed;

    /**
     * Whether a send or splice has failed with one of {@link #ABORT_ERRORS}. Linux reports the error only once, and
     * then ends the input with an ordinary EOF.
     */
    private boolean wasAborted;
    /** Whether the last read was large enough to make splicing the next one cheaper than copying. */
    private boolean shouldSplice;
    /** The number of writes so far, saturating at two. */
    private int writes;
    // Data that the kernel has not accepted yet. At most one of the two is set.
    private @Nullable ByteBuf unsent;

    /** The relay's reservation for the unsent data. */
    private int reservedBytes;

    /** The socket's {@code TCP_NOTSENT_LOWAT}; 0 is the system's default. */
    private int maxUnsentBytes;

    private @Nullable SplicePipe unsentSpliced;

    private TcpSocket(int descriptor, TcpSyscalls libc, TcpRelay relay, ConnectionMemory memory) {
        this.descriptor = new FileDescriptor(descriptor);
        this.libc = libc;
        this.relay = relay;
        this.memory = memory;
    }

    /** Wraps the socket of an accepted connection. */
    static TcpSocket accepted(int descriptor, TcpSyscalls libc, TcpRelay relay, ConnectionMemory memory) {
        TcpSocket accepted = new TcpSocket(descriptor, libc, relay, memory);
        accepted.isUnix = relay.listener().listener().socketFile() != null;
        // The socket inherits TCP_NODELAY from the listening socket.
        accepted.writes = 2;
        return accepted;
    }

    /**
     * Starts a non-blocking connect. The relay receives the outcome as an event, and must then call
     * {@link #endHandshake}.
     *
     * @throws IOException if the process is out of file descriptors
     */
    static TcpSocket connecting(InetSocketAddress address, TcpSyscalls libc, TcpRelay relay, ConnectionMemory memory)
            throws IOException {
        return new TcpSocket(libc.connect(address), libc, relay, memory);
    }

    /**
     * Connects to a Unix socket. Unlike with TCP, the outcome is known immediately.
     *
     * @throws IOException if the connection is refused, or the process is out of file descriptors
     */
    static TcpSocket connected(
            UnixDomainSocketAddress address, TcpSyscalls libc, TcpRelay relay, ConnectionMemory memory)
            throws IOException {
        Socket socket;
        try {
            socket = Socket.newSocketDomain();
        } catch (ChannelException e) {
            throw new IOException("cannot open a socket", e);
        }
        try {
            socket.connect(new DomainSocketAddress(address.getPath().toString()));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        TcpSocket connected = new TcpSocket(socket.intValue(), libc, relay, memory);
        connected.isUnix = true;
        // There is no handshake to end, and no Nagle's algorithm to disable.
        connected.writes = 2;
        return connected;
    }

    /** Returns the error number of a failed connect, or 0 if it is unknown. */
    int pendingError() {
        try {
            return new Socket(descriptor.intValue()).getSoError();
        } catch (IOException _) {
            return 0;
        }
    }

    /** Registers the socket with epoll. Its events go to the relay from now on. */
    void register(ProxyWorker worker) {
        IoRegistration registered = worker.ioLoop().register(this).getNow();
        registration = registered;
        registered.submit(EDGES);
        fresh = true;
        worker.loop().execute(() -> fresh = false);
    }

    @Override
    public FileDescriptor fd() {
        return descriptor;
    }

    /** Returns a Netty wrapper for infrequent calls. Creating it costs a {@code getsockname} call. */
    private Socket options() {
        return new Socket(descriptor.intValue());
    }

    @Override
    public void handle(IoRegistration from, IoEvent event) {
        if (fresh) {
            return;
        }
        int events = ((EpollIoEvent) event).ops().value();
        boolean broken = (events & (ERROR | HANG_UP)) != 0;
        boolean ended = (events & ENDED) != 0;
        readsToEnd |= broken || ended;
        urgent |= (events & URGENT) != 0;
        finReceived |= ended && (events & ERROR) == 0 && !urgent;
        readable |= !inputEnded && (readsToEnd || (events & IN) != 0);
        relay.ready(this, (events & OUT) != 0, broken);
    }

    boolean readable() {
        return readable;
    }

    /** Sends the delayed final ACK of the TCP handshake, unless a write has already carried it. */
    void endHandshake() {
        if (writes == 0) {
            libc.endHandshake(descriptor.intValue());
        }
    }

    /** Adapts the kernel's send queue to the memory pressure. Short connections need not pay for the system call. */
    void limitUnsent() {
        int wanted = TransferBuffers.maxUnsentBytes(memory.account());
        if (wanted != maxUnsentBytes && !isUnix) {
            maxUnsentBytes = wanted;
            try {
                options().setIntOpt(IPPROTO_TCP, TCP_NOTSENT_LOWAT, wanted);
            } catch (IOException _) {
                // The connection has already failed; the next write reports that.
            }
        }
    }

    /** Returns whether an earlier write has left unsent data. */
    boolean blocked() {
        return unsent != null || unsentSpliced != null;
    }

    boolean inputEnded() {
        return inputEnded;
    }

    /** Returns whether output has ended, by a shutdown or a failed write. */
    boolean outputEnded() {
        return outputEnded;
    }

    /** Returns whether a write has failed. */
    boolean writeFailed() {
        return writeFailed;
    }

    /** Records a failed write. Data that the peer sent before the failure can still be read. */
    void markWriteFailed() {
        writeFailed = true;
        outputEnded = true;
        dropUnsent();
        readsToEnd = true;
        readable = !inputEnded;
    }

    boolean isOpen() {
        return descriptor.isOpen();
    }

    /** Encrypts all further reads and writes, once the returned transport has completed its handshake. */
    TlsTransport startTls(ProxyWorker worker, TlsStream stream) {
        tls = new TlsTransport(worker, this, stream);
        return tls;
    }

    /** Returns null for clear text. */
    @Nullable
    TlsTransport tls() {
        return tls;
    }

    /**
     * Reads data, decrypted if the socket uses TLS, to the start of the worker's relay buffer.
     *
     * @return as {@link #receive}, or {@link #NO_DATA_YET}
     */
    int read(ByteBuf buffer) {
        return tls == null ? receive(buffer.memoryAddress(), readBytes(buffer.capacity())) : tls.read(buffer);
    }

    /** Returns the size of the next read, which is {@code bytes} without memory pressure. */
    int readBytes(int bytes) {
        return TransferBuffers.size(memory.account(), bytes);
    }

    /** Ends the input although the peer may not have sent FIN. */
    void endInput() {
        inputEnded = true;
        readable = false;
    }

    /** Requests another {@link #read} without an event. If the input has ended, that read finds the end again. */
    void readAgain() {
        readsToEnd |= inputEnded;
        inputEnded = false;
        readable = true;
    }

    /**
     * Reads up to {@code length} bytes of the wire into the memory at {@code address}.
     *
     * @return the number of bytes, 0 if the read would block, {@link TcpSyscalls#END} or {@link #BROKEN}
     */
    int receive(long address, int length) {
        int received = libc.receive(descriptor.intValue(), address, length);
        shouldSplice = received >= SPLICE_THRESHOLD_BYTES;
        if (received < 0) {
            inputEnded = true;
            readable = false;
            return wasAborted ? BROKEN : received;
        }
        if (received < length && !readsToEnd) {
            // A short read has emptied the receive buffer; new data triggers another event.
            readable = false;
        } else if (received > 0 && received < length && finReceived && !wasAborted) {
            // Only EOF can follow, so the read that would return it is skipped.
            inputEnded = true;
            readable = false;
        }
        return received;
    }

    /** Returns whether {@link #splice} is possible, and worth trying before {@link #read}. */
    boolean shouldSplice(TcpSocket to) {
        return shouldSplice && !urgent && tls == null && to.tls == null;
    }

    /**
     * Splices the available input to another socket, which becomes {@link #blocked} if the kernel does not accept all
     * of it. That socket must not be blocked already.
     *
     * @return the number of bytes, 0 if the caller must fall back to {@link #read}, or {@link #BROKEN} if the other
     *     socket has failed
     */
    int splice(TcpSocket to, SplicePipe.Pool pipes) {
        shouldSplice = false;
        SplicePipe pipe = pipes.take();
        if (pipe == null) {
            return 0;
        }
        int moved = 0;
        try {
            moved = pipe.fill(descriptor);
        } catch (IOException e) {
            recordError(e);
        }
        if (moved == 0) {
            pipe.release();
            return 0;
        }
        shouldSplice = moved >= SPLICE_THRESHOLD_BYTES;
        to.unsentSpliced = pipe;
        to.reserve(moved);
        return to.writeUnsent() ? moved : BROKEN;
    }

    /**
     * Sends the first {@code length} bytes of {@code buffer}. After a partial write the socket keeps a copy of the
     * remainder and is {@link #blocked}. In clear text, it must not be blocked already.
     *
     * @param buffer a direct buffer; its indexes are ignored
     * @param isLast whether this is the final data; if all of it is written in clear text, FIN is sent with it
     * @return false if the connection has failed
     */
    boolean write(ByteBuf buffer, int length, boolean isLast, ByteBufAllocator allocator) {
        if (tls != null) {
            return tls.write(buffer, length);
        }
        try {
            int sent = send(buffer.memoryAddress(), length, isLast);
            if (sent < length) {
                unsent = allocator.directBuffer(length - sent).writeBytes(buffer, sent, length - sent);
                reserve(unsent.capacity());
            } else if (isLast) {
                endOutput();
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Sends the readable bytes of a direct buffer as they are, after any unsent ones. Not for a socket that is spliced.
     *
     * @param isMoreDue whether another write or FIN follows immediately
     * @return false if the connection has failed
     */
    boolean sendOrQueue(ByteBuf bytes, boolean isMoreDue, ByteBufAllocator allocator) {
        try {
            if (unsent == null && bytes.isReadable()) {
                bytes.skipBytes(send(bytes.memoryAddress() + bytes.readerIndex(), bytes.readableBytes(), isMoreDue));
            }
        } catch (IOException _) {
            return false;
        }
        if (bytes.isReadable()) {
            unsent = (unsent == null ? allocator.directBuffer(bytes.readableBytes()) : unsent).writeBytes(bytes);
            reserve(unsent.capacity());
        }
        return true;
    }

    /**
     * Sends {@code close_notify} if this socket uses TLS and the input of {@code source} has ended. If that was TLS
     * without a {@code close_notify}, the stream may be truncated, and this socket's peer gets none either.
     */
    void passCloseNotify(TcpSocket source) {
        if (source.inputEnded && (source.tls == null || source.tls.hasReceivedCloseNotify())) {
            sendCloseNotify();
        }
    }

    /** Sends {@code close_notify} if this socket uses TLS and has sent all data. It may then be {@link #blocked}. */
    void sendCloseNotify() {
        if (tls != null && !outputEnded && !blocked()) {
            tls.closeOutput();
        }
    }

    /**
     * Sends as much of the unsent data as the kernel accepts.
     *
     * @return false if the connection has failed
     */
    boolean writeUnsent() {
        try {
            if (unsent != null) {
                unsent.skipBytes(send(
                        unsent.memoryAddress() + unsent.readerIndex(), unsent.readableBytes(), /* isMoreDue= */ false));
                if (!unsent.isReadable()) {
                    dropUnsent();
                }
            } else if (unsentSpliced != null) {
                beforeWrite();
                unsentSpliced.drain(descriptor);
                if (unsentSpliced.isEmpty()) {
                    dropUnsent();
                }
            }
            return true;
        } catch (IOException e) {
            recordError(e);
            return false;
        }
    }

    private void recordError(IOException failure) {
        if (failure instanceof Errors.NativeIoException error) {
            recordError(-error.expectedErr());
        }
    }

    private void recordError(int errno) {
        wasAborted |= ABORT_ERRORS.contains(errno);
    }

    private int send(long address, int length, boolean isMoreDue) throws IOException {
        beforeWrite();
        int sent = libc.send(descriptor.intValue(), address, length, isMoreDue);
        if (sent == BROKEN) {
            recordError(libc.lastError());
            throw new IOException("send: the connection is closed");
        }
        return sent;
    }

    /**
     * Sets TCP_NODELAY before the second write. Nagle's algorithm never delays the first, and most short connections
     * have only one.
     */
    private void beforeWrite() throws IOException {
        if (writes < 2 && ++writes == 2) {
            options().setTcpNoDelay(true);
        }
    }

    /** Shuts down output. Data already written is still delivered. The socket must not be {@link #blocked}. */
    void endOutput() {
        outputEnded = true;
        if (!libc.endOutput(descriptor.intValue())) {
            // The connection was reset; the next read reports that.
            readsToEnd = true;
            readable = !inputEnded;
        }
    }

    /** Returns whether the peer has acknowledged all written data. */
    boolean delivered() {
        if (blocked()) {
            return false;
        }
        if (isUnix) {
            return true; // a write goes straight to the other side's queue
        }
        try {
            ByteBuffer info = info();
            return info.getInt(UNACKNOWLEDGED_AT) == 0 && info.getInt(NOT_SENT_AT) == 0;
        } catch (IOException _) {
            return true;
        }
    }

    private ByteBuffer info() throws IOException {
        ByteBuffer info = ByteBuffer.allocateDirect(TCP_INFO_BYTES).order(ByteOrder.nativeOrder());
        options().getRawOpt(IPPROTO_TCP, TCP_INFO, info);
        return info;
    }

    /** Enables TCP keepalive, so that the kernel detects a dead peer on an idle connection. */
    void keepAlive() {
        if (isUnix) {
            return;
        }
        try {
            TcpKeepAlive.set(options());
        } catch (IOException _) {
            // The connection has already failed; the next read reports that.
        }
    }

    /** Returns whether the peer's host has stopped acknowledging data and is considered dead. */
    boolean isLost() {
        if (isUnix) {
            return false;
        }
        try {
            ByteBuffer info = info();
            return TcpKeepAlive.isLost(info.getInt(UNACKNOWLEDGED_AT), info.getInt(LAST_ACK_MILLIS_AT));
        } catch (IOException _) {
            return true;
        }
    }

    /** Closes the socket with RST instead of FIN. */
    void reset() {
        try {
            options().setSoLinger(0);
        } catch (IOException _) {
            // The connection has already failed.
        }
        close();
    }

    /** Closes the socket. The kernel still delivers the data it has accepted, unless unread input remains. */
    @Override
    public void close() {
        readable = false;
        dropUnsent();
        if (tls != null) {
            tls.release();
        }
        try {
            descriptor.close();
        } catch (IOException _) {
            // The descriptor is free in any case.
        }
        // Closing removes the descriptor from the epoll set; this only clears Netty's registration.
        IoRegistration registered = registration;
        if (registered != null) {
            registration = null;
            registered.cancel();
        }
    }

    private void reserve(int bytes) {
        memory.addQueued(bytes - reservedBytes);
        reservedBytes = bytes;
    }

    private void dropUnsent() {
        reserve(0);
        if (unsent != null) {
            unsent.release();
            unsent = null;
        }
        if (unsentSpliced != null) {
            unsentSpliced.release();
            unsentSpliced = null;
        }
    }

    /** Returns the local address that the peer connected to. */
    InetSocketAddress localAddress() {
        return options().localAddress();
    }
}
