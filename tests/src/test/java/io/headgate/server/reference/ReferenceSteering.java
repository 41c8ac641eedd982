package io.headgate.server.reference;

import static io.headgate.server.reference.ReferenceDeployment.SITES;
import static io.headgate.server.reference.ReferenceDeployment.progress;

import io.headgate.configuration.model.AdminConfig;
import io.headgate.dns.wire.AddressQuery;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Puts the deployment's hosts on a measured map, with so little capacity at east that the map sheds clients to west.
 * Judges the map by the responses of the name servers. Confined to the main thread.
 */
final class ReferenceSteering {
    private static final String SHOP = "shop.example.com";

    /** The hosts that either site may serve. */
    private static final List<String> UNTIED = List.of("events.example.com", CatalogVisitors.HOST);

    /** In requests a second, of about 45 in all. */
    private static final int SCARCE = 35;

    private static final int AMPLE = 200;

    /** A site with a tenth of the responses appears among this many, except once in 37,000 times. */
    private static final int QUERIES = 100;

    private static final int TIMEOUT_MILLIS = 2_000;

    private final ReferenceDeployment deployment;
    private final CatalogVisitors visitors;
    private final String token = UUID.randomUUID().toString();

    ReferenceSteering(ReferenceDeployment deployment, CatalogVisitors visitors) {
        this.deployment = deployment;
        this.visitors = visitors;
    }

    /**
     * Returns shop.yaml with the map, and with a host for {@link CatalogVisitors}. The shop also uses the map, although
     * {@code check} warns that it has no effect there, because that is an invariant.
     *
     * @throws IllegalArgumentException if the example no longer has a text that this replaces
     */
    static String configuration(String shop, int eastCapacity, String token) {
        String steered = replace(shop, "policy: failover,", "policy: nearest, map: world,");
        steered = replace(steered, "[10.0.1.5] }", "[10.0.1.5], capacity: { requests: " + eastCapacity + " } }");
        steered = replace(steered, "[10.1.1.5] }", "[10.1.1.5], capacity: { requests: " + AMPLE + " } }");
        steered = replace(steered, "\ndns:\n", "\ndns:\n  maps: { world: { measured: { interval: 12s } } }\n");
        return replace(steered, "\nhosts:\n", """

                admin: { bind: "127.0.0.1:9901", tokens: { operator: { role: operate, sha256: "%s" } } }
                hosts:
                  %s:
                    tls: local
                    dns: { policy: nearest, map: world, sites: [east, west], ttl: 5s }
                    routes:
                      - { match: { path: /orders }, pool: shop } # gives the host the shop's health
                      - { respond: { body: catalog } }
                """.formatted(AdminConfig.Token.hash(token), CatalogVisitors.HOST));
    }

    private static String replace(String text, String old, String replacement) {
        if (!text.contains(old)) {
            throw new IllegalArgumentException("shop.yaml does not contain " + old.strip());
        }
        return text.replace(old, replacement);
    }

    /** Waits until the map sheds clients, and checks that a drain and the writer override it. East is the writer. */
    void start() throws Exception {
        progress("adding a measured map");
        apply(SCARCE);
        visitors.start();
        awaitShedding();
        deployment.await("visitors at west", () -> visitors.served("west") > 0);

        // A frozen map keeps its shares, so only the override can change the responses.
        progress("draining each site under the frozen map");
        dns("freeze world");
        for (String site : SITES.reversed()) {
            deployment.run("office", "headgate drain site " + site + " --force --wait 1m");
            for (String server : SITES) {
                for (String host : UNTIED) {
                    awaitOnly(ReferenceDeployment.other(site), server, host, "while " + site + " is drained");
                }
            }
            deployment.run("office", "headgate undrain site " + site + " --wait 1m");
        }
        awaitShedding();
        checkWriter("east", "under the frozen map");
        dns("unfreeze world");
    }

    /** Checks that both name servers send the shop's clients only to the writer's site. */
    void checkWriter(String writer, String when) throws Exception {
        for (String server : SITES) {
            awaitOnly(writer, server, SHOP, when);
        }
    }

    /** Checks that a site's name server avoids the other site, whose endpoints it cannot reach. */
    void checkHealth(String survivor, String when) throws Exception {
        awaitOnly(survivor, survivor, CatalogVisitors.HOST, when);
    }

    /** Checks that the controller has survived the faults: with enough capacity, east gets all clients back. */
    void finish(String writer) throws Exception {
        // While west is the writer, a drill has drained east.
        if (writer.equals("east")) {
            progress("giving east enough capacity");
            awaitShedding();
            apply(AMPLE);
            for (String server : SITES) {
                awaitOnly("east", server, CatalogVisitors.HOST, "with enough capacity");
            }
        }
        dns("history world");
    }

    String summary() {
        return "steered requests: %d served at east, %d at west"
                .formatted(visitors.served("east"), visitors.served("west"));
    }

    private void apply(int eastCapacity) throws Exception {
        Files.writeString(
                Path.of("steered.yaml"), configuration(Files.readString(Path.of("shop.yaml")), eastCapacity, token));
        deployment.run("office", "headgate apply steered.yaml --carry --emergency --wait 1m --timeout 1m");
    }

    private void dns(String arguments) throws Exception {
        deployment.run("east-1", "HEADGATE_TOKEN=" + token + " headgate dns " + arguments);
    }

    private void awaitShedding() throws Exception {
        for (String server : SITES) {
            for (String host : UNTIED) {
                deployment.await(
                        server + "'s name server to divide " + host + " between both sites",
                        () -> resolve(server, host).containsAll(SITES));
            }
        }
    }

    private void awaitOnly(String site, String server, String host, String when) throws Exception {
        deployment.await(
                server + "'s name server to return only " + site + " for " + host + " " + when,
                () -> resolve(server, host).equals(Set.of(site)));
    }

    /** Returns the sites in many responses of a site's name server. */
    private static Set<String> resolve(String server, String host) throws IOException {
        Set<String> sites = new TreeSet<>();
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(ReferenceDeployment.nodeAddress(server), 53));
            for (int id = 0; id < QUERIES; id++) {
                var query = new AddressQuery((short) id, host, AddressQuery.Family.IPV4);
                byte[] sent = query.octets();
                socket.send(new DatagramPacket(sent, sent.length));
                var response = new DatagramPacket(new byte[512], 512);
                socket.receive(response);
                AddressQuery.Answer answer = query.read(response.getData(), response.getLength());
                if (!(answer instanceof AddressQuery.Answer.Addresses(var addresses, var _)) || addresses.isEmpty()) {
                    throw new IOException(host + ": " + answer);
                }
                SITES.stream()
                        .filter(site ->
                                addresses.contains(InetAddress.ofLiteral(ReferenceDeployment.nodeAddress(site))))
                        .forEach(sites::add);
            }
        }
        return sites;
    }
}
