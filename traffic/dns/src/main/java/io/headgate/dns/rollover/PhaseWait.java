package io.headgate.dns.rollover;

import static io.headgate.dns.rollover.WaitState.NEVER;

import io.headgate.dns.rollover.DelegationView.Failure;
import io.headgate.dns.rollover.DelegationView.Server;
import io.headgate.dns.rollover.WaitState.Participant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * The wait at the end of a phase, after one round of observations. Not changed after its construction.
 *
 * <p>The wait starts when every node and name server is seen to serve the generation, and the parent has the DS
 * records that the phase requires. An observation to the contrary cancels it. A missing observation only keeps it from
 * starting or ending: a wait of two days would otherwise never survive a server that drops one query a day.
 *
 * <p>A participant that has left still counts if it left with an older generation. Resolvers query a name server
 * until the NS records expire, and a node may be cut off from the store but not from its clients, or restart from its
 * local copy.
 */
final class PhaseWait {
    /** Bounds the stored entry when nodes are short-lived. The nodes that left last block longest, so they are kept. */
    static final int MAX_NODES_THAT_LEFT = 200;

    /** The progress that a change of leader may cost while the next step depends on the clock. */
    private static final long CHECKPOINT_MILLIS = 600_000;

    /** The same while the clock only measures the absence of participants that hold up nothing. */
    private static final long IDLE_CHECKPOINT_MILLIS = 6 * 3_600_000;

    final List<String> nodeBlockers = new ArrayList<>();
    final List<String> serverBlockers = new ArrayList<>();
    final List<String> parentBlockers = new ArrayList<>();

    private final KeyEvidence evidence;
    private final RolloverTime time;
    private final WaitState before;
    private final long nowMillis;
    private final CacheTtls observed;
    private final CacheTtls longest;
    private final int waitSeconds;
    private final boolean pending;
    private final List<Participant> participants = new ArrayList<>();
    private final long startedMillis;
    private long formerServersMillis;
    private boolean contradicted;
    private boolean serverIsFaulty;

    /**
     * @param pending whether the phase is to end at all
     * @param duration selects the TTL to wait for; negative for no wait
     */
    PhaseWait(KeyEvidence evidence, RolloverTime time, boolean pending, ToIntFunction<CacheTtls> duration) {
        this.evidence = evidence;
        this.time = time;
        this.pending = pending;
        before = evidence.state.waiting();
        long elapsedMillis = hasSameClock() ? Math.max(0, time.monotonicMillis() - before.monotonicMillis()) : 0;
        nowMillis = before.zoneMillis() + elapsedMillis;
        observed = CacheTtls.NONE.max(evidence.ttls());
        longest = before.longest().max(observed);
        waitSeconds = duration.applyAsInt(longest);
        checkNodes();
        checkServers();
        checkParent();
        if (contradicted || !pending) {
            startedMillis = NEVER;
        } else {
            startedMillis = before.startedMillis() == NEVER && !isBlocked() ? nowMillis : before.startedMillis();
        }
    }

    private boolean hasSameClock() {
        return time.clockId().equals(before.clockId());
    }

    private Map<String, Participant> known(boolean nodes) {
        Map<String, Participant> known = new LinkedHashMap<>();
        before.participants().stream().filter(one -> one.node() == nodes).forEach(one -> known.put(one.name(), one));
        return known;
    }

    private void checkNodes() {
        Map<String, Participant> missing = known(/* nodes= */ true);
        long generation = evidence.state.generation();
        for (NodeKeyReport report : evidence.nodes) {
            Participant known = missing.remove(report.node());
            boolean current = report.generation() == generation;
            if (report.generation() == NodeKeyReport.UNKNOWN) {
                current = known != null && known.current();
                nodeBlockers.add("node " + report.node() + " has not reported its keys");
            } else if (!current) {
                contradicted = true;
                nodeBlockers.add("node " + report.node() + " serves generation " + report.generation()
                        + " of the keys (expected: " + generation + ")");
            }
            participants.add(new Participant(report.node(), /* node= */ true, current, NEVER));
        }
        long absenceMillis = evidence.state.settings().nodeAbsenceSeconds() * 1_000;
        List<Participant> left = missing.values().stream()
                .map(this::leaving)
                .filter(node -> nowMillis - node.leftMillis() < absenceMillis)
                .sorted(Comparator.comparingLong(Participant::leftMillis).reversed())
                .limit(MAX_NODES_THAT_LEFT)
                .toList();
        participants.addAll(left);
        for (Participant node : left) {
            if (!node.current()) {
                nodeBlockers.add("node " + node.name() + " has left with older keys, and is awaited until "
                        + RolloverReport.shown(epochSecondIn(node.leftMillis() + absenceMillis - nowMillis)));
            }
        }
    }

    private Participant leaving(Participant known) {
        return known.leftMillis() == NEVER
                ? new Participant(known.name(), known.node(), known.current(), nowMillis)
                : known;
    }

