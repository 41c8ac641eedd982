package io.headgate.ratelimit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.ConcurrencyConfig;
import io.headgate.configuration.model.FrontDoor;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.Limit;
import io.headgate.configuration.model.LimitConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.fleet.quota.ShareLimit;
import io.headgate.fleet.quota.ShareLimits;
import io.headgate.limit.SecretHash;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a node. The thread that puts configurations in force compiles and adopts; any thread may look.
 *
 * <p>What a key has used survives a change of the configuration. A configuration that is compiled and does not come
 * into force changes nothing: limits that are new in it wait for the next one.
 */
public final class RateLimits implements FilterProvider, AutoCloseable {
    /** How long a configuration with a new global limit waits for the node's first share. */
    private static final Duration FIRST_SHARE_TIMEOUT = Duration.ofSeconds(5);

    /** The part that this process plays in a handover. */
    public enum Role {
        /** It is about to take over from another process. */
        SUCCESSOR,
        SERVING,
        /** Another process has taken over. */
        REPLACED
    }

    /** What all limits hash keys with. */
    private record Keys(LimitKeeper keeper, SecretHash hash, ThreadLocal<Desk> desks) {
        private static Keys of(LimitKeeper keeper, ShareLimits shares) {
            byte[] secret = keeper.secret();
            return new Keys(keeper, new SecretHash(secret), ThreadLocal.withInitial(() -> new Desk(secret, shares)));
        }
    }

    private final Supplier<byte[]> secret;
    private final LongSupplier nanoTime;
    /** Null before the first limit. Written by the configuration's thread. */
    private volatile @Nullable Keys keys;

    private final LimitWatch watch = new LimitWatch();
    private final ShareLimits shares = new ShareLimits();
    private final GivenQuotas given = new GivenQuotas();
    private final OpenChecks checks = new OpenChecks();

    /** Null if nothing is saved. Asked when the first limit is compiled. */
    private volatile @Nullable Supplier<LimitFiles> files;

    private volatile Role role = Role.SERVING;

    /** Whether there are other nodes. Written before the first configuration is compiled. */
    private volatile boolean isShared;

    /** Those in force, and new ones of the last compilation. Confined to the configuration's thread. */
    private Running known = Running.NONE;

    /** Those in force. Written by the configuration's thread, read by all. */
    private volatile Running running = Running.NONE;

    /** All limits, by name, in the order of the file. */
    private record Running(Map<String, RunningLimit> byRate, Map<String, RunningConcurrency> live) {
        private static final Running NONE = new Running(Map.of(), Map.of());
    }

    /**
     * No limits yet.
     *
     * @param secret gives at least {@link SecretHash#SECRET_BYTES}, by which keys are hashed; nobody outside may know
     *     them. Asked for when there is a limit: most nodes have none, and start without
     * @param nanoTime monotonic nanoseconds, as the proxy has them
     */
    public RateLimits(Supplier<byte[]> secret, LongSupplier nanoTime) {
        this.secret = secret;
        this.nanoTime = nanoTime;
    }

    private Keys keys() {
        Keys its = keys;
        if (its == null) {
            Supplier<LimitFiles> saved = files;
            its = Keys.of(new LimitKeeper(saved == null ? null : saved.get(), role, secret, shares, nanoTime), shares);
            keys = its;
        }
        return its;
    }

    @Override
    public ObjectKind<?> kind() {
        return ObjectKind.LIMITS;
    }

    @Override
    public Factory prepare(FrontDoor frontDoor) {
        List<Limit> limits = frontDoor.all(ObjectKind.LIMITS);
        if (limits.isEmpty()) {
            return Factory.NONE;
        }
        var all = new Running(new LinkedHashMap<>(known.byRate), new LinkedHashMap<>(known.live));
        Map<String, Integer> ranks = RequestRank.byLimit(frontDoor);
        for (Limit limit : limits) {
            int its = ranks.getOrDefault(limit.name(), 0);
            long nowNanos = nanoTime.getAsLong();
            switch (limit) {
                case LimitConfig config -> {
                    all.live.remove(config.name());
                    all.byRate.computeIfAbsent(
                            config.name(), _ -> new RunningLimit(here(config), its, keys().hash(), nowNanos));
                }
                case ConcurrencyConfig config -> {
                    all.byRate.remove(config.name());
                    all.live.computeIfAbsent(config.name(), _ -> new RunningConcurrency(config, its, nowNanos));
                }
            }
        }
        List<RunningLimit> added = all.byRate.values().stream()
                .filter(limit -> !known.byRate.containsKey(limit.name()))
                .toList();
        known = all;
        restore(added, all);
        Map<String, PoolConfig> pools =
                frontDoor.pools().stream().collect(Collectors.toMap(PoolConfig::name, Function.identity()));
        return (host, route) -> filter(host, route, pools, all);
    }

    /** Restores new limits, and waits for a share of the global ones: without one they would reject every request. */
    private void restore(List<RunningLimit> added, Running all) {
        Collection<ShareLimit> awaited = shared(added).values();
        if (!awaited.isEmpty()) {
            shares.set(shared(all.byRate.values()), nanoTime.getAsLong());
        }
        added.forEach(limit -> keys().keeper().resume(limit));
        awaitShares(awaited);
    }

