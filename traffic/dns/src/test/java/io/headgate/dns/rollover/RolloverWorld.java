package io.headgate.dns.rollover;

import static io.headgate.dns.rollover.FakeKeys.APEX;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.rollover.DelegationView.Failure;
import io.headgate.dns.rollover.FakeKeys.Served;
import io.headgate.dns.rollover.RolloverStatus.Action;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One zone with three nodes behind an anycast address, a secondary, a parent with three servers, a previous provider
 * and an operator who does what the status asks. A seed determines everything. Times are in seconds.
 *
 * <p>The world keeps to the assumptions that the manual states: a server or a TTL lasts long enough for one check to
 * see it, a node returns within its permitted absence or never, the parent's first server shows a change at once, and
 * the previous provider's data has no longer TTLs than ours.
 */
final class RolloverWorld {
    static final long DAY = 86_400;

    private static final List<Integer> TTLS = List.of(60, 600, 3_600, 86_400, 172_800);

    /** Situations that the runs have to reach, or they prove little. */
    enum Reached {
        SCHEDULED_ROLLOVER,
        ROLLOVER_WITHOUT_THE_SETTING,
        ALGORITHM_ROLLOVER,
        MOVED_IN_WITH_PRIVATE_KEYS,
        MOVED_IN_WITH_PUBLIC_KEYS,
        IMPORTED_AFTER_ENABLING,
        UNSIGNED,
        UNSIGNED_DURING_A_ROLLOVER,
        UNSIGNING_CANCELLED,
        SIGNED_AGAIN,
        CRASH_BEFORE_STORING,
        CRASH_AFTER_STORING,
        LEADER_CHANGED_DURING_A_WAIT,
        CLOCK_JUMPED_DURING_A_WAIT,
        TTL_LOWERED_DURING_A_WAIT,
        WAIT_CANCELLED,
        CUT_OFF_NODE_SERVED_OLDER_KEYS,
        NODE_RESTARTED_WITH_OLDER_KEYS,
        LAGGING_SECONDARY_REMOVED,
        PARENT_SERVERS_DISAGREED,
        STUCK_ON_PARENT,
        STUCK_ON_SERVER
    }

    private enum Start {
        UNSIGNED,
        JUST_DELEGATED,
        PRIVATE_KEYS,
        PRIVATE_KEYS_WITHOUT_DS,
        PUBLIC_KEYS,
        PUBLIC_KEYS_WITHOUT_DS
    }

    /** A node or another server. Each fault lasts until the time in its field. */
    private static final class Host {
        final String name;
        Served served = Served.UNSIGNED;
        long revision;
        long generation;
        int zoneTtl;
        Set<DnsKey> ds = Set.of();
        long lagsUntil;
        long cutOffUntil;
        long downUntil;

        /** Resolvers query it until then. */
        long usedUntil = Long.MAX_VALUE;

        Host(String name) {
            this.name = name;
        }
    }

    final Set<Reached> reached = EnumSet.noneOf(Reached.class);
    final Deque<String> log = new ArrayDeque<>();

    private final SplittableRandom random;
    private final FakeKeys generator = new FakeKeys();
    private final ResolverCaches caches = new ResolverCaches();
    private final List<Host> nodes = new ArrayList<>();
    private final List<Host> parents = List.of(new Host("p0"), new Host("p1"), new Host("p2"));
    private final Host secondary = new Host("secondary");
    private final Host provider = new Host("provider");
    private final Map<String, DnsKey> keysByRecord = new LinkedHashMap<>();
    private final double faultRate;
    private final boolean parentScans;

    /** Whether everyone acts within minutes after a step, so that only the waits separate the steps. */
    private final boolean hasty;

