package io.headgate.server.handover;

import io.headgate.server.SelfSignedCertificate;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.ProxyClients;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A proxy that serves every protocol, its configuration, and the endpoint behind it. */
record HandoverProxy(Path folder, StubBackend endpoint, List<DatagramSocket> udp, int admin, ProxyClients.Front ports)
        implements AutoCloseable {
    static final String BODY = "from the endpoint";

    /** Makes everything but the process. */
    static HandoverProxy start(Path folder) throws Exception {
        var endpoint = StubBackend.start(_ -> Reply.of(200, BODY));
        X509Certificate certificate =
                SelfSignedCertificate.write(folder.resolve("cert.pem"), folder.resolve("key.pem"), "localhost");
        var front = new HandoverProxy(
                folder,
                endpoint,
                List.of(udpEndpoint("a"), udpEndpoint("b"), udpEndpoint("c")),
                FreePorts.next(),
                new ProxyClients.Front(
                        FreePorts.next(),
                        FreePorts.next(),
                        FreePorts.next(),
                        FreePorts.next(),
                        FreePorts.next(),
                        certificate,
                        BODY));
        front.write("");
        return front;
    }

    /** Answers every datagram with its name. */
    private static DatagramSocket udpEndpoint(String name) throws IOException {
        var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(() -> {
            var packet = new DatagramPacket(new byte[512], 512);
            while (!socket.isClosed()) {
                try {
                    socket.receive(packet);
                    packet.setData(name.getBytes(StandardCharsets.US_ASCII));
                    socket.send(packet);
                    packet.setData(new byte[512]);
                } catch (IOException _) {
                    return; // closed
                }
            }
        });
        return socket;
    }

    /** Writes the configuration, at once as editors do, with these lines at its end. */
    void write(String more) throws IOException {
        Path next = Files.writeString(folder.resolve("next.yaml"), """
                admin: { bind: "127.0.0.1:%d" }
                drain: 10s
                dns:
                  bind: ["127.0.0.1:%d"]
                  zones: { example.com: { name-servers: [ns1], records: { ns1: { A: 127.0.0.1 } } } }
                listeners:
                  http: { bind: "127.0.0.1:%d" }
                  https: { bind: "127.0.0.1:%d", protocol: https, certificates: [{ cert: cert.pem, key: key.pem }] }
                  tcp: { bind: "127.0.0.1:%d", protocol: tcp, pool: all }
                  udp: { bind: "127.0.0.1:%d", protocol: udp, pool: udp }
                hosts: { "*": { routes: [{ pool: all }] } }
                pools:
                  all: { health: { http: /, interval: 1s }, endpoints: ["127.0.0.1:%d"] }
                  udp: { endpoints: [%s] }
                %s
                """.formatted(
                        admin,
                        ports.dns(),
                        ports.http(),
                        ports.https(),
                        ports.tcp(),
                        ports.udp(),
                        endpoint.port(),
                        udp.stream()
                                .map(socket -> "\"127.0.0.1:" + socket.getLocalPort() + "\"")
                                .collect(Collectors.joining(", ")),
                        more));
        Files.move(next, file(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private Path file() {
        return folder.resolve("front.yaml");
    }

    /** Starts the first process, and waits until it serves. */
    NodeProcess run(Map<String, String> environment, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(
                "run", file().toString(), "--data", folder.resolve("data").toString()));
        arguments.addAll(List.of(options));
        var node = new NodeProcess(folder, environment, arguments);
        try {
            node.await("ready:");
            return node;
        } catch (Exception | Error e) {
            node.close();
            throw e;
        }
    }

    @Override
    public void close() {
        endpoint.close();
        udp.forEach(DatagramSocket::close);
    }
}
