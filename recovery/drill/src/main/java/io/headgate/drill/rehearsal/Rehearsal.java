package io.headgate.drill.rehearsal;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.JourneyRunner;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.readiness.FailoverReadiness;
import io.headgate.drill.readiness.ProxyReadiness;
import io.headgate.drill.readiness.WriteExposure;
import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.drill.run.DrillRun;
import io.headgate.drill.run.PlanCommandRunner;
import io.headgate.drill.run.PlanExecutor;
import io.headgate.drill.run.RunAudit;
import io.headgate.failover.CopyEstimate;
import io.headgate.failover.CopyPlacement;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCheck;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.stores.DataStores;
import io.headgate.probe.HttpStepResult;
import io.headgate.probe.Journey;
import io.headgate.probe.JourneyResult;
import io.headgate.probe.NameResolution;
import io.headgate.probe.VantagePoint;
import io.headgate.sandbox.ApplicationState;
import io.headgate.sandbox.Sandbox;
import io.headgate.sandbox.model.ApplicationSpec;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rehearses a failover in a sandbox that has the target site's production names and addresses, copies of its data
 * stores and applications, and a proxy with its configuration. Synthetic checks run through all of them. Production is
 * only read. Confined to one thread.
 */
public final class Rehearsal {
    /** In the sandbox, the primaries that stand for the source site listen on this port and the following ones. */
    private static final int FIRST_SOURCE_PORT = 25_432;

    private final DrillRun run;
    private final DrillPlan plan;
    private final ProxyConfigSnapshot doors;
    private final Store store;
    private final SandboxNetwork network;
    private final Path folder;
    private final List<String> headgate;
    private final Consumer<String> told;

    private final List<ReadinessFinding> found = new ArrayList<>();
    private final List<JourneyResult> results = new ArrayList<>();
    private final List<PartTime> parts = new ArrayList<>();
    private final List<DataStoreCheck> checks = new ArrayList<>();
    private boolean hasStartedApplications;
    private final List<String> notes = new ArrayList<>();

    /**
     * One that has not begun.
     *
     * @param store where epochs of data stores are kept
     * @param folder for bubbles and copies
     * @param headgate the words that run this program
     */
    public Rehearsal(
            DrillRun run,
            ProxyConfigSnapshot doors,
            Store store,
            Path folder,
            List<String> headgate,
            Consumer<String> told) {
        this.run = run;
        this.plan = run.plan();
        this.doors = doors;
        this.store = store;
        network = new SandboxNetwork(plan, doors, store);
        this.folder = folder;
        this.headgate = List.copyOf(headgate);
        this.told = told;
    }

    /** What was found, the worst first. */
    public List<ReadinessFinding> found() {
        return FailoverReadiness.sorted(found);
    }

    public List<JourneyResult> results() {
        return List.copyOf(results);
    }

    /** What a reader has to know of what was not rehearsed, or otherwise than in production. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /** Returns each step of the plan as run or not run; empty unless the plan has them rehearsed. */
    public List<PartTime> parts() {
        return List.copyOf(parts);
    }

    public List<DataStoreCheck> checks() {
        return List.copyOf(checks);
    }

    /** Whether everything that there was to try has worked. */
    public boolean hasPassed() {
        return (!results.isEmpty()
                        || parts.stream().anyMatch(part -> part.result().equals("done")))
                && checks.stream().noneMatch(check -> check.result() == DataStoreCheck.Result.FAILED)
                && results.stream().allMatch(JourneyResult::passed)
                && found.stream().noneMatch(finding -> finding.severity() == Severity.CRITICAL);
    }

    /** Rehearses; nothing is left when this returns, however it does. */
    public void run() throws IOException, InterruptedException {
        if (doors.configuration().hasIssuers()) {
            notes.add("Hosts with an issuer got certificates from a temporary CA. Production's certificates were not"
                    + " tested, and no CA was contacted.");
        }
        DnsConfig dns = doors.configuration().dns();
        if (dns != null && dns.zones().stream().anyMatch(zone -> zone.dnssec() != null)) {
            notes.add("Zones with dnssec were signed with temporary keys. Production's keys were not tested.");
        }
        List<ReadinessFinding> missing = Sandbox.missing();
        if (!missing.isEmpty()) {
            found.addAll(missing);
            notes.add("Only the proxy was rehearsed. This machine cannot create a sandbox, and without one the"
                    + " applications could reach production.");
            rehearseDoor();
            return;
        }
        notes.addAll(WriteExposure.notes(plan, plan.from(), doors));
        Path copies = RehearsalDirectories.ofUser().createForCopies(plan, folder);
        if (!hasFiles() || !hasRoom(copies)) {
            return;
        }
        if (plan.journeys().isEmpty()) {
            notes.add("The plan has no synthetic check (journey), so the copies were started but not tested.");
        }
        long begin = System.nanoTime();
        try (Sandbox bubble = Sandbox.open(network.settings(folder, copies))) {
            told.accept("the sandbox is ready after " + (System.nanoTime() - begin) / 1_000_000 + " ms");
            SequencedMap<String, DataStoreCopy> forks = new LinkedHashMap<>();
            try {
                fork(bubble, copies, forks);
                if (forks.size() < plan.stores().size()) {
                    notes.add("The applications were not started, because a data store has no copy.");
                    return;
                }
                var proxy = new SandboxProxy(plan, doors, bubble);
                if (plan.rehearsesSteps()) {
                    rehearseSteps(bubble, forks, proxy);
                } else {
                    notes.add(
                            "The plan's steps were not run. Set rehearse-steps: true to run them against the copies.");
                }
                start(bubble, proxy);
                for (Journey journey : plan.journeys().values()) {
                    judge(take(journey, bubble.entrance(network.at(PlanExecutor.port(journey))), proxy.data()));
                }
                bubble.findings().stream()
                        .filter(finding -> !SandboxProxy.isHealthCheck(
                                finding, doors.configuration().pools(), plan.to()))
                        .forEach(found::add);
            } finally {
                forks.sequencedValues().reversed().forEach(DataStoreCopy::close);
            }
        }
    }

