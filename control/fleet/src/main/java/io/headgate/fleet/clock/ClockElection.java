package io.headgate.fleet.clock;

import io.headgate.fleet.clock.ClockReading.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One node's comparison of its clock with the other nodes' clocks. Sans-I/O; confined to one thread.
 *
 * <p>Each clock is represented by its <em>base</em>: its reading minus this node's monotonic time. A base changes only
 * when the clock jumps. It is measured when a peer's reading changes between two polls. A node asks for new readings
 * when it connects and when its clock jumps, and up to {@value #VOTERS} voters, the same for all nodes, respond.
 *
 * <p>The clock with which most voters agree wins. In a tie the store's members decide, if at least two of them agree:
 * one alone may be the machine with the wrong clock. Otherwise the lowest rank wins. A node takes the next rank when it
 * starts and when its clock jumps, and the last rank while it is outvoted, so the steadiest clock wins.
 *
 * <p>For example, west and east agree, and west's clock jumps ten days ahead. West continues the previous time by its
 * monotonic clock, and asks with a new rank. East responds and wins the tie. West then follows east's base.
 */
final class ClockElection {
    private static final long TOLERANCE_MILLIS = ClockReading.TOLERANCE.toMillis();

    /** A reading that changed between polls that are further apart has an unknown age. */
    private static final long MAX_POLL_GAP_MILLIS = 15_000;

    /** The time for which a starting node waits for a response: until the report of a dead node has expired. */
    private static final long RESPONSE_TIMEOUT_MILLIS = 10_000;

    /** The time for which a result outlasts its voters, which may be restarting or reconnecting. */
    private static final long HOLD_MILLIS = 30_000;

    /** An outvoted node repeats its question, which corrects a measurement that a delay has distorted. */
    private static final long REPEAT_MILLIS = 60_000;

    private static final int VOTERS = 5;
    private static final long OUTVOTED = Long.MAX_VALUE;

    /**
     * The result of the election. Immutable.
     *
     * @param baseMillis the fleet's time minus the monotonic time
     * @param isShared whether other nodes have confirmed that base, so that it outlasts a jump of the system clock
     * @param isSettled false while a starting node does not know yet whether its clock is wrong
     */
    record Result(long baseMillis, boolean isShared, boolean isSettled) {
        /** Returns the fleet's time, in milliseconds since 1970. */
        long millis(long systemMillis, long monotonicMillis) {
            return isShared && !agree(systemMillis - monotonicMillis, baseMillis)
                    ? monotonicMillis + baseMillis
                    : systemMillis;
        }
    }

    private record Vote(String node, long baseMillis, long rank) {
        long support(List<Long> bases) {
            return bases.stream().filter(base -> agree(base, baseMillis)).count();
        }
    }

    private final String self;
    private final @Nullable String site;

    /** The other nodes' readings at the last poll. */
    private Map<String, ClockReading> seen = Map.of();

    /** The bases of the clocks that have been measured, by node. */
    private final Map<String, Long> bases = new HashMap<>();

    /** The bases of the members' clocks; null unless they have been measured for the current tie. */
    private @Nullable List<Long> memberBases;

    private boolean needsMembers;
    private Result result = new Result(0, /* isShared= */ false, /* isSettled= */ false);
    private boolean hasConnected;
    private long rank;

    // The published reading, its base and the last question, by the system clock.
    private long readMillis;
    private long readBaseMillis;
    private long askedMillis;

    // Monotonic times.
    private long polledAt;
    private long askedAt;
    private long heldSince;
    private long membersReadAt;

    ClockElection(String self, @Nullable String site) {
        this.self = self;
        this.site = site;
    }

    Result result() {
        return result;
    }

    /** Returns the reading for this node's report. */
    ClockReading reading() {
        boolean isOff = result.isShared && !agree(readBaseMillis, result.baseMillis);
        return new ClockReading(
                readMillis, readBaseMillis, askedMillis, rank, isOff ? (readBaseMillis - result.baseMillis) / 1000 : 0);
    }

    /**
     * Takes a new reading. Call it before each report that the store does not have yet.
     *
     * @param all the readings in the store, including one of this node's previous process
     */
    void connect(List<Peer> all, long systemMillis, long monotonicMillis) {
        Map<String, ClockReading> others = others(all);
        bases.keySet().removeIf(node -> !isSameReading(seen.get(node), others.get(node)));
        seen = others;
        polledAt = monotonicMillis;
        if (!hasConnected) {
            start(all, systemMillis, monotonicMillis);
        } else if (noticeJump(systemMillis, monotonicMillis)) {
            loseSeniority();
        }
        ask(systemMillis, monotonicMillis);
        heldSince = monotonicMillis;
    }

    /** A recent reading, or a predecessor with the same right clock, lets the node work before any response. */
    private void start(List<Peer> all, long systemMillis, long monotonicMillis) {
        hasConnected = true;
        ClockReading previous = all.stream()
                .filter(peer -> peer.node().equals(self))
                .map(Peer::reading)
                .findAny()
                .orElse(null);
        boolean isSameClock = previous != null && agree(previous.baseMillis(), systemMillis - monotonicMillis);
        rank = previous != null && isSameClock ? previous.rank() : nextRank();
        boolean isConfirmed = (previous != null && isSameClock && previous.offsetSeconds() == 0)
                || seen.values().stream()
                        .anyMatch(other -> other.offsetSeconds() == 0 && agree(other.millis(), systemMillis));
        result = new Result(
                systemMillis - monotonicMillis, isConfirmed && !seen.isEmpty(), isConfirmed || seen.isEmpty());
    }

    /** Takes the readings that the store has now. May change {@link #reading} and {@link #result}. */
    void poll(List<Peer> all, long systemMillis, long monotonicMillis) {
        if (!hasConnected) {
            return;
        }
        boolean hasJumped = noticeJump(systemMillis, monotonicMillis);
        boolean hasStalled = monotonicMillis - polledAt > MAX_POLL_GAP_MILLIS;
        List<ClockReading> questions = measure(others(all), hasStalled, monotonicMillis);
        if (hasJumped) {
            loseSeniority();
        }
        long ownBase = systemMillis - monotonicMillis;
        List<Peer> voters = voters(all);
        if (hasJumped || hasStalled) {
            heldSince = monotonicMillis;
        }
        if (hasJumped || hasStalled || (rank == OUTVOTED && !seen.isEmpty() && isRepeatDue(monotonicMillis))) {
            ask(systemMillis, monotonicMillis);
        } else if (voters.stream().anyMatch(voter -> voter.node().equals(self))
                && needsResponse(questions, systemMillis, ownBase)) {
            read(systemMillis, monotonicMillis);
        }
        elect(voters, ownBase, monotonicMillis);
    }

    /** Returns whether the last poll found a tie, which waits for {@link #members} and another poll. */
    boolean needsMembers() {
        return needsMembers;
    }

    /** Takes the times by which the clocks of the store's members are ahead of the system clock. */
    void members(List<Duration> offsets, long systemMillis, long monotonicMillis) {
        memberBases = offsets.stream()
                .map(offset -> systemMillis + offset.toMillis() - monotonicMillis)
                .toList();
        membersReadAt = monotonicMillis;
    }

    private boolean isRepeatDue(long monotonicMillis) {
        return monotonicMillis - askedAt >= REPEAT_MILLIS;
    }

    /** Discards the measurements after a jump, because a suspended machine's monotonic clock has stopped too. */
    private boolean noticeJump(long systemMillis, long monotonicMillis) {
        if (agree(systemMillis - monotonicMillis, readBaseMillis)) {
            return false;
        }
        bases.clear();
        memberBases = null;
        return true;
    }

    private void loseSeniority() {
        rank = Math.max(rank, nextRank());
    }

    /** Returns the readings that are new questions. */
    private List<ClockReading> measure(Map<String, ClockReading> others, boolean hasStalled, long monotonicMillis) {
        List<ClockReading> questions = new ArrayList<>();
        bases.keySet().retainAll(others.keySet());
        others.forEach((node, reading) -> {
            ClockReading before = seen.get(node);
            if (isSameReading(before, reading)) {
                return;
            }
            if (hasStalled) {
                bases.remove(node);
            } else {
                bases.put(node, reading.millis() - monotonicMillis);
            }
            if (before == null || before.askedMillis() != reading.askedMillis()) {
                questions.add(reading);
            }
        });
        seen = others;
        polledAt = monotonicMillis;
        return questions;
    }

    /** No response is needed while all clocks agree and this node's reading is recent enough to confirm that. */
    private boolean needsResponse(List<ClockReading> questions, long systemMillis, long ownBase) {
        return !questions.isEmpty()
                && (systemMillis - readMillis > TOLERANCE_MILLIS / 2
                        || questions.stream().anyMatch(each -> each.offsetSeconds() != 0 || each.rank() == OUTVOTED)
                        || bases.values().stream().anyMatch(base -> !agree(base, ownBase)));
    }

    private void elect(List<Peer> voters, long ownBase, long monotonicMillis) {
        List<Vote> votes = new ArrayList<>(List.of(new Vote(self, ownBase, rank)));
        for (Peer voter : voters) {
            Long base = bases.get(voter.node());
            if (base != null) {
                votes.add(new Vote(voter.node(), base, voter.reading().rank()));
            }
        }
        List<Long> voted = votes.stream().map(Vote::baseMillis).toList();
        long most = votes.stream().mapToLong(vote -> vote.support(voted)).max().orElseThrow();
        List<Vote> leading =
                votes.stream().filter(vote -> vote.support(voted) == most).toList();
        boolean isTie = leading.stream().anyMatch(vote -> !agree(vote.baseMillis, leading.getFirst().baseMillis));
        if (!isTie || monotonicMillis - membersReadAt >= REPEAT_MILLIS) {
            memberBases = null;
        }
        needsMembers = isTie && memberBases == null;
        if (needsMembers) {
            return;
        }
        if (votes.size() == 1) {
            decideAlone(ownBase, monotonicMillis);
            return;
        }
        List<Long> members = Objects.requireNonNullElse(memberBases, List.of());
        Comparator<Vote> byMembers = Comparator.comparingLong(vote -> Math.max(1, vote.support(members)));
        Vote winner = leading.stream()
                .min(byMembers.reversed().thenComparingLong(Vote::rank).thenComparing(Vote::node))
                .orElseThrow();
        boolean isOutvoted = !agree(winner.baseMillis, ownBase);
        if (isOutvoted || rank == OUTVOTED) {
            rank = isOutvoted ? OUTVOTED : nextRank();
        }
        result = new Result(isOutvoted ? winner.baseMillis : ownBase, /* isShared= */ true, /* isSettled= */ true);
        heldSince = monotonicMillis;
    }

    private void decideAlone(long ownBase, long monotonicMillis) {
        long waitedMillis = monotonicMillis - heldSince;
        boolean isHeld = result.isShared && !agree(ownBase, result.baseMillis) && waitedMillis < HOLD_MILLIS;
        boolean isWaiting = !result.isSettled && !seen.isEmpty() && waitedMillis < RESPONSE_TIMEOUT_MILLIS;
        if (!isHeld && !isWaiting) {
            result = new Result(ownBase, /* isShared= */ !seen.isEmpty(), /* isSettled= */ true);
        }
    }

    /** Takes the nodes from the sites in turn, because the nodes of one site often share a time server. */
    private List<Peer> voters(List<Peer> all) {
        List<Peer> nodes = new ArrayList<>(all);
        nodes.removeIf(peer -> peer.node().equals(self));
        nodes.add(new Peer(self, site, reading()));
        nodes.sort(Comparator.comparing(Peer::node));
        Map<String, Integer> bySite = new HashMap<>();
        Map<String, Integer> positions = new HashMap<>();
        for (Peer peer : nodes) {
            positions.put(peer.node(), bySite.merge(Objects.requireNonNullElse(peer.site(), ""), 1, Integer::sum));
        }
        nodes.sort(Comparator.comparingInt(peer -> positions.getOrDefault(peer.node(), 0)));
        return nodes.subList(0, Math.min(VOTERS, nodes.size()));
    }

    private void ask(long systemMillis, long monotonicMillis) {
        read(systemMillis, monotonicMillis);
        askedMillis = systemMillis;
        askedAt = monotonicMillis;
    }

    private void read(long systemMillis, long monotonicMillis) {
        readMillis = systemMillis;
        readBaseMillis = systemMillis - monotonicMillis;
    }

    private long nextRank() {
        long highest = seen.values().stream()
                .mapToLong(ClockReading::rank)
                .filter(other -> other != OUTVOTED)
                .max()
                .orElse(0);
        return highest + 1;
    }

    private Map<String, ClockReading> others(List<Peer> all) {
        Map<String, ClockReading> others = new HashMap<>();
        all.forEach(peer -> others.put(peer.node(), peer.reading()));
        others.remove(self);
        return others;
    }

    private static boolean isSameReading(@Nullable ClockReading one, @Nullable ClockReading other) {
        return one != null && other != null && one.millis() == other.millis();
    }

    private static boolean agree(long oneMillis, long otherMillis) {
        return Math.abs(oneMillis - otherMillis) <= TOLERANCE_MILLIS;
    }
}
