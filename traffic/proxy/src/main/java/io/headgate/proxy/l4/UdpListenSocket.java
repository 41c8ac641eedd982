package io.headgate.proxy.l4;

import io.headgate.libc.Errno;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.stats.DropReason;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One socket of a {@link UdpListener}: receives the clients' datagrams and sends the replies, both in batches. Created
 * on any thread; then confined to one event loop.
 */
final class UdpListenSocket implements EpollIoHandle {
    /** After this many batches the loop serves its other sockets. */
    private static final int BATCHES_PER_ITERATION = 4;

    /** Enough to empty a full receive buffer, but finite under a flood. */
    private static final int BATCHES_OF_BACKLOG = 1024;

    /** Limits the replies that wait for room in the kernel's send buffer. */
    private static final int MAX_QUEUED_BYTES = 2 << 20;

    /** Added to the length of each queued reply, so that the limit also holds for empty ones. */
    private static final int REPLY_OVERHEAD_BYTES = 96;

    private record Reply(UdpSession.Client client, ByteBuf payload) {}

    private final ProxyWorker worker;
    private final Socket socket;
    private final InetSocketAddress local;
    private final KernelDropMonitor kernelDrops;
    // Created here because linking the system calls takes tens of milliseconds, too long for an event loop.
    private final UdpMessageBatch incoming = new UdpMessageBatch();
    private final UdpMessageBatch outgoing = new UdpMessageBatch();
    private final ArrayDeque<Reply> replies = new ArrayDeque<>();
    private int queuedBytes;

    // Both are set by open.
    private @Nullable UdpWorkerListener listener;
    private @Nullable IoRegistration registration;

    private boolean isReading;
    private boolean isFlushScheduled;
    /** Whether the kernel's send buffer is full. */
    private boolean isBlocked;

    private UdpListenSocket(ProxyWorker worker, Socket socket) {
        this.worker = worker;
        this.socket = socket;
        local = socket.localAddress();
        kernelDrops = new KernelDropMonitor(socket, worker.wheel(), count -> dropped(DropReason.RECEIVE_BUFFER, count));
    }

    /** Binds a socket that shares its port with the other workers. */
    static UdpListenSocket bind(ProxyWorker worker, InetSocketAddress address, boolean isIpv4Only) throws IOException {
        return new UdpListenSocket(worker, UdpSockets.bind(address, isIpv4Only));
    }

    /** Takes over a socket that another process has bound. */
    static UdpListenSocket adopt(ProxyWorker worker, int descriptor) throws IOException {
        var adopted = new UdpListenSocket(worker, UdpSockets.adopt(descriptor));
        adopted.kernelDrops.skipPast();
        return adopted;
    }

    InetSocketAddress localAddress() {
        return local;
    }

    /** Registers the socket with the loop. Nothing is read before {@link #read}. */
    void open(UdpWorkerListener owner) {
        listener = owner;
        registration = worker.ioLoop().register(this).getNow();
    }

    /** Starts or stops reading. */
    void read(boolean reads) {
        isReading = reads;
        flush();
        subscribe();
    }

    /**
     * Makes the kernel deliver no more datagrams, by connecting the socket to itself. It keeps those that are queued,
     * and can still send replies. No other process may be using the socket.
     *
     * @return false if that failed, as it does without a loopback interface
     */
    boolean stopReceiving() {
        InetAddress own = local.getAddress();
        try {
            return socket.connect(new InetSocketAddress(
                    own.isAnyLocalAddress() ? InetAddress.ofLiteral("127.0.0.1") : own, local.getPort()));
        } catch (IOException e) {
            worker.connectionError(e);
            return false;
        }
    }

    private void subscribe() {
        if (registration != null) {
            EpollIoOps reads = isReading ? EpollIoOps.EPOLLIN : EpollIoOps.NONE;
            registration.submit(isBlocked ? reads.with(EpollIoOps.EPOLLOUT) : reads);
        }
    }

    @Override
    public FileDescriptor fd() {
        return socket;
    }

