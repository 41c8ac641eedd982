package io.headgate.proxy.quic;

import io.headgate.proxy.l4.KernelDropMonitor;
import io.headgate.proxy.l4.UdpMessageBatch;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelException;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Receives the datagrams of one UDP socket in batches. Created on any thread; then confined to one event loop. */
final class QuicSocket implements EpollIoHandle {
    /** The longest datagram that is read whole. */
    static final int MAX_DATAGRAM_BYTES = 2048;

    /** After this many batches the loop serves its other sockets. */
    private static final int BATCHES_PER_ITERATION = 4;

    /** The destination of datagrams. */
    @FunctionalInterface
    interface Receiver {
        /** Handles a datagram, which starts at index 0 and is valid only during the call. */
        void received(InetSocketAddress sender, InetAddress local, ByteBuf packet);
    }

    private final ProxyWorker worker;
    private final Socket socket;
    private final InetAddress bound;
    private final Receiver receiver;
    private final KernelDropMonitor kernelDrops;
    private final UdpMessageBatch incoming = new UdpMessageBatch();
    private @Nullable IoRegistration registration;
    private boolean isReading;

    /** @param drops receives the number of datagrams for which the kernel's buffer had no room */
    QuicSocket(ProxyWorker worker, Socket socket, Receiver receiver, LongConsumer drops) {
        this.worker = worker;
        this.socket = socket;
        this.receiver = receiver;
        bound = socket.localAddress().getAddress();
        kernelDrops = new KernelDropMonitor(socket, worker.wheel(), drops);
        kernelDrops.skipPast();
    }

    /** Calls a factory of Netty, which reports a lack of descriptors by an unchecked exception. */
    static Socket open(Supplier<Socket> factory) throws IOException {
        try {
            return factory.get();
        } catch (ChannelException e) {
            throw new IOException("cannot open a socket", e);
        }
    }

    void setReading(boolean reads) {
        isReading = reads;
        if (registration == null) {
            registration = worker.ioLoop().register(this).getNow();
        }
        registration.submit(reads ? EpollIoOps.EPOLLIN : EpollIoOps.NONE);
    }

    @Override
    public FileDescriptor fd() {
        return socket;
    }

    @Override
    public void handle(IoRegistration from, IoEvent event) {
        read();
    }

    /** Passes the waiting datagrams to the receiver, which must not be on the stack. */
    void read() {
        ByteBuf payloads = worker.datagramBuffer(UdpMessageBatch.SIZE * MAX_DATAGRAM_BYTES);
        int count = UdpMessageBatch.SIZE;
        for (int batch = 0; isReading && batch < BATCHES_PER_ITERATION && count == UdpMessageBatch.SIZE; batch++) {
            count = incoming.receive(socket.intValue(), payloads.memoryAddress(), MAX_DATAGRAM_BYTES);
            for (int i = 0; i < count; i++) {
                InetAddress local = incoming.localAddress(i);
                receiver.received(
                        incoming.sender(i),
                        local == null ? bound : local,
                        payloads.slice(i * MAX_DATAGRAM_BYTES, incoming.length(i)));
            }
        }
        kernelDrops.pollSoon(worker.recentNanos());
    }

    @Override
    public void close() {
        isReading = false;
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
