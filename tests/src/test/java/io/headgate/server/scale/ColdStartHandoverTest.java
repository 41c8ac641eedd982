package io.headgate.server.scale;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.scale.ColdStartSite.Actuator;
import io.headgate.server.scale.ColdStartSite.Leader;
import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that requests which wait for a cold start get their response although their process is replaced or stops. */
@Tag("system-scale")
class ColdStartHandoverTest {
    private static final String LONG_DRAIN = "drain: 5m";
    private static final int UPLOAD_BYTES = 20_000;

    @TempDir
    Path directory;

    @Test
    void waitingRequestsSurviveAHandover() throws Exception {
        waitingRequestsSurviveAHandoverWith(Actuator.LOCAL, Leader.STANDALONE);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @CsvSource({
        "EXEC, STANDALONE",
        "KUBERNETES, STANDALONE",
        "LOCAL, EMBEDDED_MEMBER",
        "LOCAL, THIS_NODE",
        "EXEC, THIS_NODE",
        "EXEC, OTHER_NODE",
        "KUBERNETES, OTHER_NODE"
    })
    void waitingRequestsSurviveAHandoverWith(Actuator actuator, Leader leader) throws Exception {
        try (var site = new ColdStartSite(directory, actuator)) {
            NodeProcess node = site.start(leader, LONG_DRAIN);
            try (Socket get = send(site, 0);
                    Socket upload = send(site, UPLOAD_BYTES);
                    Socket http2 = sendByHttp2(site);
                    Socket keptAlive = keptAlive(site)) {
                site.awaitWaiting(3);
                site.awaitColdStart();

                handOver(node);
                send(keptAlive, 7, 7);
                site.awaitWaiting(4);
                site.finishColdStart();

                assertResponse(site, get, 0);
                assertResponse(site, upload, UPLOAD_BYTES);
                assertResponse(site, keptAlive, 7);
                assertThat(http2Body(http2)).startsWith("3 ");
            }
            node.awaitEndOfThoseBefore();
            assertThat(site.starts()).as(site.logs()).isOne();
            if (leader == Leader.THIS_NODE) {
                assertThat(site.leader()).isEqualTo("one");
            }
            if (actuator == Actuator.LOCAL) {
                stopAndAwaitReplicas(site, node);
            }
        }
    }

    @Test
    void aRequestToTheOldProcessWakesThePoolAndOutlastsTheNewOne() throws Exception {
        try (var site = new ColdStartSite(directory, Actuator.LOCAL)) {
            NodeProcess node = site.start(Leader.STANDALONE, LONG_DRAIN);
            try (Socket first = keptAlive(site);
                    Socket slow = keptAlive(site)) {
                handOver(node);
                send(first, 0, 0);
                send(slow, /* length= */ 2, /* sent= */ 1);
                site.awaitWaiting(2);
                site.awaitColdStart();

                node.stop();
                Await.until(site::logs, () -> node.said().split("for up to 300 s", -1).length == 3);
                site.finishColdStart();

                assertResponse(site, first, 0);
                slow.getOutputStream().write('x');
                assertResponse(site, slow, 2);
            }
            node.awaitEndOfThoseBefore();
            stopAndAwaitReplicas(site, node);
        }
    }

    @Tag("exhaustive")
    @Test
    void aRequestWaitsBeyondTheDrainAndThroughASecondHandover() throws Exception {
        try (var site = new ColdStartSite(directory, Actuator.EXEC)) {
            NodeProcess node = site.start(Leader.STANDALONE, "drain: 1s");
            try (Socket waiting = send(site, 0);
                    Socket idle = keptAlive(site)) {
                site.awaitColdStart();
                handOver(node);
                Await.until(site::logs, () -> node.said().split(" ready: ", -1).length == 3);
                handOver(node);
                site.awaitWaiting(1);
                site.finishColdStart();

                assertResponse(site, waiting, 0);
                // An idle connection does not keep the old process running.
                assertThat(idle.getInputStream().read()).isEqualTo(-1);
            }
            node.awaitEndOfThoseBefore();
            assertThat(site.starts()).as(site.logs()).isOne();
        }
    }

    @Test
    void theOldProcessKeepsScalingAfterAFailedHandover() throws Exception {
        try (var site = new ColdStartSite(directory, Actuator.EXEC)) {
            NodeProcess node = site.start(Leader.STANDALONE, LONG_DRAIN);
            site.configure("drain: invalid");
            assertThat(node.handOver().exitCode()).isOne();

            try (Socket waiting = send(site, 0)) {
                site.awaitColdStart();
                site.finishColdStart();
                assertResponse(site, waiting, 0);
            }
        }
    }

    @Test
    void aWaitingRequestSurvivesAGracefulShutdown() throws Exception {
        try (var site = new ColdStartSite(directory, Actuator.EXEC)) {
            NodeProcess node = site.start(Leader.STANDALONE, LONG_DRAIN);
            try (Socket waiting = send(site, UPLOAD_BYTES)) {
                site.awaitColdStart();
                node.stop();
                node.await("for up to 300 s");
                site.finishColdStart();
                assertResponse(site, waiting, UPLOAD_BYTES);
            }
            node.await("all connections finished");
        }
    }

    @Tag("exhaustive")
    @Test
    void aColdStartCanFinishWhileAShutdownIsAnnounced() throws Exception {
        try (var site = new ColdStartSite(directory, Actuator.EXEC)) {
            NodeProcess node = site.start(Leader.STANDALONE, "announce: 5m");
            site.admin("/ready");
            node.stop();
            node.await("/ready returns 503");
            try (Socket waiting = send(site, 0)) {
                site.finishColdStart();
                assertResponse(site, waiting, 0);
            }
        }
    }

    @Tag("exhaustive")
    @Test
    void aRequestThatStillWaitsAtTheEndOfAShutdownGets503() throws Exception {
        try (var site = new ColdStartSite(directory, Actuator.LOCAL)) {
            NodeProcess node = site.start(Leader.STANDALONE, "drain: 1s");
            try (Socket waiting = send(site, 0)) {
                site.awaitColdStart();
                stopAndAwaitReplicas(site, node);
                assertThat(head(waiting)).startsWith("HTTP/1.1 503 ");
            }
        }
    }

    @Test
    void aReloadThatEndsScalingReleasesTheWaitingRequests() throws Exception {
        try (var site = new ColdStartSite(directory, Actuator.EXEC)) {
            site.start(Leader.STANDALONE, LONG_DRAIN);
            try (Socket waiting = send(site, 0)) {
                site.awaitColdStart();
                site.startBackend();
                String text = Files.readString(site.file());
                Files.writeString(site.file(), text.substring(0, text.indexOf("scaling:")));
                assertResponse(site, waiting, 0);
            }
        }
    }

    private static void handOver(NodeProcess node) {
        NodeProcess.Answer answer = node.handOver();
        assertThat(answer.exitCode()).as(answer.err() + node.said()).isZero();
    }

    private static void stopAndAwaitReplicas(ColdStartSite site, NodeProcess node) throws Exception {
        node.stop();
        node.await("stopped:");
        for (long pid : site.startedProcesses()) {
            Await.until(site::logs, () -> ProcessHandle.of(pid).isEmpty());
        }
    }

    private static Socket connect(ColdStartSite site) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), site.web);
        socket.setSoTimeout((int) Await.LIMIT.toMillis());
        return socket;
    }

    /** Returns an idle connection that has not woken the pool. */
    private static Socket keptAlive(ColdStartSite site) throws IOException {
        Socket socket = connect(site);
        socket.getOutputStream().write("GET /probe HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(ISO_8859_1));
        assertThat(head(socket)).startsWith("HTTP/1.1 200 ");
        return socket;
    }

    private static Socket send(ColdStartSite site, int length) throws IOException {
        Socket socket = connect(site);
        send(socket, length, length);
        return socket;
    }

    private static void send(Socket socket, int length, int sent) throws IOException {
        String head = "%s /a HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n"
                .formatted(length == 0 ? "GET" : "POST", length);
        socket.getOutputStream().write((head + "x".repeat(sent)).getBytes(ISO_8859_1));
    }

    private static String head(Socket socket) throws IOException {
        var head = new StringBuilder();
        var in = new DataInputStream(socket.getInputStream());
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        return head.toString();
    }

    private static void assertResponse(ColdStartSite site, Socket socket, int length) throws IOException {
        try {
            assertThat(head(socket)).as(site::logs).startsWith("HTTP/1.1 200 ");
        } catch (IOException e) {
            throw new IOException("no response in " + site.logs(), e);
        }
        String expected = length + " ";
        assertThat(socket.getInputStream().readNBytes(expected.length()))
                .asString(ISO_8859_1)
                .isEqualTo(expected);
    }

    /** Sends SETTINGS, the HEADERS of a POST, and DATA with three bytes. */
    private static Socket sendByHttp2(ColdStartSite site) throws IOException {
        Socket socket = connect(site);
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        String frames = "000000040000000000" + "000006010400000001838684410161" + "000003000100000001787878";
        socket.getOutputStream().write(HexFormat.of().parseHex(frames));
        return socket;
    }

    /** Returns the payload of the first DATA frame. */
    private static String http2Body(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(5);
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == 0) {
                return new String(payload, ISO_8859_1);
            }
        }
    }
}
