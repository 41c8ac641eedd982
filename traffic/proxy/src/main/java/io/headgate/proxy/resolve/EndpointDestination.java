package io.headgate.proxy.resolve;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * The target of connections to an endpoint: a fixed IP address and port, or a host name that is resolved continuously.
 */
public sealed interface EndpointDestination {
    /** Its addresses as of now, in a fixed order; none while its name has none. */
    List<InetSocketAddress> addresses();

    /** One address for ever. */
    record Fixed(InetSocketAddress address) implements EndpointDestination {
        @Override
        public List<InetSocketAddress> addresses() {
            return List.of(address);
        }
    }

    /** Whatever the name stands for. */
    record Named(ResolvedHost name, int port) implements EndpointDestination {
        /** The limited broadcast address (RFC 919), to which the kernel refuses every connection at once. */
        private static final byte[] NOBODY = {(byte) 255, (byte) 255, (byte) 255, (byte) 255};

        @Override
        public List<InetSocketAddress> addresses() {
            return name.at(port);
        }

        /** For who needs one in any case: a connection to it fails, without a wait. */
        public InetSocketAddress nobody() {
            try {
                return new InetSocketAddress(InetAddress.getByAddress(name.name(), NOBODY), port);
            } catch (UnknownHostException impossible) {
                throw new AssertionError(impossible);
            }
        }
    }
}
