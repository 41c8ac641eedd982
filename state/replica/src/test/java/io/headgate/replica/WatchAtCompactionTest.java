package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.MembershipChange;
import io.headgate.store.Operation;
import io.headgate.store.Reply;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A watch that starts at the compaction revision reports that revision's deletes (etcd-io/etcd issue 18089). */
final class WatchAtCompactionTest {
    private static final long LEASE = 7;
    private static final Bytes A = Bytes.of("a");
    private static final Bytes B = Bytes.of("b");

    private final ManualCluster cluster = new ManualCluster(2);
    private final Member leader = cluster.member(1);
    private final Member follower = cluster.member(2);
    private final Member joiner = cluster.member(3);

    enum Deletion {
        KEY,
        RANGE,
        TRANSACTION,
        LEASE_EXPIRY
    }

    @ParameterizedTest
    @EnumSource
    void deletesSurviveCompactionRestartAndStateTransfer(Deletion deletion) {
        leader.start();
        follower.start();
        cluster.pass(1_500, leader, follower);
        apply(new Command.GrantLease(LEASE, 2));
        for (Bytes key : List.of(A, B)) {
            apply(new Command.Execute(new Operation.Put(key, Bytes.EMPTY, LEASE, false, false, false)));
        }
        List<String> expected = delete(deletion);
        long revision = leader.replica().keyspace().revision();
        apply(new Command.Execute(Operation.Put.of(A, Bytes.EMPTY)));
        apply(new Command.Compact(revision));
        assertThat(events(leader, revision)).as("after compaction").isEqualTo(expected);

        for (Member member : List.of(leader, follower)) {
            CompletableFuture<Void> checkpoint = member.replica().checkpoint();
            cluster.run(leader, follower);
            assertThat(checkpoint).isCompleted();
        }
        follower.failPower();
        cluster.run(follower);
        assertThat(events(follower, revision)).as("after a restart").isEqualTo(expected);

        var _ = leader.replica()
                .requestFromLeader(new RequestBody.Change(new MembershipChange.Add(List.of(joiner.url()), true)));
        joiner.start();
        cluster.pass(400, leader, follower, joiner);
        assertThat(cluster.checkpointParts()).isPositive();
        assertThat(events(joiner, revision)).as("after a state transfer").isEqualTo(expected);
    }

    /** Deletes in revision 4, and returns the events from there up to the put in revision 5. */
    private List<String> delete(Deletion deletion) {
        var deleteA = new Operation.DeleteRange(KeyRange.of(A), /* previous= */ false);
        return switch (deletion) {
            case KEY -> {
                apply(new Command.Execute(deleteA));
                yield List.of("DELETE a 4", "PUT a 5");
            }
            case RANGE -> {
                apply(new Command.Execute(new Operation.DeleteRange(KeyRange.ALL, /* previous= */ false)));
                yield List.of("DELETE a 4", "DELETE b 4", "PUT a 5");
            }
            case TRANSACTION -> {
                apply(new Command.Execute(
                        new Operation.Txn(List.of(), List.of(Operation.Put.of(B, Bytes.EMPTY), deleteA), List.of())));
                yield List.of("PUT b 4", "DELETE a 4", "PUT a 5");
            }
            case LEASE_EXPIRY -> {
                cluster.pass(2_200, leader, follower);
                yield List.of("DELETE a 4", "DELETE b 4", "PUT a 5");
            }
        };
    }

    private void apply(Command command) {
        CompletableFuture<Reply> reply = leader.replica().submit(command);
        cluster.run(leader, follower);
        assertThat(reply).isCompleted();
    }

    private static List<String> events(Member member, long from) {
        try (Watch watch = member.replica().keyspace().watch(WatchRequest.of(KeyRange.ALL, from), () -> {})) {
            return ((Watch.Polled.Events) watch.poll(100, 1_000))
                    .events().stream()
                            .map(event -> (event instanceof Event.Delete ? "DELETE " : "PUT ")
                                    + event.current().key().text() + " "
                                    + event.current().modRevision())
                            .toList();
        }
    }
}
