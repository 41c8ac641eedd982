package io.headgate.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.handover.InheritedSockets;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks authorization and how it is logged. Each token is the name of its owner. */
class AdminServerTest {
    private final EventLog log = new EventLog(InstantSource.system());
    private final HttpClient client = HttpClient.newHttpClient();
    private final Semaphore waiting = new Semaphore(0);
    private final CountDownLatch release = new CountDownLatch(1);
    private final AdminServer server;

    AdminServerTest() throws IOException {
        server = AdminServer.bind(
                config("ops", "graphs"),
                InheritedSockets.NONE,
                List.of(
                        AdminRoute.get("/look", AdminRole.READ, "To look", null, _ -> Answer.json(200, "seen")),
                        AdminRoute.get("/ready", null, "To probe", null, _ -> Answer.json(200, "ready")),
                        AdminRoute.get("/wait", AdminRole.READ, "To wait", null, _ -> {
                            waiting.release();
                            release.await();
                            return Answer.json(200, "over");
                        }),
                        AdminRoute.post(
                                "/change",
                                AdminRole.OPERATE,
                                "To change something",
                                String.class,
                                request -> change(request.parameter("how")),
                                Parameter.optional("how", Form.TEXT, "How it ends."))),
                /* console= */ null,
                log);
    }

    private static Answer change(String how) {
        return switch (how) {
            case "refused" -> throw new Refused(409, "no such site", List.of());
            case "unanswered" -> throw new Refused(503, "the store does not answer", List.of());
            case "broken" -> throw new IllegalStateException("a mistake in the program");
            default -> Answer.json(200, "done");
        };
    }

    /** The first one is an administrator, the others read. */
    @SuppressWarnings("NullAway") // which does not see in another module that there may be no certificate
    private static AdminConfig config(String... names) {
        return new AdminConfig(
                SourcePosition.wholeFile("test"),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                Arrays.stream(names)
                        .map(name -> new AdminConfig.Token(
                                name,
                                name.equals(names[0]) ? AdminRole.ADMIN : AdminRole.READ,
                                AdminConfig.Token.hash(name)))
                        .toList(),
                AdminConfig.Console.DEFAULT);
    }

    @BeforeEach
    void start() {
        server.start();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private int ask(String token, String method, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + path))
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    private List<String> audited(String by) {
        return log.since(0).stream()
                .filter(event -> event.kind() == NodeEvent.Kind.AUDIT
                        && by.equals(event.fields().get("by")))
                .map(event -> Objects.requireNonNull(event.fields().get("from")) + " "
                        + event.fields().get("outcome"))
                .toList();
    }

    @Test
    void everyChangeIsInTheLogWithTheAddressItCameFromAlsoOneThatFailedInside() throws Exception {
        assertThat(ask("ops", "POST", "/change")).isEqualTo(200);
        assertThat(ask("ops", "POST", "/change?how=refused")).isEqualTo(409);
        assertThat(ask("ops", "POST", "/change?how=unanswered")).isEqualTo(503);
        assertThat(ask("ops", "POST", "/change?how=broken")).isEqualTo(500);
        assertThat(audited("ops"))
                .containsExactly(
                        "127.0.0.1 done",
                        "127.0.0.1 refused: no such site",
                        "127.0.0.1 failed: the store does not answer",
                        "127.0.0.1 failed, but may have taken effect; see the log");
    }

    @Test
    void whoIsRefusedAgainAndAgainIsCountedAndHidesNobodyElse() throws Exception {
        assertThat(ask("ops", "POST", "/change")).isEqualTo(200);
        for (int i = 0; i < 3 * DenialThrottle.TOLD_A_PERIOD; i++) {
            assertThat(ask("graphs", "POST", "/change")).isEqualTo(403);
            assertThat(ask("nobody", "GET", "/look")).isEqualTo(401);
        }
        assertThat(audited("graphs")).hasSize(DenialThrottle.TOLD_A_PERIOD);
        assertThat(audited("anybody")).hasSize(DenialThrottle.TOLD_A_PERIOD);
        assertThat(audited("ops")).containsExactly("127.0.0.1 done");
    }

    @Test
    void whatWasNotToldIsToldWithTheNextOne() {
        var denials = new DenialThrottle();
        long began = Long.MAX_VALUE - 1; // the clock may begin anywhere
        for (int i = 0; i < DenialThrottle.TOLD_A_PERIOD; i++) {
            assertThat(denials.add(began + i)).isZero();
        }
        assertThat(denials.add(began + 10)).isEqualTo(-1);
        assertThat(denials.add(began + 59_000_000_000L)).isEqualTo(-1);
        assertThat(denials.add(began + 60_000_000_000L)).isEqualTo(2);
        assertThat(denials.add(began + 60_000_000_001L)).isZero();
    }

    @Test
    void aTokenThatIsNotThereAnyMoreIsNoneAndTheLogSaysWhoIsLeft() throws Exception {
        assertThat(ask("graphs", "GET", "/look")).isEqualTo(200);
        server.configure(config("ops"));
        assertThat(ask("graphs", "GET", "/look")).isEqualTo(401);
        assertThat(ask("ops", "GET", "/look")).isEqualTo(200);
        server.configure(config("ops"));
        assertThat(log.since(0))
                .filteredOn(event -> event.kind() == NodeEvent.Kind.ADMIN)
                .extracting(NodeEvent::message)
                .containsExactly("accepted admin tokens: ops (admin)");
    }

    @Test
    void requestsThatWaitLeaveConnectionsForProbes() throws Exception {
        HttpRequest wait = HttpRequest.newBuilder(URI.create(server.url() + "/wait"))
                .header("Authorization", "Bearer ops")
                .build();
        try {
            for (int i = 0; i < 70; i++) {
                var _ = client.sendAsync(wait, BodyHandlers.discarding());
                waiting.acquire();
            }

            assertThat(ask("ops", "GET", "/look")).isEqualTo(503);
            assertThat(ask("", "GET", "/ready")).isEqualTo(200);
        } finally {
            release.countDown();
        }
    }
}
