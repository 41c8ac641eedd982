package io.headgate.fleet.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.fleet.secrets.NodeKeyring;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HealthGossipNodeTest {
    static NodeKeyring secrets() {
        var secrets = new NodeKeyring(_ -> {});
        secrets.update(FleetSecrets.first("00".repeat(32)));
        return secrets;
    }

    /** DNS, say, which is told of a site without nodes: it may wait for a thread that asks the node something. */
    @Test
    @Timeout(60)
    void whoeverIsCalledMayHaveTheNodeAskedMeanwhile(@TempDir Path data) throws Exception {
        InetSocketAddress east = FreePorts.nextAddress();
        InetSocketAddress west = FreePorts.nextAddress();
        List<NodeReport> reports = List.of(
                NodeReport.starting("a", "east", "", BoundAddresses.shown(east)),
                NodeReport.starting("b", "west", "", BoundAddresses.shown(west)));
        var events = new EventLog(InstantSource.system());
        var writers = new WriterFollower(data, events);
        var ofA = new PresenceFollower("a", "east", data, events);
        var ofB = new PresenceFollower("b", "west", data, events);
        List.of(ofA, ofB).forEach(each -> each.update(nodes -> nodes.reported(reports, 0)));
        var answer = new CompletableFuture<List<String>>();
        try (var proxy = new Proxy(TestWorkers.orElse(1), IoTransport.AUTO, _ -> {});
                var a = new HealthGossipNode("a", east, secrets(), proxy, ofA, writers, events, new TaskSupervisor())) {
            ofA.listen(nodes -> {
                if (nodes.deserted().contains("west")) {
                    answer.complete(CompletableFuture.supplyAsync(a::present)
                            .completeOnTimeout(List.of(), 20, TimeUnit.SECONDS)
                            .join());
                }
            });
            a.updatePeers();
            try (var b =
                    new HealthGossipNode("b", west, secrets(), proxy, ofB, writers, events, new TaskSupervisor())) {
                b.updatePeers();
                Await.until(
                        "a hears b", () -> !ofA.read(SitePresence::remembered).isEmpty());
            }
            assertThat(answer.get(60, TimeUnit.SECONDS)).containsExactly("a");
        }
    }
}
