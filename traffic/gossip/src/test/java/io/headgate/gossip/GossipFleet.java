package io.headgate.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.gossip.Gossip.Effect;
import io.headgate.gossip.Gossip.Input;
import io.headgate.gossip.Message.MemberState;
import io.headgate.gossip.Message.Status;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A deterministic simulation of nodes that run {@link Gossip} and {@link SharedChecks}.
 *
 * <p>The nodes are in three sites. A datagram takes 1 ms within a site and 40 ms between sites, and 1% are lost. A node
 * also drops those that exceed {@link #DATAGRAMS_PER_TICK}. Health probes take no time. Messages are measured but not
 * encoded, so that the nodes share their findings in memory.
 */
final class GossipFleet {
    private static final long MILLISECOND = 1_000_000;
    private static final int DATAGRAMS_PER_TICK = 500;

    /** Encryption, UDP and IPv4. */
    private static final int OVERHEAD_BYTES = 28 + 8 + 20;

    private static final int IPV6_OVERHEAD_BYTES = OVERHEAD_BYTES + 20;

    /** Larger IPv6 packets are dropped. */
    private static final int MTU_BYTES = 1_280;

    private record Event(long nanos, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return nanos != other.nanos ? Long.compare(nanos, other.nanos) : Long.compare(order, other.order);
        }
    }

    private final RandomGenerator random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<String, Member> running = new LinkedHashMap<>();
    private final Set<String> registered = new HashSet<>();
    private final Map<String, Integer> endpoints = new LinkedHashMap<>();
    private final BitSet down = new BitSet();
    private final BitSet removed = new BitSet();
    private IntPredicate isCutOff = _ -> false;
    private long nowNanos;
    private long eventCount;

    /** The one-way delay between sites. */
    int siteDelayMillis = 40;

    long oversizedDatagrams;
    long sentBytes;
    long sentDatagrams;

    /** The number of times that a node has named a running peer on its own side of the last partition as a suspect. */
    long falseSuspicions;

    private IntPredicate wasCutOff = _ -> false;

    GossipFleet(int nodeCount, int endpointCount, long seed) {
        random = new SplittableRandom(seed);
        for (int i = 0; i < endpointCount; i++) {
            endpoints.put("pool-" + i / 10 + "/10.0." + i / 256 + "." + i % 256 + ":8080", i);
        }
        IntStream.range(0, nodeCount).forEach(i -> registered.add(name(i)));
        IntStream.range(0, nodeCount).forEach(this::start);
    }

    private static String name(int index) {
        return "edge-" + index;
    }

    /** Starts or restarts a node. All nodes learn a new name at once. */
    void start(int index) {
        var member = new Member(index);
        running.put(member.name, member);
        if (registered.add(member.name)) {
            running.values().forEach(each -> each.step(new Input.Nodes(registered)));
        }
        member.step(new Input.Nodes(registered));
        member.reassign();
        schedule(random.nextLong(5 * Gossip.TICK_NANOS), member::tick);
    }

    void stop(IntPredicate nodes) {
        running.values().removeIf(member -> nodes.test(member.index));
    }

    void partition(IntPredicate nodes) {
        isCutOff = nodes;
        wasCutOff = nodes;
    }

    void heal() {
        isCutOff = _ -> false;
    }

    /** Removes a healthy endpoint from every node's configuration. */
    void remove(int endpoint) {
        removed.set(endpoint);
        running.values().forEach(Member::reassign);
    }

    /** Inverts the health of some endpoints. */
    void toggle(IntPredicate selected) {
        endpoints.forEach((subject, index) -> {
            if (selected.test(index)) {
                down.flip(index);
                running.values().stream()
                        .filter(member -> member.checked.get(index))
                        .forEach(member -> member.probe(subject, index));
            }
        });
    }

    /** Returns whether every node has decided on the true status of every endpoint. */
    boolean agreesOnHealth() {
        return running.values().stream().allMatch(member -> member.decidedDown.equals(down));
    }

    /** Returns whether a node lacks the current vote of a checker on an endpoint that has not been removed. */
    boolean hasOutdatedVotes() {
        return running.values().stream()
                .flatMapToInt(member -> member.unsettled.stream())
                .anyMatch(endpoint -> !removed.get(endpoint));
    }

    /** Returns whether every node considers exactly the nodes present that it can reach. */
    boolean agreesOnMembership() {
        Map<Boolean, Set<String>> sides = running.values().stream()
                .collect(Collectors.partitioningBy(
                        member -> isCutOff.test(member.index),
                        Collectors.mapping(member -> member.name, Collectors.toSet())));
        return running.values().stream()
                .allMatch(member -> Objects.equals(sides.get(isCutOff.test(member.index)), member.gossip.present()));
    }

    /** Returns whether every node has the correct votes of exactly three checkers, and checks only its own share. */
    boolean isSettled() {
        return running.values().stream()
                                .mapToInt(member -> member.checked.cardinality())
                                .sum()
                        == CheckerAssignment.COUNT * (endpoints.size() - removed.cardinality())
                && running.values().stream().allMatch(member -> member.unsettled.isEmpty())
                && agreesOnHealth()
                && agreesOnMembership();
    }

    /** Runs until a condition holds, and returns the simulated seconds, rounded up to a tick. */
    double secondsUntil(BooleanSupplier condition) {
        int ticks = 0;
        while (!condition.getAsBoolean()) {
            assertThat(ticks++).as("ticks without convergence").isLessThan(300);
            runUntil(nowNanos + Gossip.TICK_NANOS);
        }
        return ticks * Gossip.TICK_NANOS / 1e9;
    }

    void runSeconds(int seconds) {
        runUntil(nowNanos + 1_000 * MILLISECOND * seconds);
    }

    private void runUntil(long endNanos) {
        while (events.element().nanos <= endNanos) {
            Event event = events.remove();
            nowNanos = event.nanos;
            event.action.run();
        }
        nowNanos = endNanos;
    }

    private void schedule(long delayNanos, Runnable action) {
        events.add(new Event(nowNanos + delayNanos, eventCount++, action));
    }

    /** A node. Like the health prober, it decides a status only after a result or a notification. */
    private final class Member {
        final int index;
        final String name;
        final Gossip gossip;
        final SharedChecks checks;
        final BitSet checked = new BitSet();
        final BitSet decidedDown = new BitSet();
        final BitSet unsettled = new BitSet();
        int receivedInTick;

        Member(int index) {
            this.index = index;
            name = name(index);
            gossip = new Gossip(name, Gossip.incarnation(1 + nowNanos / MILLISECOND, random));
            checks = new SharedChecks(name, gossip);
        }

        boolean reaches(Member other) {
            return isCutOff.test(index) == isCutOff.test(other.index);
        }

        void tick() {
            if (equals(running.get(name))) {
                schedule(Gossip.TICK_NANOS, this::tick);
                receivedInTick = 0;
                step(new Input.Tick());
                if (checks.tick()) {
                    reassign();
                }
            }
        }

        void reassign() {
            Set<String> subjects = new HashSet<>();
            Map<String, Integer> changed = new LinkedHashMap<>();
            endpoints.forEach((subject, endpoint) -> {
                boolean isOwn = !removed.get(endpoint) && checks.checks(subject);
                if (isOwn) {
                    subjects.add(subject);
                }
                if (isOwn != checked.get(endpoint)) {
                    checked.flip(endpoint);
                    changed.put(subject, endpoint);
                }
            });
            checks.checking(subjects).forEach(this::step);
            changed.forEach((subject, endpoint) -> {
                if (checked.get(endpoint)) {
                    probe(subject, endpoint);
                } else {
                    decide(subject, endpoint);
                }
            });
        }

        void probe(String subject, int endpoint) {
            checks.report(subject, !down.get(endpoint)).forEach(this::step);
            decide(subject, endpoint);
        }

        void decide(String subject, int endpoint) {
            HealthVotes votes = checks.votes(subject);
            Boolean isUp = votes.isUp();
            if (isUp != null) {
                decidedDown.set(endpoint, !isUp);
            }
            int count = votes.othersUp() + votes.othersDown() + (votes.own() == null ? 0 : 1);
            int wrong = down.get(endpoint) ? votes.othersUp() : votes.othersDown();
            unsettled.set(endpoint, count != (removed.get(endpoint) ? 0 : CheckerAssignment.COUNT) || wrong > 0);
        }

        void step(Input input) {
            for (Effect effect : gossip.step(input, nowNanos, random)) {
                switch (effect) {
                    case Effect.Send(var to, var message) -> send(to, message);
                    case Effect.Heard(var subjects) ->
                        subjects.forEach(subject -> decide(subject, Objects.requireNonNull(endpoints.get(subject))));
                }
            }
        }

        void send(String to, Message message) {
            int bytes = GossipCodec.bytes(message);
            if (bytes > GossipCodec.MAX_BYTES) {
                throw new AssertionError(bytes + " bytes: " + message);
            }
            sentBytes += bytes + OVERHEAD_BYTES;
            sentDatagrams++;
            countFalseSuspicions(to, message);
            Member target = running.get(to);
            if (bytes + IPV6_OVERHEAD_BYTES > MTU_BYTES) {
                oversizedDatagrams++;
            } else if (target != null && reaches(target) && random.nextInt(100) > 0) {
                schedule(
                        (index % 3 == target.index % 3 ? 1 : siteDelayMillis) * MILLISECOND,
                        () -> target.receive(message));
            }
        }

        /** The state of the node that a message probes may be another node's accusation, so it does not count. */
        void countFalseSuspicions(String to, Message message) {
            for (MemberState state : message.members()) {
                Member suspect = state.status() == Status.ALIVE ? null : running.get(state.name());
                if (suspect != null
                        && !state.name().equals(to)
                        && !state.name().equals(message.about())
                        && wasCutOff.test(index) == wasCutOff.test(suspect.index)) {
                    falseSuspicions++;
                }
            }
        }

        void receive(Message message) {
            if (equals(running.get(name)) && receivedInTick++ < DATAGRAMS_PER_TICK) {
                step(new Input.Received(message));
            }
        }
    }
}
