package io.headgate.proxy.upstream;

import io.headgate.balance.Balancer;
import io.headgate.balance.CookieSecret;
import io.headgate.balance.EndpointSelection;
import io.headgate.balance.EndpointState;
import io.headgate.balance.RetryBudget;
import io.headgate.balance.StickyCookies;
import io.headgate.balance.TriedEndpoints;
import io.headgate.balance.WriterTie;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.ProxyEvent;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One worker's access to a {@link Pool}: the shared load balancer and retry budget, and its own connections. Confined
 * to that worker's event loop. Lives from its first use while a pool of that name is configured.
 */
public final class WorkerPool {
    private static final @Nullable ConnectionPool[] NO_UPSTREAMS = {};

    /** How often a relay selects again because other workers have taken the room that it saw. */
    private static final int MAX_RACES = 64;

    private final WorkerPools pools;
    private SharedPool shared;
    private Pool pool;
    private Balancer balancer;

    /** By endpoint index; null for an endpoint that this worker does not use, and empty if it uses none. */
    private @Nullable ConnectionPool[] upstreams = NO_UPSTREAMS;

    private int upstreamCount;
    private boolean isRemoved;
    /** Created on first use. */
    private @Nullable StickyCookies cookies;

    /** The tie of all traffic to the pool; null for none. */
    private @Nullable WriterTie tie;

    WorkerPool(WorkerPools pools, SharedPool shared) {
        this.pools = pools;
        this.shared = shared;
        pool = shared.pool();
        balancer = shared.balancer();
        tie = pools.writers().ties().byPool().get(pool.name());
    }

    /**
     * Applies a new configuration. Exchanges in flight keep their endpoints and connections.
     *
     * @param next null if the pool has been removed; its endpoints then remain, for retries of requests in flight
     * @param unusable receives the connection pools that the caller must retire
     */
    void adopt(@Nullable SharedPool next, List<ConnectionPool> unusable) {
        if (next == null) {
            isRemoved = true;
            unusable.addAll(upstreamsInUse());
            return;
        }
        tie = pools.writers().ties().byPool().get(pool.name());
        if (next.balancer().equals(balancer)) {
            return;
        }
        List<ConnectionPool> before = upstreamsInUse();
        shared = next;
        pool = next.pool();
        balancer = next.balancer();
        clear();
        for (ConnectionPool upstream : before) {
            int index = next.indexOf(upstream.shared());
            if (index < 0) {
                unusable.add(upstream);
            } else {
                upstream.configure(pool);
                put(index, upstream);
            }
        }
    }

    private List<ConnectionPool> upstreamsInUse() {
        return Arrays.stream(upstreams).filter(Objects::nonNull).toList();
    }

    private void clear() {
        upstreams = NO_UPSTREAMS;
        upstreamCount = 0;
        cookies = null;
    }

    private void put(int index, ConnectionPool upstream) {
        if (upstreamCount++ == 0) {
            upstreams = new @Nullable ConnectionPool[balancer.size()];
        }
        upstreams[index] = upstream;
    }

    private @Nullable ConnectionPool existing(int index) {
        return index >= 0 && index < upstreams.length ? upstreams[index] : null;
    }

    /** Returns this worker's connection pool for an endpoint. It is valid while a request or connection uses it. */
    public ConnectionPool upstream(int index) {
        ConnectionPool upstream = existing(index);
        if (upstream == null) {
            upstream = new ConnectionPool(pools, pool, shared.endpoints().get(index));
            put(index, upstream);
            pools.created(upstream, this);
            if (isRemoved) {
                upstream.retire();
            }
        }
        // The balancer may select a newly resolved endpoint before this worker has been notified.
        upstream.addresses().adopt(upstream.shared().addresses());
        return upstream;
    }

    void ifInUse(SharedEndpoint endpoint, Consumer<ConnectionPool> action) {
        int index = shared.indexOf(endpoint);
        if (existing(index) != null) {
            action.accept(upstream(index));
        }
    }

    /** Removes a connection pool that has been discarded. */
    void forget(ConnectionPool upstream) {
        int index = shared.indexOf(upstream.shared());
        if (index >= 0) {
            upstreams[index] = null;
            if (--upstreamCount == 0) {
                clear();
            }
        }
    }

