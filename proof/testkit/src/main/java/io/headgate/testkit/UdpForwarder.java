package io.headgate.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A NAT gateway on loopback between QUIC clients and a server. It can lose packets and change its clients' outer
 * addresses. Thread-safe.
 */
public final class UdpForwarder implements AutoCloseable {
    private static final int BUFFER_BYTES = 4 << 20;

    /** The upper bits of the first byte of a Retry packet, without the one that a server may grease. */
    private static final int RETRY = 0xb0;

    private final InetSocketAddress server;
    private final double loss;
    private final Selector selector = Selector.open();
    private final DatagramChannel inner;

    /** Former channels stay bound, so that the kernel does not assign one of their ports again. */
    private final Map<SocketAddress, DatagramChannel> outerByClient = new HashMap<>();

    private final ByteBuffer packet = ByteBuffer.allocateDirect(1 << 16);
    private final Random random = new Random(1);
    private final Thread thread =
            Thread.ofPlatform().name("UDP forwarder").daemon().unstarted(this::run);

    private InetAddress outerAddress = InetAddress.getLoopbackAddress();
    private InetAddress nextOuterAddress = outerAddress;
    private long bytesUntilRebind = Long.MAX_VALUE;
    private long bytesUntilCut = Long.MAX_VALUE;
    private Set<Integer> lostPositions = Set.of();
    private int clientPackets;
    private int lostPackets;
    private int retryPackets;
    private Runnable beforeFirstRetry = () -> {};
    private Consumer<ByteBuffer> observer = _ -> {};
    private int replies;
    private int largestReply;
    private boolean dropsReplies;
    private volatile boolean isClosed;

    /** Starts a gateway that loses nothing. */
    public UdpForwarder(InetSocketAddress server) throws IOException {
        this(server, /* loss= */ 0);
    }

    /** Starts a gateway that drops each packet, in either direction, with the probability {@code loss}. */
    public UdpForwarder(InetSocketAddress server, double loss) throws IOException {
        this.server = server;
        this.loss = loss;
        inner = open(InetAddress.getLoopbackAddress());
        inner.register(selector, SelectionKey.OP_READ);
        thread.start();
    }

    private static DatagramChannel open(InetAddress address) throws IOException {
        DatagramChannel channel = DatagramChannel.open()
                .setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES)
                .bind(new InetSocketAddress(address, 0));
        channel.configureBlocking(false);
        return channel;
    }

    /** Returns the address to which clients connect. */
    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port());
    }

    public int port() {
        return inner.socket().getLocalPort();
    }

    /** Returns the number of ports from which clients have sent. */
    public synchronized int clientPorts() {
        return outerByClient.size();
    }

    public synchronized int lostPackets() {
        return lostPackets;
    }

    public synchronized int retryPackets() {
        return retryPackets;
    }

    /** Moves the only client to a new port on {@code source}, and returns it. Packets to the old port are lost. */
    public synchronized InetSocketAddress rebind(InetAddress source) throws IOException {
        if (outerByClient.size() != 1) {
            throw new IllegalStateException("clients: " + outerByClient.keySet() + " (expected: one)");
        }
        rebindAll(source);
        return (InetSocketAddress) outerByClient.values().iterator().next().getLocalAddress();
    }

    /** Moves all clients to new ports on {@code source}, at a client's first packet after this many further bytes. */
    public synchronized void rebindAfter(long bytes, String source) {
        bytesUntilRebind = bytes;
        nextOuterAddress = InetAddress.ofLiteral(source);
    }

    private void rebindAll(InetAddress source) throws IOException {
        bytesUntilRebind = Long.MAX_VALUE;
        outerAddress = source;
        for (Map.Entry<SocketAddress, DatagramChannel> mapping : outerByClient.entrySet()) {
            mapping.setValue(connect(mapping.getKey())).keyFor(selector).interestOps(0);
        }
        selector.wakeup();
    }

    /** Runs {@code action} while it holds the server's first Retry packet, and forwards nothing. */
    public synchronized void beforeFirstRetry(Runnable action) {
        beforeFirstRetry = action;
    }

    /** Passes each packet that is forwarded to the server to {@code next}. Its buffer is valid during the call. */
    public synchronized void observeClients(Consumer<ByteBuffer> next) {
        observer = next;
    }

    /** Drops the clients' packets at these positions, of which the first is 0. */
    public synchronized void loseFromClients(Set<Integer> positions) {
        lostPositions = Set.copyOf(positions);
    }

    /** Starts or stops dropping the server's packets. */
    public synchronized void dropReplies(boolean drops) {
        dropsReplies = drops;
    }

    /** Returns the number of the server's packets, including those that {@link #dropReplies} has dropped. */
    public synchronized int replies() {
        return replies;
    }

    public synchronized int largestReply() {
        return largestReply;
    }

    /** Drops all packets after this many further bytes, until it is called again. */
    public synchronized void cutAfter(long bytes) {
        bytesUntilCut = bytes;
    }

    public synchronized boolean isCut() {
        return bytesUntilCut <= 0;
    }

    private DatagramChannel connect(SocketAddress client) throws IOException {
        DatagramChannel outer = open(outerAddress).connect(server);
        outer.register(selector, SelectionKey.OP_READ, client);
        return outer;
    }

    private void run() {
        try {
            while (!isClosed) {
                selector.select(this::forward);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void forward(SelectionKey key) {
        try {
            SocketAddress sender =
                    key.interestOps() == 0 ? null : ((DatagramChannel) key.channel()).receive(packet.clear());
            if (sender == null || isCut()) {
                return;
            }
            bytesUntilCut -= packet.flip().remaining();
            bytesUntilRebind -= packet.remaining();
            if ((key.attachment() == null && lostPositions.contains(clientPackets++)) || random.nextDouble() < loss) {
                lostPackets++;
            } else if (key.attachment() instanceof SocketAddress client) {
                if ((packet.get(0) & RETRY) == RETRY && retryPackets++ == 0) {
                    beforeFirstRetry.run();
                }
                replies++;
                largestReply = Math.max(largestReply, packet.remaining());
                if (!dropsReplies) {
                    inner.send(packet, client);
                }
            } else {
                if (bytesUntilRebind <= 0) {
                    rebindAll(nextOuterAddress);
                }
                if (!outerByClient.containsKey(sender)) {
                    outerByClient.put(sender, connect(sender));
                }
                observer.accept(packet.asReadOnlyBuffer());
                outerByClient.get(sender).write(packet);
            }
        } catch (PortUnreachableException _) {
            // The server is down, and the client is not to learn that from ICMP.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        selector.wakeup();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
