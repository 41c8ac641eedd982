package io.headgate.node.tail;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.admin.AdminApi;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminRole;
import io.headgate.node.status.TailRow;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.trace.RequestWatcher;
import io.headgate.systables.PeerDocument;
import io.headgate.systables.PeerQueryClient;
import io.headgate.systables.tail.CaptureBatch;
import io.headgate.systables.tail.CaptureRequest;
import io.headgate.systables.tail.TailCaptures;
import io.headgate.systables.tail.TailFilter;
import io.headgate.systables.tail.TailLimits;
import io.headgate.systables.tail.TailSession;
import io.headgate.systables.tail.TailSessions;
import io.headgate.systables.tail.TailUpdate;
import io.headgate.telemetry.EventLog;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the polls of this node's viewers, and answers those of other nodes. Guarded by its monitor, which event loops
 * never take, and which is not held while other nodes are polled.
 */
final class FleetTail {
    static final String DOCUMENT = "request-tail";

    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    private final String self;
    private final Consumer<@Nullable RequestWatcher> proxy;
    private final Supplier<ProxySnapshot> active;
    private final @Nullable PeerQueryClient peers;
    private final EventLog events;
    private final Supplier<CompletionStage<List<String>>> lostNodes;
    private final TailSessions sessions = new TailSessions();
    private final TailCaptures captures;

    /**
     * @param proxy receives the watcher of the proxy's requests, or null to remove it
     * @param peers null on a standalone node
     * @param lostNodes starts to read the names of the lost nodes, which fails while the store is down
     */
    FleetTail(
            String self,
            Consumer<@Nullable RequestWatcher> proxy,
            Supplier<ProxySnapshot> active,
            @Nullable PeerQueryClient peers,
            Supplier<CompletionStage<List<String>>> lostNodes,
            EventLog events) {
        this.lostNodes = lostNodes;
        this.self = self;
        this.proxy = proxy;
        this.active = active;
        this.peers = peers;
        this.events = events;
        captures = new TailCaptures(self);
    }

    TailUpdate poll(Request request) throws InterruptedException {
        TailFilter filter = filter(request);
        int limit = limit(request);
        boolean isLast = request.flag("last");
        TailSession session;
        CaptureRequest capture;
        synchronized (this) {
            session = renew(
                    new TailSession.Key(request.by(), request.from(), request.parameter("id"), filter.parameters()));
            capture = session.request(limit, isLast);
        }
        Map<String, CaptureBatch> batches = collect(capture, filter.node());
        List<String> warnings = filter.warnings(self, active.get());
        synchronized (this) {
            session.noteFilterWarnings(warnings);
            TailUpdate update = session.merge(batches, limit, Instant.now());
            if (isLast && sessions.close(session)) {
                audit(session, "ended: " + session.summary());
            }
            return update;
        }
    }

    private static TailFilter filter(Request request) {
        Map<String, String> given = new HashMap<>(request.parameters());
        given.keySet().retainAll(TailFilter.NAMES);
        try {
            return TailFilter.parse(given);
        } catch (IllegalArgumentException e) {
            throw new Refused(400, String.valueOf(e.getMessage()), List.of());
        }
    }

    private static int limit(Request request) {
        Long limit = request.number("limit");
        if (limit != null && (limit < 1 || limit > TailLimits.POLL_REQUESTS)) {
            throw new Refused(400, "limit: " + limit, List.of("1.." + TailLimits.POLL_REQUESTS));
        }
        return limit == null ? TailLimits.POLL_REQUESTS : limit.intValue();
    }

    private TailSession renew(TailSession.Key key) {
        long nowNanos = System.nanoTime();
        TailSession session = sessions.open(key, UUID.randomUUID().toString(), nowNanos)
                .orElseThrow(() -> new Refused(
                        429,
                        self + " already serves " + TailLimits.SESSIONS + " tails. End one, or use another node.",
                        List.of()));
        if (session.renew(Instant.now(), nowNanos)) {
            audit(session, "started");
            if (!key.filter().containsKey("node")) {
                var _ = lostNodes.get().thenAccept(lost -> noteLost(session, lost));
            }
        }
        return session;
    }

    private synchronized void noteLost(TailSession session, List<String> lost) {
        session.noteLost(lost);
    }

    /** @param only the one node to poll; null for all */
    private Map<String, CaptureBatch> collect(CaptureRequest request, @Nullable String only)
            throws InterruptedException {
        Map<String, CaptureBatch> batches = new TreeMap<>();
        if (only == null || only.equals(self)) {
            batches.put(self, capture(request));
        }
        if (peers != null) {
            for (PeerDocument document : peers.fetch(
                    DOCUMENT, Json.line(request), node -> only == null || only.equals(node), PEER_TIMEOUT)) {
                batches.put(document.node(), batch(document));
            }
        }
        if (only != null) {
            batches.putIfAbsent(only, CaptureBatch.failed("no running node has this name"));
        }
        return batches;
    }

    static CaptureBatch batch(PeerDocument document) {
        String text = document.text();
        if (text == null) {
            return CaptureBatch.failed(Objects.requireNonNullElse(
                    document.problem(), "it runs an older release, which has no request tail"));
        }
        return switch (Attempt.at(() -> Json.read(text.getBytes(UTF_8), CaptureBatch.class))) {
            case Attempt.Made<CaptureBatch>(var batch) -> batch;
            case Attempt.Failed<CaptureBatch> _ -> CaptureBatch.failed("this release cannot read its response");
        };
    }

    /** Answers the poll of another node. Both texts are JSON. */
    String servePeer(String request) {
        return Json.line(capture(Json.read(request.getBytes(UTF_8), CaptureRequest.class)));
    }

    private synchronized CaptureBatch capture(CaptureRequest request) {
        int before = captures.size();
        CaptureBatch batch = captures.poll(request, System.nanoTime());
        updateWatcher(before);
        return batch;
    }

    /** A poll adds or removes at most one capture, and expiry only removes, so their number shows every change. */
    private void updateWatcher(int capturesBefore) {
        if (captures.size() != capturesBefore) {
            proxy.accept(captures.watcher());
        }
    }

    synchronized TailUpdate kept(Request request) {
        return sessions.find(request.by(), request.parameter("stream"))
                .orElseThrow(() -> new Refused(
                        404,
                        "This node no longer keeps the requests of that tail, or it is another user's.",
                        List.of()))
                .kept(Long.parseLong(request.parameter("until")), limit(request));
    }

    /** Ends the sessions and captures that are no longer polled. */
    synchronized void expire(long nowNanos) {
        sessions.expire(nowNanos).forEach(session -> audit(session, "ended, no longer polled: " + session.summary()));
        int before = captures.size();
        captures.expire(nowNanos);
        updateWatcher(before);
    }

    synchronized TailRow status() {
        return new TailRow(sessions.active(), captures.size());
    }

    synchronized void close() {
        sessions.closeAll().forEach(session -> audit(session, "ended with the process: " + session.summary()));
        proxy.accept(null);
    }

    private void audit(TailSession session, String outcome) {
        TailSession.Key key = session.key();
        AdminApi.audit(
                events,
                new AdminApi.Caller(key.user(), AdminRole.ADMIN, key.from()),
                "/v1/tail " + key.filter(),
                outcome);
    }
}