    @Override
    public void handle(IoRegistration from, IoEvent event) {
        if (isBlocked) {
            flush();
        }
        receive(BATCHES_PER_ITERATION);
    }

    /** Passes the datagrams that are waiting in the kernel to the listener, unless reading is stopped. */
    void receiveBacklog() {
        receive(BATCHES_OF_BACKLOG);
    }

    private void receive(int maxBatches) {
        UdpWorkerListener to = listener;
        if (to == null || !isReading || !socket.isOpen()) {
            return;
        }
        ByteBuf payloads = worker.datagramBuffer(UdpSockets.BATCH_BYTES);
        int count = UdpMessageBatch.SIZE;
        for (int batch = 0; batch < maxBatches && count == UdpMessageBatch.SIZE; batch++) {
            count = incoming.receive(socket.intValue(), payloads.memoryAddress(), IoTransport.MAX_DATAGRAM_BYTES);
            for (int i = 0; i < count; i++) {
                var client = new UdpSession.Client(this, incoming.sender(i), incoming.localAddress(i));
                to.received(client, payloads, i * IoTransport.MAX_DATAGRAM_BYTES, incoming.length(i));
            }
        }
        kernelDrops.pollSoon(worker.recentNanos());
    }

    /** Queues a reply until the end of the loop's iteration. Takes ownership of {@code payload}, a direct buffer. */
    void send(UdpSession.Client client, ByteBuf payload) {
        if (queuedBytes >= MAX_QUEUED_BYTES) {
            flush();
        }
        if (queuedBytes >= MAX_QUEUED_BYTES) {
            payload.release();
            dropped(DropReason.SEND_BUFFER, 1);
            return;
        }
        replies.addLast(new Reply(client, payload));
        queuedBytes += payload.readableBytes() + REPLY_OVERHEAD_BYTES;
        if (!isFlushScheduled && !isBlocked) {
            isFlushScheduled = true;
            worker.loop().execute(() -> {
                isFlushScheduled = false;
                flush();
            });
        }
    }

    private void flush() {
        boolean wasBlocked = isBlocked;
        isBlocked = false;
        while (!replies.isEmpty() && !isBlocked) {
            int sent = sendBatch();
            if (sent == -Errno.EAGAIN) {
                isBlocked = true;
            } else if (sent < 0) {
                // Only the first reply has failed; the other clients are not affected.
                removeFirstReply();
                dropped(sent == -Errno.EMSGSIZE ? DropReason.TOO_LARGE : DropReason.SEND_ERROR, 1);
            }
            for (int i = 0; i < sent; i++) {
                removeFirstReply();
            }
        }
        if (isBlocked != wasBlocked) {
            subscribe();
        }
    }

    private int sendBatch() {
        int count = 0;
        for (Reply reply : replies) {
            ByteBuf payload = reply.payload();
            UdpSession.Client client = reply.client();
            outgoing.put(count, payload.memoryAddress(), payload.readableBytes(), client.address(), client.local());
            if (++count == UdpMessageBatch.SIZE) {
                break;
            }
        }
        return outgoing.send(socket.intValue(), count);
    }

    private void removeFirstReply() {
        ByteBuf payload = replies.removeFirst().payload();
        queuedBytes -= payload.readableBytes() + REPLY_OVERHEAD_BYTES;
        payload.release();
    }

    private void dropped(DropReason reason, long count) {
        if (listener != null) {
            listener.dropped(reason, count);
        }
    }

    @Override
    public void close() {
        if (!socket.isOpen()) {
            return;
        }
        flush();
        while (!replies.isEmpty()) {
            removeFirstReply();
            dropped(DropReason.DRAIN, 1);
        }
        kernelDrops.finish();
        // Before closing: if another process shares the socket, it would stay in the epoll set forever.
        IoRegistration registered = registration;
        registration = null;
        if (registered != null) {
            registered.cancel();
        }
        try {
            socket.close();
        } catch (IOException e) {
            worker.connectionError(e);
        }
    }
}
