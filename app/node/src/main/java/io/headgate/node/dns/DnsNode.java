package io.headgate.node.dns;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.admin.AdminRoute;
import io.headgate.base.ErrorText;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent;
import io.headgate.component.StatusRows;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.dns.DnsCookieSecrets;
import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.RecentQueries;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.ResponseRateLimit;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.server.DnsListenerStats;
import io.headgate.dns.server.DnsServer;
import io.headgate.dns.server.DnsServerSettings;
import io.headgate.dns.server.DnsTransport;
import io.headgate.dns.server.SigningStats;
import io.headgate.dns.server.ZoneTransfers;
import io.headgate.dns.steering.LiveMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.zone.ZoneSet;
import io.headgate.fleet.membership.SiteAvailability;
import io.headgate.handover.HandoverClient;
import io.headgate.handover.InheritedSockets;
import io.headgate.node.dns.SiteHealthTracker.Effect;
import io.headgate.node.dns.SiteHealthTracker.Input;
import io.headgate.proxy.health.HealthFeed;
import io.headgate.proxy.health.HealthPeers;
import io.headgate.proxy.health.HealthUpdate;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.upstream.Pool;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's authoritative DNS service: the server, and a thread that follows endpoint health and updates which sites are
 * up. One thread configures and closes it; any thread may read its status.
 *
 * <p>Nothing runs before the first configuration with {@code dns} in it.
 */
public final class DnsNode implements NodeComponent {
    private static final Logger LOG = LoggerFactory.getLogger(DnsNode.class);

    /** A site that dies may take ten thousand hosts with it; the first ones say what happened. */
    private static final int MAX_EVENTS_AT_ONCE = 20;

    private static final String TASK = "dns-sites";
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int workers;
    private final OctetString name;
    private final HealthFeed health;
    private final EventLog log;
    private final TaskSupervisor tasks;
    private final InstantSource clock;

    /** Keeps cookies good for as long as the process lives; a client with an old one simply gets another. */
    private final DnsCookieSecrets cookies;

    /** Confined to the configuring thread, but that others see it once it is there. */
    private volatile @Nullable Running running;

    /** For the server, when there is one. Confined to the configuring thread. */
    private InheritedSockets handedOver = InheritedSockets.NONE;

    /** The configuration that the admin routes explain; null before the first one. Read by any thread. */
    private volatile @Nullable Configuration active;

    // Kept for a server that starts later. Any thread writes them; the control thread reads the latest.
    private volatile SiteAvailability nodes = SiteAvailability.UNKNOWN;
    private volatile Map<String, String> writers = Map.of();
    private volatile Set<String> promoted = Set.of();

    /** The TXT values of DNS-01 challenges, kept for a server that starts later. Guarded by this object's lock. */
    private Map<DnsName, List<String>> challenges = Map.of();

    /** The keys of the signed zones, and the serial numbers of the transferred ones, kept likewise. */
    private Map<DnsName, ZoneKeys> keys = Map.of();

    private Map<DnsName, Long> serials = Map.of();
    private @Nullable ZoneTransfers transfers;

    /** The live maps, kept likewise. Guarded by this object's lock. */
    private Map<String, LiveMap> maps = Map.of();

    /**
     * @param workers event loops for datagrams
     * @param name what clients are told that ask which node answers; empty if the node has none
     * @param health says which endpoints are alive
     */
    public DnsNode(
            int workers, String name, HealthFeed health, EventLog log, TaskSupervisor tasks, InstantSource clock) {
        this.workers = workers;
        this.name = OctetString.ofText(name);
        this.health = health;
        this.log = log;
        this.tasks = tasks;
        this.clock = clock;
        var secret = new byte[DnsCookieSecrets.OCTETS];
        new SecureRandom().nextBytes(secret);
        cookies = new DnsCookieSecrets(OctetString.of(secret), null);
    }

    /** The server and its control thread. */
    private final class Running implements AutoCloseable {
        private final DnsServer server = new DnsServer(workers, DnsTransport.AUTO);
        private final ScheduledThreadPoolExecutor control =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("headgate-dns").factory()) {
                    // Runs after the last step, which would list the task again.
                    @Override
                    protected void terminated() {
                        tasks.endAttempts(TASK);
                    }
                };

        /** Confined to {@link #control}, as are the next three. */
        private final SiteHealthTracker watch = new SiteHealthTracker();

        private @Nullable ScheduledFuture<?> wakeUp;
        private boolean isConfigured;

        /** Describes the active configuration with the state at the time of the call; null before the first. */
        private @Nullable Supplier<Input> configuration;

