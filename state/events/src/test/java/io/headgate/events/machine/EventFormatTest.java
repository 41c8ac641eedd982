package io.headgate.events.machine;

import static io.headgate.events.DeliveryState.DEAD;
import static io.headgate.events.DeliveryState.DELIVERED;
import static io.headgate.events.DeliveryState.WAITING;
import static io.headgate.events.machine.EventFixtures.TOTAL;
import static io.headgate.events.machine.EventFixtures.assertRejected;
import static io.headgate.events.machine.EventFixtures.embedded;
import static io.headgate.events.machine.EventFixtures.external;
import static io.headgate.events.machine.EventFixtures.item;
import static io.headgate.events.machine.EventFixtures.update;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.headgate.events.ConsumerCommit;
import io.headgate.events.ConsumerId;
import io.headgate.events.DeliveryUpdate;
import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.EventPosition;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.EventStoreRejection.Reason;
import io.headgate.events.ExternalLogReport;
import io.headgate.events.ExternalLogReport.PartitionReport;
import io.headgate.events.Publication;
import io.headgate.events.SenderEntry;
import io.headgate.events.SubscriptionClaim;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.SubscriptionEntry.Pause;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.store.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EventFormatTest {
    private final EventStorePair store = new EventStorePair();
    private final List<String> lines = new ArrayList<>();

    /** Stores and logs in this format exist. Never change the sample: add a format. */
    @Test
    void requestsResponsesAndRowsMatchTheSampleOfFormatOne() throws IOException {
        applyEveryCommand();
        runEveryQuery();
        lines.addAll(store.rows());
        assertSample("format-1.txt", lines);

        int released = lines.size();
        useClusterFormatThree();
        store.rows().stream().filter(row -> row.contains(" TRACKING ")).forEach(lines::add);
        assertSample("cluster-format-3.txt", lines.subList(released, lines.size()));

        for (Class<?> type : List.of(EventCommand.class, EventQuery.class)) {
            assertThat(type.getPermittedSubclasses()).allMatch(request -> hasLine(request.getSimpleName()));
        }
        assertThat(EventTree.values()).allMatch(tree -> hasLine(tree.number() + " " + tree));
    }

    private void assertSample(String name, List<String> actual) throws IOException {
        try (InputStream sample = requireNonNull(getClass().getResourceAsStream(name))) {
            assertThat(String.join("\n", actual) + "\n").isEqualTo(new String(sample.readAllBytes(), UTF_8));
        }
    }

    private void useClusterFormatThree() {
        long id = store.apply(
                        new EventCommand.CreateSubscription(new SubscriptionDefinition("c", "kafka"), Bytes.EMPTY))
                .id();
        apply(new EventCommand.TrackClock());
        store.nowMillis += 100_000;
        var grown = new PartitionReport(1, 25, ExternalLogReport.INTACT, 0);
        apply(new EventCommand.TrackLog(2, new ExternalLogReport(0, "one", List.of(grown, grown))));
        var empty = new PartitionReport(0, 0, 0, 26);
        apply(new EventCommand.TrackLog(2, new ExternalLogReport(1, "two", List.of(empty, empty))));
        apply(new EventCommand.RecordLoss(new ConsumerId(id, 0), 99));
        apply(new EventCommand.AcknowledgeLoss(id));
        read(new EventQuery.ReadLineage(2));
        read(new EventQuery.ListLosses(0, 2));
        long watched = store.apply(new EventCommand.Join("watched", 12));
        long sender = store.apply(new EventCommand.Join("watcher", 13));
        var sync = new EventCommand.Sync(sender, 1, List.of(), List.of(), List.of());
        var brief = new EventCommand.BriefSync(sync, 3, sender, List.of(watched));
        apply(brief);
        assertThat(ByteBuffer.wrap(EventStoreCodec.encodeCommand(brief))).matches(EventStoreCodec::needsFormat3);
        read(new EventQuery.ReadBriefUsage());
    }

    private boolean hasLine(String start) {
        return lines.stream().anyMatch(line -> line.startsWith(start + " "));
    }

    private void applyEveryCommand() {
        var topics = List.of(embedded("own", 1), external("kafka"));
        apply(new EventCommand.Configure(7, 9_000, topics, List.of(new SubscriptionDefinition("a", "own"))));
        apply(new EventCommand.ReportEnds(2, List.of(20L, 30L)));
        long version = apply(
                        new EventCommand.CreateSubscription(new SubscriptionDefinition("b", "kafka"), Bytes.of("{}")))
                .version();
        apply(new EventCommand.UpdateSubscription(4, version, Bytes.of("[]"), Pause.BY_OPERATOR));
        apply(new EventCommand.Append(List.of(
                new Publication("own", List.of(item("key", 1), item("", 2), item("", 3), item("", 4), item("", 5))),
                new Publication("own", List.of(item("key", 2))),
                new Publication("none", List.of()))));
        apply(new EventCommand.Rewind(3, List.of(0L)));
        long sender = apply(new EventCommand.Join("node", 11));
        List<SubscriptionClaim> claims = List.of(
                new SubscriptionClaim(3, List.of(0), TOTAL, TOTAL, 12, Bytes.of("ok")),
                new SubscriptionClaim(4, List.of(1), TOTAL, TOTAL, 13, Bytes.EMPTY));
        apply(new EventCommand.Sync(sender, 1, List.of(), List.of(new SenderEntry(1, "old", 2)), claims));
        var ordered = new DeliveryUpdate(3, 5, WAITING, -8, 9, 2, List.of(), null);
        List<ConsumerCommit> commits = List.of(
                new ConsumerCommit(
                        new ConsumerId(3, 0),
                        1,
                        4,
                        List.of(update(0, DELIVERED), update(1, DEAD), update(2, DEAD), ordered),
                        0),
                new ConsumerCommit(new ConsumerId(4, 1), 0, 31, List.of(update(30, WAITING)), 14),
                new ConsumerCommit(new ConsumerId(4, 0), 0, 21, List.of(), 0));
        apply(new EventCommand.Sync(sender, 2, commits, List.of(), claims));
        apply(new EventCommand.RetryDeadLetters(3, EventPosition.FIRST, new EventPosition(0, 1)));
        apply(new EventCommand.DiscardDeadLetters(3, new EventPosition(0, 3), EventPosition.LAST));
        apply(new EventCommand.Leave(1));
        apply(new EventCommand.Reclaim());
        apply(new EventCommand.RemoveSubscription(4, true));
        record(
                new EventCommand.RemoveTopic(1),
                EventStoreCodec.encodeCommand(new EventCommand.RemoveTopic(1)),
                EventStoreCodec.encodeRejection(new EventStoreRejection(Reason.INVALID, "no")));
    }

    private void runEveryQuery() {
        var consumer = new ConsumerId(3, 0);
        read(new EventQuery.AwaitActivity(1));
        read(new EventQuery.ReadCatalog(1));
        read(new EventQuery.FindSubscription("a"));
        read(new EventQuery.ReadEvents(1, 0, 3, 2, 100));
        read(new EventQuery.FindEvent(1, new EventPosition(0, 9)));
        read(new EventQuery.FindOffsets(1, 5));
        read(new EventQuery.ListWaitingKeys(consumer, -9, 2));
        read(new EventQuery.ReadDue(consumer, 1, 2, 50, 3, 100));
        read(new EventQuery.ReadKey(consumer, -8, 1, 2, 100));
        read(new EventQuery.ListDeliveries(3, DEAD, EventPosition.FIRST, 2));
        read(new EventQuery.FindDelivery(3, EventPosition.FIRST));
        read(new EventQuery.ListProgress(3, 2));
        read(new EventQuery.ReadUsage());
    }

    private <R> R apply(EventCommand<R> command) {
        R result = store.apply(command);
        record(command, EventStoreCodec.encodeCommand(command), EventStoreCodec.encodeResult(command, result));
        return result;
    }

    private <R> void read(EventQuery<R> query) {
        record(query, EventStoreCodec.encodeQuery(query), EventStoreCodec.encodeResult(query, store.read(query)));
    }

    private void record(Object request, byte[] encoded, byte[] response) {
        lines.add(request.getClass().getSimpleName() + " " + HexFormat.of().formatHex(encoded) + " "
                + HexFormat.of().formatHex(response));
    }

    @Test
    void malformedRequestsAreRejectedWithTheirPosition() {
        assertRejected(Reason.INVALID, "byte 1: format version 2 (expected: 1..1)", () -> decode("041a"));
        assertRejected(Reason.INVALID, "tag 63", () -> decode("027e"));
        assertThat(catchThrowable(() -> decode("027e"))).matches(EventStoreRejection::isUnsupported);
        assertRejected(Reason.INVALID, "list size 2147483647", () -> decode("0202feffffff0f"));
        assertRejected(Reason.INVALID, "1 more bytes", () -> decode("021a00"));
        assertRejected(
                Reason.INVALID,
                "at most 10485760",
                () -> EventStoreCodec.decodeCommand(ByteBuffer.allocate(EventLimits.MAX_COMMAND_BYTES + 1)));
    }

    /** A rejection would promise that the command has had no effect. */
    @Test
    void aMalformedResponseIsNotARejection() {
        var leave = new EventCommand.Leave(1);
        byte[] rejection = EventStoreCodec.encodeRejection(new EventStoreRejection(Reason.UNSUPPORTED, "etcd"));

        assertRejected(
                Reason.UNSUPPORTED, "etcd", () -> EventStoreCodec.decodeResult(leave, ByteBuffer.wrap(rejection)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EventStoreCodec.decodeResult(leave, ByteBuffer.wrap(rejection, 0, 3)));
    }

    private static void decode(String hex) {
        EventStoreCodec.decodeCommand(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }
}
