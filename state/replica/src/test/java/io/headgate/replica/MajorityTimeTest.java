package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.headgate.events.codec.EventStoreCodec;
import io.headgate.replica.ManualCluster.Member;
import io.headgate.store.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MajorityTimeTest {
    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    @ParameterizedTest
    @ValueSource(ints = {-10, 10})
    void aMemberWithAWrongClockDatesEventsByTheOthersAlsoWhileOneIsDown(int days) {
        Stream.of(one, two, three).forEach(Member::start);
        cluster.pass(3_000, one, two, three);

        two.clockErrorMillis = Duration.ofDays(days).toMillis();
        cluster.pass(3_000, one, two);

        assertThat(one.replica().wallMillis()).isEqualTo(one.wallMillis());
        assertThat(two.replica().wallMillis()).isCloseTo(one.wallMillis(), within(1_000L));
    }

    @Test
    void theLaterClockWinsATie() {
        two.clockErrorMillis = Duration.ofDays(-10).toMillis();
        Stream.of(one, two).forEach(Member::start);
        cluster.pass(3_000, one, two);

        assertThat(one.replica().wallMillis()).isEqualTo(one.wallMillis());
        assertThat(two.replica().wallMillis()).isCloseTo(one.wallMillis(), within(1_000L));
    }

    @Test
    void aStartingMemberDatesNoEventBeforeItKnowsAPeersTime() {
        Stream.of(one, two, three).forEach(Member::start);
        cluster.pass(3_000, one, two, three);
        two.clockErrorMillis = Duration.ofDays(-10).toMillis();
        two.failPower();
        cluster.run(two);
        Bytes command = Bytes.wrap(EventStoreCodec.encodeCommand(EventSamples.CONFIGURE));

        CompletableFuture<Object> alone = two.replica().submitEventCommand(command, 0);
        cluster.pass(10_000, two);
        CompletableFuture<Object> joined = two.replica().submitEventCommand(command, 0);
        cluster.pass(4_000, one, two, three);

        assertThat(alone.exceptionNow()).hasMessageContaining("no other member is reachable");
        assertThat(joined).isCompleted();
    }
}
