package io.headgate.server.simulation;

import io.headgate.balance.Balancer;
import io.headgate.balance.TriedEndpoints;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.ConfigSource;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.DnsName;
import io.headgate.fleet.ConfigFollower;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.fleet.leader.SiteEvidence;
import io.headgate.fleet.leader.SiteFailoverController;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.node.dns.DnsNode;
import io.headgate.node.dns.SiteHealthTracker;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.upstream.Pool;
import io.headgate.replica.ClusterMessage;
import io.headgate.replica.SimulatedMember;
import io.headgate.server.simulation.FrontMessage.Change;
import io.headgate.server.simulation.FrontMessage.Ending;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Timer;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A simulated node that is a store member and serves traffic: {@code headgate run} without sockets. It follows the
 * store with {@link ConfigSync}, activates configurations with {@link ConfigReloader}, and responds to DNS queries with
 * {@link SiteHealthTracker} and to proxy requests with {@link Balancer}. A witness is only a store member.
 */
final class FrontNode implements Node<ClusterMessage> {
    private static final String HOST = "shop.example.com";
    private static final List<String> SITES = List.of("east", "west");

    /** A name that leads to where the endpoints are: so DNS has to know which of them live. */
    private static final DnsName STOCK = DnsName.parse("stock.example.com");

    private static final List<String> SITES_OF_ENDPOINTS = List.of("north", "south");

    /** As {@link ConfigFollower} has them. */
    private static final long PERIOD_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final NodeEnvironment<ClusterMessage> environment;
    private final SimulatedMember member;
    private final OwnStore ownStore;
    private final FrontWorld world;

    /** Null: a witness. */
    private final @Nullable String site;

    private final String name;
    private final List<SingletonController<?>> loops =
            List.of(new SiteFailoverController(() -> SiteEvidence.NONE, this::tell));

    private @Nullable LocalConfigCopy newest;
    private NodeReport report;
    private final ConfigReloader reloader;

    // What is in force.
    private @Nullable Configuration configuration;
    private @Nullable Balancer balancer;
    private SiteStates states = SiteStates.ALL_UP;
    private final SiteHealthTracker watch = new SiteHealthTracker();
    private final FrontHealth health;

    /** Does what {@link DnsNode} does on its control thread. */
    private final Executor dns;

    private Timer wakeUp = () -> {};

    FrontNode(NodeEnvironment<ClusterMessage> environment, SimulatedMember member, FrontWorld world) {
        this.environment = environment;
        this.member = member;
        this.world = world;
        ownStore = new OwnStore(environment, member, world::nextId);
        name = "n" + environment.self();
        site = FrontWorld.site(environment.self());
        report = NodeReport.starting(name, site, name, null);
        health = new FrontHealth(environment, world::isDead);
        dns = health.thread("dns");
        health.feed()
                .subscribe(
                        dns,
                        verdicts -> verdicts.forEach(verdict -> step(new SiteHealthTracker.Input.Verdict(
                                verdict.endpoint().pool(), verdict.endpoint().id(), verdict.to()))));
        reloader = new ConfigReloader(new Source(), site, PersistenceSecretSource.lasting(new byte[32]), new Owner());
    }

    @Override
    public void start() {
        member.start();
        if (site != null) {
            LocalConfigCopy kept = world.kept(environment.self());
            if (kept != null) {
                take(kept);
            }
            Strand.start(this::follow);
        }
    }

    /** The revision that it serves; 0 for none. */
    long serving() {
        return report.revision();
    }

    /** What is in force; null for nothing. */
    @Nullable
    Configuration configuration() {
        return configuration;
    }

    /** Whether it sends clients where there is somebody to serve them, by whichever way they come. */
    boolean knowsWhoLives() {
        return health.isKnownToAll(watch, STOCK);
    }

