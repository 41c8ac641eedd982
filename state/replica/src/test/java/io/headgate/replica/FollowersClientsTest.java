package io.headgate.replica;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.replica.ManualCluster.Member;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.Operation;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that clients of followers wait only for messages and disks, never for a timer. In these tests no time passes
 * once member 1 is the leader.
 */
final class FollowersClientsTest {
    /** In which somebody is asked, and says so to others. */
    private static final int FIRST_ROUND = 1;

    private enum Ask {
        PUT,
        READ
    }

    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    @BeforeEach
    void memberOneLeads() {
        one.start();
        two.start();
        three.start();
        // Longer than it takes until all have told each other the numbers of their disks.
        cluster.pass(3_000, one, two, three);
        assertThat(one.leads()).isTrue();
    }

    private static CompletableFuture<?> ask(Member member, Ask ask) {
        return switch (ask) {
            case PUT -> member.replica().submit(new Command.Execute(Operation.Put.of(Bytes.of("key"), Bytes.of("a"))));
            case READ -> member.replica().readIndex();
        };
    }

    /** Rounds until the answer is there: in each, what is under way arrives, and a sync ends. */
    private int rounds(CompletableFuture<?> answer) {
        int rounds = 0;
        while (!answer.isDone()) {
            assertThat(cluster.step(one, two, three)).as("anything goes on").isTrue();
            rounds++;
        }
        return rounds;
    }

    @Test
    void aPutAtAFollowerTakesFourMessagesAndASync() {
        // Its batch to the leader, the entry to all, their votes, and that it is chosen.
        assertThat(rounds(ask(two, Ask.PUT))).isEqualTo(FIRST_ROUND + 4 + 1);
    }

    @Test
    void aReadAtAFollowerTakesFourMessages() {
        cluster.run(one, two, three);
        // Another member's put, of which member 2 has not been told that it is chosen.
        assertThat(rounds(ask(one, Ask.PUT))).isPositive();
        // The question to the leader, whether it still leads to all, that it does, and the place in the log.
        assertThat(rounds(ask(two, Ask.READ))).isEqualTo(FIRST_ROUND + 4);
    }

    @HegelTest
    void whateverIsAskedOfWhicheverMemberIsAnsweredBeforeTimePasses(TestCase tc) {
        var answers = new ArrayList<CompletableFuture<?>>();
        for (int pause : tc.draw(lists(integers(0, 3)).minSize(1).maxSize(20), "rounds between")) {
            answers.add(
                    ask(cluster.member(tc.draw(integers(1, 3), "member")), tc.draw(sampledFrom(Ask.values()), "ask")));
            for (int round = 0; round < pause; round++) {
                cluster.step(one, two, three);
            }
        }
        cluster.run(one, two, three);
        assertThat(answers).allMatch(CompletableFuture::isDone);
    }
}
