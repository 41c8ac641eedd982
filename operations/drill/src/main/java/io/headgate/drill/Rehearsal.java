package io.headgate.drill;

import io.headgate.bubble.Application;
import io.headgate.bubble.ApplicationState;
import io.headgate.bubble.Bubble;
import io.headgate.bubble.BubbleSettings;
import io.headgate.bubble.Network;
import io.headgate.bubble.ReadyCheck;
import io.headgate.canary.Journey;
import io.headgate.canary.JourneyResult;
import io.headgate.canary.Names;
import io.headgate.canary.StepResult;
import io.headgate.configuration.DnsConfig;
import io.headgate.configuration.DurationRange;
import io.headgate.configuration.EndpointConfig;
import io.headgate.configuration.HealthConfig;
import io.headgate.configuration.ListenerConfig;
import io.headgate.configuration.PoolConfig;
import io.headgate.datastore.CopyEstimate;
import io.headgate.datastore.DataStore;
import io.headgate.datastore.DataStoreException;
import io.headgate.datastore.Fork;
import io.headgate.datastore.ForkPlace;
import io.headgate.datastore.StoreSpec;
import io.headgate.store.Store;
import io.headgate.view.Finding;
import io.headgate.view.Finding.Severity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A failover of copies: a bubble with the names and addresses that the new site has in production, copies of its data
 * stores and applications, a front door with the site's configuration, and journeys through all of it. Production is
 * read, and nothing else. Confined to one thread.
 */
final class Rehearsal {
    private static final String FRONT_DOOR = "front-door";
    private static final Duration STARTED = Duration.ofMinutes(1);

    private final DrillPlan plan;
    private final FrontDoors doors;
    private final Store store;
    private final Path folder;
    private final List<String> headgate;
    private final Consumer<String> told;

    private final List<Finding> found = new ArrayList<>();
    private final List<JourneyResult> results = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /**
     * One that has not begun.
     *
     * @param store where epochs of data stores are kept
     * @param folder for bubbles and copies
     * @param headgate the words that run this program
     */
    Rehearsal(
            DrillPlan plan, FrontDoors doors, Store store, Path folder, List<String> headgate, Consumer<String> told) {
        this.plan = plan;
        this.doors = doors;
        this.store = store;
        this.folder = folder;
        this.headgate = List.copyOf(headgate);
        this.told = told;
    }

    /** What was found, the worst first. */
    List<Finding> found() {
        return Readiness.sorted(found);
    }

    List<JourneyResult> results() {
        return List.copyOf(results);
    }

    /** What a reader has to know of what was not rehearsed, or otherwise than in production. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Whether everything that there was to try has worked. */
    boolean hasPassed() {
        return !results.isEmpty()
                && results.stream().allMatch(JourneyResult::passed)
                && found.stream().noneMatch(finding -> finding.severity() == Severity.CRITICAL);
    }

    /** Rehearses; nothing is left when this returns, however it does. */
    void run() throws IOException, InterruptedException {
        List<Finding> missing = Bubble.missing();
        if (!missing.isEmpty()) {
            found.addAll(missing);
            notes.add("Only the front door was rehearsed, without applications: this machine cannot isolate copies, and"
                    + " on other ports they would reach production.");
            rehearseDoor();
            return;
        }
        if (!hasRoom()) {
            return;
        }
        Files.createDirectories(copies(folder)); // before the bubble is there, which shares it
        if (plan.journeys().isEmpty()) {
            notes.add("The plan has no journey: copies were started, and nobody has tried what they do.");
        }
        long begin = System.nanoTime();
        try (Bubble bubble = Bubble.open(settings())) {
            told.accept("the bubble is open after " + (System.nanoTime() - begin) / 1_000_000 + " ms");
            List<Fork> forks = new ArrayList<>();
            try {
                fork(bubble, forks);
                start(bubble);
                for (Journey journey : plan.journeys().values()) {
                    judge(take(journey, bubble.entrance(at(PlanExecutor.port(journey)))));
                }
                bubble.findings().stream()
                        .filter(finding -> !isHealthCheck(finding))
                        .forEach(found::add);
            } finally {
                forks.reversed().forEach(Fork::close);
            }
        }
    }

    private void rehearseDoor() throws InterruptedException {
        try (LoneDoor alone = LoneDoor.start(plan.to(), doors, folder, headgate)) {
            for (Journey journey : plan.journeys().values()) {
                int port = PlanExecutor.port(journey);
                InetSocketAddress entrance = alone.at(port);
                if (entrance == null) {
                    notes.add("journeys." + journey.name() + ": the front door has no listener for requests at port "
                            + port + ".");
                } else {
                    judge(LoneDoor.upToPools(take(journey, entrance)));
                }
            }
        } catch (IOException e) {
            found.add(DoorReadiness.finding(
                    "front-door-not-ready",
                    Severity.CRITICAL,
                    "configuration",
                    String.valueOf(e.getMessage()),
                    "a front door that serves it, with files that this user can read"));
        }
    }

