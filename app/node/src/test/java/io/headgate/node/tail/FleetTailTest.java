package io.headgate.node.tail;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.admin.AdminServer.Request;
import io.headgate.configuration.model.AdminRole;
import io.headgate.node.status.TailRow;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.trace.RequestWatcher;
import io.headgate.systables.PeerDocument;
import io.headgate.systables.tail.TailLimits;
import io.headgate.systables.tail.TailUpdate;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FleetTailTest {
    private final EventLog events = new EventLog(InstantSource.system());
    private @Nullable RequestWatcher watcher;
    private final CompletableFuture<List<String>> lost = new CompletableFuture<>();
    private final FleetTail tail = new FleetTail(
            "a",
            next -> watcher = next,
            () -> new ProxySnapshot(1, List.of(), List.of()),
            /* peers= */ null,
            () -> lost,
            events);

    private TailUpdate poll(Map<String, String> parameters) throws InterruptedException {
        return tail.poll(new Request(parameters, /* accept= */ null, "ada", AdminRole.ADMIN, "192.0.2.1", new byte[0]));
    }

    @Test
    void theWatcherIsRemovedWhenTheLastViewerLeavesOrDiesAndEachTailIsAuditedOnce() throws Exception {
        assertThat(watcher).isNull();
        poll(Map.of("id", "leaves", "status", "5xx"));
        poll(Map.of("id", "dies"));
        poll(Map.of("id", "dies"));
        poll(Map.of("id", "leaves", "status", "5xx", "last", "true"));
        assertThat(watcher).isNotNull();
        assertThat(tail.status()).isEqualTo(new TailRow(1, 1));

        tail.expire(System.nanoTime() + TailLimits.LEASE.toNanos());
        assertThat(watcher).isNull();
        assertThat(tail.status()).isEqualTo(new TailRow(0, 0));
        assertThat(events.since(0))
                .extracting(NodeEvent::message)
                .containsExactly(
                        "ada from 192.0.2.1: /v1/tail {status=5xx}: started",
                        "ada from 192.0.2.1: /v1/tail {}: started",
                        "ada from 192.0.2.1: /v1/tail {status=5xx}: ended: 0 of 0 matching requests shown",
                        "ada from 192.0.2.1: /v1/tail {}: ended, no longer polled: 0 of 0 matching requests shown");

        poll(Map.of("id", "again"));
        poll(Map.of("id", "again", "last", "true"));
        assertThat(watcher).isNull();
    }

    @Test
    void aTailDoesNotWaitForTheStoreAndNamesLostNodesOnceItResponds() throws Exception {
        assertThat(poll(Map.of("id", "a")).missing()).isEmpty();
        lost.complete(List.of("b"));
        assertThat(poll(Map.of("id", "a")).missing())
                .extracting(TailUpdate.MissingNode::node)
                .containsExactly("b");
    }

    @Test
    void aNodeOfAnOlderReleaseIsReportedAsSuch() {
        assertThat(FleetTail.batch(new PeerDocument("b", /* text= */ null, /* problem= */ null))
                        .problem())
                .contains("older release");
        assertThat(FleetTail.batch(new PeerDocument("b", "{}", /* problem= */ null))
                        .problem())
                .contains("cannot read");
    }
}