        private final HealthFeed.Subscription hearing;

        Running() {
            // Pending timers are cancelled at shutdown, so that they do not keep the thread alive.
            control.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            hearing = health.subscribe(control, this::hear);
        }

        private void hear(List<HealthUpdate> verdicts) {
            for (HealthUpdate verdict : verdicts) {
                take(new Input.Verdict(
                        verdict.endpoint().pool(), verdict.endpoint().id(), verdict.to()));
            }
        }

        void configure(Configuration next, DnsConfig dns, List<Pool> pools, Consumer<SiteStates> publish) {
            configuration = () -> configured(next, dns, pools);
            step(configuration.get(), publish);
        }

        void step(Input input, Consumer<SiteStates> publish) {
            List<Effect.Changed> changes = new ArrayList<>();
            for (Effect effect : watch.step(input, System.nanoTime())) {
                switch (effect) {
                    case Effect.Publish(var states) -> publish.accept(states);
                    case Effect.Changed changed -> changes.add(changed);
                    case Effect.WakeAt(var nanos) -> wakeAt(nanos - System.nanoTime());
                }
            }
            tell(changes);
        }

        private void wakeAt(long delayNanos) {
            ScheduledFuture<?> before = wakeUp;
            if (before != null) {
                before.cancel(false);
            }
            wakeUp = control.schedule(() -> run(new Input.Tick()), delayNanos, TimeUnit.NANOSECONDS);
        }

        /** Does not wait, and does nothing once this is closed. */
        void run(Input input) {
            try {
                control.execute(() -> take(input));
            } catch (RejectedExecutionException _) {
                LOG.debug("dns: ignored {} after shutdown", input);
            }
        }

        private void take(Input input) {
            if (!tasks.attempt(TASK, () -> step(input, isConfigured ? server::publish : _ -> {}))) {
                // Responses stay as they are. The failed step may not have scheduled its timer.
                wakeAt(RETRY_NANOS);
            }
        }

