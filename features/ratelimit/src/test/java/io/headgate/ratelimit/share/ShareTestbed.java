package io.headgate.ratelimit.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.KeyBans;
import io.headgate.limit.RateShare;
import io.headgate.limit.TokenBuckets;
import io.headgate.limit.TokenClaims;
import io.headgate.store.Bytes;
import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Nodes that run the production classes from {@link ShareScheduler} down against a {@link SimulatedShareStore}, and
 * their clients. Checks the bound of every key at every admitted request.
 */
final class ShareTestbed implements AutoCloseable {
    static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long TICK = SECOND / 4;
    private static final int ARRIVALS_PER_SECOND = 20;

    /** A node's process, of any release. */
    interface Instance {
        void sync(boolean isPoll);

        void tick();

        TokenBuckets buckets(long key);

        void count(long key, long requests, boolean isAdmitted);
    }

    @FunctionalInterface
    interface Release {
        Instance start(Host host);
    }

    final SimulatedThreads threads = new SimulatedThreads();
    final SimulatedShareStore store;
    final GlobalLimit.Settings settings;
    final List<Host> hosts = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final SplittableRandom random;
    private final TokenClaims claims = new TokenClaims();

    ShareTestbed(RateShare limit, long seed) {
        this(limit, GlobalLimit.Away.HOLD, /* ban= */ null, seed);
    }

    ShareTestbed(RateShare limit, GlobalLimit.Away away, KeyBans.@Nullable Policy ban, long seed) {
        settings = new GlobalLimit.Settings(limit, GlobalLimit.Overrides.NONE, away, 2_000, ban);
        random = new SplittableRandom(seed);
        store = new SimulatedShareStore(threads, random.split());
        sendRequests();
    }

    void addNodes(int count) {
        for (int i = 0; i < count; i++) {
            start(hosts.size(), CurrentRelease::new);
        }
    }

    /** Adds a node, or crashes and restarts one. */
    void start(int node, Release release) {
        var host = new Host("n" + node, release);
        if (node == hosts.size()) {
            hosts.add(host);
        } else {
            hosts.set(node, host).crash();
        }
    }

    /** Returns the node that divides, or 0 if none does. */
    int divider() {
        return store.contents(KeyRange.of(Bytes.of("/headgate/loop/shares")), Long.MAX_VALUE).stream()
                .mapToInt(leader -> Integer.parseInt(leader.value().text().substring(1)))
                .findFirst()
                .orElse(0);
    }

    /** Returns the number of grants that yield a client's key. */
    long grantsYielding(Client client) {
        return store.contents(KeyRange.prefix(Bytes.of(ShareRecords.GIVEN_ROOT)), Long.MAX_VALUE).stream()
                .filter(grant ->
                        ShareGrant.of(grant.value()).limit("api").yielded().contains(client.key))
                .count();
    }

    /** Adds a key that sends a multiple of the limit's rate to these nodes. */
    Client addClient(double load, int... nodes) {
        clients.add(new Client(load, nodes));
        return clients.getLast();
    }

    /** Adds keys that each send twice the rate to three of the first {@code nodes} nodes. */
    List<Client> addClients(int count, int nodes) {
        return Stream.generate(() -> addClient(2, threeOf(0, nodes)))
                .limit(count)
                .toList();
    }

    int[] threeOf(int from, int to) {
        return random.ints(from, to).distinct().limit(3).toArray();
    }

    void run(double seconds) {
        threads.run((long) (seconds * SECOND));
    }

    /** Runs until a condition holds, and returns the seconds that it took. */
    double secondsUntil(BooleanSupplier condition) {
        int tenths = 0;
        for (; !condition.getAsBoolean(); tenths++) {
            assertThat(tenths).as("tenths of a second").isLessThan(600);
            run(0.1);
        }
        return tenths / 10.0;
    }

    /** Runs for a time, and returns the smallest fraction of the rate that any of these clients was admitted. */
    double worstUse(List<Client> measured, int seconds) {
        measured.forEach(Client::resetCounts);
        run(seconds);
        return measured.stream().mapToLong(client -> client.admitted).min().orElseThrow()
                / (seconds * settings.whole().perSecond());
    }

