package io.headgate.drill;

import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.ties.WriterTies;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.PlanReader;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.SiteCapacity;
import io.headgate.drill.plan.StepGraph;
import io.headgate.drill.readiness.FailoverReadiness;
import io.headgate.drill.readiness.TargetRecheck;
import io.headgate.drill.readiness.WriteExposure;
import io.headgate.drill.rehearsal.Rehearsal;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.report.DrillReport.ReportedFinding;
import io.headgate.drill.report.DrillReport.ServiceReport;
import io.headgate.drill.report.RoutingCheck;
import io.headgate.drill.report.RunRecord;
import io.headgate.drill.routing.NameServerAudit;
import io.headgate.drill.run.DrillRun;
import io.headgate.drill.run.DrillRunner;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.OperatorPrompt;
import io.headgate.drill.run.PlanExecutor;
import io.headgate.drill.run.RunAudit;
import io.headgate.drill.run.RunTimeline;
import io.headgate.drill.run.Runbook;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCheck;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.stores.DataStores;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.sandbox.Sandbox;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Starts and resumes drill runs and produces their reports; the entry point for commands, demos and tests. Confined to
 * one thread. If that thread is interrupted, no new step starts, and another process can {@link #resume} the run.
 */
public final class DrillCoordinator {
    private static final Set<String> ROUTING_ACTIONS = Set.of("drain", "shift", "fence", "promote");

    private final Environment around;
    private final DrillStore drills;
    private final InstantSource clock;

    /**
     * Where drills are run.
     *
     * @param store keeps them; also the configuration that nodes share, unless a plan names a file
     * @param folder for copies and logs, on this machine
     * @param user who runs this, as {@code user@machine}
     * @param headgate the words that run this program
     * @param prompt shows the questions of {@code confirm} steps to an operator
     * @param told what happens, a line each; called by several threads; must not wait
     */
    public record Environment(
            Store store,
            Path folder,
            String user,
            List<String> headgate,
            OperatorPrompt prompt,
            Consumer<String> told) {
        public Environment {
            headgate = List.copyOf(headgate);
        }
    }

    public DrillCoordinator(Environment around, InstantSource clock) {
        this.around = around;
        this.clock = clock;
        this.drills = new DrillStore(around.store());
    }

    /** Who carries out runs here; no two processes are called the same. */
    private String runner() {
        return around.user() + "/" + ProcessHandle.current().pid();
    }

    /**
     * Carries a plan out.
     *
     * @param file of the plan
     * @param isForced whether it begins although something speaks against that
     * @return what came of it, which is kept
     * @throws ConfigRejectedException saying why it does not begin
     */
    public DrillReport run(RunKind kind, PlanResult.Valid plan, Path file, boolean isForced)
            throws IOException, InterruptedException {
        return run(kind, plan, file, isForced, /* isReversed= */ kind == RunKind.FAILBACK);
    }

    /**
     * Recovers from the loss of either site of a plan, as {@link #run} does.
     *
     * @param isForced whether a run that is not over is ended for this
     */
    public DrillReport disaster(PlanResult.Valid plan, Path file, String lostSite, boolean isForced)
            throws IOException, InterruptedException {
        DrillPlan its = plan.plan();
        if (!List.of(its.from(), its.to()).contains(lostSite)) {
            throw new ConfigRejectedException(
                    List.of("--lost " + lostSite + " (expected: " + its.from() + " or " + its.to() + ")"));
        }
        return run(RunKind.DISASTER, plan, file, isForced, /* isReversed= */ lostSite.equals(its.to()));
    }

    private DrillReport run(RunKind kind, PlanResult.Valid plan, Path file, boolean isForced, boolean isReversed)
            throws IOException, InterruptedException {
        DrillPlan its = plan.plan();
        String from = isReversed ? its.to() : its.from();
        String to = isReversed ? its.from() : its.to();
        if (kind == RunKind.FAILBACK && !isForced) {
            rejoinBeforeFailback(plan, file);
        }
        if (Set.of(RunKind.FAILOVER, RunKind.FAILBACK, RunKind.PRACTICE).contains(kind)) {
            around.told().accept("checking that " + to + " is ready");
        }
        List<ReadinessFinding> found = switch (kind) {
            case REHEARSAL, REJOIN -> List.of();
            case DISASTER -> disasterFindings(its, from);
            case FAILOVER, FAILBACK, PRACTICE ->
                FailoverReadiness.of(its, kind, from, to, around.store(), folder(file));
        };
        if (kind == RunKind.DISASTER) {
            rejectWrongDirection(its, from, to);
            rejectUnpromotable(its, from, to);
        }
        refuse(kind, its, found, isForced);
        var record = new RunRecord(
                0,
                kind.word(),
                its.name(),
                file.toAbsolutePath().normalize().toString(),
                from,
                to,
                clock.instant().truncatedTo(ChronoUnit.MILLIS).toString(),
                around.user(),
                null,
                null,
                "",
                isForced,
                /* drainsFirst= */ true,
                kind != RunKind.REHEARSAL
                        && kind != RunKind.REJOIN
                        && SiteCapacity.of(its, around.store()).scales(to));
        if (kind == RunKind.DISASTER) {
            makeWayForDisaster(isForced);
        }
        long id = DrillRunner.inTurn(around.store(), runner(), clock, turn -> {
            sweep(turn);
            return drills.begin(turn, record, plan.text());
        });
        if (id < 0) {
            throw new ConfigRejectedException(List.of("drill " + -id
                    + " has not finished, and only one drill can run at a time. Continue it with headgate drill"
                    + " resume, or roll it back with headgate drill stop."));
        }
        RunRecord begun = drills.run(id).orElseThrow();
        return kind == RunKind.REHEARSAL ? rehearse(begun, its, file) : carryOut(begun, its, file, found);
    }

    /** Prints the warnings about capacity at once, because an operator may have to act before the run ends. */
    private List<ReadinessFinding> disasterFindings(DrillPlan plan, String from) {
        List<ReadinessFinding> found = new ArrayList<>(FailoverReadiness.writerConflicts(plan, around.store()));
        for (ReadinessFinding warning : FailoverReadiness.scalingWarnings(plan, from, around.store())) {
            around.told().accept("warning: " + warning.message() + " (" + warning.expected() + ")");
            found.add(warning);
        }
        return found;
    }

    /** Rejects a disaster that gives up the only surviving site. */
    private void rejectWrongDirection(DrillPlan plan, String from, String to) {
        for (String store : Runbook.promotedStores(plan)) {
            if (!Set.of(Role.PRIMARY, Role.STANDBY).contains(role(plan, store, to))
                    && role(plan, store, from) == Role.STANDBY) {
                throw new ConfigRejectedException(
                        List.of(store + " is a running standby at " + from + ", and does not respond at " + to + ". If "
                                + to + " is the lost site, add --lost " + to + "."));
            }
        }
    }

    /** {@code --force} does not apply, because the run's fence would fail for the same reason. */
    private void rejectUnpromotable(DrillPlan plan, String from, String to) {
        List<String> reasons = FailoverReadiness.ofPromotions(plan, from, to, around.store()).stream()
                .map(finding -> finding.subject() + ": " + finding.message() + ". Fix: " + finding.expected() + ".")
                .toList();
        if (!reasons.isEmpty()) {
            throw new ConfigRejectedException(reasons);
        }
    }

    /** Ends a run that stands in the way of a disaster. */
    private void makeWayForDisaster(boolean isForced) {
        drills.supersede(clock.instant(), "superseded by a disaster run that was started by " + around.user(), isForced)
                .ifPresent(ended -> around.told()
                        .accept("drill " + ended.id() + ", a " + ended.kind() + " by " + ended.by()
                                + ", was ended to make way for this run"));
        drills.active().ifPresent(active -> {
            throw new ConfigRejectedException(List.of("drill " + active.id() + ", a " + active.kind()
                    + ", has not finished. If its process has died, run headgate drill resume. If it cannot finish,"
                    + " add --force to abandon it."));
        });
    }

    /** The readiness of a site can be checked only while it runs, so a stopped one is rejoined in a run of its own. */
    private void rejoinBeforeFailback(PlanResult.Valid valid, Path file) throws IOException, InterruptedException {
        DrillPlan plan = valid.plan();
        if (Runbook.promotedStores(plan).stream()
                .anyMatch(store -> Set.of(Role.FENCED, Role.DOWN).contains(role(plan, store, plan.from())))) {
            refuse(RunKind.FAILBACK, plan, List.of(), /* isForced= */ false);
            around.told().accept(plan.from() + " is stopped, so it rejoins first");
            DrillReport rejoin = run(RunKind.REJOIN, valid, file, /* isForced= */ false);
            if (!"done".equals(rejoin.run().ending())) {
                throw new ConfigRejectedException(
                        List.of(plan.from() + " did not rejoin: " + rejoin.run().why()));
            }
        }
    }

    private Role role(DrillPlan plan, String name, String site) {
        try (DataStore store =
                DataStores.open(name, Objects.requireNonNull(plan.stores().get(name)), around.store())) {
            return store.standing(site).role();
        } catch (DataStoreException _) {
            return Role.UNREACHABLE;
        }
    }

    /** A rehearsal whose process is gone is over: what it had went with it. */
    private void sweep(LeaderLease turn) {
        drills.active()
                .filter(run -> run.kind().equals(RunKind.REHEARSAL.word()))
                .ifPresent(run ->
                        DrillStore.end(turn, run.ended(clock.instant().toString(), "failed", "its process died")));
    }

    private void refuse(RunKind kind, DrillPlan plan, List<ReadinessFinding> found, boolean isForced) {
        List<String> reasons = new ArrayList<>();
        if (kind == RunKind.REJOIN && Runbook.promotedStores(plan).isEmpty()) {
            throw new ConfigRejectedException(
                    List.of("the plan promotes no data store, so there is nothing to rejoin"));
        }
        boolean isMoving = kind != RunKind.REHEARSAL
                && kind != RunKind.REJOIN
                && (kind == RunKind.PRACTICE
                        || plan.steps().stream().anyMatch(step -> "client routing".equals(StepGraph.target(step))));
        if (isMoving && plan.configuration() != null) {
            throw new ConfigRejectedException(List.of("configuration: " + plan.configuration()
                    + ": a plan that names a configuration file cannot move clients. Use a shared"
                    + " configuration, and remove this key."));
        }
        if (kind == RunKind.PRACTICE && plan.practice() == null) {
            throw new ConfigRejectedException(
                    List.of("The plan has no practice section. Add one, such as practice: { share: 5%, for: 10m }"));
        }
        if (kind != RunKind.DISASTER
                && kind != RunKind.REHEARSAL
                && kind != RunKind.REJOIN
                && plan.blackouts().stream().anyMatch(hours -> hours.contain(clock.instant()))) {
            reasons.add("The current time is in one of the plan's blackouts. Wait, or add --force.");
        }
        found.stream()
                .filter(finding -> finding.severity() == Severity.CRITICAL)
                .forEach(finding -> reasons.add(finding.subject() + ": " + finding.message() + ". Fix: "
                        + finding.expected() + ". Or add --force to start anyway."));
        if (!isForced && !reasons.isEmpty()) {
            throw new ConfigRejectedException(reasons);
        }
    }

    private static Path folder(Path file) {
        Path folder = file.toAbsolutePath().normalize().getParent();
        return folder == null ? Path.of("").toAbsolutePath() : folder;
    }

    /**
     * Goes on with the run that is not over, whoever has begun it.
     *
     * @throws ConfigRejectedException if there is none, or its plan cannot be read here
     */
    public DrillReport resume() throws IOException, InterruptedException {
        RunRecord run = drills.active()
                .orElseThrow(() -> new ConfigRejectedException(List.of("There is no unfinished drill to resume.")));
        if (run.kind().equals(RunKind.REHEARSAL.word())) {
            throw new ConfigRejectedException(List.of("drill " + run.id()
                    + " is a rehearsal, which cannot be resumed. Run headgate drill rehearse again."));
        }
        DrillRunner.awaitTurn(around.store(), around.told());
        Path file = Path.of(run.file());
        return switch (PlanReader.read(run.file(), drills.text(run.id()), folder(file))) {
            case PlanResult.Valid valid -> carryOut(run, valid.plan(), file, List.of());
            case PlanResult.Invalid(var problems) ->
                throw new ConfigRejectedException(
                        problems.stream().map(ConfigProblem::toString).toList());
        };
    }

    private DrillReport carryOut(RunRecord record, DrillPlan plan, Path file, List<ReadinessFinding> found)
            throws IOException, InterruptedException {
        DrillRun run = DrillRun.of(record, plan);
        List<ServiceReport> services;
        List<DataStoreCheck> checks;
        List<RoutingCheck> routing;
        RunRecord over;
        boolean isForced = Boolean.TRUE.equals(record.forced());
        try (DrillCanaries canaries = DrillCanaries.start(plan, around.folder());
                PlanExecutor executor = new PlanExecutor(
                        plan,
                        folder(file),
                        around.store(),
                        new TargetRecheck(around.store(), folder(file), isForced),
                        around.prompt(),
                        isForced,
                        around.told())) {
            // A site that is gone serves nobody, and one who goes on with a run has no time to lose.
            if (run.kind() != RunKind.DISASTER
                    && run.kind() != RunKind.REJOIN
                    && drills.journal(run.id()).isEmpty()) {
                canaries.meet();
            }
            over = new DrillRunner(around.store(), executor, runner(), clock, around.told()).run(run, record);
            RunTimeline timeline = timeline(run);
            checks = RunAudit.of(
                    run, Runbook.of(run), timeline.parts(), "done".equals(over.ending()), executor.stores());
            routing = routing(run, timeline, file);
            // After a rollback or a practice, clients are at the source site.
            boolean hasMoved =
                    run.kind() != RunKind.PRACTICE && run.kind() != RunKind.REJOIN && "done".equals(over.ending());
            Set<String> tied = hasMoved ? tiedHosts(plan, file) : Set.of();
            services = canaries.finish(
                    () -> canaries.measured(
                            run.from(),
                            run.to(),
                            timeline.phases(Runbook.of(run), run.begun()),
                            addresses(plan, file),
                            service -> service.hosts().stream().anyMatch(tied::contains)),
                    hasMoved);
        }
        RunTimeline timeline = timeline(run);
        List<ReadinessFinding> remaining = new ArrayList<>(found);
        List<String> notes = new ArrayList<>(notes(run, file));
        String scaled = scaled(timeline);
        if (scaled != null && remaining.removeIf(finding -> finding.id().equals("scales-first"))) {
            notes.add("The run scaled " + run.to() + " first: " + scaled + ".");
        }
        return keep(new DrillReport(
                over,
                timeline.parts(),
                timeline.turns(),
                services,
                List.of(),
                known(plan, remaining),
                notes,
                checks,
                routing));
    }

    /** Returns the result of the step that scales the target; null unless it has succeeded. */
    private static @Nullable String scaled(RunTimeline timeline) {
        return timeline.parts().reversed().stream()
                .filter(part -> "scale".equals(part.action())
                        && part.part().equals("act")
                        && part.result().equals("done"))
                .map(DrillReport.PartTime::words)
                .findFirst()
                .orElse(null);
    }

    /** Checks the name servers if the run has touched a drain or a writer. A failure must not cost the report. */
    private List<RoutingCheck> routing(DrillRun run, RunTimeline timeline, Path file) {
        boolean hasRouted = timeline.parts().stream()
                .anyMatch(part -> part.part().equals("act") && ROUTING_ACTIONS.contains(String.valueOf(part.action())));
        if (!hasRouted || run.plan().configuration() != null) {
            return List.of();
        }
        Store store = around.store();
        Attempt<List<RoutingCheck>> audit =
                Attempt.at(() -> new ConfigRepository(store).newest().number() == 0
                        ? List.of()
                        : new NameServerAudit(
                                        run.plan(),
                                        ProxyConfigSnapshot.read(run.plan(), store, folder(file)),
                                        store,
                                        run.drainedSite())
                                .await(around.told()));
        return switch (audit) {
            case Attempt.Made<List<RoutingCheck>>(var checks) -> checks;
            case Attempt.Failed<List<RoutingCheck>>(var why) ->
                List.of(new RoutingCheck(
                        "the name servers", RoutingCheck.Status.UNKNOWN, "could not be checked: " + why));
        };
    }

    /** Names what a disaster leaves out. */
    private List<String> notes(DrillRun run, Path file) {
        if (run.kind() != RunKind.DISASTER) {
            return List.of();
        }
        List<String> notes = new ArrayList<>(List.of("Not checked in a disaster: the applications at " + run.to()
                + ", the replication lag unless the primary answered, and whether a rollback could work."));
        if (run.scalesFirst()) {
            notes.add("The run asked the autoscaler for capacity at " + run.to() + ", and did not wait for it.");
        }
        run.plan().steps().stream()
                .filter(step -> !step.scope().includes(RunKind.DISASTER))
                .forEach(step -> notes.add("Step " + step.name() + " is not part of a disaster and was not run."));
        try {
            notes.addAll(WriteExposure.notes(
                    run.plan(), run.from(), ProxyConfigSnapshot.read(run.plan(), around.store(), folder(file))));
        } catch (ConfigRejectedException _) {
            // Without a configuration there are no hosts. The confirmation has warned about the database.
        }
        return Collections.unmodifiableList(notes);
    }

    private RunTimeline timeline(DrillRun run) {
        return RunTimeline.of(Runbook.of(run), drills.journal(run.id()));
    }

    private Map<String, List<InetAddress>> addresses(DrillPlan plan, Path file) {
        Map<String, List<InetAddress>> addresses = new LinkedHashMap<>();
        try {
            ProxyConfigSnapshot doors = ProxyConfigSnapshot.read(plan, around.store(), folder(file));
            for (String site : List.of(plan.from(), plan.to())) {
                addresses.put(site, doors.addresses(site));
            }
        } catch (ConfigRejectedException _) {
            // The answers may say the site, too.
        }
        return addresses;
    }

    /** Returns the names of the plan's hosts whose traffic follows a data store that it promotes. */
    private Set<String> tiedHosts(DrillPlan plan, Path file) {
        try {
            ProxyConfigSnapshot snapshot = ProxyConfigSnapshot.read(plan, around.store(), folder(file));
            var ties = new WriterTies(snapshot.configuration());
            return snapshot.hosts(plan).stream()
                    .filter(host -> !Collections.disjoint(ties.dataStores(host), Runbook.promotedStores(plan)))
                    .flatMap(host -> host.names().stream().map(Object::toString))
                    .collect(Collectors.toSet());
        } catch (ConfigRejectedException _) {
            return Set.of(); // Without a configuration there are no ties.
        }
    }

    /** Findings with how often the same was found before. */
    private List<ReportedFinding> known(DrillPlan plan, List<ReadinessFinding> found) {
        List<DrillReport> before = drills.reports().stream()
                .filter(report -> report.run().plan().equals(plan.name()))
                .toList();
        return found.stream()
                .map(finding -> new ReportedFinding(finding, (int) before.stream()
                        .filter(report -> report.findings().stream().anyMatch(each -> isSame(each.finding(), finding)))
                        .count()))
                .toList();
    }

    private static boolean isSame(ReadinessFinding one, ReadinessFinding other) {
        return one.id().equals(other.id()) && one.subject().equals(other.subject());
    }

    private DrillReport keep(DrillReport report) {
        drills.keep(report);
        return report;
    }

    private DrillReport rehearse(RunRecord record, DrillPlan plan, Path file) throws InterruptedException {
        return DrillRunner.inTurn(around.store(), runner(), clock, turn -> {
            String why = "";
            @Nullable Rehearsal rehearsal = null;
            var eviction = new LeaseLossInterrupter(turn);
            try (eviction) {
                rehearsal = new Rehearsal(
                        DrillRun.of(record, plan),
                        ProxyConfigSnapshot.read(plan, around.store(), folder(file)),
                        around.store(),
                        around.folder(),
                        around.headgate(),
                        around.told());
                rehearsal.run();
            } catch (ConfigRejectedException | IOException | IllegalStateException failed) {
                why = ErrorText.of(failed);
            } catch (InterruptedException interrupted) {
                if (!eviction.hasCome()) {
                    throw interrupted;
                }
            }
            boolean hasPassed = why.isEmpty() && rehearsal != null && rehearsal.hasPassed();
            RunRecord over = end(turn, record.ended(clock.instant().toString(), hasPassed ? "passed" : "failed", why));
            // What was broken off has found that it was.
            @Nullable Rehearsal whole = eviction.hasCome() ? null : rehearsal;
            return keep(new DrillReport(
                    over,
                    whole == null ? List.of() : whole.parts(),
                    List.of(),
                    List.of(),
                    whole == null ? List.of() : whole.results(),
                    whole == null ? List.of() : known(plan, whole.found()),
                    whole == null ? List.of() : whole.notes(),
                    whole == null ? List.of() : whole.checks()));
        });
    }

    /** Gives what the store has of it then: somebody may have ended it before. */
    private RunRecord end(LeaderLease turn, RunRecord over) {
        try {
            DrillStore.end(turn, over);
            return over;
        } catch (LeaderLease.LostException _) {
            return drills.run(over.id()).orElse(over);
        }
    }

    /**
     * Removes what rehearsals have left whose process was killed.
     *
     * @param folder as in {@link Environment}
     * @return what was removed, for people
     */
    public static List<String> cleanUp(DrillPlan plan, Path folder) throws IOException {
        List<String> removed = new ArrayList<>();
        for (Path bubble : Sandbox.sweep(folder)) {
            removed.add(bubble.toString());
        }
        try (var member = new EphemeralMember();
                var nowhere = new MemberStore(member, Duration.ofSeconds(1))) {
            for (Map.Entry<String, DataStoreSpec> each : plan.stores().entrySet()) {
                try (DataStore data = DataStores.open(each.getKey(), each.getValue(), nowhere)) {
                    removed.addAll(data.sweep(Rehearsal.copies(folder)));
                }
            }
        }
        return removed;
    }

    /** What came of a run; empty if nobody has said. */
    public Optional<DrillReport> report(long id) {
        return drills.report(id);
    }
}