    /**
     * Returns whether the proxy's health checks, which probe the endpoints of all sites, explain a finding. The kernel
     * does not record the caller of a refused connection, and the stub cannot identify a caller that has already closed
     * its socket, so those findings are matched against the checked endpoints of the other sites.
     */
    private boolean isHealthCheck(Finding finding) {
        boolean isCall = finding.id().equals("calls-other-site") || finding.id().equals("calls-outside");
        if (finding.subject().equals("applications." + FRONT_DOOR)) {
            return isCall;
        }
        boolean isRefused = finding.id().equals("nothing-listens");
        if (!finding.subject().equals("applications") || !(isCall || isRefused)) {
            return false;
        }
        String to = finding.evidence().getOrDefault("to", "");
        String host = to.replaceFirst(":\\d+$", "");
        Set<InetAddress> called = new LinkedHashSet<>();
        add(host, called);
        String sent = finding.evidence().getOrDefault("content", "");
        for (PoolConfig pool : doors.frontDoor().pools()) {
            boolean isItsRequest =
                    pool.health() instanceof HealthConfig.Http http && sent.startsWith("GET " + http.path() + " ");
            boolean isItsEndpoint = pool.endpoints().stream()
                    .filter(endpoint -> endpoint.site() != null && !plan.to().equals(endpoint.site()))
                    .map(EndpointConfig::address)
                    .filter(address -> to.equals(host) || to.endsWith(":" + address.port()))
                    .anyMatch(address ->
                            called.stream().map(InetAddress::getHostAddress).anyMatch(address.host()::equals));
            if (pool.health() != null && isItsEndpoint && (isRefused || isItsRequest)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasRoom() {
        boolean hasRoom = true;
        for (Map.Entry<String, StoreSpec> each : plan.stores().entrySet()) {
            try (DataStore data = DataStore.open(each.getKey(), each.getValue(), store)) {
                CopyEstimate estimate = data.estimate(plan.to(), folder);
                told.accept("a copy of " + each.getKey() + " takes " + (estimate.bytes() >> 20) + " MiB of "
                        + (estimate.freeBytes() >> 20) + " that are free, and about "
                        + DurationRange.format(
                                Duration.ofSeconds(estimate.expected().toSeconds())));
                if (!estimate.fits()) {
                    hasRoom = false;
                    found.add(DoorReadiness.finding(
                            "no-room-for-copy",
                            Severity.CRITICAL,
                            "stores." + each.getKey(),
                            "a copy takes " + (estimate.bytes() >> 20) + " MiB, and " + folder + " has "
                                    + (estimate.freeBytes() >> 20) + " MiB left",
                            "more room, another folder, or a snapshot command"));
                }
            } catch (DataStoreException e) {
                hasRoom = false;
                found.add(notCopied(each.getKey(), e));
            }
        }
        return hasRoom;
    }

    private static Finding notCopied(String name, DataStoreException e) {
        return DoorReadiness.finding(
                "store-not-copied",
                Severity.CRITICAL,
                "stores." + name,
                String.valueOf(e.getMessage()),
                "a data store that can be copied at the new site");
    }

    private BubbleSettings settings() {
        Map<String, List<InetAddress>> names =
                new HashMap<>(plan.site(plan.to()).names());
        List<InetAddress> clients = doors.addresses(plan.to());
        plan.services().forEach(service -> service.hosts().forEach(host -> names.put(host, clients)));
        return new BubbleSettings(
                folder,
                names,
                List.copyOf(addresses()),
                Map.of(plan.from(), gone()),
                plan.answers(),
                List.of(copies(folder)));
    }

    /** Where copies of data stores are. */
    static Path copies(Path folder) {
        return folder.resolve("copies");
    }

    /** What is not there any more after a failover. */
    private List<Network> gone() {
        Set<InetAddress> there = new LinkedHashSet<>(doors.addresses(plan.from()));
        endpoints(plan.from(), there);
        there.removeAll(addresses());
        List<Network> all = new ArrayList<>(plan.site(plan.from()).networks());
        there.forEach(address -> all.add(Network.of(address)));
        return all;
    }

    private void endpoints(String site, Set<InetAddress> all) {
        for (PoolConfig pool : doors.frontDoor().pools()) {
            for (EndpointConfig endpoint : pool.endpoints()) {
                if (Objects.equals(endpoint.site(), site)) {
                    add(endpoint.address().host(), all);
                }
            }
        }
    }

    /** Everything that listens at the new site in production. */
    private Set<InetAddress> addresses() {
        Set<InetAddress> all = new LinkedHashSet<>(doors.addresses(plan.to()));
        for (ListenerConfig listener : doors.frontDoor().listeners()) {
            all.add(listener.bind().getAddress());
        }
        DnsConfig dns = doors.frontDoor().dns();
        if (dns != null) {
            dns.bind().forEach(bind -> all.add(bind.getAddress()));
        }
        endpoints(plan.to(), all);
        plan.stores().values().forEach(spec -> add(place(spec).getHostString(), all));
        all.removeIf(address -> address.isAnyLocalAddress() || address.isLoopbackAddress());
        return all;
    }

    private static void add(String host, Set<InetAddress> all) {
        try {
            all.add(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            // A name, which the plan says the address of.
        }
    }

    /** Where applications at the new site find a data store. */
    private InetSocketAddress place(StoreSpec spec) {
        return switch (spec) {
            case StoreSpec.Postgres postgres -> {
                var server = postgres.servers().get(plan.to());
                yield server == null
                        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)
                        : numeric(server.host(), server.port());
            }
            case StoreSpec.Headgate headgate -> {
                List<URI> there = headgate.endpoints().getOrDefault(plan.to(), List.of());
                yield there.isEmpty()
                        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)
                        : numeric(there.getFirst().getHost(), there.getFirst().getPort());
            }
            case StoreSpec.Commands _ -> new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        };
    }

    private InetSocketAddress numeric(String host, int port) {
        List<InetAddress> named = plan.site(plan.to()).names().get(host);
        if (named != null && !named.isEmpty()) {
            return new InetSocketAddress(named.getFirst(), port);
        }
        try {
            return new InetSocketAddress(InetAddress.ofLiteral(host), port);
        } catch (IllegalArgumentException _) {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        }
    }

    private void fork(Bubble bubble, List<Fork> forks) throws IOException {
        for (Map.Entry<String, StoreSpec> each : plan.stores().entrySet()) {
            InetSocketAddress place = place(each.getValue());
            try (DataStore data = DataStore.open(each.getKey(), each.getValue(), store)) {
                Fork fork = data.fork(
                        plan.to(),
                        new ForkPlace(
                                copies(folder),
                                bubble.prefix(""),
                                place.getAddress().getHostAddress(),
                                place.getPort()),
                        progress -> {});
                forks.add(fork);
                told.accept(each.getKey() + " is copied, and answers at " + fork.address());
                fork.differences().forEach(difference -> notes.add("stores." + each.getKey() + ": " + difference));
            } catch (DataStoreException e) {
                found.add(notCopied(each.getKey(), e));
            }
        }
    }

    private void start(Bubble bubble) throws IOException, InterruptedException {
        for (Application application : plan.applications()) {
            bubble.start(application);
        }
        InetSocketAddress door = door();
        if (door != null) {
            bubble.start(frontDoor(bubble, door));
        }
        for (ApplicationState state : bubble.awaitReady()) {
            told.accept(state.name() + (state.ready() ? " is ready after " : " is not ready after ")
                    + state.after().toMillis() + " ms");
        }
    }

    /** Null: it has no listener for requests. */
    private @Nullable InetSocketAddress door() {
        return doors.frontDoor().listeners().stream()
                .filter(ListenerConfig.Http.class::isInstance)
                .map(listener -> at(listener.bind().getPort()))
                .findFirst()
                .orElse(null);
    }

    /** The front door as clients of the new site find it. */
    private InetSocketAddress at(int port) {
        List<InetAddress> there = doors.addresses(plan.to());
        return new InetSocketAddress(there.isEmpty() ? InetAddress.getLoopbackAddress() : there.getFirst(), port);
    }

    private Application frontDoor(Bubble bubble, InetSocketAddress ready) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(headgate);
        command.addAll(List.of(
                "run", file(bubble).toString(), "--site", plan.to(), "--data", bubble.folder() + "/front-door-data"));
        return new Application(
                FRONT_DOOR, command, doors.folder(), Map.of(), "", new ReadyCheck.Connects(ready), STARTED);
    }

    /**
     * The configuration, beside the files that it names. What nodes share has no file: the bubble gets one that exists
     * nowhere else, as whatever is written in it.
     */
    private Path file(Bubble bubble) throws IOException, InterruptedException {
        Path own = plan.configuration();
        if (own != null) {
            return own;
        }
        Path text = bubble.folder().resolve("front-door.yaml");
        Files.writeString(text, doors.text());
        Path beside = doors.folder().resolve("headgate-rehearsal.yaml");
        List<String> copy = new ArrayList<>(bubble.prefix(""));
        copy.addAll(List.of("cp", text.toString(), beside.toString()));
        Programs.Result result = Programs.run(copy, Map.of());
        if (result.exitCode() != 0) {
            throw new IOException(beside + ": " + result.words());
        }
        return beside;
    }

    private JourneyResult take(Journey journey, InetSocketAddress entrance) throws IOException, InterruptedException {
        return new Journeys(plan).take(journey, plan.vantage().with(new Names.At(entrance)));
    }

    private void judge(JourneyResult result) {
        results.add(result);
        String journey = "journeys." + result.journey();
        String words = result.passed() ? " works" : " is not whole";
        for (StepResult step : result.steps()) {
            String what = step.name() + ": " + String.join("; ", step.problems());
            if (step.outcome() == StepResult.Outcome.FAILED) {
                words = " fails";
                found.add(DoorReadiness.finding(
                        "journey-failed",
                        Severity.CRITICAL,
                        journey,
                        what,
                        "as in production",
                        "sent",
                        step.sent(),
                        "came",
                        step.came()));
            } else if (!step.problems().isEmpty()) {
                notes.add(journey + ": " + what + ".");
            }
        }
        told.accept(result.journey() + words);
    }
}
