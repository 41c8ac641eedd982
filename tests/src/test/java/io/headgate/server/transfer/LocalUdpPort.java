package io.headgate.server.transfer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/** A loopback port that shows whether anything was sent to it. */
final class LocalUdpPort implements AutoCloseable {
    private final DatagramChannel channel =
            DatagramChannel.open().bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));

    LocalUdpPort() throws IOException {
        channel.configureBlocking(false);
    }

    String address() {
        return "127.0.0.1:" + channel.socket().getLocalPort();
    }

    boolean hasReceived() throws IOException {
        return channel.receive(ByteBuffer.allocate(512)) != null;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
