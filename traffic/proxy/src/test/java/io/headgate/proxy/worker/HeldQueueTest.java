package io.headgate.proxy.worker;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.proxy.filter.QueueTurn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Runs generated sequences in which held requests arrive, buffer body bytes, leave and are admitted. The model is a
 * list that is scanned from its start to find the next request due.
 */
class HeldQueueTest {
    private static final int STEPS = 60;

    @HegelTest
    void whoWaitsIsLetInInOrderAndInTimeAndNeverAfterLeaving(TestCase tc) {
        new Model(tc).run();
    }

    @Test
    void aRequestOnItsWayToItsOwnWorkerIsNotChargedAndCanStillLeave() {
        var usage = new HeldQueue.Usage();
        var queue = new HeldQueue<String>(usage);
        queue.limit(/* capacity= */ 1, /* reservedPerRank= */ 0, /* maxBodyBytes= */ 10);
        var ticket = Objects.requireNonNull(queue.enqueue("a", 0, /* deadlineNanos= */ 1, /* nowNanos= */ 0));
        assertThat(queue.next(/* nowNanos= */ 0)).isEqualTo("a");
        assertThat(ticket.hasLeft()).isFalse();
        assertThat(ticket.addBodyBytes(5)).isTrue();
        ticket.leave();
        assertThat(ticket.hasLeft()).isTrue();
        assertThat(usage.slots().used()).isZero();
        assertThat(usage.bodyBytes().used()).isZero();
    }

    @Test
    void soManyArePassedOverThatToAskCostsAsMuchAsOneRequest() {
        int all = HeldQueue.MAX_SKIPPED + 1;
        var queue = new HeldQueue<Integer>(new HeldQueue.Usage());
        queue.limit(all, /* reservedPerRank= */ 0, /* maxBodyBytes= */ 0);
        for (int number = 0; number < all; number++) {
            assertThat(queue.enqueue(number, 0, /* deadlineNanos= */ 1, /* nowNanos= */ 0))
                    .isNotNull();
        }
        List<Integer> asked = new ArrayList<>();
        assertThat(queue.next(
                        0,
                        number -> {
                            asked.add(number);
                            return QueueTurn.Answer.ONE_WAITS;
                        },
                        /* nowNanos= */ 0))
                .isNull();
        assertThat(asked).hasSize(HeldQueue.MAX_SKIPPED);
        assertThat(queue.size()).isEqualTo(all);
    }

    /** Somebody who waits, by the list's account. */
    private static final class Guest {
        final int number;
        final int rank;
        long untilNanos;
        /** Not if somebody else has got it: then its time is over. */
        boolean hasPlace = true;

        HeldQueue<Guest>.@Nullable Ticket ticket;
        int bytes;

        Guest(int number, int rank, long untilNanos) {
            this.number = number;
            this.rank = rank;
            this.untilNanos = untilNanos;
        }

        @Override
        public String toString() {
            return "guest " + number;
        }
    }

    /** The queue, and beside it a list that says what the queue has to do. */
    private static final class Model {
        private final TestCase tc;
        private final HeldQueue<Guest> queue = new HeldQueue<>(new HeldQueue.Usage());
        private final List<Guest> waiting = new ArrayList<>();
        private final List<Guest> gone = new ArrayList<>();
        private int most;
        private int share;
        private int mostContentBytes;
        private long nowNanos;

        Model(TestCase tc) {
            this.tc = tc;
            // Monotonic time may pass the greatest number while somebody waits.
            nowNanos = tc.draw(sampledFrom(0L, Long.MAX_VALUE - 5), "startNanos");
            limit();
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                switch (tc.draw(
                        sampledFrom("join", "join", "content", "leave", "next", "turns", "some", "time", "limit"),
                        "step")) {
                    case "join" ->
                        join(new Guest(
                                i,
                                tc.draw(integers(0, QueueTurn.RANKS - 1), "rank"),
                                nowNanos + tc.draw(integers(0, 10), "stays")));
                    case "content" -> addContent();
                    case "leave" -> leave();
                    case "next" -> next();
                    case "turns" -> nextWhoMayGo();
                    case "some" -> giveOutSome();
                    case "time" -> {
                        nowNanos += tc.draw(integers(0, 5), "passes");
                        letGoWhoseTimeIsOver();
                    }
                    case "limit" -> limit();
                    default -> throw new AssertionError();
                }
                assertThat(queue.size()).isEqualTo(waiting.size());
            }
        }

        /** Every second one, of whom each takes somebody along who waits. */
        private void giveOutSome() {
            int parity = tc.draw(integers(0, 1), "parity");
            List<Guest> given = new ArrayList<>();
            queue.drainMatching(guest -> guest.number % 2 == parity, guest -> {
                assertThat(waiting).as("given out while it waits").contains(guest);
                given.add(guest);
                isGone(guest);
                Guest along = anyOf(waiting);
                if (along != null && along.ticket != null) {
                    along.ticket.leave();
                    isGone(along);
                }
            });
            assertThat(given).isSortedAccordingTo(Comparator.comparingInt(guest -> guest.number));
            assertThat(waiting).noneMatch(guest -> guest.number % 2 == parity);
        }

