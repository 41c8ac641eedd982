package io.headgate.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServingNodeTest {
    /** The address of www.example.com, please. */
    private static final byte[] QUESTION =
            HexFormat.of().parseHex("000100000001000000000000" + "03777777076578616d706c6503636f6d00" + "00010001");

    @TempDir
    Path folder;

    @AutoClose
    private final RunningNode node = new RunningNode();

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Everything says {@code word}, or the last octet of an address: listeners, DNS, the name of the access log. */
    private String saying(String word, int octet, int dnsPort, String listeners) {
        return """
                access-log: { path: "%s/%s.log" }
                dns:
                  bind: ["127.0.0.1:%d"]
                  zones:
                    example.com: { name-servers: [ns1], records: { ns1: { A: 192.0.2.1 }, www: { A: 192.0.2.%d } } }
                listeners: { web: { bind: "127.0.0.1:1" }%s }
                hosts: { "*": { routes: [{ respond: { body: %s } }] } }
                """.formatted(folder, word, dnsPort, octet, listeners, word);
    }

    @Test
    void aPortThatCannotBeHadLeavesAllAsItWasAndNothingNewOpen() throws Exception {
        int dns = FreePorts.next();
        node.apply(saying("before", 7, dns, ""), RunningNode.ANY_PORT);
        InetSocketAddress admin = node.adminAddress();
        List<Integer> fresh = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());

        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String listeners = ", extra: { bind: \"127.0.0.1:%d\" }, late: { bind: \"127.0.0.1:%d\" }"
                    .formatted(fresh.get(0), taken.getLocalPort());
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> node.apply(saying("after", 8, fresh.get(1), listeners), loopback(fresh.get(2))))
                    .withMessageContaining(String.valueOf(taken.getLocalPort()));
        }

        assertThat(node.request("web", "/").body()).isEqualTo("before");
        assertThat(address(dns)).endsWith("\u00c0\0\u0002\u0007");
        assertThat(node.adminAddress()).isEqualTo(admin);
        assertThat(node.revision()).isEqualTo(1);
        for (int port : fresh) {
            try (var tcp = new ServerSocket();
                    var _ = new DatagramSocket(loopback(port))) {
                tcp.bind(loopback(port));
            }
        }
        assertThat(openFiles()).contains(folder.resolve("before.log")).doesNotContain(folder.resolve("after.log"));
    }

    /** The answer to {@link #QUESTION}, which ends in the address. */
    private static String address(int dnsPort) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout(20_000);
            socket.send(new DatagramPacket(QUESTION, QUESTION.length, loopback(dnsPort)));
            var answer = new DatagramPacket(new byte[512], 512);
            socket.receive(answer);
            return new String(answer.getData(), 0, answer.getLength(), ISO_8859_1);
        }
    }

    private static List<Path> openFiles() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors
                    .filter(Files::exists)
                    .map(ServingNodeTest::target)
                    .toList();
        }
    }

    private static Path target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor);
        } catch (IOException _) {
            return descriptor; // it was closed meanwhile
        }
    }
}
