package io.headgate.dns.server;

import io.headgate.dns.ResponderSettings;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.LinuxSocket;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One DNS worker's UDP socket on one address, which receives and sends in batches without a Netty pipeline. Once
 * registered, it is confined to the worker's event loop, which waits for it with epoll.
 */
final class BatchedUdpSocket implements EpollIoHandle {
    /** For so long, and a little more, it answers before the loop looks after its other sockets and tasks. */
    private static final long TURN_NANOS = 2_000_000;

    private static final long RETRY_NANOS = 20_000_000;

    /** How long {@link DatagramBatch#await} waits; the kernel rounds it up to a tick of its clock, 1 to 10 ms. */
    private static final long WAIT_MICROS = 1_000;

    private static final int SOCKET_LEVEL = 1; // SOL_SOCKET
    private static final int RECEIVE_TIMEOUT = 20; // SO_RCVTIMEO

    private final DnsUdpWorker worker;
    private final DnsListenerStats stats;
    private final Socket socket;
    private final DatagramBatch batch =
            new DatagramBatch(DnsUdpWorker.MAX_QUERY_OCTETS, ResponderSettings.MOST_UDP_OCTETS);

    private final ReceivePacer gathering = new ReceivePacer(System.nanoTime());

    /** Set once it is read from. */
    private @Nullable IoRegistration registration;

    private long turnEndNanos;

    /** One until {@link #close}, and one for each outstanding {@link #laterReply}. The last closes the socket. */
    private final AtomicInteger users = new AtomicInteger(1);

    private boolean isClosed;

    private BatchedUdpSocket(DnsUdpWorker worker, DnsListenerStats stats, Socket socket) {
        this.worker = worker;
        this.stats = stats;
        this.socket = socket;
    }

    /** Binds one that shares its port with those of other workers. Nothing is read from it yet. */
    static BatchedUdpSocket bind(
            DnsUdpWorker worker, DnsListenerStats stats, InetSocketAddress address, int receiveOctets)
            throws IOException {
        var udp = new BatchedUdpSocket(
                worker, stats, LinuxSocket.newSocketDgram(address.getAddress() instanceof Inet6Address));
        try {
            udp.socket.setReusePort(true);
            udp.socket.setReceiveBufferSize(receiveOctets);
            udp.socket.setRawOpt(SOCKET_LEVEL, RECEIVE_TIMEOUT, timeval(WAIT_MICROS));
            udp.batch.letWait(udp.socket.intValue());
            udp.socket.bind(address);
        } catch (IOException e) {
            udp.close();
            throw e;
        }
        return udp;
    }

    /** Takes over one that another process has bound and set up. Nothing is read from it yet. */
    static BatchedUdpSocket adopt(DnsUdpWorker worker, DnsListenerStats stats, int descriptor) {
        return new BatchedUdpSocket(worker, stats, new Socket(descriptor));
    }

    /** A struct timeval of a 64-bit Linux. */
    private static ByteBuffer timeval(long micros) {
        return ByteBuffer.allocateDirect(2 * Long.BYTES)
                .order(ByteOrder.nativeOrder())
                .putLong(micros / 1_000_000)
                .putLong(micros % 1_000_000)
                .flip();
    }

    InetSocketAddress localAddress() {
        return socket.localAddress();
    }

    /** Begins to answer, or goes on, when the loop has done what it does now. */
    void read() {
        worker.loop().register(this).addListener((Future<IoRegistration> registered) -> {
            if (registration == null) {
                worker.reads(1);
            }
            registration = registered.getNow();
            subscribe(registration);
        });
    }

    /** The kernel needs memory for that. If it has none now, the socket must not stay deaf. */
    private void subscribe(IoRegistration registered) {
        try {
            registered.submit(EpollIoOps.EPOLLIN);
        } catch (UncheckedIOException _) {
            // What has been cancelled meanwhile takes it and does nothing.
            var _ = worker.loop().schedule(() -> subscribe(registered), RETRY_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public FileDescriptor fd() {
        return socket;
    }

    /**
     * Answers what is there, and what comes while it waits for more. It waits a moment where that lets queries gather,
     * and at the socket itself where the next one is as good as there, unless the loop has another socket whose clients
     * would wait meanwhile. What comes later is told by epoll.
     */
    @Override
    public void handle(IoRegistration registration, IoEvent event) {
        if (!waitsAtSocket()) {
            takeTurn();
            return;
        }
        // Meanwhile the kernel would tell epoll of every datagram that comes or leaves, under a lock: 3% of a query.
        // After EpollIoOps.NONE, Netty could not subscribe again.
        registration.cancel();
        try {
            takeTurn();
        } finally {
            read();
        }
    }

    private void takeTurn() {
        turnEndNanos = System.nanoTime() + TURN_NANOS;
        int received = batch.receive(socket.intValue());
        while (received > 0) {
            received = answerAndReceive(received);
        }
    }

    /**
     * Returns how many queries the next batch has; none when the turn is over. A method of its own, as Java compiles
     * what is called often: turns are few.
     */
    private int answerAndReceive(int received) {
        long nowNanos = System.nanoTime();
        worker.answer(this, batch, received, nowNanos, stats);
        stats.unsent += batch.send(socket.intValue());
        boolean gathers = gathering.pays(received, nowNanos);
        if (turnEndNanos - nowNanos <= 0) {
            if (worker.hasOtherWork()) {
                return 0;
            }
            // To end it would cost four system calls, and code that runs too seldom to be compiled.
            turnEndNanos = nowNanos + TURN_NANOS;
        }
        if (gathers) {
            batch.pause();
        }
        if (waitsAtSocket()) {
            return gathering.comeAlone() ? batch.awaitOne(socket.intValue()) : batch.await(socket.intValue());
        }
        return gathers || received == DatagramBatch.SIZE ? batch.receive(socket.intValue()) : 0;
    }

    private boolean waitsAtSocket() {
        return worker.hasOneSocket() && gathering.isSteady();
    }

    /** Returns the function that responds to a datagram of the current batch. Call it once, on any thread. */
    Consumer<byte @Nullable []> laterReply(int index) {
        byte[] sender = batch.sender(index);
        users.incrementAndGet();
        return message -> {
            try {
                if (message != null && !DatagramBatch.sendTo(socket.intValue(), message, sender)) {
                    stats.unsentLater.increment();
                }
            } finally {
                release();
            }
        };
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (registration != null) {
            worker.reads(-1);
            registration.cancel();
        }
        release();
    }

    private void release() {
        try {
            if (users.decrementAndGet() == 0) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