        @Override
        public void close() {
            hearing.close();
            control.shutdown();
            server.close();
        }
    }

    private void tell(List<Effect.Changed> changes) {
        for (Effect.Changed change : changes.subList(0, Math.min(changes.size(), MAX_EVENTS_AT_ONCE))) {
            String host = change.host().withoutDot();
            String to = change.up() ? "up" : "down";
            log.publish(
                    NodeEvent.Kind.SITE,
                    "host " + host + ", site " + change.site() + ": " + to + ": " + change.why(),
                    fields(
                            entry("host", host),
                            entry("site", change.site()),
                            entry("to", to),
                            entry("reason", change.why())));
        }
        if (changes.size() > MAX_EVENTS_AT_ONCE) {
            log.publish(
                    NodeEvent.Kind.SITE,
                    (changes.size() - MAX_EVENTS_AT_ONCE)
                            + " more site state changes; run headgate status to see them");
        }
    }

    @Override
    public void inherit(HandoverClient predecessor) {
        handedOver = predecessor.sockets();
    }

    @Override
    public void release() {
        Running serving = running;
        if (serving != null) {
            serving.server.leave();
        }
    }

    /** Binds the configured addresses without answering there. */
    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) throws IOException {
        DnsConfig dns = next.dns();
        Running current = running;
        if (dns == null) {
            return new ServerChange(next, snapshot.pools(), null, null);
        }
        Running serving = current == null ? new Running() : current;
        serving.server.succeed(handedOver);
        try {
            return new ServerChange(next, snapshot.pools(), serving, serving.server.prepare(service(dns)));
        } catch (IOException e) {
            if (current == null) {
                serving.close();
            }
            throw new IOException("dns.bind: " + ErrorText.of(e), e);
        }
    }

    private DnsServerSettings service(DnsConfig dns) {
        int rate = dns.responsesPerSecond();
        return new DnsServerSettings(
                dns.bind(),
                new ResponderSettings(
                        ResponderSettings.DEFAULT_UDP_OCTETS,
                        cookies,
                        rate == DnsConfig.UNLIMITED ? null : ResponseRateLimit.of(rate),
                        name),
                dns.tcp(),
                DnsSnapshot.of(
                        ZoneSet.of(dns.zones().stream().map(ZoneConfig::zone).toList()), SiteStates.ALL_UP));
    }

    @Override
    public Change prepareEndpoints(Configuration next, ProxySnapshot snapshot) {
        return () -> {
            Running serving = running;
            DnsConfig dns = next.dns();
            if (serving != null && dns != null) {
                ask(serving, () -> {
                    serving.configure(next, dns, snapshot.pools(), serving.server::publish);
                    return true;
                });
            }
            active = next;
        };
    }

    /** Starts, reconfigures or stops the server. {@code next} and {@code change} are null if it is to stop. */
    private final class ServerChange implements Change {
        private final Configuration configuration;
        private final List<Pool> pools;
        private final @Nullable Running next;
        private final DnsServer.@Nullable Change change;

        ServerChange(
                Configuration configuration,
                List<Pool> pools,
                @Nullable Running next,
                DnsServer.@Nullable Change change) {
            this.configuration = configuration;
            this.pools = pools;
            this.next = next;
            this.change = change;
        }

        @Override
        public void commit() {
            Running before = running;
            Running serving = next;
            DnsServer.Change prepared = change;
            running = serving;
            if (serving != null && prepared != null) {
                DnsConfig dns = Objects.requireNonNull(configuration.dns());
                publishKept();
                // Looked at in turn with the verdicts: none that is heard later is older than what is seen now.
                ask(serving, () -> {
                    // The first response already has to respect these.
                    serving.step(new Input.Nodes(nodes), _ -> {});
                    serving.step(new Input.Writers(writers), _ -> {});
                    serving.configure(configuration, dns, pools, prepared::commit);
                    serving.isConfigured = true;
                    return true;
                });
            } else if (before != null) {
                before.close();
            }
            active = configuration;
        }

        @Override
        public void abort() {
            if (change != null) {
                change.close();
            }
            if (next != null && next != running) {
                next.close();
            }
        }
    }

    private Input configured(Configuration configuration, DnsConfig dns, List<Pool> pools) {
        return new Input.Configured(
                dns.rise(),
                dns.fall(),
                drains(configuration.sites(), System.nanoTime(), clock.instant()),
                SiteHealthTracker.Drain.returns(configuration.sites(), System.nanoTime(), clock.instant()),
                SiteHealthTracker.Host.of(configuration, promoted),
                pools.stream().map(pool -> watched(pool, health)).toList());
    }

    /** A pool as it stands now. */
    public static SiteHealthTracker.Pool watched(Pool pool, HealthFeed health) {
        return new SiteHealthTracker.Pool(
                pool.name(),
                pool.plan().endpoints().stream()
                        .map(spec -> new SiteHealthTracker.Endpoint(
                                spec.id(),
                                spec.site(),
                                spec.draining(),
                                health.health(new HealthPeers.Endpoint(pool.name(), spec.id()))))
                        .toList());
    }

    /** The sites that are being emptied, by both clocks of this moment. */
    public static Map<String, SiteHealthTracker.Drain> drains(List<SiteConfig> sites, long nowNanos, Instant now) {
        Map<String, SiteHealthTracker.Drain> drains = new HashMap<>();
        for (SiteConfig site : sites) {
            SiteDrain drain = site.drain();
            if (drain != null) {
                drains.put(
                        site.name(),
                        SiteHealthTracker.Drain.of(drain, site.isDrainAutomatic(), nowNanos, now)
                                .excluding(site.isExcluded()));
            }
        }
        return drains;
    }

    /** Sets the nodes that serve. Does not wait. */
    public void followNodes(SiteAvailability availability) {
        nodes = availability;
        Running serving = running;
        if (serving != null) {
            serving.run(new Input.Nodes(availability));
        }
    }

    /** Sets the writers' sites, as in {@link Input.Writers}, and waits until responses follow them. */
    public void followWriters(Map<String, String> sites) {
        writers = sites;
        boolean _ = askIfRunning(false, serving -> {
            serving.take(new Input.Writers(sites));
            return true;
        });
    }

    /** Sets the pools of the backend canaries that get all clients, and waits until their health counts. */
    public void followPromotions(Set<String> pools) {
        if (!pools.equals(promoted)) {
            promoted = pools;
            boolean _ = askIfRunning(false, serving -> {
                if (serving.configuration != null) {
                    serving.take(serving.configuration.get());
                }
                return true;
            });
        }
    }

    /** Returns the times at which names were last queried; null without DNS. */
    public @Nullable RecentQueries recentQueries() {
        Running serving = running;
        return serving == null ? null : serving.server.recentQueries();
    }

    /** Returns the server's event loops; empty without DNS. Never blocks. */
    public List<EventLoop> eventLoops() {
        Running serving = running;
        return serving == null ? List.of() : serving.server.eventLoops();
    }

    /** Returns the counters of each address; empty without DNS. */
    public Map<InetSocketAddress, DnsListenerStats> counters() {
        Running serving = running;
        return serving == null ? Map.of() : serving.server.stats();
    }

    /** See {@link SiteHealthTracker#failingSites}; empty without DNS. */
    public Set<String> failingSites() {
        return askIfRunning(Set.of(), serving -> serving.watch.failingSites());
    }

    private <T> T askIfRunning(T otherwise, Function<Running, T> query) {
        Running serving = running;
        try {
            return serving == null ? otherwise : ask(serving, () -> query.apply(serving));
        } catch (CancellationException | RejectedExecutionException _) {
            return otherwise; // closed meanwhile
        }
    }

    /** Serves these TXT values of DNS-01 challenges when it returns, instead of earlier ones. Any thread. */
    public synchronized void publishChallenges(Map<DnsName, List<String>> values) {
        challenges = values;
        publishKept();
    }

    /** Serves these live maps, by name, when it returns. Any thread. */
    public synchronized void publishMaps(Map<String, LiveMap> live) {
        maps = Map.copyOf(live);
        publishKept();
    }

    /** Signs these zones, by apex, when it returns, and no others. Any thread. */
    public synchronized void publishKeys(Map<DnsName, ZoneKeys> signed) {
        keys = Map.copyOf(signed);
        publishKept();
    }

    /** Serves these serial numbers, by apex, in place of the zones' own when it returns. Any thread. */
    public synchronized void publishSerials(Map<DnsName, Long> numbers) {
        serials = Map.copyOf(numbers);
        publishKept();
    }

    /** Any thread. */
    public SigningStats signingStats() {
        Running serving = running;
        return serving == null ? SigningStats.NONE : serving.server.signingStats();
    }

    /** Serves secondaries through this when it returns; null refuses every transfer. Any thread. */
    public synchronized void publishTransfers(@Nullable ZoneTransfers next) {
        transfers = next;
        publishKept();
    }

    /** Returns the data from which this node responds; null without DNS. Any thread. */
    public @Nullable DnsSnapshot snapshot() {
        Running serving = running;
        return serving == null ? null : serving.server.snapshot();
    }

    private synchronized void publishKept() {
        Running serving = running;
        if (serving != null) {
            serving.server.publishChallenges(challenges);
            serving.server.publishMaps(maps);
            serving.server.publishKeys(keys);
            serving.server.publishSerials(serials);
            serving.server.publishTransfers(transfers);
        }
    }

    /** Returns the states of the sites by which this node responds; null without DNS. Any thread. */
    public @Nullable SiteStates states() {
        Running serving = running;
        return serving == null ? null : serving.server.snapshot().states();
    }

    /** How DNS stands; empty maps while none is served. */
    public record Report(
            Map<InetSocketAddress, DnsListenerStats> listeners,
            SiteStates states,
            Map<DnsName, Map<String, SiteHealthTracker.View>> hosts,
            Map<String, LiveMap> maps,
            Map<DnsName, Long> serials) {
        static final Report NONE = new Report(Map.of(), SiteStates.ALL_UP, Map.of(), Map.of(), Map.of());

        /** @param configuration the configuration in force */
        DnsExplainer answers(Configuration configuration) {
            return new DnsExplainer(configuration, states, hosts, maps);
        }
    }

    @Override
    public void report(StatusRows status) {
        Configuration configuration = status.configuration();
        status.put(DnsRow.RELATION, configuration == null ? null : DnsRow.of(configuration, currentReport()));
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        return DnsReports.routes(this::answers);
    }

    private DnsExplainer answers() {
        Configuration configuration = Objects.requireNonNull(active);
        return currentReport().answers(configuration);
    }

    private Report currentReport() {
        Running serving = running;
        try {
            return serving == null
                    ? Report.NONE
                    : new Report(
                            serving.server.stats(),
                            serving.server.snapshot().states(),
                            ask(serving, serving.watch::views),
                            serving.server.snapshot().maps(),
                            serving.server.snapshot().serials());
        } catch (CancellationException | RejectedExecutionException _) {
            return Report.NONE; // closed meanwhile
        }
    }

    /** Runs on the control thread and waits. */
    private static <T> T ask(Running serving, Callable<T> question) {
        boolean interrupted = false;
        var answer = serving.control.submit(question);
        try {
            while (true) {
                try {
                    return answer.get();
                } catch (InterruptedException _) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    throw new IllegalStateException(e.getCause());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits for TCP connections. Datagrams are answered until {@link #close}. */
    @Override
    public boolean drain(Duration timeout) throws InterruptedException {
        Running serving = running;
        return serving == null || serving.server.drain(timeout);
    }

    /** Closes everything at once. */
    @Override
    public void close() {
        Running serving = running;
        running = null;
        if (serving != null) {
            serving.close();
        }
    }
}