    private long now;
    private KeyRing ring;
    private Served stored = Served.UNSIGNED;
    private @Nullable RolloverStatus status;
    private RolloverSettings settings;
    private boolean enabled = true;
    private int zoneTtl;
    private int dsTtl;
    private int nsTtl;
    private boolean delegated;
    private boolean hasSecondary = true;
    private boolean mayBeInsecure;
    private long registryIdleUntil;
    private int names;
    private int ticksInGeneration;

    private String clockId = "";
    private long monotonicOffset;
    private double clockRate = 1;
    private long skew;

    RolloverWorld(long seed) throws KeyRequestException {
        random = new SplittableRandom(seed);
        faultRate = pick(List.of(0.003, 0.03, 0.2));
        parentScans = random.nextBoolean();
        hasty = random.nextBoolean();
        zoneTtl = pick(TTLS);
        dsTtl = pick(TTLS);
        nsTtl = pick(TTLS);
        settings = settings(pick(List.of(90L, 365L)) * DAY);
        IntStream.range(0, 3).forEach(_ -> nodes.add(new Host("n" + names++)));
        Stream.concat(nodes.stream(), Stream.of(secondary, provider)).forEach(host -> host.zoneTtl = zoneTtl);
        elect();
        ring = KeyRollover.start(APEX, settings, wallClock(), generator);
        begin(pick(List.of(Start.values())));
    }

    private RolloverSettings settings(long lifetime) {
        return new RolloverSettings(lifetime, pick(TTLS), 7 * DAY, true, List.of(), List.of(), 53);
    }

