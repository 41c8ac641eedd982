package io.headgate.nftables;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The way in which the kernel forwards packets to an endpoint and replies to the client: NAT or direct server return.
 */
public sealed interface ForwardingMode {
    /**
     * The destination is rewritten, connections are tracked: a living one keeps its endpoint whatever happens to the
     * pool. Replies have to come back through this machine.
     *
     * @param keepsClientAddress false: the endpoint sees an address of this machine, so replies come back by
     *     themselves. True: it sees the client's, and has to route replies through this machine
     */
    record Translated(boolean keepsClientAddress) implements ForwardingMode {}

    /**
     * Packets go on as they are, to the endpoint's link address; it has the listener's address on its loopback
     * interface and replies directly. Every machine that knows the same pool sends a packet to the same endpoint.
     *
     * @param incoming interfaces on which clients' packets arrive
     * @param outgoing for each endpoint the interface on whose link it is
     */
    record Direct(List<String> incoming, List<String> outgoing) implements ForwardingMode {
        public Direct {
            incoming = List.copyOf(incoming);
            outgoing = List.copyOf(outgoing);
        }

        /**
         * With the interfaces of this machine: packets go out on an endpoint's link, and come in there or where the
         * listener's address is.
         *
         * @param listener its name, for people
         * @throws IOException if the address is not this machine's, or an endpoint is on no link of it
         */
        public static Direct onThisMachine(String listener, InetAddress bind, List<InetSocketAddress> endpoints)
                throws IOException {
            return LocalInterfaces.direct(listener, bind, endpoints);
        }
    }
}