    public Pool pool() {
        return pool;
    }

    public Balancer balancer() {
        return balancer;
    }

    public boolean isTied() {
        return tie != null;
    }

    /** Returns the endpoints that traffic may go to now: none if there is a {@link #rejection}. */
    public EndpointSelection selection(@Nullable WriterTie ofRoute) {
        WriterTie combined = WriterTie.combine(ofRoute, tie);
        String site = combined == null ? null : pools.writers().site(combined);
        if (combined == null || site == null) {
            return balancer.whole();
        }
        return decide(combined, site) == WriterTie.Decision.SEND ? balancer.at(site) : balancer.nowhere();
    }

    /** Returns why the tie of the route or of the pool rejects traffic now, or null if it does not. */
    public @Nullable DisconnectReason rejection(@Nullable WriterTie ofRoute) {
        WriterTie combined = WriterTie.combine(ofRoute, tie);
        String site = pools.writers().site(combined);
        if (combined == null || site == null) {
            return null;
        }
        return switch (decide(combined, site)) {
            case SEND -> null;
            case NO_WRITER -> DisconnectReason.NO_WRITER;
            case WRITER_ELSEWHERE -> DisconnectReason.WRITER_ELSEWHERE;
        };
    }

    private WriterTie.Decision decide(WriterTie combined, String site) {
        return combined.decide(site, pool.plan().config().ownSite());
    }

    /** Returns the writer's site or {@link WriterTie#NO_WRITER}; null if neither the route nor the pool is tied. */
    public @Nullable String writerSite(@Nullable WriterTie ofRoute) {
        return pools.writers().site(WriterTie.combine(ofRoute, tie));
    }

    /** See {@link TiedTraffic#mayHaveToLeave}. */
    public boolean mayHaveToLeave(@Nullable WriterTie ofRoute) {
        return ofRoute != null || tie != null;
    }

    /**
     * Returns whether {@code endpoint}, even a removed one, is not at the writer's site of tied traffic, or is at a
     * site that is excluded for untied traffic.
     */
    public boolean mustLeave(Pool.Endpoint endpoint, @Nullable WriterTie ofRoute) {
        String site = writerSite(ofRoute);
        if (site == null) {
            return pools.writers().ties().excludedSites().contains(endpoint.site());
        }
        return site.equals(WriterTie.NO_WRITER) || !site.equals(pool.plan().siteOf(endpoint.site()));
    }

    /**
     * Selects an endpoint as {@link #pick} does, and takes a place under its limits.
     *
     * @return null if there is none; the endpoints are then full unless the {@link #selection} is empty
     */
    public @Nullable RelayPermit acquireRelay(long keyHash, TriedEndpoints tried, long nowNanos) {
        EndpointSelection candidates = selection(/* ofRoute= */ null);
        boolean hasFailed = tried.count() > 0;
        for (int races = 0; races < MAX_RACES; races++) {
            boolean hadRoom = evictUdpSessions(candidates, nowNanos);
            int index = pickWithCapacity(candidates, keyHash, tried, hasFailed, nowNanos);
            if (index < 0 && !hadRoom) {
                return null;
            }
            EndpointState state = index < 0 ? null : balancer.tryBegin(index);
            if (state != null) {
                if (limiter(index).tryAcquireForRelay()) {
                    return new RelayPermit(state, upstream(index));
                }
                state.end();
            }
            if (!hasFailed) {
                tried.clear();
            }
        }
        return null;
    }

    /** Takes a place at an endpoint regardless of its limits, for a session of the previous process. */
    public RelayPermit inheritRelay(int index) {
        limiter(index).acquireAnyway();
        return new RelayPermit(balancer.begin(index), upstream(index));
    }

    private ConnectionLimiter<?> limiter(int index) {
        return shared.endpoints().get(index).limiter();
    }

