package io.headgate.proxy.l4;

import io.headgate.proxy.io.IoTransport;
import io.netty.channel.epoll.LinuxSocket;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Opens the UDP sockets of listeners, for use with a {@link UdpMessageBatch}. */
public final class UdpSockets {
    /** The size of the buffer that a batch is received into. */
    static final int BATCH_BYTES = UdpMessageBatch.SIZE * IoTransport.MAX_DATAGRAM_BYTES;

    /** Holds datagrams while the loop is busy. The kernel caps it at {@code net.core.rmem_max}. */
    static final int RECEIVE_BUFFER_BYTES = 4 << 20;

    private UdpSockets() {}

    /** Binds a socket that shares its port with the other workers. */
    public static Socket bind(InetSocketAddress address, boolean isIpv4Only) throws IOException {
        LinuxSocket socket =
                isIpv4Only ? LinuxSocket.newSocketDgram(SocketProtocolFamily.INET) : LinuxSocket.newSocketDgram();
        try {
            socket.setReuseAddress(true);
            socket.setReusePort(true);
            socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            if (address.getAddress().isAnyLocalAddress()) {
                UdpMessageBatch.reportLocalAddresses(socket);
            }
            socket.bind(address);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** Takes over a socket that another process has bound. */
    public static Socket adopt(int descriptor) throws IOException {
        var socket = new Socket(descriptor);
        if (socket.localAddress().getAddress().isAnyLocalAddress()) {
            UdpMessageBatch.reportLocalAddresses(socket);
        }
        return socket;
    }
}
