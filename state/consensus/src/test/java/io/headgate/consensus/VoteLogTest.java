package io.headgate.consensus;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.Invariant;
import io.headgate.property.Precondition;
import io.headgate.property.Rule;
import io.headgate.property.StateMachine;
import io.headgate.property.TestCase;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class VoteLogTest {
    /** The ring beside a sorted map. */
    static class LogMachine {
        private final VoteLog log = new VoteLog(0);
        private final NavigableMap<Long, Vote> model = new TreeMap<>();
        private long compacted;

        @Rule
        void set(TestCase tc) {
            long slot = compacted + tc.draw(integers(1, 100));
            Ballot ballot = new Ballot(tc.draw(integers(1, 3)), 1);
            Vote vote = tc.draw(integers(0, 4)) == 0
                    ? new FaultyVote(slot, ballot)
                    : new LogEntry(slot, ballot, EntryKind.COMMANDS, Payload.of(new byte[tc.draw(integers(0, 9))]));
            log.set(vote);
            model.put(slot, vote);
        }

        @Rule
        void append() {
            LogEntry entry = LogEntry.noop(log.intactThrough() + 1, new Ballot(1, 1));
            log.set(entry);
            model.put(entry.slot(), entry);
        }

        @Rule
        @Precondition("hasVotes")
        void dropDead(TestCase tc) {
            long from = compacted + tc.draw(integers(0, 60));
            Ballot below = new Ballot(tc.draw(integers(1, 4)), 1);
            log.dropDead(from, below);
            model.values().removeIf(vote -> vote.slot() >= from && below.isAbove(vote.ballot()));
        }

        boolean hasVotes() {
            return !model.isEmpty();
        }

        @Rule
        void compact(TestCase tc) {
            compacted += tc.draw(integers(0, 40));
            log.compact(compacted);
            model.headMap(compacted, true).clear();
        }

        @Invariant
        void theLogHoldsWhatTheMapHolds() {
            long last = model.isEmpty() ? compacted : model.lastKey();
            assertThat(log.last()).isEqualTo(last);
            assertThat(log.compactedThrough()).isEqualTo(compacted);
            long intact = compacted;
            while (model.get(intact + 1) instanceof LogEntry) {
                intact++;
            }
            assertThat(log.intactThrough()).isEqualTo(intact);
            long bytes = 0;
            long faulty = 0;
            for (long slot = compacted + 1; slot <= last; slot++) {
                Vote vote = model.get(slot);
                assertThat(log.get(slot)).isSameAs(vote);
                bytes += vote instanceof LogEntry entry ? entry.weightBytes() : 0;
                faulty = faulty == 0 && vote instanceof FaultyVote ? slot : faulty;
            }
            assertThat(log.bytes()).isEqualTo(bytes);
            assertThat(log.firstFaulty()).isEqualTo(faulty);
        }
    }

    @Test
    void whatIsEvictedKeepsAllButItsCommands() {
        var log = new VoteLog(0);
        var ballot = new Ballot(1, 1);
        var payload = Payload.of(new byte[] {1, 2, 3});
        log.set(new LogEntry(1, ballot, EntryKind.COMMANDS, payload));
        log.set(new LogEntry(2, ballot, EntryKind.MEMBERSHIP, payload));
        log.set(new LogEntry(3, ballot, EntryKind.COMMANDS, payload));
        long bytes = log.bytes();

        log.evict(2);

        assertThat(log.entry(1)).isEqualTo(new LogEntry(1, ballot, EntryKind.COMMANDS, payload.evicted()));
        assertThat(log.entry(1).payload().isEvicted()).isTrue();
        assertThat(log.entry(2).payload()).isSameAs(payload);
        assertThat(log.entry(3).payload()).isSameAs(payload);
        assertThat(log.bytes()).isEqualTo(bytes);
        log.compact(3);
        assertThat(log.bytes()).isZero();
    }

    @HegelTest(testCases = 300)
    void theRingIsLikeASortedMap(TestCase tc) {
        StateMachine.run(tc, LogMachine::new);
    }
}