    private void begin(Start start) throws KeyRequestException {
        note("start " + start + ", TTLs: zone " + zoneTtl + ", DS " + dsTtl + ", NS " + nsTtl + ", " + settings);
        delegated = start == Start.UNSIGNED || start == Start.JUST_DELEGATED;
        boolean onlyPublic = start == Start.PUBLIC_KEYS || start == Start.PUBLIC_KEYS_WITHOUT_DS;
        mayBeInsecure = start != Start.PRIVATE_KEYS && start != Start.PUBLIC_KEYS;
        if (delegated) {
            provider.usedUntil = start == Start.UNSIGNED ? -1 : nsTtl;
            store(ring);
            lead(/* mayCrash= */ false);
            return;
        }
        int algorithm = onlyPublic ? 13 : pick(List.of(13, 15));
        SigningKey ksk = FakeKeys.withTag(1_501, DnsKey.SECURE_ENTRY_POINT, algorithm);
        SigningKey zsk = random.nextBoolean() ? ksk : FakeKeys.withTag(1_502, DnsKey.ZONE, algorithm);
        if (!mayBeInsecure || random.nextBoolean()) {
            Set<DnsKey> both = Set.copyOf(List.of(ksk.key(), zsk.key()));
            provider.served = new Served(both, Set.of(ksk.key()), Set.of(zsk.key()), Set.of(), false, pick(TTLS));
            parents.forEach(parent -> parent.ds = mayBeInsecure ? Set.of() : Set.of(ksk.key()));
        }
        boolean enabledFirst = random.nextBoolean();
        if (enabledFirst) {
            store(ring);
            lead(/* mayCrash= */ false);
            run(random.nextLong(5 * DAY), /* faults= */ false);
            reached.add(Reached.IMPORTED_AFTER_ENABLING);
        }
        List<ImportedKey> keys = Stream.of(ksk, zsk)
                .map(key -> new ImportedKey(key.key(), onlyPublic ? null : key))
                .toList();
        store(KeyRequests.importKeys(enabledFirst ? ring : null, APEX, settings, keys, wallClock(), generator));
        lead(/* mayCrash= */ false);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Returns a duration for which seconds, minutes and hours are equally likely. */
    private long upTo(long seconds) {
        return (long) Math.pow((double) seconds, random.nextDouble());
    }

    private void note(String event) {
        log.add(now + " " + event);
        if (log.size() > 40) {
            log.remove();
        }
    }

    private long wallClock() {
        return 1_800_000_000L + now + skew;
    }

    private boolean isWaiting() {
        return ring.state().waiting().startedMillis() != WaitState.NEVER;
    }

    void run(long seconds, boolean faults) {
        for (long end = now + seconds; now < end; ) {
            tick(faults);
        }
    }

    /** Ends all faults, and requires the zone to become secure and then to replace its key. */
    void settle() throws KeyRequestException {
        enabled = true;
        settings = settings(0);
        registryIdleUntil = 0;
        run(10 * DAY, /* faults= */ false);
        store(KeyRequests.sign(ring, wallClock(), generator));
        runUntilSecure();
        DnsKey old = ring.state().newest().key();
        store(KeyRequests.roll(ring));
        runUntilSecure();
        assertThat(stored.published()).hasSize(1).doesNotContain(old);
        assertThat(parents.getFirst().ds).isEqualTo(stored.published());
    }

    private void runUntilSecure() {
        long deadline = now + 120 * DAY;
        while (status == null || !status.secure() || status.waitingFor() != RolloverStatus.WaitingFor.NOTHING) {
            assertThat(now).as("no progress: %s", status).isLessThan(deadline);
            tick(/* faults= */ false);
        }
    }

    private void tick(boolean faults) {
        boolean idle = status != null && status.waitingFor() == RolloverStatus.WaitingFor.NOTHING;
        long pause = idle && chance(0.5) ? random.nextLong(1, 20 * DAY) : upTo(2 * DAY);
        if (hasty && ticksInGeneration++ < 12) {
            pause = upTo(100);
        } else if (hasty && isWaiting()) {
            pause = DAY;
        }
        if (status != null && status.untilEpochSecond() > wallClock()) {
            pause = Math.min(pause, status.untilEpochSecond() - wallClock());
        }
        pass(pause);
        if (faults && chance(faultRate)) {
            injectFault();
        }
        if (faults && chance(idle || (hasty && !delegated) ? 0.05 : 0.02)) {
            changeSomething();
        }
        replicate();
        lead(faults);
        if (ring.state().phase() == KeyPhase.UNSIGNED) {
            delegate();
            if (faults && hasty && chance(0.1)) {
                store(KeyRequests.sign(ring, wallClock(), generator));
            }
        }
        serve(now);
        if (now >= registryIdleUntil && chance(0.7)) {
            followAdvice();
        }
        serve(now);
        check();
    }

    /** Lets time pass, during which resolvers fetch whatever is served up to the last moment. */
    private void pass(long seconds) {
        long from = now;
        now += seconds;
        for (Host node : nodes) {
            if (from < node.downUntil
                    && node.downUntil <= now
                    && node.generation < ring.state().generation()) {
                reached.add(Reached.NODE_RESTARTED_WITH_OLDER_KEYS);
            }
        }
        serve(from);
        caches.expire(now);
        check();
    }

    private void serve(long from) {
        List<Host> servers = new ArrayList<>(List.of(provider));
        if (delegated) {
            servers.add(secondary);
            servers.addAll(nodes);
        }
        for (Host server : servers) {
            if (server.usedUntil >= from && server.downUntil <= now) {
                caches.add(server.served, Math.min(now, server.usedUntil), server.zoneTtl);
            }
        }
        parents.forEach(parent -> caches.addDs(parent.ds, now + dsTtl));
    }

    private void check() {
        caches.validate();
        if (caches.mayBeInsecure()) {
            assertThat(mayBeInsecure).as("insecure without a request").isTrue();
        } else if (!ring.state().unsigning()
                && caches.signals().stream().noneMatch(ResolverCaches.Signal::removal)
                && Stream.concat(nodes.stream(), Stream.of(secondary)).noneMatch(host -> host.served.removal())) {
            mayBeInsecure = false;
        }
    }

    private void replicate() {
        for (Host node : nodes) {
            if (now >= Math.max(node.lagsUntil, Math.max(node.cutOffUntil, node.downUntil)) && chance(0.9)) {
                load(node);
            }
            if (now < node.cutOffUntil
                    && now >= node.downUntil
                    && node.generation < ring.state().generation()) {
                reached.add(Reached.CUT_OFF_NODE_SERVED_OLDER_KEYS);
            }
        }
        Host source = pick(nodes);
        if (hasSecondary && now >= secondary.lagsUntil && now >= source.downUntil) {
            transfer(source);
        }
        for (Host parent : parents) {
            if (now >= parent.lagsUntil && chance(0.9)) {
                parent.ds = parents.getFirst().ds;
            }
        }
    }

    private void load(Host node) {
        node.served = stored;
        node.revision = ring.state().revision();
        node.generation = ring.state().generation();
        node.zoneTtl = zoneTtl;
    }

    private void transfer(Host source) {
        if (source.revision >= secondary.revision) {
            secondary.served = source.served;
            secondary.revision = source.revision;
            secondary.zoneTtl = source.zoneTtl;
        }
    }

    private void elect() {
        clockId = "leader" + names++;
        monotonicOffset = random.nextLong(-1L << 40, 1L << 40);
        clockRate = random.nextDouble(0.98, 1.02);
        skew = random.nextLong(-7_200, 7_200);
        status = null;
    }

    private void lead(boolean mayCrash) {
        List<NodeKeyReport> reports = nodes.stream()
                .filter(node -> now >= node.cutOffUntil && now >= node.downUntil)
                .map(node -> new NodeKeyReport(node.name, node.generation, node.zoneTtl))
                .collect(Collectors.toCollection(ArrayList::new));
        reports.add(new NodeKeyReport("leader", ring.state().generation(), zoneTtl));
        var time = new RolloverTime(wallClock(), clockId, monotonicOffset + (long) (now * 1_000 * clockRate));
        RolloverStep step = KeyRollover.step(ring, reports, observe(), enabled ? settings : null, time, generator);
        boolean crashes = mayCrash && chance(faultRate / 2);
        boolean advances = step.ring().state().generation() != ring.state().generation();
        if (crashes && random.nextBoolean()) {
            reach(Reached.CRASH_BEFORE_STORING, advances);
            elect();
            return;
        }
        if (step.changed()) {
            classify(ring.state(), step.ring().state());
            store(step.ring());
        }
        status = step.status();
        for (RolloverStatus.Warning warning : step.status().warnings()) {
            reach(Reached.STUCK_ON_PARENT, warning.kind() == RolloverStatus.Warning.Kind.STUCK_ON_PARENT);
            reach(Reached.STUCK_ON_SERVER, warning.kind() == RolloverStatus.Warning.Kind.STUCK_ON_SERVER);
        }
        if (crashes) {
            reach(Reached.CRASH_AFTER_STORING, advances);
            reach(Reached.LEADER_CHANGED_DURING_A_WAIT, isWaiting());
            elect();
        }
    }

    private void reach(Reached situation, boolean condition) {
        if (condition) {
            reached.add(situation);
        }
    }

    private void classify(KeyState old, KeyState next) {
        if (old.generation() == next.generation()) {
            reach(Reached.WAIT_CANCELLED, isWaiting() && next.waiting().startedMillis() == WaitState.NEVER);
            return;
        }
        boolean rolls = old.phase() == KeyPhase.ACTIVE && next.phase() == KeyPhase.PUBLISHING;
        reach(Reached.SCHEDULED_ROLLOVER, rolls && !old.rollRequested());
        reach(Reached.ROLLOVER_WITHOUT_THE_SETTING, rolls && !enabled);
        reach(Reached.UNSIGNED, next.phase() == KeyPhase.UNSIGNED);
        reach(
                Reached.UNSIGNED_DURING_A_ROLLOVER,
                next.phase() == KeyPhase.UNSIGNED && old.keys().size() > 1);
        reach(Reached.SIGNED_AGAIN, old.phase() == KeyPhase.UNSIGNED);
        if (old.phase() == KeyPhase.SWITCHING && next.phase() == KeyPhase.ACTIVE && !mayBeInsecure) {
            KeyEntry first = old.keys().getFirst();
            reach(Reached.ALGORITHM_ROLLOVER, first.algorithm() != 13);
            reach(Reached.MOVED_IN_WITH_PRIVATE_KEYS, first.origin() == KeyEntry.Origin.IMPORTED);
            reach(Reached.MOVED_IN_WITH_PUBLIC_KEYS, first.origin() == KeyEntry.Origin.FOREIGN);
        }
    }

    private void store(KeyRing next) {
        KeyState state = next.state();
        if (state.generation() != ring.state().generation()) {
            ticksInGeneration = 0;
            note("generation " + state.generation() + ": " + state.phase() + (state.unsigning() ? ", unsigning" : "")
                    + " " + FakeKeys.tags(state.keysThat(_ -> true)) + " "
                    + state.waiting().longest());
        }
        for (DnsKey key : state.keysThat(entry -> !keysByRecord.containsValue(entry.key()))) {
            keysByRecord.put(key.ds(APEX).toString(), key);
            keysByRecord.put(key.toString(), key);
        }
        assertThat(state.keysThat(key -> key.origin() == KeyEntry.Origin.GENERATED))
                .hasSizeLessThanOrEqualTo(2);
        ring = next;
        stored = Served.of(next);
        status = null;
    }

    private DelegationView observe() {
        List<DelegationView.Parent> answers = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (Host parent : parents) {
            if (now < parent.downUntil) {
                silent.add(parent.name + " is silent");
            } else {
                answers.add(new DelegationView.Parent(
                        parent.name, FakeKeys.ds(parent.ds), parent.ds.isEmpty() ? 0 : dsTtl));
            }
        }
        reach(Reached.PARENT_SERVERS_DISAGREED, !parents.getFirst().ds.equals(parents.getLast().ds));
        Map<String, Host> hosts = new LinkedHashMap<>(Map.of("anycast", pick(nodes)));
        if (hasSecondary) {
            hosts.put("secondary", secondary);
        }
        if (!delegated && !answers.isEmpty()) {
            hosts.put("provider", provider);
        }
        List<DelegationView.Server> servers = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        hosts.forEach((address, host) -> {
            if (now < host.downUntil) {
                failures.add(new Failure(address, address + " is silent"));
            } else {
                servers.add(host.served.at(address));
            }
        });
        return new DelegationView(answers, silent, servers, failures, List.of(), nsTtl);
    }

    private void followAdvice() {
        Host registry = parents.getFirst();
        if (parentScans && !caches.signals().isEmpty()) {
            ResolverCaches.Signal signal = pick(caches.signals());
            if (registry.ds.isEmpty() || !Collections.disjoint(registry.ds, signal.signers())) {
                changeDs(signal.offered());
            }
            return;
        }
        Action action = status == null ? Action.NONE : status.action();
        Set<DnsKey> added = action.add().stream().map(keysByRecord::get).collect(Collectors.toSet());
        switch (action.kind()) {
            case NONE, IMPORT_KEYS -> {}
            case CHANGE_DS, UPDATE_TRUST_ANCHORS -> {
                added.addAll(registry.ds);
                action.remove().forEach(record -> added.remove(keysByRecord.get(record)));
                changeDs(Set.copyOf(added));
            }
            case ADD_DNSKEY -> {
                Served old = provider.served;
                added.addAll(old.published());
                provider.served = new Served(
                        Set.copyOf(added), old.keySigners(), old.zoneSigners(), Set.of(), false, old.keyTtl());
            }
            case CHANGE_DELEGATION -> delegate();
        }
    }

    private void delegate() {
        if (!delegated) {
            note("delegated");
            delegated = true;
            provider.usedUntil = now + nsTtl;
        }
    }

    private void changeDs(Set<DnsKey> keys) {
        if (!keys.equals(parents.getFirst().ds)) {
            ticksInGeneration = 0;
            note("DS " + FakeKeys.tags(keys));
            parents.getFirst().ds = keys;
        }
    }

    /** Returns whether the stored state lists a host as present. */
    private boolean isKnown(Host host) {
        return ring.state().waiting().participants().stream()
                .anyMatch(known -> known.name().equals(host.name) && known.leftMillis() == WaitState.NEVER);
    }

    private void injectFault() {
        Host node = pick(nodes);
        boolean mayLeave = isKnown(node) && now >= Math.max(node.cutOffUntil, node.downUntil);
        long until = now + (random.nextBoolean() ? upTo(6 * DAY) : random.nextLong(6 * DAY));
        int fault = random.nextInt(10);
        note("fault " + fault + " until " + until + ", " + node.name);
        switch (fault) {
            case 0 -> node.lagsUntil = until;
            case 1 -> node.cutOffUntil = mayLeave ? until : node.cutOffUntil;
            case 2 -> {
                // It restarts from its local copy, before it reaches the store.
                node.downUntil = mayLeave ? (now + until) / 2 : node.downUntil;
                node.cutOffUntil = mayLeave ? until : node.cutOffUntil;
            }
            case 3 -> secondary.lagsUntil = until;
            case 4 -> secondary.downUntil = until;
            case 5 -> parents.get(random.nextInt(1, 3)).lagsUntil = until;
            case 6 -> parents.get(random.nextInt(1, 3)).downUntil = until;
            case 7 -> registryIdleUntil = now + upTo(100 * DAY);
            case 8 -> {
                skew = random.nextLong(-400 * DAY, 400 * DAY);
                reach(Reached.CLOCK_JUMPED_DURING_A_WAIT, isWaiting());
            }
            default -> {
                var replacement = new Host("n" + names++);
                load(replacement);
                nodes.set(nodes.indexOf(node), replacement);
            }
        }
    }

    private void changeSomething() {
        int change = random.nextInt(11);
        note("change " + change);
        try {
            switch (change) {
                case 0, 1 -> store(KeyRequests.roll(ring));
                case 2 -> {
                    mayBeInsecure = true;
                    store(KeyRequests.unsign(ring));
                }
                case 3, 4 -> {
                    reach(Reached.UNSIGNING_CANCELLED, ring.state().unsigning());
                    store(KeyRequests.sign(ring, wallClock(), generator));
                }
                case 5 -> enabled = !enabled;
                case 6, 7 -> changeSecondary();
                default -> changeTtls();
            }
        } catch (KeyRequestException e) {
            note("rejected: " + e.getMessage());
        }
    }

    private void changeSecondary() {
        if (hasSecondary && isKnown(secondary)) {
            hasSecondary = false;
            secondary.usedUntil = delegated ? now + nsTtl : -1;
            reach(Reached.LAGGING_SECONDARY_REMOVED, !secondary.served.equals(stored));
        } else if (!hasSecondary) {
            hasSecondary = true;
            secondary.usedUntil = Long.MAX_VALUE;
            load(secondary);
        }
    }

    private void changeTtls() {
        int before = zoneTtl;
        switch (random.nextInt(4)) {
            case 0 -> zoneTtl = pick(TTLS);
            case 1 -> dsTtl = pick(TTLS);
            case 2 -> nsTtl = pick(TTLS);
            default -> settings = settings(settings.lifetimeSeconds());
        }
        note("TTLs: zone " + zoneTtl + ", DS " + dsTtl + ", NS " + nsTtl + ", DNSKEY " + settings.keyTtlSeconds());
        reach(Reached.TTL_LOWERED_DURING_A_WAIT, zoneTtl < before && isWaiting());
        lead(/* mayCrash= */ false);
    }
}
