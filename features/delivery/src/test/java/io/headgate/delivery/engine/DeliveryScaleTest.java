package io.headgate.delivery.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.delivery.engine.SimulatedSenders.SenderProcess;
import io.headgate.delivery.engine.SimulatedSenders.Storage;
import io.headgate.delivery.manage.BlockingEventStore;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.SenderEntry;
import io.headgate.testkit.MeasurementTable;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the idle traffic and the failover of real senders against the real event store, in simulated time. */
final class DeliveryScaleTest {
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration IDLE = Duration.ofSeconds(10);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration FAILOVER = Duration.ofSeconds(12);
    private static final int MAX_IDLE_BYTES_PER_SECOND = 400;

    /** Per node and second. */
    private record Traffic(double bytes, double writes, double reads) {}

    private record Column(int nodes, Traffic idle, Traffic unabridged, Duration takeover, Duration thirdExpired) {}

    private static final class Fleet {
        final TestSubscription hook = new TestSubscription("hook");
        final SimulatedSenders senders = new SimulatedSenders(0, Storage.EMBEDDED, 1, List.of(hook));
        final MeteredEventStore meter = new MeteredEventStore(senders.endpoint);
        final BlockingEventStore status = new BlockingEventStore(meter);

        Fleet(int nodes, double loss) {
            senders.endpoint = meter;
            senders.writeLatency = Duration.ofMillis(20);
            for (int node = 0; node < nodes; node++) {
                senders.start("edge-" + (100 + node));
                senders.run(POLL.dividedBy(nodes));
            }
            senders.run(POLL.multipliedBy(3));
            senders.loss = loss;
        }

        /** Includes the queries of each node's status poll. */
        Traffic idle() {
            meter.bytes = 0;
            meter.writes = 0;
            meter.reads = 0;
            for (long poll = 0; poll < IDLE.dividedBy(POLL); poll++) {
                senders.run(POLL);
                for (SenderProcess _ : senders.processes) {
                    assertThat(status.usage().senders()).isNotEmpty();
                    assertThat(status.progressFrom(0).count()).isOne();
                }
            }
            double nodeSeconds = (double) senders.processes.size() * IDLE.toSeconds();
            return new Traffic(meter.bytes / nodeSeconds, meter.writes / nodeSeconds, meter.reads / nodeSeconds);
        }

        void downgradeStore() {
            meter.isUnknown = request ->
                    request instanceof EventCommand.SinceFormat3 || request instanceof EventQuery.ReadBriefUsage;
        }

        Duration deliver() {
            senders.publish(1);
            return senders.runUntil(LIMIT, () -> hook.acknowledged.cardinality() == senders.published());
        }

        Duration takeOver() {
            assertThat(deliver()).isLessThan(LIMIT);
            senders.senderOf(hook).kill();
            return deliver();
        }

        /** Kills the oldest senders, and returns the time until the last of them is expired. */
        Duration lose(int count) {
            List<SenderProcess> lost = senders.processes.subList(0, count);
            lost.forEach(SenderProcess::kill);
            var names = lost.stream().map(process -> process.node).collect(Collectors.toSet());
            return senders.runUntil(
                    LIMIT,
                    () -> senders.store.read(new EventQuery.ReadUsage()).senders().stream()
                            .map(SenderEntry::node)
                            .noneMatch(names::contains));
        }
    }

    @Test
    void idleTrafficIsBoundedAndADeadSenderIsReplacedInTime() {
        var fleet = new Fleet(40, /* loss= */ 0);

        assertThat(fleet.idle().bytes()).isLessThan(MAX_IDLE_BYTES_PER_SECOND);
        assertThat(fleet.takeOver()).isBetween(Duration.ofSeconds(6), FAILOVER);
        assertThat(fleet.senders.notices).isEmpty();
    }

    @Test
    void theLastSenderExpiresThoseThatItDidNotWatch() {
        var fleet = new Fleet(40, /* loss= */ 0);

        assertThat(fleet.lose(39)).isLessThanOrEqualTo(Duration.ofMillis(16_200));
        assertThat(fleet.deliver()).isLessThan(POLL);
    }

    @Test
    void sendersKeepTheirLeasesIfTheStoreLacksTheBriefRequests() {
        var fleet = new Fleet(20, /* loss= */ 0);
        fleet.downgradeStore();

        assertThat(fleet.status.usage().senders()).hasSize(20);
        assertThat(fleet.takeOver()).isLessThanOrEqualTo(FAILOVER);
        assertThat(fleet.senders.notices).isEmpty();
    }

    @Test
    @Tag("exhaustive")
    void idleTrafficAndFailoverDoNotGrowWithTheFleet() {
        List<Column> columns =
                IntStream.of(5, 50, 500).mapToObj(DeliveryScaleTest::measure).toList();

        var table = new MeasurementTable();
        for (Column each : columns) {
            table.column(each.nodes);
            table.add("idle bytes per node and second", "%.1f", each.idle.bytes);
            table.add("the same without the brief requests", "%.1f", each.unabridged.bytes);
            table.add("idle writes per node and second", "%.1f", each.idle.writes);
            table.add("idle reads per node and second", "%.1f", each.idle.reads);
            table.add("idle writes per second in total", "%.1f", each.idle.writes * each.nodes);
            table.add("idle kB per second in total", "%.1f", each.idle.bytes * each.nodes / 1e3);
            table.add("seconds until a dead sender's successor delivers", "%.1f", each.takeover.toMillis() / 1e3);
            table.add("seconds until a lost third is expired", "%.1f", each.thirdExpired.toMillis() / 1e3);
        }
        table.print("nodes");
        assertThat(columns).allSatisfy(column -> {
            assertThat(column.idle.bytes).isLessThan(MAX_IDLE_BYTES_PER_SECOND);
            assertThat(column.takeover).isLessThanOrEqualTo(FAILOVER);
            assertThat(column.thirdExpired).isLessThanOrEqualTo(FAILOVER);
        });
    }

    private static Column measure(int nodes) {
        var old = new Fleet(nodes, /* loss= */ 0.01);
        old.downgradeStore();
        old.senders.run(POLL);
        var fleet = new Fleet(nodes, /* loss= */ 0.01);
        return new Column(nodes, fleet.idle(), old.idle(), fleet.takeOver(), fleet.lose(Math.ceilDiv(nodes, 3)));
    }
}