    private void rehearseSteps(Sandbox bubble, Map<String, DataStoreCopy> forks, SandboxProxy proxy)
            throws InterruptedException {
        Map<String, DataStore> pairs = new LinkedHashMap<>();
        // The copies' epochs must not get among production's.
        try (var member = new EphemeralMember();
                var epochs = new MemberStore(member, Duration.ofSeconds(20))) {
            forks.forEach((name, fork) -> {
                try {
                    fork.replicate(
                                    plan.from(),
                                    plan.to(),
                                    FIRST_SOURCE_PORT + pairs.size(),
                                    inside -> entrance(bubble, inside))
                            .ifPresent(spec -> pairs.put(name, DataStores.open(name, spec, epochs)));
                } catch (DataStoreException e) {
                    found.add(notCopied(name, e));
                }
            });
            pairs.keySet()
                    .forEach(name -> notes.add("stores." + name + ": the steps ran against two copies with asynchronous"
                            + " replication, without production's manager, fencing agents, poolers"
                            + " and further standbys."));
            parts.addAll(new RunbookRehearsal(run, pairs, new StepSandbox(bubble, proxy), told).run());
            List<PartTime> failed = parts.stream()
                    .filter(part -> part.result().equals("failed"))
                    .toList();
            failed.forEach(part -> found.add(ProxyReadiness.finding(
                    "step-failed",
                    Severity.CRITICAL,
                    "steps." + part.step(),
                    part.words(),
                    "correct the step, or what it depends on")));
            if (failed.isEmpty()) {
                checks.addAll(RunAudit.of(run, plan.steps(), parts, /* isDone= */ true, pairs));
            }
        } finally {
            pairs.values().forEach(DataStore::close);
        }
    }

    private static InetSocketAddress entrance(Sandbox bubble, InetSocketAddress inside) {
        try {
            return bubble.entrance(inside);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot forward a port into the sandbox to " + inside + ": " + ErrorText.of(e), e);
        }
    }

    /** Applications start when a step first needs them, which in most runbooks is after the promotion. */
    private final class StepSandbox implements RunbookRehearsal.StepEnvironment {
        private final Sandbox bubble;
        private final SandboxProxy proxy;

        StepSandbox(Sandbox bubble, SandboxProxy proxy) {
            this.bubble = bubble;
            this.proxy = proxy;
        }

        @Override
        public @Nullable String journeyProblem(String name) throws IOException, InterruptedException {
            start(bubble, proxy);
            Journey journey = Objects.requireNonNull(plan.journeys().get(name));
            return JourneyRunner.trouble(
                    take(journey, bubble.entrance(network.at(PlanExecutor.port(journey))), proxy.data()));
        }

        @Override
        public void drain(int percent) throws IOException, InterruptedException {
            proxy.drain(percent);
        }

        @Override
        public PlanCommandRunner.Result run(List<String> command, Map<String, String> environment, Duration timeout)
                throws IOException, InterruptedException {
            List<String> inside = new ArrayList<>(bubble.prefix(""));
            inside.add("env");
            bubble.environment().forEach((name, value) -> inside.add(name + "=" + value));
            environment.forEach((name, value) -> inside.add(name + "=" + value));
            inside.addAll(List.of(
                    "sh",
                    "-c",
                    "cd \"$0\" && exec \"$@\"",
                    Path.of("").toAbsolutePath().toString()));
            inside.addAll(command);
            return PlanCommandRunner.run(inside, Map.of(), timeout);
        }
    }

    private void rehearseDoor() throws InterruptedException {
        try (StandaloneProxy alone = StandaloneProxy.start(plan.to(), doors, folder, headgate)) {
            for (Journey journey : plan.journeys().values()) {
                int port = PlanExecutor.port(journey);
                InetSocketAddress entrance = alone.at(port);
                if (entrance == null) {
                    notes.add("journeys." + journey.name() + ": the proxy has no HTTP listener on port " + port + ".");
                } else {
                    judge(StandaloneProxy.upToPools(take(journey, entrance, alone.data())));
                }
            }
        } catch (IOException e) {
            found.add(ProxyReadiness.finding(
                    "front-door-not-ready",
                    Severity.CRITICAL,
                    "configuration",
                    ErrorText.of(e),
                    "correct the configuration, and make its files readable by this user"));
        }
    }

