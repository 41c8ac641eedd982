package io.headgate.fleet.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FleetClockTest {
    private static final Duration POLL = Duration.ofSeconds(2);

    private final SortedMap<String, ClockReading.Peer> store = new TreeMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private int writes;
    private List<Integer> membersDaysAhead = List.of();
    private int memberReads;

    private final class Node {
        final String name;
        final String site;
        final EventLog events = new EventLog(() -> now);
        final FleetClock clock;
        Duration error;
        Duration suspended = Duration.ZERO;

        Node(String name, int daysAhead) {
            this.name = name;
            site = name.substring(0, 1);
            error = Duration.ofDays(daysAhead);
            Instant booted = now;
            clock = new FleetClock(
                    name,
                    site,
                    events,
                    () -> now.plus(error),
                    () -> Duration.between(booted, now).minus(suspended).toNanos());
            clock.connect(List.copyOf(store.values()));
            publish();
            nodes.add(this);
            poll();
        }

        void poll() {
            if (clock.poll(List.copyOf(store.values()), this::readMembers)) {
                publish();
            }
        }

        List<Duration> readMembers() {
            memberReads++;
            return membersDaysAhead.stream()
                    .map(days -> Duration.ofDays(days).minus(error))
                    .toList();
        }

        void publish() {
            store.put(name, new ClockReading.Peer(name, site, clock.reading()));
            writes++;
        }

        void stop() {
            nodes.remove(this);
            store.remove(name);
        }

        boolean isRight() {
            return Duration.between(now, clock.instant()).abs().toSeconds() <= 5;
        }
    }

    private void run(int polls) {
        for (int i = 0; i < polls; i++) {
            now = now.plus(POLL);
            nodes.forEach(Node::poll);
        }
    }

    private void runWithTheRightTime(int polls) {
        for (int i = 0; i < polls; i++) {
            assertThat(nodes).allMatch(node -> node.isRight() || !node.clock.isSettled());
            run(1);
        }
        assertThat(nodes).allMatch(node -> node.isRight() && node.clock.isSettled());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, -10})
    void theClockThatJumpsLosesATieAndIsReportedUntilItIsCorrected(int days) {
        var first = new Node("a", 0);
        var second = new Node("b", 0);
        run(1);

        first.error = Duration.ofDays(days);
        runWithTheRightTime(100);
        String problem = "node clock is 10 days " + (days > 0 ? "ahead of" : "behind") + " the fleet's time";
        assertThat(first.clock.reading().problem()).isEqualTo(problem);
        assertThat(first.events.since(0)).extracting(NodeEvent::kind).containsExactly(NodeEvent.Kind.PROBLEM);
        assertThat(second.events.since(0)).isEmpty();

        first.error = Duration.ZERO;
        runWithTheRightTime(3);
        assertThat(first.clock.reading().problem()).isNull();

        second.error = Duration.ofDays(days);
        runWithTheRightTime(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {40, -40})
    void aNodeThatStartsWithAWrongClockWaitsForTheFleetsTime(int days) {
        var _ = new Node("b", 0);
        run(1000);

        assertThat(new Node("a", days).clock.isSettled()).isFalse();
        runWithTheRightTime(2);
    }

    @Test
    void aMachineThatRebootsWithAWrongClockDoesNotInheritTheTrustInItsReport() {
        var crashed = new Node("a", 0);
        var _ = new Node("b", 0);
        run(1000);
        nodes.remove(crashed);

        assertThat(new Node("a", 40).clock.isSettled()).isFalse();
        runWithTheRightTime(100);
    }

    @Test
    void anOutvotedClockDoesNotWinBecauseTheOtherNodeRestarts() {
        var right = new Node("b", 0);
        var _ = new Node("a", 10);
        run(5);
        right.stop();
        run(100);

        var _ = new Node("b", 0);
        run(3);
        runWithTheRightTime(100);
    }

    @Test
    void theMembersDecideBetweenTwoNodesOfWhichTheWrongOneStartedFirst() {
        membersDaysAhead = List.of(10, 0, 0);
        var wrong = new Node("a", 10);
        run(100);
        var right = new Node("b", 0);
        for (int i = 0; i < 3; i++) {
            run(1);
            assertThat(right.isRight()).isTrue();
        }
        runWithTheRightTime(100);
        assertThat(nodes)
                .filteredOn(node -> node.clock.reading().problem() != null)
                .containsExactly(wrong);
        // Each node, once a minute.
        assertThat(memberReads).isEqualTo(8);
    }

    @Test
    void oneMemberDoesNotDecide() {
        var member = new Node("a", 0);
        var _ = new Node("b", 0);
        run(5);
        member.error = Duration.ofDays(10);
        membersDaysAhead = List.of(10);
        runWithTheRightTime(100);
    }

    @Test
    void aMajorityOutvotesTheOldestNode() {
        var oldest = new Node("a", 10);
        run(5);
        var _ = new Node("b", 0);
        run(5);
        var _ = new Node("c", 0);
        run(5);

        runWithTheRightTime(100);
        assertThat(nodes)
                .filteredOn(node -> node.clock.reading().problem() != null)
                .containsExactly(oldest);
    }

    @Test
    void aLargeSiteWithAWrongTimeServerDoesNotOutvoteTwoOthers() {
        for (String name : List.of("b1", "b2", "c1")) {
            var _ = new Node(name, 0);
        }
        for (int i = 0; i < 8; i++) {
            var _ = new Node("a" + i, 0);
        }
        run(5);

        nodes.stream().filter(node -> node.site.equals("a")).forEach(node -> node.error = Duration.ofDays(3));
        run(5);

        assertThat(nodes).filteredOn(node -> !node.site.equals("a")).allMatch(Node::isRight);
        runWithTheRightTime(100);
    }

    @Test
    void aMachineThatWasSuspendedIsNotTakenForWrong() {
        var sleeper = new Node("a", 0);
        var _ = new Node("b", 0);
        run(5);
        nodes.remove(sleeper);
        run(3600);

        sleeper.suspended = POLL.multipliedBy(3600);
        nodes.add(sleeper);
        run(3);

        runWithTheRightTime(100);
        assertThat(sleeper.clock.reading().problem()).isNull();
    }

    @Test
    void aSingleNodeFollowsItsOwnClockAtOnce() {
        var only = new Node("a", 10);
        run(5);
        only.error = Duration.ZERO;

        runWithTheRightTime(5);
        assertThat(only.events.since(0)).isEmpty();
    }

    @Test
    void clocksThatAgreeCauseNoWrites() {
        var _ = new Node("a", 0);
        assertThat(new Node("b", 0).clock.isSettled()).isTrue();
        run(1000);

        assertThat(writes).isEqualTo(2);
        assertThat(memberReads).isZero();
    }
}
