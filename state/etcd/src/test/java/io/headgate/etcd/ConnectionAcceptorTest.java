package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.grpcjson.GrpcPortExchange;
import io.headgate.store.Alarm;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.Operation;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Tests the layer between the socket and gRPC: HTTP/1.1 for operators, and the connection limit. */
class ConnectionAcceptorTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @Test
    void aMemberTellsItsVersionAndThatItIsHealthyBesideGrpc() throws Exception {
        try (var server = EphemeralServer.start();
                var client = EtcdClient.to(server.address())) {
            HttpResponse<String> version = get(server, "/version");
            assertThat(version.statusCode()).isEqualTo(200);
            assertThat(version.body()).isEqualTo("{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"3.5.0\"}");
            assertThat(version.headers().firstValue("content-type")).contains("application/json");
            HttpResponse<String> health = get(server, "/health");
            assertThat(health.statusCode()).isEqualTo(200);
            assertThat(health.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
            assertThat(client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance())
                            .getVersion())
                    .isEqualTo("3.5.30");
        }
    }

    /** etcd-io/etcd pulls 14537 and 16048. */
    @Test
    void aHashReportsItsRevisionAndIsAvailableAtTheCompactionRevision() throws Exception {
        try (var server = EphemeralServer.start();
                var client = EtcdClient.to(server.address())) {
            var put = new Command.Execute(Operation.Put.of(Bytes.of("key"), Bytes.EMPTY));
            List.of(put, put, new Command.Compact(2))
                    .forEach(command -> server.member().submit(command).join());

            var request = EtcdProto.HashKVRequest.newBuilder();
            assertThat(client.call(EtcdClient.HASH_KV, request.build()).getHashRevision())
                    .isEqualTo(3);
            assertThat(client.call(EtcdClient.HASH_KV, request.setRevision(2).build())
                            .getHashRevision())
                    .isEqualTo(2);
        }
    }

    @Test
    void anAlarmIsUnhealthyUnlessTheProbeLeavesItOut() throws Exception {
        try (var server = EphemeralServer.start()) {
            server.member()
                    .submit(new Command.SetAlarm(new Alarm(1, Alarm.Kind.NO_SPACE), /* raised= */ true))
                    .join();
            HttpResponse<String> health = get(server, "/health");
            assertThat(health.statusCode()).isEqualTo(503);
            assertThat(health.body()).isEqualTo("{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
            assertThat(get(server, "/health?exclude=CORRUPT").statusCode()).isEqualTo(503);
            assertThat(get(server, "/health?exclude=CORRUPT&exclude=NOSPACE").statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void aMemberThatCannotReadFromTheLogIsUnhealthyUnlessOnlyItselfIsAsked() throws Exception {
        try (var server = EphemeralServer.start()) {
            server.member().close();
            HttpResponse<String> health = get(server, "/health");
            assertThat(health.statusCode()).isEqualTo(503);
            assertThat(health.body())
                    .isEqualTo("{\"health\":\"false\",\"reason\":\"QGET ERROR:etcdserver: server stopped\"}");
            assertThat(get(server, "/health?serializable=true").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void onlyTheCorruptionAlarmFailsReadinessAndNoAlarmFailsLiveness() throws Exception {
        try (var server = EphemeralServer.start()) {
            server.member()
                    .submit(new Command.SetAlarm(new Alarm(1, Alarm.Kind.NO_SPACE), /* raised= */ true))
                    .join();
            assertThat(get(server, "/readyz").body()).isEqualTo("ok\n");

            server.member()
                    .submit(new Command.SetAlarm(new Alarm(1, Alarm.Kind.CORRUPT), /* raised= */ true))
                    .join();
            HttpResponse<String> ready = get(server, "/readyz");
            assertThat(ready.statusCode()).isEqualTo(503);
            assertThat(ready.body())
                    .contains("[-]data_corruption failed: alarm activated: CORRUPT\n", "[+]non_learner ok\n");
            assertThat(get(server, "/readyz?exclude=data_corruption").statusCode())
                    .isEqualTo(200);
            assertThat(get(server, "/livez").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void aMemberWithoutLinearizableReadsIsLiveButNotReady() throws Exception {
        try (var server = EphemeralServer.start()) {
            server.member().close();
            HttpResponse<String> ready = get(server, "/readyz");
            assertThat(ready.statusCode()).isEqualTo(503);
            assertThat(ready.body()).contains("[-]linearizable_read failed: etcdserver: server stopped\n");
            assertThat(get(server, "/livez").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void whatIsNotThereOrNotAskedWithGetIsRefused() throws Exception {
        try (var server = EphemeralServer.start()) {
            assertThat(get(server, "/readyz/unknown").statusCode()).isEqualTo(404);
            HttpResponse<String> posted = send(request(server, "/health")
                    .POST(BodyPublishers.ofString("x".repeat(100_000)))
                    .build());
            assertThat(posted.statusCode()).isEqualTo(405);
            assertThat(posted.headers().firstValue("allow")).contains("GET");
        }
    }

    @Test
    void oneConnectionTooManyIsClosedAtOnceAndCountedAndTheOthersGoOn() throws Exception {
        try (var server = EphemeralServer.start(EtcdServerSettings.at(ANY_PORT).withMaxConnections(2));
                var client = EtcdClient.to(server.address())) {
            client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());
            try (Socket second = connect(server)) {
                await(server, 2);
                try (Socket third = connect(server)) {
                    assertThat(isEnded(third)).isTrue();
                }
                assertThat(server.server().refusedConnections()).isEqualTo(1);
                assertThat(second.isConnected()).isTrue();
                client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());
            }
            await(server, 1);
            assertThat(get(server, "/version").statusCode()).isEqualTo(200);
            assertThat(server.server().refusedConnections()).isEqualTo(1);
        }
    }

    /** As when its member was removed. */
    @Test
    void whoeverIsSentAwayGoesOnWithAnotherMemberAndSeesNoError() throws Exception {
        try (var first = EphemeralServer.start();
                var second = EphemeralServer.start();
                Client client = Client.builder()
                        .endpoints(url(first), url(second))
                        .loadBalancerPolicy("pick_first")
                        .build()) {
            put(client);
            EphemeralServer asked = first.member().keyspace().revision() > 1 ? first : second;
            EphemeralServer other = asked == first ? second : first;

            asked.server().dismissClients();
            // One that is on its way at that moment is still answered there.
            long beganNanos = System.nanoTime();
            while (other.member().keyspace().revision() == 1) {
                put(client);
                assertThat(System.nanoTime() - beganNanos)
                        .isLessThan(TimeUnit.SECONDS.toNanos(Programs.PATIENCE_SECONDS));
            }
        }
    }

    private static String url(EphemeralServer server) {
        return "http://127.0.0.1:" + server.address().getPort();
    }

    private static void put(Client client) throws Exception {
        ByteSequence text = ByteSequence.from("a", StandardCharsets.UTF_8);
        client.getKVClient().put(text, text).get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void aServerThatEndsClosesConnectionsThatSayNothing() throws Exception {
        var server = EphemeralServer.start();
        try (Socket silent = connect(server);
                Socket idle = connect(server)) {
            idle.getOutputStream().write("GET /version HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(idle.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            CompletableFuture.runAsync(server::close).get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
            assertThat(isEnded(silent)).isTrue();
            assertThat(idle.getInputStream().readAllBytes()).asString().endsWith("}");
        }
    }

    /** In memory, where no time passes: nothing else ends them. */
    @Test
    void whoHasSaidNothingIsClosedAndWhoSpeaksHttp2IsNot() {
        var connections = new EtcdClientConnections(/* most= */ 2);
        var listening = new EmbeddedChannel(new ConnectionAcceptor(
                /* tls= */ null, connections, GrpcPortExchange::loop, /* certificates= */ null, /* gate= */ null));
        var silent = new EmbeddedChannel();
        var speaking = new EmbeddedChannel();
        listening.writeInbound(silent, speaking);
        speaking.writeInbound(Unpooled.copiedBuffer("PRI * HTTP/2.0", StandardCharsets.US_ASCII));

        connections.dismiss();
        assertThat(silent.isOpen()).isFalse();
        assertThat(speaking.isOpen()).isTrue();
        speaking.finishAndReleaseAll();
        assertThat(connections.open()).isZero();
    }

    @Test
    void whoIsDisconnectedGoesAloneAndFromOneAddress() {
        var connections = new EtcdClientConnections(/* most= */ 2);
        var listening = new EmbeddedChannel(new ConnectionAcceptor(
                /* tls= */ null, connections, GrpcPortExchange::loop, /* certificates= */ null, /* gate= */ null));
        var slow = new EmbeddedChannel();
        listening.writeInbound(slow);
        connections.disconnect(InetSocketAddress.createUnresolved("another", 1));
        assertThat(slow.isOpen()).isTrue();
        connections.disconnect(slow.remoteAddress());
        assertThat(slow.isOpen()).isFalse();
    }

    private static Socket connect(EphemeralServer server) throws IOException {
        var socket = new Socket(server.address().getAddress(), server.address().getPort());
        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(Programs.PATIENCE_SECONDS));
        return socket;
    }

    private static boolean isEnded(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (java.net.SocketException _) { // reset
            return true;
        }
    }

    private static void await(EphemeralServer server, int connections) {
        long beganNanos = System.nanoTime();
        while (server.server().openConnections() != connections) {
            assertThat(System.nanoTime() - beganNanos)
                    .as("until %s connections are open", connections)
                    .isLessThan(TimeUnit.SECONDS.toNanos(Programs.PATIENCE_SECONDS));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private static HttpResponse<String> get(EphemeralServer server, String path) throws Exception {
        return send(request(server, path).build());
    }

    private static HttpRequest.Builder request(EphemeralServer server, String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + path))
                .version(HttpClient.Version.HTTP_1_1);
    }

    private static HttpResponse<String> send(HttpRequest request) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, BodyHandlers.ofString());
        }
    }
}