    /** A shared configuration may name files that only the nodes have, without which the proxy would exit. */
    private boolean hasFiles() {
        if (network.door() == null
                || !(ConfigReader.read("configuration", doors.text(), doors.folder(), Instant.now())
                        instanceof ConfigResult.Invalid(var problems))) {
            return true;
        }
        List<ReadinessFinding> missing = problems.stream()
                .filter(problem ->
                        problem.kind() == ConfigProblem.Kind.FILE && problem.severity() == ConfigProblem.Severity.ERROR)
                .map(problem -> ProxyReadiness.finding(
                        "proxy-file-missing",
                        Severity.CRITICAL,
                        problem.key(),
                        problem.message(),
                        "provide the file on this machine; relative paths start at " + doors.folder()))
                .toList();
        found.addAll(missing);
        return missing.isEmpty();
    }

    private boolean hasRoom(Path copies) {
        boolean hasRoom = true;
        for (Map.Entry<String, DataStoreSpec> each : plan.stores().entrySet()) {
            try (DataStore data = DataStores.open(each.getKey(), each.getValue(), store)) {
                CopyEstimate estimate = data.estimate(plan.to(), copies);
                told.accept("a copy of " + each.getKey() + " needs " + (estimate.bytes() >> 20) + " MiB ("
                        + (estimate.freeBytes() >> 20) + " MiB free) and takes about "
                        + DurationBounds.format(
                                Duration.ofSeconds(estimate.expected().toSeconds())));
                if (!estimate.fits()) {
                    hasRoom = false;
                    found.add(ProxyReadiness.finding(
                            "no-room-for-copy",
                            Severity.CRITICAL,
                            "stores." + each.getKey(),
                            "a copy needs " + (estimate.bytes() >> 20) + " MiB, and " + copies + " has "
                                    + (estimate.freeBytes() >> 20) + " MiB free",
                            "free disk space, choose another --folder, or set a snapshot command"));
                }
            } catch (DataStoreException e) {
                hasRoom = false;
                found.add(notCopied(each.getKey(), e));
            }
        }
        return hasRoom;
    }

    private static ReadinessFinding notCopied(String name, DataStoreException e) {
        return ProxyReadiness.finding(
                "store-not-copied",
                Severity.CRITICAL,
                "stores." + name,
                ErrorText.of(e),
                "check the data store at the target site, and its copies settings in the plan");
    }

    /** Where copies of data stores are. */
    public static Path copies(Path folder) {
        return folder.resolve("copies");
    }

    private void fork(Sandbox bubble, Path copies, Map<String, DataStoreCopy> forks) throws IOException {
        for (Map.Entry<String, DataStoreSpec> each : plan.stores().entrySet()) {
            InetSocketAddress place = network.place(each.getKey());
            try (DataStore data = DataStores.open(each.getKey(), each.getValue(), store)) {
                DataStoreCopy fork = data.fork(
                        plan.to(),
                        new CopyPlacement(
                                copies, bubble.prefix(""), AddressText.of(place.getAddress()), place.getPort()),
                        progress -> {});
                forks.put(each.getKey(), fork);
                told.accept(each.getKey() + " was copied; the copy listens on " + fork.address());
                fork.differences().forEach(difference -> notes.add("stores." + each.getKey() + ": " + difference));
            } catch (DataStoreException e) {
                found.add(notCopied(each.getKey(), e));
            }
        }
    }

    /** Starts the applications and the proxy, unless they are running. */
    private void start(Sandbox bubble, SandboxProxy proxy) throws IOException, InterruptedException {
        if (hasStartedApplications) {
            return;
        }
        hasStartedApplications = true;
        for (ApplicationSpec application : plan.applications()) {
            bubble.start(application);
        }
        InetSocketAddress door = network.door();
        if (door != null) {
            proxy.start(headgate, door);
        }
        for (ApplicationState state : bubble.awaitReady()) {
            told.accept(state.name() + (state.ready() ? " is ready after " : " is not ready after ")
                    + state.after().toMillis() + " ms");
        }
    }

    private JourneyResult take(Journey journey, InetSocketAddress entrance, Path proxyData)
            throws IOException, InterruptedException {
        VantagePoint vantage = plan.vantage().with(new NameResolution.At(entrance));
        return new JourneyRunner(plan).take(journey, RehearsalCertificates.trustedBy(vantage, proxyData));
    }

    private void judge(JourneyResult result) {
        results.add(result);
        String journey = "journeys." + result.journey();
        String words = result.passed() ? " passed" : " is incomplete";
        for (HttpStepResult step : result.steps()) {
            String what = step.name() + ": " + String.join("; ", step.problems());
            if (step.outcome() == HttpStepResult.Outcome.FAILED) {
                words = " failed";
                found.add(ProxyReadiness.finding(
                        "journey-failed",
                        Severity.CRITICAL,
                        journey,
                        what,
                        "correct the application at the target site, or the check",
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