    private void checkServers() {
        Map<String, Participant> missing = known(/* nodes= */ false);
        KeyPhase phase = evidence.state.phase();
        boolean expectsOthers = phase == KeyPhase.MOVING || phase == KeyPhase.SHARING_KEYS;
        for (Server server : evidence.view.servers()) {
            missing.remove(server.address());
            Optional<String> objection = evidence.objection(server);
            objection.ifPresent(text -> serverBlockers.add(server.label() + " " + text));
            serverIsFaulty |= objection.isPresent() && (!expectsOthers || evidence.isOurs(server));
            addServer(new Participant(server.address(), /* node= */ false, objection.isEmpty(), NEVER));
        }
        for (Failure failure : evidence.view.serverFailures()) {
            Participant known = missing.remove(failure.address());
            serverBlockers.add(failure.message());
            serverIsFaulty = true;
            if (failure.hasAddress()) {
                boolean current = known != null && known.current();
                addServer(new Participant(failure.address(), /* node= */ false, current, NEVER));
            }
        }
        boolean listIsComplete = evidence.parentIsKnown()
                && evidence.view.serverFailures().stream().allMatch(Failure::hasAddress);
        for (Participant known : missing.values()) {
            if (!listIsComplete) {
                participants.add(known);
                continue;
            }
            Participant server = leaving(known);
            long remainingMillis = server.leftMillis() + withMargin(longest.delegationSeconds()) - nowMillis;
            if (remainingMillis > 0) {
                addServer(server);
                formerServersMillis = Math.max(formerServersMillis, server.current() ? 0 : remainingMillis);
            }
        }
    }

    private void addServer(Participant server) {
        participants.add(server);
        contradicted |= !server.current();
    }

    private void checkParent() {
        parentBlockers.addAll(evidence.parentObjections());
        contradicted |= !parentBlockers.isEmpty();
        parentBlockers.addAll(evidence.view.parentFailures());
        if (parentBlockers.isEmpty() && !evidence.parentIsKnown()) {
            parentBlockers.add("the parent's servers are unknown");
        }
    }

    /** Allows for responses in flight, for resolvers that count in whole seconds, and for clocks that run fast. */
    private static long withMargin(int ttlSeconds) {
        return ttlSeconds * 1_100L + 1_000;
    }

    private boolean isBlocked() {
        return !nodeBlockers.isEmpty()
                || !serverBlockers.isEmpty()
                || !parentBlockers.isEmpty()
                || formerServersMillis > 0;
    }

    boolean isPending() {
        return pending;
    }

    boolean isOver() {
        return pending && !isBlocked() && remainingMillis() == 0;
    }

    boolean awaitsFormerServers() {
        return formerServersMillis > 0;
    }

    /** Returns the time that the phase still lasts if nothing holds it up. */
    long remainingMillis() {
        long totalMillis = waitSeconds < 0 ? 0 : withMargin(waitSeconds);
        return startedMillis == NEVER
                ? formerServersMillis + totalMillis
                : Math.max(0, startedMillis + totalMillis - nowMillis);
    }

    /** Returns the time until the clock alone changes the state; 0 if it does not. */
    long nextEventMillis() {
        return startedMillis == NEVER ? formerServersMillis : remainingMillis();
    }

    long epochSecondIn(long millis) {
        return time.epochSecond() + Math.ceilDiv(millis, 1_000);
    }

    /** Returns whether the clock has to be stored even if nothing else has changed. */
    boolean needsCheckpoint() {
        List<Participant> left =
                participants.stream().filter(one -> one.leftMillis() != NEVER).toList();
        if (startedMillis == NEVER && left.isEmpty()) {
            return false;
        }
        boolean urgent = startedMillis != NEVER || (pending && left.stream().anyMatch(one -> !one.current()));
        return !hasSameClock()
                || nowMillis - before.zoneMillis() >= (urgent ? CHECKPOINT_MILLIS : IDLE_CHECKPOINT_MILLIS);
    }

    /** Returns the state in which the wait continues. */
    WaitState continued() {
        return state(longest, before.recent().max(observed));
    }

    /** Returns the state after the wait, without the TTLs that it has outlasted. */
    WaitState finished() {
        return state(longest.afterWait(waitSeconds, before.recent().max(observed)), observed);
    }

    private WaitState state(CacheTtls longestTtls, CacheTtls recentTtls) {
        boolean serversBlock = pending && (serverIsFaulty || !nodeBlockers.isEmpty());
        return new WaitState(
                time.clockId(),
                time.monotonicMillis(),
                nowMillis,
                startedMillis,
                longestTtls,
                recentTtls,
                participants.stream()
                        .sorted(Comparator.comparing(Participant::node).thenComparing(Participant::name))
                        .toList(),
                since(serversBlock, before.serversBlockEpochSecond()),
                since(!parentBlockers.isEmpty(), before.parentBlocksEpochSecond()));
    }

    private long since(boolean holds, long epochSecond) {
        if (!holds) {
            return NEVER;
        }
        return epochSecond == NEVER ? time.epochSecond() : Math.min(epochSecond, time.epochSecond());
    }
}
