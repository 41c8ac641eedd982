package io.headgate.server.http3;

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

/**
 * A NAT gateway between QUIC clients and a loopback port. It can lose packets and change its clients' outer addresses.
 * Thread-safe.
 */
final class UdpForwarder implements AutoCloseable {
    private static final int BUFFER_BYTES = 4 << 20;

    /** The upper bits of the first byte of a Retry packet. */
    private static final int RETRY = 0xf0;

    private final InetSocketAddress server;
    private final double loss;
    private final Selector selector = Selector.open();
    private final DatagramChannel inner;
    private final Map<SocketAddress, DatagramChannel> outerByClient = new HashMap<>();
    private final ByteBuffer packet = ByteBuffer.allocateDirect(1 << 16);
    private final Random random = new Random(1);
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);

    private InetAddress outerAddress = InetAddress.getLoopbackAddress();
    private InetAddress nextOuterAddress = outerAddress;
    private long bytesUntilRebind = Long.MAX_VALUE;
    private long bytesUntilCut = Long.MAX_VALUE;
    private Set<Integer> lostPositions = Set.of();
    private int clientPackets;
    private int lostPackets;
    private int retryPackets;
    private volatile boolean isClosed;

    /** @param loss the probability with which it drops a packet, in either direction */
    UdpForwarder(int serverPort, double loss) throws IOException {
        server = new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort);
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

    int port() {
        return inner.socket().getLocalPort();
    }

    /** Returns the number of ports from which clients have sent. */
    synchronized int clientPorts() {
        return outerByClient.size();
    }

    synchronized int lostPackets() {
        return lostPackets;
    }

    synchronized int retryPackets() {
        return retryPackets;
    }

    /**
     * Moves to new outer ports on an address, at a client's first packet after this many further bytes. Packets to the
     * old ports are lost.
     */
    synchronized void rebindAfter(long bytes, String address) {
        bytesUntilRebind = bytes;
        nextOuterAddress = InetAddress.ofLiteral(address);
    }

    private void rebind() throws IOException {
        bytesUntilRebind = Long.MAX_VALUE;
        outerAddress = nextOuterAddress;
        for (Map.Entry<SocketAddress, DatagramChannel> mapping : outerByClient.entrySet()) {
            mapping.setValue(connect(mapping.getKey())).close();
        }
    }

    /** Drops the clients' packets at these positions, of which the first is 0. */
    synchronized void loseFromClients(Set<Integer> positions) {
        lostPositions = Set.copyOf(positions);
    }

    /** Drops all packets after this many further bytes, until it is called again. */
    synchronized void cutAfter(long bytes) {
        bytesUntilCut = bytes;
    }

    synchronized boolean isCut() {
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
            SocketAddress sender = key.isValid() ? ((DatagramChannel) key.channel()).receive(packet.clear()) : null;
            if (sender == null || isCut()) {
                return;
            }
            bytesUntilCut -= packet.flip().remaining();
            bytesUntilRebind -= packet.remaining();
            if ((key.attachment() == null && lostPositions.contains(clientPackets++)) || random.nextDouble() < loss) {
                lostPackets++;
            } else if (key.attachment() instanceof SocketAddress client) {
                retryPackets += (packet.get(0) & RETRY) == RETRY ? 1 : 0;
                inner.send(packet, client);
            } else {
                if (bytesUntilRebind <= 0) {
                    rebind();
                }
                if (!outerByClient.containsKey(sender)) {
                    outerByClient.put(sender, connect(sender));
                }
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