    /** As DNS has them. */
    SiteStates states() {
        return states;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The store.

    private Instant now() {
        return Instant.ofEpochMilli(environment.wallMillis());
    }

    private void sleep(Strand strand, long nanos) {
        boolean _ = strand.await(done -> environment.after(nanos, "round", () -> done.accept(true)));
    }

    /** As {@link ConfigFollower} does. */
    private void follow(Strand strand) {
        while (true) {
            try (var store = new StrandStore(strand, environment, ownStore::ask);
                    var visit = new ConfigSync(name, store, loops, environment.random(), new TaskSupervisor())) {
                while (true) {
                    LocalConfigCopy found = visit.newest(newest, null);
                    if (found != null && !found.equals(newest)) {
                        take(found);
                    }
                    boolean isListed = visit.report(report);
                    environment.probes().always(isListed, "a node knows its own report again");
                    List<NodeReport> nodes = visit.nodes();
                    visit.updateRegistry(nodes, now());
                    LocalConfigCopy known = newest;
                    if (known != null) {
                        visit.runControllers(known, nodes, environment.nanoTime(), now());
                    }
                    sleep(strand, PERIOD_NANOS);
                }
            } catch (Unavailable | AbortedException | RefusedException failed) {
                environment.log(failed.toString());
            }
            sleep(strand, PAUSE_NANOS);
        }
    }

    private void tell(SiteFailoverController.Decision decision) {
        environment.log(decision.toString());
        environment.probes().reachable(decision.isDrained() ? FrontWorld.LOST : FrontWorld.BACK);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The configuration.

    private void take(LocalConfigCopy copy) {
        environment
                .probes()
                .always(
                        newest == null
                                || copy.revision().number() > newest.revision().number(),
                        "a node never goes back",
                        () -> name + " has " + report.revision() + ", and is told of "
                                + copy.revision().number());
        newest = copy;
        boolean isServed = reloader.load();
        environment.probes().always(isServed, "what was accepted is served");
        world.keep(environment.self(), copy);
    }

    static ConfigResult parse(LocalConfigCopy copy, Consumer<Path> opening, ConfigCache accepted) {
        SortedMap<ConfigObjectId, Member> objects = new TreeMap<>();
        copy.objects().forEach((id, text) -> objects.put(ConfigObjectId.parse(id), ConfigObjects.member(id, text)));
        return ConfigReader.read(
                ConfigObjects.join(io.headgate.configuration.yaml.SourcePosition.wholeFile("shared"), objects),
                new ReferencedFiles(Path.of("/"), Instant.EPOCH, opening, accepted));
    }

    private final class Source implements ConfigSource {
        private LocalConfigCopy copy() {
            LocalConfigCopy copy = newest;
            if (copy == null) {
                throw new IllegalStateException("nothing to read");
            }
            return copy;
        }

        @Override
        public ConfigResult read(Consumer<Path> opening, ConfigCache accepted) {
            return parse(copy(), opening, accepted);
        }

        @Override
        public long revision(long before) {
            return copy().revision().number();
        }

        @Override
        public void ended(List<String> problems) {
            report = report.serving(copy().revision(), now());
        }
    }

    private final class Owner implements ConfigReloader.Owner {
        @Override
        public void apply(Configuration next, ProxySnapshot snapshot) {
            Pool pool = snapshot.pools().getFirst();
            configuration = next;
            environment.log("serves revision " + snapshot.revision() + " but at "
                    + next.sites().stream()
                            .filter(SiteConfig::isDrained)
                            .map(SiteConfig::name)
                            .toList());
            balancer = health.adopt(pool);
            environment
                    .probes()
                    .always(
                            next.hosts().toString().contains("generation-" + generation(pool)),
                            "a change is whole at each node",
                            next::toString);
            environment
                    .probes()
                    .always(
                            next.sites().stream().anyMatch(each -> !each.isDrained()),
                            "never are all sites taken away",
                            next::toString);
            List<SiteHealthTracker.Host> hosts = new ArrayList<>();
            for (HostConfig host : next.hosts()) {
                if (host.dns() != null) {
                    hosts.add(new SiteHealthTracker.Host(
                            host.dns().name(), SITES, Set.of(pool.name()), /* dataStore= */ null));
                }
            }
            hosts.add(
                    new SiteHealthTracker.Host(STOCK, SITES_OF_ENDPOINTS, Set.of(pool.name()), /* dataStore= */ null));
            // As it stands when DNS gets to it: verdicts may come before and after.
            dns.execute(() -> step(new SiteHealthTracker.Input.Configured(
                    Duration.ZERO,
                    Duration.ZERO,
                    DnsNode.drains(next.sites(), environment.nanoTime(), now()),
                    hosts,
                    List.of(DnsNode.watched(pool, health.feed())))));
        }

        @Override
        public void report(ConfigProblem problem) {}

        @Override
        public void refused(List<String> problems, long revision) {
            environment.log("refused: " + problems);
        }
    }

    /** The last number of its endpoints' addresses. */
    private static int generation(Pool pool) {
        List<String> numbers = pool.endpoints().stream()
                .map(endpoint -> endpoint.id().replaceAll(".*\\.(\\d+):80", "$1"))
                .distinct()
                .toList();
        return numbers.size() == 1 ? Integer.parseInt(numbers.getFirst()) : -1;
    }

    private void step(SiteHealthTracker.Input input) {
        for (SiteHealthTracker.Effect effect : watch.step(input, environment.nanoTime())) {
            switch (effect) {
                case SiteHealthTracker.Effect.Publish(var next) -> states = next;
                case SiteHealthTracker.Effect.Changed _ -> {}
                case SiteHealthTracker.Effect.WakeAt(var nanos) -> {
                    wakeUp.cancel();
                    wakeUp = environment.after(
                            Math.max(0, nanos - environment.nanoTime()),
                            "drain",
                            () -> step(new SiteHealthTracker.Input.Tick()));
                }
            }
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Those who ask.

    @Override
    public void receive(int from, ClusterMessage message) {
        switch (message) {
            case ClusterMessage.Beside(var inner) -> {
                switch ((FrontMessage) inner) {
                    case FrontMessage.Order(var id, var change) ->
                        Strand.start(strand ->
                                answer(from, new FrontMessage.Done(id, fulfil(strand, change, "client" + from))));
                    case FrontMessage.Resolve(var id) -> answer(from, new FrontMessage.Resolved(id, resolve()));
                    case FrontMessage.Visit(var id) -> answer(from, new FrontMessage.Visited(id, visit()));
                    case FrontMessage other -> throw new IllegalStateException("a node was sent " + other);
                }
            }
            default -> ownStore.receive(from, message);
        }
    }

    private void answer(int to, FrontMessage message) {
        environment.send(to, new ClusterMessage.Beside(message));
    }

    /** As the admin endpoint does, beside all else that the node has under way. */
    private Ending fulfil(Strand strand, Change change, String who) {
        var shared = new ConfigRepository(new StrandStore(strand, environment, ownStore::ask));
        var editor = new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("/")));
        try {
            Outcome outcome = fulfil(editor, change, new Attribution(now().toString(), who, change.toString()));
            shared.collectGarbage(outcome.after());
            return new Ending.Fulfilled(outcome.after().number());
        } catch (ConfigRejectedException refused) {
            return new Ending.Refused(String.join("; ", refused.reasons()));
        } catch (Unavailable failed) {
            return failed.definite() ? new Ending.Refused(failed.toString()) : new Ending.Unknown(failed.toString());
        } catch (AbortedException | RefusedException failed) {
            return new Ending.Refused(failed.toString());
        }
    }

    private Outcome fulfil(ConfigEditor editor, Change change, Attribution signature) {
        return switch (change) {
            case Change.Generation(var number) ->
                editor.apply(
                        new EditRequest(
                                ConfigFiles.objects(
                                        "shop",
                                        (editor.newest().number() == 0 ? FrontWorld.FOUNDATION : "")
                                                + FrontWorld.shop(HOST, number)),
                                Set.of(),
                                /* isWhole= */ false,
                                null,
                                /* force= */ false),
                        signature);
            case Change.Drain(var which, var over) ->
                drain(
                        editor,
                        which,
                        over == 0 ? SiteDrain.AT_ONCE : new SiteDrain(now(), Duration.ofSeconds(over)),
                        signature);
            case Change.Undrain(var which) -> drain(editor, which, null, signature);
        };
    }

    private static Outcome drain(ConfigEditor editor, String which, @Nullable SiteDrain how, Attribution signature) {
        return editor.apply(List.of(new ConfigChange.Drain(which, how)), /* force= */ false, signature);
    }

    private List<String> resolve() {
        Configuration served = configuration;
        if (served == null) {
            return List.of();
        }
        DnsName host = DnsName.parse(HOST);
        List<String> up = SITES.stream().filter(each -> states.isUp(host, each)).toList();
        environment.probes().always(!up.isEmpty(), "DNS has somewhere to send clients", states::toString);
        return up;
    }

    private @Nullable String visit() {
        Balancer chooser = balancer;
        Configuration served = configuration;
        if (chooser == null || served == null) {
            return null;
        }
        int index = chooser.pick(0, environment.random().nextLong(), new TriedEndpoints(), environment.nanoTime());
        Set<String> drained = served.sites().stream()
                .filter(SiteConfig::isDrained)
                .map(SiteConfig::name)
                .collect(Collectors.toSet());
        String endpoint = chooser.endpoint(index).id();
        // When there is no other that lives, a drained site helps out.
        boolean isForbidden = drained.contains(site(endpoint))
                && chooser.views(environment.nanoTime()).stream()
                        .anyMatch(other -> other.available()
                                && !drained.contains(other.spec().site()));
        environment
                .probes()
                .always(
                        !isForbidden,
                        "no request goes where the configuration forbids it",
                        () -> name + ": " + endpoint);
        return endpoint;
    }

    private static String site(String endpoint) {
        return endpoint.substring(0, endpoint.indexOf('/'));
    }
}
