package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.events.EventCommand;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.StepResult;
import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.store.Alarm;
import io.headgate.store.Command;
import io.headgate.store.Keyspace;
import io.headgate.store.Reply;
import io.headgate.store.Response;
import io.headgate.store.Unavailable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the event store shares a member with the keys. */
final class ReplicatedEventsTest {
    private static final EventCommand.Append APPEND = EventSamples.append(new byte[2_000]);

    private static CompletableFuture<Object> submit(Member member, EventCommand<?> command) {
        return EventSamples.submit(member.replica(), command, member.nanoTime());
    }

    private static PagedCluster configured(int members) {
        PagedCluster cluster = PagedCluster.started(members);
        cluster.await(submit(cluster.member(1), EventSamples.CONFIGURE));
        return cluster;
    }

    private static void assertRejected(CompletableFuture<?> request, Unavailable.Reason reason) {
        Throwable failure = request.exceptionNow();
        assertThat(failure instanceof CompletionException ? failure.getCause() : failure)
                .isInstanceOfSatisfying(Unavailable.class, unavailable -> {
                    assertThat(unavailable.reason()).isEqualTo(reason);
                    assertThat(unavailable.definite()).isTrue();
                });
    }

    @Test
    void eventsLeaveTheKeysUnchangedAndIgnoreTheirAlarm() {
        PagedCluster cluster = configured(1);
        Member one = cluster.member(1);
        Keyspace keys = one.replica().keyspace();
        cluster.await(PagedCluster.put(one, 0));
        cluster.await(one.replica().submit(new Command.SetAlarm(new Alarm(9, Alarm.Kind.NO_SPACE), true)));
        List<Object> before = List.of(keys.revision(), keys.storeBytes(), keys.hash(0));

        assertThat(cluster.await(submit(one, APPEND))).asString().contains("Accepted");
        assertThat(cluster.await(submit(one, new EventCommand.RemoveTopic(99))))
                .isInstanceOf(EventStoreRejection.class);

        assertThat(List.of(keys.revision(), keys.storeBytes(), keys.hash(0))).isEqualTo(before);
        assertThat(keys.extensionBytes()).isGreaterThan(2_000);
    }

    @Test
    @Tag("slow")
    void saturatingPublishersLeaveRoomForKeysLeasesAndSenders() {
        var cluster = new PagedCluster(1);
        Member one = cluster.member(1);
        // The appends in flight far exceed the quota of the keys.
        one.settings =
                ReplicaSettings.DEFAULT.withQuotaAndRetention(/* quotaBytes= */ 100_000, new HistoryRetention.All());
        cluster.start();
        cluster.await(submit(one, EventSamples.CONFIGURE));
        cluster.await(one.replica().submit(new Command.GrantLease(7, 60)));
        EventCommand.Append large = EventSamples.append(new byte[EventTraffic.MAX_IN_FLIGHT_BYTES / 8]);
        List<CompletableFuture<Object>> admitted = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            admitted.add(submit(one, large));
        }

        assertRejected(submit(one, APPEND), Unavailable.Reason.OVERLOADED);
        CompletableFuture<Reply> put = PagedCluster.put(one, 0);
        CompletableFuture<Object> join = submit(one, new EventCommand.Join("node", 1));
        CompletableFuture<Long> renewal = one.replica().requestFromLeader(new RequestBody.KeepAlive(7));

        assertThat(cluster.await(put).response()).isInstanceOf(Response.Written.class);
        assertThat(cluster.await(join)).isInstanceOf(Long.class);
        assertThat(cluster.await(renewal)).isEqualTo(60);
        assertThat(admitted).allSatisfy(append -> assertThat(append).isCompleted());
        assertThat(one.replica().keyspace().alarms()).isEmpty();
        assertThat(cluster.await(submit(one, APPEND))).asString().contains("Accepted");
    }

    @Test
    void aStateTransferBringsTheEventsAndWakesLongPolls() {
        PagedCluster cluster = configured(3);
        Member one = cluster.member(1);
        Member three = cluster.member(3);
        Member[] all = cluster.running;
        cluster.running = new Member[] {one, cluster.member(2)};
        cluster.await(submit(one, APPEND));
        cluster.load();
        cluster.manual.drop();

        cluster.running = all;
        CompletableFuture<Void> change;
        do {
            change = three.replica().nextEventChange();
            cluster.manual.pass(1);
            cluster.manual.step(all);
        } while (three.replica().counters().installedStates() == 0 && three.nanoTime() < 60_000_000_000L);

        assertThat(change).isCompleted();
        assertThat(EventSamples.hash(three.replica())).isEqualTo(EventSamples.hash(one.replica()));
        assertThat(three.replica().keyspace().extensionBytes()).isGreaterThan(2_000);
    }

    @Test
    @Tag("slow")
    void aFullDiskRejectsAppendsUntilEventsAreReclaimed() {
        PagedCluster cluster = configured(1);
        Member one = cluster.member(1);
        one.disk.limitTo(600_000);
        CompletableFuture<Object> last;
        int attempts = 0;
        do {
            last = submit(one, APPEND);
            cluster.pass(20);
        } while (!last.isCompletedExceptionally() && ++attempts < 1_000);
        assertRejected(last, Unavailable.Reason.DISK);

        while (!((StepResult) cluster.await(submit(one, new EventCommand.Reclaim()))).isComplete()) {
            cluster.pass(20);
        }
        cluster.pass(8_000);

        assertThat(one.replica().view().errors()).isEmpty();
        assertThat(cluster.await(submit(one, APPEND))).asString().contains("Accepted");
    }

    @Test
    void aClusterWithAnOlderMemberRejectsEvents() {
        var cluster = new PagedCluster(3);
        cluster.member(3).newestFormat = 1;
        cluster.start();

        CompletableFuture<Object> configure = submit(cluster.member(1), EventSamples.CONFIGURE);

        assertRejected(configure, Unavailable.Reason.FORMAT);
    }
}
