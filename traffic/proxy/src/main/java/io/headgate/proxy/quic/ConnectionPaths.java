package io.headgate.proxy.quic;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of one connection's client, and the aliases by which the codec knows them. An alias has the
 * connection's number as its IP address and a path's number as its port, so each outgoing packet names its connection.
 * Sans-I/O; confined to one event loop.
 *
 * <p>Path 0 is always the client's current address. quiche does not retransmit what was in flight on a path that a
 * client has left (cloudflare/quiche issue 2452), so a download would stall. This way it uses another path only until
 * it has validated that, and then returns to the one that has the packets in flight.
 */
final class ConnectionPaths {
    private final InetSocketAddress currentAlias;

    /** The addresses of the paths from 1 on. */
    private final List<InetSocketAddress> others = new ArrayList<>();

    private InetSocketAddress current;

    /** The sender of the last packet from an address that has no path. */
    private @Nullable InetSocketAddress newcomer;

    ConnectionPaths(int connection, InetSocketAddress client) {
        current = client;
        try {
            byte[] number =
                    ByteBuffer.allocate(Integer.BYTES).putInt(connection).array();
            currentAlias = new InetSocketAddress(InetAddress.getByAddress(number), 0);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    static int connectionOf(InetSocketAddress alias) {
        byte[] number = alias.getAddress().getAddress();
        return ByteBuffer.wrap(number).getInt();
    }

    /** Returns the address of the handshake, or the validated one to which the client has moved last. */
    InetSocketAddress current() {
        return current;
    }

    boolean hasOthers() {
        return !others.isEmpty();
    }

    /** Returns the alias for the sender of a packet that the codec reads next. */
    InetSocketAddress aliasOf(InetSocketAddress sender) {
        if (sender.equals(current)) {
            return currentAlias;
        }
        int index = others.indexOf(sender);
        newcomer = index < 0 ? sender : null;
        return new InetSocketAddress(currentAlias.getAddress(), 1 + (index < 0 ? others.size() : index));
    }

    /** Notes that the codec has found the last packet authentic, and has created a path for its sender. */
    void opened() {
        if (newcomer != null && others.size() < QuicCodec.MAX_PATHS) {
            others.add(newcomer);
        }
        newcomer = null;
    }

    /** Returns the address of a path, or null if it has none. */
    @Nullable
    InetSocketAddress addressOf(InetSocketAddress alias) {
        int path = alias.getPort();
        if (path == 0) {
            return current;
        }
        return path <= others.size() ? others.get(path - 1) : null;
    }

    /** Follows the client to a validated path. Returns false if its address stays the same. */
    boolean moveTo(InetSocketAddress alias) {
        InetSocketAddress address = addressOf(alias);
        if (address == null || address.equals(current)) {
            return false;
        }
        current = address;
        return true;
    }
}