    /** Restarts and partitions nodes, fails requests and moves clients at random, and then heals the network. */
    void injectFaults(int seconds, List<Release> releases) {
        store.failPercent(1);
        for (int second = 0; second < seconds; second++) {
            int node = random.nextInt(5) == 0 ? divider() : random.nextInt(hosts.size());
            Host host = hosts.get(node);
            switch (random.nextInt(4)) {
                case 0 -> start(node, releases.get(random.nextInt(releases.size())));
                case 1 -> {
                    host.connection.cut(true);
                    threads.after(random.nextLong(25 * SECOND), () -> host.connection.cut(host.hasCrashed));
                }
                default -> clients.get(random.nextInt(clients.size())).nodes = threeOf(0, hosts.size());
            }
            runChecked(1);
        }
        store.failPercent(0);
        hosts.forEach(host -> host.connection.cut(host.hasCrashed));
    }

    /** Runs, and checks five times a second that the shares of each key fit into the limit. */
    void runChecked(int seconds) {
        for (int i = 0; i < 5 * seconds; i++) {
            run(0.2);
            clients.forEach(Client::assertSharesFit);
        }
    }

    private void sendRequests() {
        clients.forEach(Client::send);
        threads.after(SECOND / ARRIVALS_PER_SECOND, this::sendRequests);
    }

    @Override
    public void close() {
        threads.close();
    }

    /** A key whose requests arrive at an even pace, each at a random one of its nodes. */
    final class Client {
        final long key = random.nextLong();
        double load;
        int[] nodes;
        long offered;
        long admitted;
        private double due = random.nextDouble();
        private double debt;
        private long debtNanos;

        Client(double load, int[] nodes) {
            this.load = load;
            this.nodes = nodes;
        }

        void resetCounts() {
            offered = 0;
            admitted = 0;
        }

        private void send() {
            var requests = new int[nodes.length];
            due += load * settings.whole().perSecond() / ARRIVALS_PER_SECOND;
            while (due >= 1) {
                requests[random.nextInt(nodes.length)]++;
                due--;
            }
            for (int i = 0; i < nodes.length; i++) {
                request(nodes[i], requests[i]);
            }
        }

        /** Returns the number of admitted requests. */
        int request(int node, int requests) {
            Host host = hosts.get(node);
            if (requests == 0 || host.hasCrashed) {
                return 0;
            }
            claims.clear();
            claims.add(host.instance.buckets(key), key, 1);
            int taken = 0;
            while (taken < requests && claims.take(threads.nowNanos()) < 0) {
                taken++;
            }
            if (taken > 0) {
                host.instance.count(key, taken, /* isAdmitted= */ true);
            }
            if (taken < requests) {
                host.instance.count(key, requests - taken, /* isAdmitted= */ false);
            }
            offered += requests;
            admitted += taken;
            debt = Math.max(0, debt - settings.whole().perSecond() * (threads.nowNanos() - debtNanos) / SECOND) + taken;
            debtNanos = threads.nowNanos();
            // Each bucket counts in units of 1/1024 token.
            if (debt > settings.whole().burst() + 0.01) {
                throw new AssertionError("a burst of " + debt + " exceeds the bound at " + debtNanos + " ns");
            }
            return taken;
        }

        /** Returns whether the client's nodes together refill at least 90% of the rate. */
        boolean hasShare() {
            return share(Arrays.stream(nodes).mapToObj(hosts::get)).perSecond()
                    >= 0.9 * settings.whole().perSecond();
        }

        /** Checks the buckets of all nodes, including those that the client leaves unused. */
        void assertSharesFit() {
            RateShare sum = share(hosts.stream());
            assertThat(sum.perSecond()).isLessThanOrEqualTo(settings.whole().perSecond());
            assertThat(sum.burst()).isLessThanOrEqualTo(settings.whole().burst() + 1e-6);
        }