        private void limit() {
            most = tc.draw(integers(1, 5), "most");
            mostContentBytes = tc.draw(integers(0, 10), "mostContentBytes");
            share = tc.draw(integers(0, most), "share");
            queue.limit(most, share, mostContentBytes);
        }

        private void join(Guest guest) {
            boolean hasRoom = waiting.stream().filter(each -> each.hasPlace).count() < most || takePlace(guest);
            guest.ticket = queue.enqueue(guest, guest.rank, guest.untilNanos, nowNanos);
            assertThat(guest.ticket != null).as("room for " + guest).isEqualTo(hasRoom);
            if (hasRoom) {
                waiting.add(guest);
            }
        }

        /** The last one of those who are the least important, as long as these have more than their share. */
        private boolean takePlace(Guest newcomer) {
            List<Guest> all = new ArrayList<>(waiting);
            all.add(newcomer);
            Guest loser = all.stream()
                    .filter(each -> each.hasPlace && countOf(all, each.rank) > share)
                    .max(Comparator.<Guest>comparingInt(each -> each.rank).thenComparingInt(each -> each.number))
                    .orElse(newcomer);
            loser.hasPlace = false;
            loser.untilNanos = nowNanos;
            return loser != newcomer;
        }

        private static long countOf(List<Guest> all, int rank) {
            return all.stream()
                    .filter(each -> each.hasPlace && each.rank == rank)
                    .count();
        }

        private void addContent() {
            Guest guest = anyOf(waiting);
            if (guest != null && guest.ticket != null) {
                int bytes = tc.draw(integers(0, 6), "bytes");
                boolean hasRoom = waiting.stream().mapToInt(each -> each.bytes).sum() + bytes <= mostContentBytes;
                assertThat(guest.ticket.addBodyBytes(bytes))
                        .as("room for content")
                        .isEqualTo(hasRoom);
                guest.bytes += hasRoom ? bytes : 0;
            }
        }

        private void leave() {
            // Whoever is gone may say so once more: a request ends in many ways.
            Guest guest = anyOf(tc.draw(sampledFrom(waiting, gone), "waiting or gone"));
            if (guest != null && guest.ticket != null) {
                guest.ticket.leave();
                if (waiting.remove(guest)) {
                    gone.add(guest);
                }
            }
        }

        private @Nullable Guest anyOf(List<Guest> guests) {
            return guests.isEmpty() ? null : guests.get(tc.draw(integers(0, guests.size() - 1), "guest"));
        }

        private void next() {
            Guest first = waiting.stream()
                    .filter(guest -> guest.untilNanos - nowNanos > 0)
                    .min(Comparator.comparingInt(guest -> guest.rank))
                    .orElse(null);
            assertThat(queue.next(nowNanos)).isSameAs(first);
            isGone(first);
        }

        private void nextWhoMayGo() {
            int rank = tc.draw(integers(0, QueueTurn.RANKS - 1), "rank");
            List<Guest> asked = new ArrayList<>();
            List<QueueTurn.Answer> answers = new ArrayList<>();
            Guest next = queue.next(
                    rank,
                    guest -> {
                        asked.add(guest);
                        answers.add(tc.draw(sampledFrom(QueueTurn.Answer.values()), "answer"));
                        return answers.getLast();
                    },
                    nowNanos);
            List<Guest> inTime = waiting.stream()
                    .filter(guest -> guest.rank == rank && guest.untilNanos - nowNanos > 0)
                    .toList();
            assertThat(asked).isEqualTo(inTime.subList(0, asked.size()));
            if (answers.contains(QueueTurn.Answer.GO)) {
                assertThat(next).isSameAs(asked.getLast());
                isGone(next);
            } else {
                assertThat(next).isNull();
                assertThat(answers.contains(QueueTurn.Answer.ALL_WAIT) || asked.size() == inTime.size())
                        .as("somebody was not asked")
                        .isTrue();
            }
        }

        private void letGoWhoseTimeIsOver() {
            if (!waiting.isEmpty()) {
                assertThat(queue.wakeNanos() - nowNanos)
                        .as("asked again when the first one's time is over")
                        .isEqualTo(waiting.stream()
                                .mapToLong(guest -> guest.untilNanos - nowNanos)
                                .min()
                                .orElseThrow());
            }
            List<Guest> due = waiting.stream()
                    .filter(guest -> guest.untilNanos - nowNanos <= 0)
                    .sorted(Comparator.<Guest>comparingLong(guest -> guest.untilNanos - nowNanos)
                            .thenComparingInt(guest -> guest.number))
                    .toList();
            for (Guest guest : due) {
                assertThat(queue.pollExpired(nowNanos)).isSameAs(guest);
                isGone(guest);
            }
            assertThat(queue.pollExpired(nowNanos)).isNull();
        }

        private void isGone(@Nullable Guest guest) {
            if (guest != null) {
                waiting.remove(guest);
                gone.add(guest);
            }
        }
    }
}
