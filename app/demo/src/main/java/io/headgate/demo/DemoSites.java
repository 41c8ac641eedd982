package io.headgate.demo;

import io.headgate.base.ErrorText;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of the drill demo's nodes. Each node has its own loopback address, and all use the same ports, because
 * a rehearsal identifies a site by its network.
 */
public final class DemoSites {
    /** What the demo's clients ask DNS for. */
    public static final String NAME = "shop.demo.example";

    public static final String EAST = "127.0.1.1";
    public static final String WEST = "127.0.2.1";
    static final String WITNESS = "127.0.3.1";
    private static final List<String> ADDRESSES = List.of(EAST, WEST, WITNESS);

    private static final int OTHER_PORTS = 6;
    /** A port that is free at one address may be taken at another. */
    private static final int ATTEMPTS = 20;

    private final int web;
    private final List<Integer> others;

    /** @param others the ports of the shop, DNS, the admin listener, store clients, store peers and gossip */
    DemoSites(int web, List<Integer> others) {
        this.web = web;
        this.others = others;
    }

    /**
     * Looks for ports that are free at all addresses. They are tried with sockets that do not share: the nodes' own
     * would join another process's of the same user.
     *
     * @param web where HTTP is to be served; 0 for any free port, null for 8080 or any free one
     * @throws IOException if there is none, or the machine does not have the addresses
     */
    public static DemoSites find(@Nullable Integer web) throws IOException {
        requireAddresses();
        try (var held = new HeldPorts()) {
            int found;
            try {
                found = held.next(web == null ? DemoPorts.DEFAULT_WEB : web);
            } catch (IOException taken) {
                if (web != null) {
                    throw new IOException(
                            "--port: " + web + ": " + ErrorText.of(taken) + ". Choose a free port.", taken);
                }
                found = held.next(0);
            }
            List<Integer> others = new ArrayList<>();
            for (int i = 0; i < OTHER_PORTS; i++) {
                others.add(held.next(0));
            }
            return new DemoSites(found, others);
        }
    }

    /** Ports that are taken at all addresses, for TCP and UDP, until all are found. */
    private static final class HeldPorts implements AutoCloseable {
        private final List<Closeable> sockets = new ArrayList<>();

        /** Takes one; 0 for any. */
        int next(int wanted) throws IOException {
            for (int attempt = 1; ; attempt++) {
                try {
                    return hold(wanted);
                } catch (IOException e) {
                    if (wanted != 0 || attempt == ATTEMPTS) {
                        throw new IOException(ErrorText.of(e) + " at " + String.join(", ", ADDRESSES), e);
                    }
                }
            }
        }

        private int hold(int wanted) throws IOException {
            int port = wanted;
            for (String address : ADDRESSES) {
                var tcp = new ServerSocket();
                sockets.add(tcp);
                tcp.bind(new InetSocketAddress(address, port));
                port = tcp.getLocalPort();
                sockets.add(new DatagramSocket(new InetSocketAddress(address, port)));
            }
            return port;
        }

        @Override
        public void close() throws IOException {
            for (Closeable socket : sockets) {
                socket.close();
            }
        }
    }

    private static void requireAddresses() throws IOException {
        var aliases = new StringBuilder();
        for (String address : ADDRESSES) {
            try (var probe = new ServerSocket()) {
                probe.bind(new InetSocketAddress(address, 0));
            } catch (IOException _) {
                aliases.append("\n  sudo ifconfig lo0 alias ").append(address);
            }
        }
        if (!aliases.isEmpty()) {
            throw new IOException("this demo needs the loopback addresses " + String.join(", ", ADDRESSES)
                    + ", and its rehearsals need Linux.\nOn macOS, add the addresses to see the failover alone:"
                    + aliases
                    + "\nThe other demos need only 127.0.0.1.");
        }
    }

    public int web() {
        return web;
    }

    public int dns() {
        return others.get(1);
    }

    private int admin() {
        return others.get(2);
    }

    int store() {
        return others.get(3);
    }

    /** Where a site has a service of its own. */
    public int service() {
        return others.get(0);
    }

    private int peer() {
        return others.get(4);
    }

    private int gossip() {
        return others.get(5);
    }

    /** Returns a cluster on these addresses, with a new admin token. */
    DemoCluster cluster() {
        return new DemoCluster(
                site("east", EAST), site("west", WEST), new DemoCluster.Member("witness", WITNESS, store(), peer()));
    }

    private DemoCluster.Site site(String name, String address) {
        return new DemoCluster.Site(
                new DemoCluster.Member(name, address, store(), peer()), web, /* layer4= */ 0, dns(), admin(), gossip());
    }
}
