package io.headgate.fleet.tickets;

import static io.headgate.fleet.tickets.TicketKeySchedule.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TicketKeyScheduleTest {
    /** The arrays that the schedules hold, as opposed to the copies that they return. */
    private final List<byte[]> generated = new ArrayList<>();

    private final Random random = new Random(1) {
        @Override
        public void nextBytes(byte[] bytes) {
            super.nextBytes(bytes);
            generated.add(bytes);
        }
    };

    /** Returns the start of a period, counted from an arbitrary one. */
    static Instant hour(int number) {
        return Instant.parse("2030-01-31T08:00:00Z").plus(PERIOD.multipliedBy(number));
    }

    static List<String> hex(List<byte[]> secrets) {
        return secrets.stream().map(HexFormat.of()::formatHex).toList();
    }

    static List<String> keys(TicketKeySchedule schedule) {
        return hex(schedule.secrets());
    }

    /** Returns the key that protects new tickets. */
    static String current(TicketKeySchedule schedule) {
        return keys(schedule).getFirst();
    }

    private TicketKeySchedule startAt(int hour) {
        return new TicketKeySchedule(random, hour(hour));
    }

    @Test
    void aKeyIsKnownAnHourAheadEncryptsForOneAndDecryptsForAnother() {
        TicketKeySchedule schedule = startAt(0);
        List<String> first = keys(schedule);
        assertThat(first).hasSize(2).doesNotHaveDuplicates();

        schedule.advance(hour(1).minusNanos(1));
        assertThat(keys(schedule)).isEqualTo(first);
        assertThat(schedule.rotatedAt()).isEqualTo(hour(0));

        schedule.advance(hour(1));
        assertThat(keys(schedule)).hasSize(3).startsWith(first.getLast()).contains(first.getFirst());
        assertThat(schedule.rotatedAt()).isEqualTo(hour(1));

        schedule.advance(hour(2));
        assertThat(keys(schedule)).hasSize(3).contains(first.getLast()).doesNotContain(first.getFirst());
        assertThat(current(schedule)).isNotIn(first);
    }

    @Test
    void anExpiredKeyIsOverwrittenAndNotPassedOn() {
        TicketKeySchedule schedule = startAt(0);
        String expired = current(schedule);

        schedule.advance(hour(2));

        assertThat(generated.getFirst()).containsOnly(0);
        assertThat(schedule.encode()).doesNotContain(expired).contains(current(schedule));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1000, -3, 3, 1000})
    void aClockThatJumpsFarLeavesNoOldKey(int hours) {
        TicketKeySchedule schedule = startAt(0);
        List<String> before = keys(schedule);

        schedule.advance(hour(hours));

        assertThat(keys(schedule)).hasSize(2).doesNotContainAnyElementsOf(before);
    }

    @Test
    void aClockThatIsSetBackOverARotationLosesNoKey() {
        TicketKeySchedule schedule = startAt(0);
        String earlier = current(schedule);
        schedule.advance(hour(1));
        List<String> before = keys(schedule);

        schedule.advance(hour(1).minus(Duration.ofMinutes(1)));
        assertThat(keys(schedule)).startsWith(earlier).containsExactlyInAnyOrderElementsOf(before);

        schedule.advance(hour(1));
        assertThat(keys(schedule)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void nodesWhoseClocksDifferByUpToAnHourDecryptEachOthersTickets(int skew) {
        TicketKeySchedule leader = startAt(0);
        TicketKeySchedule follower = startAt(skew);
        follower.adopt(leader.share());

        for (int hour = 1; hour < 6; hour++) {
            leader.advance(hour(hour));
            follower.adopt(leader.share());
            follower.advance(hour(hour + skew));

            assertThat(follower.isShared()).isTrue();
            assertThat(keys(leader)).contains(current(follower));
            assertThat(keys(follower)).contains(current(leader));
        }
    }

    @Test
    void adoptedKeysEncryptAndTheOwnOneStillDecrypts() {
        TicketKeySchedule leader = startAt(0);
        TicketKeySchedule follower = startAt(0);
        List<String> own = keys(follower);
        assertThat(follower.isShared()).isFalse();

        follower.adopt(leader.share());
        follower.adopt(leader.share());

        assertThat(follower.isShared()).isTrue();
        assertThat(keys(follower))
                .startsWith(current(leader))
                .containsExactlyInAnyOrder(current(leader), keys(leader).getLast(), own.getFirst());
    }

    @Test
    void theKeysOfAStandaloneProcessStayTheNodesOwnInTheNextOne() {
        TicketKeySchedule old = startAt(0);
        old.advance(hour(1));
        TicketKeySchedule next = startAt(1);

        next.adopt(old.encode());

        assertThat(keys(next)).startsWith(current(old)).containsAll(keys(old));
        assertThat(next.isShared()).isFalse();
    }

    @Test
    void expiredKeysAndUnknownWordsAreNotAdopted() {
        TicketKeySchedule schedule = startAt(3);
        List<String> own = keys(schedule);

        schedule.adopt(startAt(0).share() + " v2:later  1:fleet:00");

        assertThat(keys(schedule)).isEqualTo(own);
    }

    @Test
    void manyChangesOfTheLeaderKeepTheNumberOfKeysBounded() {
        TicketKeySchedule follower = startAt(0);
        for (int i = 0; i < 20; i++) {
            TicketKeySchedule leader = startAt(0);

            follower.adopt(leader.share());

            assertThat(keys(follower)).startsWith(current(leader)).hasSizeLessThanOrEqualTo(6);
        }
    }
}