    private void awaitShares(Collection<ShareLimit> awaited) {
        try {
            shares.awaitShares(awaited, FIRST_SHARE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static Map<String, ShareLimit> shared(Collection<RunningLimit> limits) {
        Map<String, ShareLimit> shared = new HashMap<>();
        for (RunningLimit limit : limits) {
            ShareLimit its = limit.plan().shared();
            if (its != null) {
                shared.put(limit.name(), its);
            }
        }
        return shared;
    }

    private @Nullable HttpFilter filter(
            HostConfig host, RouteConfig route, Map<String, PoolConfig> pools, Running all) {
        Map<String, Door> byPool = new HashMap<>();
        for (String name : route.pools()) {
            PoolConfig pool = Objects.requireNonNull(pools.get(name), name);
            Door door = Door.of(all.byRate, all.live, route.limits(), pool.rateLimits());
            if (door != null) {
                byPool.put(name, door);
            }
        }
        return byPool.isEmpty()
                ? null
                : filter(host.pattern() + "/" + route.name(), new RequestRank(route.priority()), Map.copyOf(byPool));
    }

    private HttpFilter filter(String route, RequestRank ranks, Map<String, Door> byPool) {
        byte[] name = route.getBytes(ISO_8859_1);
        ThreadLocal<Desk> desks = keys().desks();
        return request -> {
            Door door = byPool.get(Objects.requireNonNull(request.poolName()));
            if (door == null) {
                return FilterResult.CONTINUE;
            }
            Desk desk = desks.get();
            desk.request().set(request.head(), request.path(), request.clientAddress(), name);
            return door.decide(desk, ranks.of(desk.request()), request.nowNanos());
        };
    }

    /** A configuration that was compiled last has come into force. */
    public void adopt(FrontDoor frontDoor) {
        var after = new Running(new LinkedHashMap<>(), new LinkedHashMap<>());
        Map<String, Integer> ranks = RequestRank.byLimit(frontDoor);
        for (Limit limit : frontDoor.all(ObjectKind.LIMITS)) {
            int its = ranks.getOrDefault(limit.name(), 0);
            switch (limit) {
                case LimitConfig config -> adopt(config, its, after.byRate);
                case ConcurrencyConfig config -> adopt(config, its, after.live);
            }
        }
        known = after;
        running = after;
        shares.set(shared(after.byRate.values()), nanoTime.getAsLong());
        withKeeper(keeper -> keeper.adopt(after.byRate));
    }

    private void adopt(LimitConfig config, int ranks, Map<String, RunningLimit> after) {
        RunningLimit limit = known.byRate.get(config.name());
        if (limit != null) {
            limit.become(here(config), ranks, keys().hash(), nanoTime.getAsLong());
            after.put(config.name(), limit);
        }
    }

    private void adopt(ConcurrencyConfig config, int ranks, Map<String, RunningConcurrency> after) {
        RunningConcurrency limit = known.live.get(config.name());
        if (limit != null) {
            limit.become(config, ranks);
            after.put(config.name(), limit);
        }
    }

    private LimitConfig here(LimitConfig config) {
        return isShared ? config : config.alone();
    }

    /**
     * There are other nodes, with which this one keeps limits whose scope is global. To be called before the first
     * configuration is compiled; whoever does keeps the node's shares of what this returns.
     */
    public ShareLimits share() {
        isShared = true;
        return shares;
    }

    /** Keeps buckets and bans in these files. To be called before the first configuration is compiled. */
    public void keepIn(Supplier<LimitFiles> its) {
        files = its;
    }

    /** Follows a handover. */
    public void become(Role next) {
        role = next;
        withKeeper(keeper -> keeper.become(next));
    }

    /** Writes a snapshot now, for a process that is about to take over. */
    public void save() {
        withKeeper(LimitKeeper::save);
    }

    /** Saves the final state. No request may be admitted afterwards. */
    @Override
    public void close() {
        withKeeper(LimitKeeper::close);
    }

    private void withKeeper(Consumer<LimitKeeper> action) {
        Keys its = keys;
        if (its != null) {
            action.accept(its.keeper());
        }
    }

    /**
     * Answers somebody who has requests elsewhere. Any thread, once a configuration with limits is in force; what this
     * gives belongs to that thread.
     */
    public Inquiry inquire(long nowNanos) {
        return new Inquiry(
                running.byRate,
                given,
                checks,
                Objects.requireNonNull(keys).desks().get(),
                nowNanos);
    }

    /** What people should know since the last call. To be called every now and then, by one thread. */
    public List<LimitNews> news() {
        Map<String, LimitWatch.Counts> counts = new HashMap<>();
        running.byRate.forEach(
                (name, limit) -> counts.put(name, new LimitWatch.Counts(limit.refused(), limit.crowdedOut())));
        running.live.forEach(
                (name, limit) -> counts.put(name, new LimitWatch.Counts(limit.refused(), /* crowdedOut= */ 0)));
        return watch.step(counts, nanoTime.getAsLong());
    }

    /** What there is to see of those by rate, in the order of the file. */
    public List<LimitRow> rows() {
        return running.byRate.values().stream()
                .map(limit -> new LimitRow(limit, limit.plan(), nanoTime.getAsLong()))
                .toList();
    }

    /** What there is to see of those on requests at a time, in the order of the file. */
    public List<ConcurrencyRow> concurrencyRows() {
        return running.live.values().stream()
                .map(limit -> new ConcurrencyRow(limit, nanoTime.getAsLong()))
                .toList();
    }
}
