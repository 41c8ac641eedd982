package io.headgate.proxy.quic;

import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Passes packets from an endpoint to those of earlier processes, which still serve connections after a handover.
 * Confined to one event loop.
 *
 * <p>Each receiver has an abstract Unix datagram socket that is named after its endpoint, so the name disappears with
 * the process. A datagram has several packets, because the kernel may queue as few as ten datagrams:
 *
 * <pre>
 * sender's address, sender's port:2, local address, length:2, packet; ...     address = length:1, bytes
 * </pre>
 *
 * Any local user can send to such a socket. That gains nothing over sending to the UDP port, except for a choice of the
 * source address, which QUIC validates.
 */
final class PacketRelay extends TimerWheel.Timer {
    private static final int DATAGRAM_BYTES = 48 << 10;
    private static final int MAX_PREFIX_BYTES = 2 * 17 + 4;
    private static final int DATAGRAMS_PER_ITERATION = 16;

    /** Packets wait for a receiver that is behind, because a client does not repeat a lost CONNECTION_CLOSE. */
    private static final int MAX_QUEUED_DATAGRAMS = 16;

    /** Sockets to receivers are closed this long after their last use. */
    private static final long IDLE_NANOS = 5_000_000_000L;

    private final ProxyWorker worker;
    private final Map<Integer, Outbox> receivers = new HashMap<>();
    private long forwardedNanos;
    private @Nullable Inbox inbox;

    PacketRelay(ProxyWorker worker) {
        this.worker = worker;
    }

    private static DomainSocketAddress addressOf(int endpoint) {
        return new DomainSocketAddress("\0headgate-quic-" + HexFormat.of().toHexDigits(endpoint));
    }

    /** Queues a packet until {@link #flush}. Returns false if no process has that endpoint. */
    boolean forward(int endpoint, InetSocketAddress sender, InetAddress local, ByteBuf packet) {
        Outbox outbox = receivers.get(endpoint);
        if (outbox == null) {
            try {
                outbox = new Outbox(connect(endpoint));
            } catch (IOException e) {
                // After another failure, such as a lack of descriptors, the connection may still exist.
                return !(e instanceof ConnectException);
            }
            receivers.put(endpoint, outbox);
        }
        forwardedNanos = worker.recentNanos();
        outbox.add(sender, local, packet);
        return true;
    }

    private static ByteBuf put(ByteBuf out, InetAddress address) {
        byte[] bytes = address.getAddress();
        return out.writeByte(bytes.length).writeBytes(bytes);
    }

    private Socket connect(int endpoint) throws IOException {
        Socket socket = QuicSocket.open(Socket::newSocketDomainDgram);
        try {
            var _ = socket.connect(addressOf(endpoint));
            return socket;
        } catch (IOException e) {
            close(socket);
            throw e;
        }
    }

    /** Sends the queued packets, and retries at the next tick if their receiver is behind. */
    void flush() {
        if (receivers.isEmpty()) {
            return;
        }
        receivers.values().removeIf(outbox -> !outbox.send());
        boolean isBehind = receivers.values().stream().anyMatch(outbox -> !outbox.datagrams.isEmpty());
        worker.wheel().arm(this, isBehind ? worker.recentNanos() : forwardedNanos + IDLE_NANOS);
    }

    /** Starts to receive the packets that other processes read for {@code endpoint}, unless it does already. */
    void listen(int endpoint, QuicSocket.Receiver receiver) throws IOException {
        if (inbox == null) {
            Socket socket = QuicSocket.open(Socket::newSocketDomainDgram);
            try {
                socket.bind(addressOf(endpoint));
            } catch (IOException e) {
                close(socket);
                throw e;
            }
            inbox = new Inbox(socket, receiver);
        }
    }

    @Override
    public void expired(long nowNanos) {
        if (nowNanos - forwardedNanos < IDLE_NANOS) {
            flush();
        } else {
            closeOutboxes();
        }
    }

    private void closeOutboxes() {
        receivers.values().forEach(Outbox::close);
        receivers.clear();
    }

    void close() {
        flush();
        closeOutboxes();
        worker.wheel().remove(this);
        if (inbox != null) {
            inbox.close();
        }
    }

    private void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            worker.connectionError(e);
        }
    }

    private final class Outbox {
        private final Socket socket;
        private final Deque<ByteBuf> datagrams = new ArrayDeque<>();

        Outbox(Socket socket) {
            this.socket = socket;
        }

        void add(InetSocketAddress sender, InetAddress local, ByteBuf packet) {
            int bytes = packet.readableBytes();
            if (datagrams.isEmpty() || datagrams.getLast().writableBytes() < MAX_PREFIX_BYTES + bytes) {
                if (datagrams.size() == MAX_QUEUED_DATAGRAMS) {
                    return;
                }
                datagrams.add(worker.allocator().directBuffer(DATAGRAM_BYTES, DATAGRAM_BYTES));
            }
            ByteBuf last = datagrams.getLast();
            put(last, sender.getAddress()).writeShort(sender.getPort());
            put(last, local).writeShort(bytes).writeBytes(packet, packet.readerIndex(), bytes);
        }

        /** Sends as much as the receiver takes. Closes this and returns false if it has exited. */
        boolean send() {
            try {
                for (ByteBuf first = datagrams.peek();
                        first != null && socket.sendAddress(first.memoryAddress(), 0, first.writerIndex()) > 0;
                        first = datagrams.peek()) {
                    datagrams.remove().release();
                }
                return true;
            } catch (IOException _) {
                close();
                return false;
            }
        }

        void close() {
            datagrams.forEach(ByteBuf::release);
            datagrams.clear();
            PacketRelay.this.close(socket);
        }
    }

    private final class Inbox implements EpollIoHandle {
        private final Socket socket;
        private final QuicSocket.Receiver receiver;
        private final IoRegistration registration;

        Inbox(Socket socket, QuicSocket.Receiver receiver) {
            this.socket = socket;
            this.receiver = receiver;
            registration = worker.ioLoop().register(this).getNow();
            registration.submit(EpollIoOps.EPOLLIN);
        }

        @Override
        public FileDescriptor fd() {
            return socket;
        }

        @Override
        public void handle(IoRegistration from, IoEvent event) {
            ByteBuf in = worker.allocator().directBuffer(DATAGRAM_BYTES, DATAGRAM_BYTES);
            try {
                for (int i = 0; i < DATAGRAMS_PER_ITERATION && socket.isOpen(); i++) {
                    int length = socket.recvAddress(in.memoryAddress(), 0, DATAGRAM_BYTES);
                    if (length <= 0) {
                        return;
                    }
                    in.setIndex(0, length);
                    while (in.isReadable()) {
                        var sender = new InetSocketAddress(address(in), in.readUnsignedShort());
                        receiver.received(sender, address(in), in.readSlice(in.readUnsignedShort()));
                    }
                }
            } catch (IOException | IndexOutOfBoundsException e) {
                worker.connectionError(new IOException("a relayed datagram is unreadable", e));
            } finally {
                in.release();
            }
        }

        private static InetAddress address(ByteBuf in) throws IOException {
            var bytes = new byte[in.readUnsignedByte()];
            in.readBytes(bytes);
            return InetAddress.getByAddress(bytes);
        }

        @Override
        public void close() {
            if (socket.isOpen()) {
                PacketRelay.this.close(socket);
                registration.cancel();
            }
        }
    }
}
