package io.headgate.demo;

import io.headgate.configuration.model.AdminConfig;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The addresses and configuration files of the demo's nodes. Each node has its own loopback address, and all use the
 * same ports.
 */
public final class DemoSites {
    /** What the demo's clients ask DNS for. */
    public static final String NAME = "shop.demo.example";

    public static final String EAST = "127.0.1.1";
    public static final String WEST = "127.0.2.1";
    static final String WITNESS = "127.0.3.1";
    private static final List<String> ADDRESSES = List.of(EAST, WEST, WITNESS);

    private static final int DEFAULT_WEB = 8080;
    private static final int OTHER_PORTS = 7;
    /** A port that is free at one address may be taken at another. */
    private static final int ATTEMPTS = 20;

    private final int web;
    private final List<Integer> others;
    private final boolean hasLayer4;

    /** The admin token of all nodes. */
    private final String token = UUID.randomUUID().toString();

    private DemoSites(int web, List<Integer> others, boolean hasLayer4) {
        this.web = web;
        this.others = others;
        this.hasLayer4 = hasLayer4;
    }

    /**
     * Looks for ports that are free at all addresses. They are tried with sockets that do not share: the nodes' own
     * would join another process's of the same user.
     *
     * @param web where HTTP is to be served; 0 for any free port, null for 8080 or any free one
     * @param hasLayer4 whether TCP is also passed on unread, where the system can do that
     * @throws IOException if there is none, or the machine does not have the addresses
     */
    public static DemoSites find(@Nullable Integer web, boolean hasLayer4) throws IOException {
        try (var held = new HeldPorts()) {
            int found;
            try {
                found = held.next(web == null ? DEFAULT_WEB : web);
            } catch (IOException taken) {
                if (web != null) {
                    throw new IOException(
                            "--port: " + web + ": " + taken.getMessage() + ". Choose a free port.", taken);
                }
                found = held.next(0);
            }
            List<Integer> others = new ArrayList<>();
            for (int i = 0; i < OTHER_PORTS; i++) {
                others.add(held.next(0));
            }
            return new DemoSites(
                    found, others, hasLayer4 && System.getProperty("os.name").equals("Linux"));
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
                        throw new IOException(
                                e.getMessage() + " at " + String.join(", ", ADDRESSES)
                                        + (hasAddresses()
                                                ? ""
                                                : ". The demo needs these loopback addresses, as on Linux"),
                                e);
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

    private static boolean hasAddresses() {
        for (String address : ADDRESSES) {
            try (var probe = new ServerSocket()) {
                probe.bind(new InetSocketAddress(address, 0));
            } catch (IOException _) {
                return false;
            }
        }
        return true;
    }

    public int web() {
        return web;
    }

    /** Whether TCP is also passed on unread, at {@link #layer4}. */
    boolean hasLayer4() {
        return hasLayer4;
    }

    int layer4() {
        return others.get(0);
    }

    public int dns() {
        return others.get(1);
    }

    int admin() {
        return others.get(2);
    }

    String token() {
        return token;
    }

    int store() {
        return others.get(3);
    }

    /** Where a site has a service of its own. */
    public int service() {
        return others.get(6);
    }

    private int peer() {
        return others.get(4);
    }

    private int gossip() {
        return others.get(5);
    }

    /**
     * Where the other two members of the store serve clients, for who wants to change the configuration while east is
     * away.
     */
    String endpoints() {
        return WEST + ":" + store() + "," + WITNESS + ":" + store();
    }

    /** A node's file. */
    String node(String name, String address) {
        String member = """
                member:
                  client: "http://%1$s:%2$d"
                  peer: "http://%1$s:%3$d"
                  cluster: { east: "http://%4$s:%3$d", west: "http://%5$s:%3$d", witness: "http://%6$s:%3$d" }
                """.formatted(address, store(), peer(), EAST, WEST, WITNESS);
        if (name.equals("witness")) {
            return "# A store member only. With it, either site alone has a quorum.\nnode: { name: witness }\n"
                    + member;
        }
        return """
                # This node's own settings. The shared configuration is in front.yaml.
                node: { name: %1$s, site: %1$s, gossip: "%2$s:%3$d" }
                store: {}
                admin: { bind: "%2$s:%4$d", tokens: { demo: { role: admin, sha256: "%8$s" } } }
                dns: { bind: ["%2$s:%5$d"] }
                listeners: { web: { bind: "%2$s:%6$d" }%7$s }
                """.formatted(
                                name,
                                address,
                                gossip(),
                                admin(),
                                dns(),
                                web,
                                hasLayer4 ? ", any: { bind: \"" + address + ":" + layer4() + "\" }" : "",
                                AdminConfig.Token.hash(token))
                + member;
    }

    /** The configuration that all nodes share. */
    String front(Collection<DemoBackend> backends) {
        String endpoints = backends.stream()
                .collect(Collectors.groupingBy(
                        DemoBackend::site,
                        TreeMap::new,
                        Collectors.mapping(backend -> '"' + backend.address() + '"', Collectors.joining(", "))))
                .entrySet()
                .stream()
                .map(site -> "      " + site.getKey() + ": [" + site.getValue() + "]\n")
                .collect(Collectors.joining())
                .stripTrailing();
        return """
                sites: { east: { addresses: ["%1$s"] }, west: { addresses: ["%2$s"] } }

                dns:
                  bind: ["%1$s:%3$d"]
                  rise: 1s
                  fall: 0s
                  # Each client network goes to its own site while that site is up.
                  maps: { near: { networks: { "%8$s": [east, west], "%9$s": [west, east] } } }
                  zones:
                    demo.example: { name-servers: [east, west], records: { east: { A: %1$s }, west: { A: %2$s } } }

                listeners:
                  web: { bind: "%1$s:%4$d", protocol: http }
                %5$s
                hosts:
                  %6$s: { dns: { policy: nearest, map: near, sites: [east, west], ttl: 1s }, pools: [web] }
                  "*":
                    routes:
                      - { name: cart, match: { path: /cart }, pool: carts, retries: 3 }
                      - { name: all, match: { path: / }, pool: web, retries: 3 }

                pools:
                  # Requests go to the least busy endpoint of the local site. If too few are healthy, traffic spills
                  # over to the other site.
                  web:
                    policy: least-request
                    health: &health { http: /healthz, interval: 200ms, unhealthy: 2, healthy: 2 }
                    ejection: &ejection { consecutive-failures: 3, base: 1s }
                    retry-budget: &budget { percent: 20%%, min-per-second: 20 }
                    endpoints: &endpoints
                %7$s

                  # The same, with sticky sessions: a cookie keeps each client on its endpoint.
                  carts:
                    policy: least-request
                    persistence: { cookie: demo }
                    health: *health
                    ejection: *ejection
                    retry-budget: *budget
                    endpoints: *endpoints
                """.formatted(
                EAST,
                WEST,
                dns(),
                web,
                hasLayer4
                        ? "  # Layer 4: a connection stays with its endpoint until either side closes it.\n"
                                + "  any: { bind: \"" + EAST + ":" + layer4() + "\", protocol: tcp, pool: web }\n"
                        : "",
                NAME,
                endpoints,
                StubResolver.Network.EAST.cidr(),
                StubResolver.Network.WEST.cidr());
    }

    /** What is changed while a site is away. */
    static final String CHANGE = """
            hosts: { hello.demo.example: { routes: [{ respond: { status: 200, body: "hello\\n" } }] } }
            """;

    /**
     * Writes all files, and gives the nodes that they make.
     *
     * @param front the configuration that they share
     */
    List<DemoNode> write(Path folder, String front) throws IOException {
        Files.writeString(folder.resolve("front.yaml"), front);
        List<DemoNode> nodes = new ArrayList<>();
        List<String> names = List.of("east", "west", "witness");
        for (int i = 0; i < names.size(); i++) {
            Path file = folder.resolve(names.get(i) + ".yaml");
            Files.writeString(file, node(names.get(i), ADDRESSES.get(i)));
            nodes.add(new DemoNode(names.get(i), file, new InetSocketAddress(ADDRESSES.get(i), admin()), token));
        }
        return nodes;
    }
}
