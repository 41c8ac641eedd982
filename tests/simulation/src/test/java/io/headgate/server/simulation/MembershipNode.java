package io.headgate.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.ServingState;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated node that calls {@link ConfigSync} in the order and at the times that its follower does. */
final class MembershipNode {
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final TimerLoop loop;
    private final MeteredKeyspace.Link link;
    private NodeReport report;
    private List<NodeReport> nodes = List.of();
    private int mostNodes;
    private @Nullable LocalConfigCopy newest;
    private ConfigRepository.@Nullable WatchUpdate watched;
    private boolean isPollDue = true;
    private @Nullable Consumer<Boolean> sleeper;

    /** Starts the node within one poll interval. */
    MembershipNode(int number, TimerLoop loop, MeteredKeyspace.Link link) {
        this.loop = loop;
        this.link = link;
        report = NodeReport.starting(
                        "edge-" + (1000 + number), "east", new UUID(0, number).toString(), "192.0.2.1:7946")
                .withTraffic(new NodeTraffic(
                        ServingState.SERVING, List.of("192.0.2.1"), List.of(), List.of(), 1, new TreeMap<>()));
        var _ = loop.after(loop.random().nextLong(POLL_NANOS), "start", () -> Strand.start(this::follow));
    }

    List<NodeReport> nodes() {
        return nodes;
    }

    long revision() {
        return report.revision();
    }

    void kill() {
        link.cut();
    }

    private void follow(Strand strand) {
        link.watch(ConfigRepository.CHANGES, changes -> {
            watched = ConfigRepository.WatchUpdate.of(changes.events());
            wake();
            return true;
        });
        var sync = new ConfigSync(
                report.node(), new StrandStore(strand, loop, link), List.of(), loop.random(), new TaskSupervisor());
        while (true) {
            if (isPollDue) {
                poll(sync);
            } else if (watched != null) {
                serveNewest(sync);
            } else {
                boolean _ = strand.await(done -> sleeper = done);
            }
        }
    }

    private void poll(ConfigSync sync) {
        report = report.withSecrets(sync.secrets().known(List.of()));
        serveNewest(sync);
        nodes = sync.nodes();
        mostNodes = Math.max(mostNodes, nodes.size());
        if (nodes.size() < mostNodes) {
            assertThat(sync.registered()).isPresent();
        }
        sync.updateRegistry(nodes, Instant.ofEpochMilli(loop.wallMillis()));
        isPollDue = false;
        var _ = loop.after(POLL_NANOS, "poll", () -> {
            isPollDue = true;
            wake();
        });
    }

    private void serveNewest(ConfigSync sync) {
        ConfigRepository.WatchUpdate update = watched;
        watched = null;
        newest = sync.newest(newest, update);
        if (newest != null && newest.revision().number() != report.revision()) {
            report = report.serving(newest.revision(), Instant.ofEpochMilli(loop.wallMillis()));
        }
        assertThat(sync.report(report)).isTrue();
    }

    private void wake() {
        Consumer<Boolean> waiting = sleeper;
        sleeper = null;
        if (waiting != null) {
            waiting.accept(true);
        }
    }
}
