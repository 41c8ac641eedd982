package io.headgate.systables.tail;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TailSessionTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final long LEASE = TailLimits.LEASE.toNanos();

    private final TailSessions sessions = new TailSessions();

    private static TailSession.Key key(String id) {
        return new TailSession.Key("ada", "127.0.0.1", id, Map.of());
    }

    private TailSession start(String id, long nowNanos) {
        TailSession session = sessions.open(key(id), "stream-" + id, nowNanos).orElseThrow();
        assertThat(session.renew(NOW, nowNanos)).isTrue();
        return session;
    }

    private static List<TailedRequest> requests(int count, String node, int status, double millis) {
        return IntStream.range(0, count)
                .mapToObj(i -> new TailedRequest(
                        NOW.plusMillis(i),
                        node,
                        "web",
                        "192.0.2.1",
                        "HTTP/2",
                        "GET",
                        "shop",
                        "/" + i,
                        null,
                        null,
                        null,
                        null,
                        status,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        0,
                        0,
                        millis,
                        0,
                        Map.of(),
                        List.of()))
                .toList();
    }

    private static CaptureBatch batch(List<TailedRequest> requests, long matched) {
        return new CaptureBatch(requests, matched, /* isFirst= */ false, /* problem= */ null);
    }

    @Test
    void rareStatusesAndDurationsAndQuietNodesSurviveSampling() {
        TailUpdate update = start("a", 0)
                .merge(
                        Map.of(
                                "busy", batch(requests(200, "busy", 200, 1), 5_000),
                                "quiet", batch(requests(1, "quiet", 200, 1), 1),
                                "slow", batch(requests(3, "slow", 200, 2_000), 3),
                                "broken", batch(requests(1, "broken", 502, 1), 1)),
                        10,
                        NOW);
        assertThat(update.requests().stream()
                        .collect(Collectors.groupingBy(TailedRequest::node, Collectors.counting())))
                .isEqualTo(Map.of("busy", 5L, "quiet", 1L, "slow", 3L, "broken", 1L));
        assertThat(update.matched()).isEqualTo(5_005);
        assertThat(update.shown()).isEqualTo(10);
    }

    @Test
    void aNodeThatIsSilentOrGoneIsNamedAndItsGapIsRemembered() {
        TailSession session = start("a", 0);
        CaptureBatch empty = batch(List.of(), 0);
        session.merge(Map.of("a", empty, "b", empty), 10, NOW);
        assertThat(session.merge(Map.of("a", empty, "b", CaptureBatch.failed("timeout")), 10, NOW)
                        .missing())
                .containsExactly(new TailUpdate.MissingNode("b", "timeout"));

        var joined = new CaptureBatch(List.of(), 0, /* isFirst= */ true, /* problem= */ null);
        TailUpdate update = session.merge(Map.of("b", empty, "c", joined), 10, NOW);
        assertThat(update.nodes()).containsExactly("b", "c");
        assertThat(update.missing()).extracting(TailUpdate.MissingNode::node).containsExactly("a");
        assertThat(update.warnings())
                .containsExactlyInAnyOrder(
                        "Requests of b before 2027-01-01T00:00:00Z may be missing.",
                        "Requests of c before 2027-01-01T00:00:00Z may be missing.");
    }

    @Test
    void onlyTheLatestRequestsAreKeptAndTheyKeepTheirNumbers() {
        TailSession session = start("a", 0);
        session.merge(Map.of("a", batch(requests(200, "a", 200, 1), 200)), 200, NOW);
        session.merge(Map.of("a", batch(requests(200, "a", 200, 1), 200)), 200, NOW);
        assertThat(session.kept(201, 2).requests())
                .extracting(TailedRequest::target)
                .containsExactly("/199", "/0");
        assertThat(session.kept(101, 2).requests())
                .extracting(TailedRequest::target)
                .containsExactly("/100");
        assertThat(session.kept(50, 2).requests()).isEmpty();
    }

    @Test
    void anEndedSessionStaysReadableUntilItsRoomIsNeededOrItsRetentionEnds() {
        for (int i = 0; i < TailLimits.SESSIONS; i++) {
            start("viewer-" + i, i);
        }
        assertThat(sessions.open(key("late"), "late", 0)).isEmpty();
        assertThat(sessions.expire(LEASE - 1)).isEmpty();
        assertThat(sessions.expire(LEASE + 1)).hasSize(2);
        assertThat(sessions.expire(LEASE + 1)).isEmpty();

        start("late", LEASE + 1);
        assertThat(sessions.find("ada", "stream-viewer-0")).isEmpty();
        assertThat(sessions.find("ada", "stream-viewer-1")).isPresent();
        assertThat(sessions.find("eve", "stream-viewer-1")).isEmpty();
        sessions.expire(TailLimits.RETENTION.toNanos() + 1);
        assertThat(sessions.find("ada", "stream-viewer-1")).isEmpty();
    }

    @Test
    void aNodeRejectsCapturesBeyondItsLimitAndFiltersThatItDoesNotKnow() {
        var captures = new TailCaptures("a");
        assertThat(captures.poll(new CaptureRequest("new", Map.of("method", "GET"), 1, false), 0)
                        .problem())
                .contains("does not accept the filter method");
        for (int i = 0; i <= TailLimits.CAPTURES; i++) {
            CaptureBatch batch = captures.poll(new CaptureRequest("stream-" + i, Map.of(), 1, false), 0);
            assertThat(batch.problem()).isEqualTo(i < TailLimits.CAPTURES ? null : "it already serves 32 tails");
        }
    }
}