    /**
     * Chooses an endpoint below its connection limit, for a dedicated connection. Evicts finished UDP sessions from
     * full endpoints first, so that they neither exclude a client nor override the pool's policy.
     *
     * @param tried endpoints to avoid if there are others; those that are full are added
     * @return an index, {@link Balancer#NONE} or {@link Balancer#FULL}
     */
    public int pick(long keyHash, TriedEndpoints tried, long nowNanos) {
        EndpointSelection candidates = selection(/* ofRoute= */ null);
        evictUdpSessions(candidates, nowNanos);
        return pickWithCapacity(candidates, keyHash, tried, /* hasFailed= */ tried.count() > 0, nowNanos);
    }

    /** Enables eviction. Other pools do not pay for it. */
    public void udpSessionOpened() {
        if (!shared.hasUdpSessions().get()) {
            shared.hasUdpSessions().set(true);
        }
    }

    /** Returns whether the pool has UDP sessions, and a usable endpoint had room afterwards. */
    private boolean evictUdpSessions(EndpointSelection candidates, long nowNanos) {
        return shared.hasUdpSessions().get()
                && (makeRoom(candidates, /* isPoolFull= */ false, nowNanos)
                        || makeRoom(candidates, /* isPoolFull= */ true, nowNanos));
    }

    private boolean makeRoom(EndpointSelection candidates, boolean isPoolFull, long nowNanos) {
        boolean hasRoom = false;
        for (int i = 0; i < balancer.size(); i++) {
            hasRoom |= makeRoomAt(i, isPoolFull, nowNanos) && candidates.isUsable(i);
        }
        return hasRoom;
    }

    private boolean makeRoomAt(int index, boolean isPoolFull, long nowNanos) {
        while (isFull(index)) {
            UdpEvictionQueue own = upstream(index).evictionQueue();
            UdpEvictionQueue.Session session =
                    own.takeFromAny(shared.endpoints().get(index).evictionQueues(), isPoolFull, nowNanos);
            if (session == null) {
                return false;
            }
            session.evict();
        }
        return true;
    }

    private boolean isFull(int index) {
        return !limiter(index).admitsRelay()
                || balancer.endpoint(index).isFull(pool.plan().config().limits().requests());
    }

    private int pickWithCapacity(
            EndpointSelection candidates, long keyHash, TriedEndpoints tried, boolean hasFailed, long nowNanos) {
        for (int full = 0; full <= balancer.size(); full++) {
            int index = candidates.pick(keyHash, pools.random(), tried, nowNanos);
            if (index < 0) {
                return index;
            }
            if (full > 0 && !hasFailed && !candidates.isUsable(index)) {
                // The preferred endpoints are full, which does not justify failing over to lower-priority ones.
                return Balancer.FULL;
            }
            if (limiter(index).admitsRelay()) {
                return index;
            }
            tried.add(balancer.endpoint(index));
        }
        return Balancer.FULL;
    }

    public RetryBudget retryBudget() {
        return shared.retryBudget();
    }

    /** Returns the codec of sticky cookies for the currently valid secrets; null if the pool uses no such cookies. */
    public @Nullable StickyCookies cookies() {
        if (!(pool.persistence() instanceof Pool.Persistence.SignedCookie signed)) {
            return null;
        }
        List<CookieSecret> secrets = signed.secrets().get();
        StickyCookies known = cookies;
        if (known == null || !known.areUnder(secrets)) {
            List<String> ids = pool.endpoints().stream().map(Pool.Endpoint::id).toList();
            known = new StickyCookies(secrets, pool.name(), ids);
            cookies = known;
        }
        return known;
    }

    /** Publishes the balancer's pending events and the last TLS failure, for example after a failed attempt. */
    public void publishEvents() {
        pools.publishEvents(shared);
        UpstreamTls tls = pool.tls();
        UpstreamTls.Failure failure = tls == null ? null : tls.takeFailure();
        if (failure != null) {
            pools.publish(new ProxyEvent.TlsFailed(pool.name(), idOf(failure.address()), failure.reason()));
        }
    }

    private String idOf(SocketAddress address) {
        for (Pool.Endpoint endpoint : pool.endpoints()) {
            if (endpoint.destination().socketAddresses().contains(address)) {
                return endpoint.label();
            }
        }
        return address instanceof InetSocketAddress ip ? NetUtil.toSocketAddressString(ip) : address.toString();
    }
}
