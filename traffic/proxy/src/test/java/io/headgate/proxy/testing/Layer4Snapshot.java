package io.headgate.proxy.testing;

import io.headgate.balance.AllDownPolicy;
import io.headgate.balance.BalancerConfig;
import io.headgate.balance.BalancerPlan;
import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EjectionPolicy;
import io.headgate.balance.EndpointLimits;
import io.headgate.balance.EndpointSpec;
import io.headgate.http.HostTable;
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.route.PoolShares;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.TcpListener;
import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.upstream.Pool;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a configuration with one tcp or udp listener {@code web} and its pools; a test overrides the settings that it
 * needs. Not thread-safe; may be changed and built again.
 */
public final class Layer4Snapshot {
    private record Member(InetSocketAddress address, boolean draining, int backupLevel) {}

    private final Map<String, List<Member>> pools = new LinkedHashMap<>();
    private final Map<String, String> names = new LinkedHashMap<>();
    private BalancingPolicy policy = new BalancingPolicy.RoundRobin();
    private @Nullable EjectionPolicy ejection;
    private EndpointLimits endpointLimits = EndpointLimits.UNLIMITED;
    private AllDownPolicy whenAllDown = AllDownPolicy.USE_ALL;
    private ProxyProtocolHeader.@Nullable Version proxyHeader;
    private Pool.Timeouts poolTimeouts = Pool.Timeouts.DEFAULT;

    private InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private CidrSet proxyProtocolFrom = CidrSet.NONE;
    private Duration head = Duration.ofSeconds(20);
    private Duration idle = Duration.ofSeconds(60);
    private Duration drain = Duration.ofSeconds(60);
    private Pool.@Nullable HealthCheck health;
    private int maxConnections = 1000;

    public static Layer4Snapshot to(InetSocketAddress... endpoints) {
        Layer4Snapshot snapshot = new Layer4Snapshot();
        snapshot.pools.put(SnapshotBuilder.POOL, new ArrayList<>());
        for (InetSocketAddress endpoint : endpoints) {
            snapshot.endpoint(endpoint, /* draining= */ false);
        }
        return snapshot;
    }

    public Layer4Snapshot endpoint(InetSocketAddress address, boolean draining) {
        pools.computeIfAbsent(SnapshotBuilder.POOL, _ -> new ArrayList<>())
                .add(new Member(address, draining, /* backupLevel= */ 0));
        return this;
    }

    public Layer4Snapshot backup(InetSocketAddress address) {
        pools.computeIfAbsent(SnapshotBuilder.POOL, _ -> new ArrayList<>())
                .add(new Member(address, /* draining= */ false, /* backupLevel= */ 1));
        return this;
    }

    /** Who asks for {@code name} goes to this endpoint; {@code *} is for all others. */
    public Layer4Snapshot serverName(String name, InetSocketAddress endpoint) {
        String pool = "pool" + names.size();
        names.put(name, pool);
        pools.put(pool, List.of(new Member(endpoint, /* draining= */ false, /* backupLevel= */ 0)));
        return this;
    }

    public Layer4Snapshot policy(BalancingPolicy changed) {
        policy = changed;
        return this;
    }

    public Layer4Snapshot whenAllDown(AllDownPolicy changed) {
        whenAllDown = changed;
        return this;
    }

    public Layer4Snapshot ejection(EjectionPolicy changed) {
        ejection = changed;
        return this;
    }

    public Layer4Snapshot health(Pool.HealthCheck changed) {
        health = changed;
        return this;
    }

    public Layer4Snapshot endpointLimits(EndpointLimits changed) {
        endpointLimits = changed;
        return this;
    }

    public Layer4Snapshot endpointConnections(int changed) {
        endpointLimits = new EndpointLimits(changed, 1000, 1000);
        return this;
    }

    public Layer4Snapshot proxyHeader(ProxyProtocolHeader.Version changed) {
        proxyHeader = changed;
        return this;
    }

    public Layer4Snapshot connectTimeout(Duration changed) {
        poolTimeouts = new Pool.Timeouts(changed, poolTimeouts.idle(), poolTimeouts.response());
        return this;
    }

    public Layer4Snapshot bind(InetSocketAddress changed) {
        bind = changed;
        return this;
    }

    public Layer4Snapshot proxyProtocolFrom(String... networks) {
        proxyProtocolFrom = CidrSet.of(List.of(networks));
        return this;
    }

    public Layer4Snapshot head(Duration changed) {
        head = changed;
        return this;
    }

    public Layer4Snapshot idle(Duration changed) {
        idle = changed;
        return this;
    }

    public Layer4Snapshot drain(Duration changed) {
        drain = changed;
        return this;
    }

    public Layer4Snapshot maxConnections(int changed) {
        maxConnections = changed;
        return this;
    }

    public ProxySnapshot tcp() {
        Map<String, Pool> built = build();
        Map<String, PoolShares> byName = new LinkedHashMap<>();
        names.forEach((name, pool) -> byName.put(name, only(pool)));
        TcpListener listener = new TcpListener(
                SnapshotBuilder.LISTENER,
                bind,
                byName.isEmpty()
                        ? new TcpListener.Target.ToPools(only(SnapshotBuilder.POOL))
                        : new TcpListener.Target.ByServerName(HostTable.of(byName)),
                proxyProtocolFrom,
                head,
                idle,
                maxConnections,
                drain);
        return new ProxySnapshot(/* revision= */ 1, List.of(listener), List.copyOf(built.values()));
    }

    public ProxySnapshot udp() {
        Map<String, Pool> built = build();
        UdpListener listener = new UdpListener(
                SnapshotBuilder.LISTENER,
                bind,
                /* isIpv4Only= */ false,
                only(SnapshotBuilder.POOL),
                idle,
                maxConnections,
                drain,
                /* access= */ null);
        return new ProxySnapshot(/* revision= */ 1, List.of(listener), List.copyOf(built.values()));
    }

    /** The pools without a listener. */
    public ProxySnapshot nothing() {
        return new ProxySnapshot(/* revision= */ 2, List.of(), List.copyOf(build().values()));
    }

    private static PoolShares only(String pool) {
        return new PoolShares(List.of(new PoolShares.Share(pool, 1)));
    }

    private Map<String, Pool> build() {
        Map<String, Pool> built = new LinkedHashMap<>();
        pools.forEach((name, members) -> built.put(name, pool(name, members)));
        return built;
    }

    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    private Pool pool(String name, List<Member> members) {
        BalancerConfig config = new BalancerConfig(
                policy,
                /* ownSite= */ "",
                /* panicPercent= */ 50,
                whenAllDown,
                ejection,
                Duration.ZERO,
                endpointLimits,
                /* spillOverPercent= */ 140,
                /* healthChecked= */ health != null);
        return new Pool(
                name,
                BalancerPlan.compile(
                        config,
                        members.stream()
                                .map(member -> new EndpointSpec(
                                        SnapshotBuilder.idOf(member.address()),
                                        "",
                                        1,
                                        SnapshotBuilder.newWork(member.draining()),
                                        member.backupLevel()))
                                .toList()),
                members.stream()
                        .map(member -> new Pool.Endpoint(SnapshotBuilder.idOf(member.address()), "", member.address()))
                        .toList(),
                Pool.HashKey.Source.WHOLE,
                Pool.Protocol.HTTP1,
                null,
                proxyHeader,
                null,
                health,
                poolTimeouts,
                new Pool.RetryBudgetPolicy(20, 100));
    }
}