        private RateShare share(Stream<Host> at) {
            return at.filter(host -> !host.hasCrashed)
                    .map(host -> host.instance.buckets(key).allowance().share(threads.nowNanos()))
                    .reduce(
                            RateShare.NOTHING,
                            (sum, its) -> new RateShare(sum.perSecond() + its.perSecond(), sum.burst() + its.burst()));
        }
    }

    /** Runs an instance on the schedule of {@link ShareFollower}. */
    final class Host {
        final String name;
        final SimulatedShareStore.Connection connection = store.connect();
        final Instance instance;
        private boolean hasCrashed;
        private boolean isPaused;
        private boolean isRunning;
        private boolean isWoken;
        private long pollNanos;

        Host(String name, Release release) {
            this.name = name;
            instance = release.start(this);
            threads.after(random.nextLong(SECOND), () -> tick(0));
        }

        void crash() {
            hasCrashed = true;
            connection.close();
        }

        /** Stops or continues the node's timers and its connection, as SIGSTOP and SIGCONT would. */
        void pause(boolean isNow) {
            isPaused = isNow;
            connection.cut(isNow);
        }

        void watch(WatchRequest request, Consumer<List<Event>> listener) {
            connection.listen(request, listener.andThen(_ -> wake()));
        }

        private void tick(int count) {
            if (!hasCrashed) {
                if (count % (SECOND / TICK) == 0 && !isPaused) {
                    instance.tick();
                }
                wake();
                threads.after(TICK, () -> tick(count + 1));
            }
        }

        private void wake() {
            isWoken = true;
            if (!isRunning) {
                isRunning = true;
                threads.start(this::follow);
            }
        }

        private void follow() {
            while (isWoken && !hasCrashed && !isPaused) {
                isWoken = false;
                boolean isPoll = threads.nowNanos() >= pollNanos;
                pollNanos = isPoll ? threads.nowNanos() + SECOND : pollNanos;
                try {
                    instance.sync(isPoll);
                } catch (Unavailable _) {
                    pollNanos = 0;
                }
            }
            isRunning = false;
        }
    }

    InstantSource clock() {
        return () -> Instant.EPOCH.plusNanos(threads.nowNanos());
    }

    Release currentRelease() {
        return CurrentRelease::new;
    }

    /** Adds a node, and returns its burst at the moment at which it stops waiting for a share. */
    double burstOfJoiningNode() {
        addNodes(1);
        GlobalLimit limit = ((CurrentRelease) hosts.getLast().instance).limit;
        for (int millis = 0; !limit.hasShare(); millis++) {
            assertThat(millis).isLessThan(20_000);
            run(0.001);
        }
        return limit.buckets().allowance().share(threads.nowNanos()).burst();
    }

    boolean isBanned(int node, Client client) {
        KeyBans bans = ((CurrentRelease) hosts.get(node).instance).limit.bans();
        return bans != null && bans.leftNanos(client.key, threads.nowNanos()) > 0;
    }

    private final class CurrentRelease implements Instance {
        private final GlobalLimit limit = new GlobalLimit(settings, threads.nowNanos());
        private final GlobalLimits limits = new GlobalLimits();
        private final ShareScheduler scheduler;

        CurrentRelease(Host host) {
            limits.set(Map.of("api", limit), threads.nowNanos());
            var sync = new ShareSync(
                    host.name, host.connection, limits, new ShareSync.Memory(), threads::nowNanos, clock());
            scheduler = new ShareScheduler(host.name, sync, host::watch, host.connection::cancel, threads::nowNanos);
        }

        @Override
        public void sync(boolean isPoll) {
            scheduler.run(isPoll);
        }

        @Override
        public void tick() {
            limits.tick(threads.nowNanos());
        }

        @Override
        public TokenBuckets buckets(long key) {
            return limit.buckets(key);
        }

        @Override
        public void count(long key, long requests, boolean isAdmitted) {
            limit.count(key, requests, isAdmitted, threads.nowNanos());
            KeyBans bans = limit.bans();
            if (bans != null && isAdmitted) {
                bans.count(key, (int) requests, threads.nowNanos());
            } else if (bans != null) {
                bans.rejected(key, (int) requests, threads.nowNanos());
            }
        }
    }
}
