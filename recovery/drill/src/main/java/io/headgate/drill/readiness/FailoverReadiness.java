package io.headgate.drill.readiness;

import io.headgate.base.Attempt;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.SiteCapacity;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.plan.StepRollback;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.ReadinessStatus;
import io.headgate.drill.run.Runbook;
import io.headgate.drill.run.TargetPreparation;
import io.headgate.failover.CommandHost;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.stores.DataStores;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.fleet.config.SiteDrains;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.Store;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Checks whether a site could take over now: the proxy configuration, the site as clients see it, and the data stores.
 * Stateless.
 */
public final class FailoverReadiness {
    /** What was rehearsed before is another system. */
    private static final Duration REHEARSED = Duration.ofDays(30);

    private FailoverReadiness() {}

    /**
     * Looks at everything that a plan needs, and keeps the result for nodes to show. Changes nothing else. Takes
     * seconds.
     *
     * @param store that nodes share their configuration by, if the plan names no file; and that keeps drills
     * @param folder of the plan's file
     * @return the worst first
     */
    public static List<ReadinessFinding> of(DrillPlan plan, Store store, Path folder) {
        List<ReadinessFinding> found = of(plan, RunKind.FAILOVER, plan.from(), plan.to(), store, folder);
        new DrillStore(store).keep(ReadinessStatus.of(plan, found, Instant.now()));
        return found;
    }

    /** The same for a run from one site to another, in the plan's direction or back. */
    public static List<ReadinessFinding> of(
            DrillPlan plan, RunKind kind, String from, String to, Store store, Path folder) {
        List<ReadinessFinding> found = new ArrayList<>();
        door(plan, from, to, store, folder, found);
        found.addAll(ScalingReadiness.of(
                SiteCapacity.of(plan, store),
                SiteCapacity.request("readiness", plan, kind, from, Instant.now()),
                store));
        for (Map.Entry<String, DataStoreSpec> each : plan.stores().entrySet()) {
            Attempt<List<ReadinessFinding>> seen = Attempt.at(() -> {
                try (DataStore data = DataStores.open(each.getKey(), each.getValue(), store)) {
                    return data.findings(from, to);
                } catch (DataStoreException e) {
                    throw new IllegalStateException(e.getMessage(), e); // whose words are for people
                }
            });
            switch (seen) {
                case Attempt.Made<List<ReadinessFinding>>(var its) -> found.addAll(its);
                case Attempt.Failed<List<ReadinessFinding>>(var why) ->
                    found.add(ProxyReadiness.finding(
                            "store-unseen",
                            Severity.CRITICAL,
                            "stores." + each.getKey(),
                            why,
                            "check the data store's address and credentials in the plan"));
            }
        }
        undoCommands(plan, kind(plan, from), from, found);
        history(plan, store, found);
        return sorted(found);
    }

    private static RunKind kind(DrillPlan plan, String from) {
        return from.equals(plan.from()) ? RunKind.FAILOVER : RunKind.FAILBACK;
    }

    /** Finds the nodes that might ignore a promotion. It reads only the store, so a disaster has time for it. */
    public static List<ReadinessFinding> writerConflicts(DrillPlan plan, Store store) {
        List<NodeReport> nodes = NodeReport.all(store);
        Map<String, WriterRecord> records = new WriterRepository(store).all();
        return Runbook.promotedStores(plan).stream()
                .flatMap(name -> WriterReadiness.conflicts(name, records.get(name), nodes).stream())
                .toList();
    }

    /** Finds the limits of the target's autoscaled pools, as warnings: a disaster has no better site. Never fails. */
    public static List<ReadinessFinding> scalingWarnings(DrillPlan plan, String from, Store store) {
        Attempt<List<ReadinessFinding>> found = Attempt.at(() -> ScalingReadiness.warnings(
                SiteCapacity.of(plan, store),
                SiteCapacity.request("readiness", plan, RunKind.DISASTER, from, Instant.now()),
                store));
        return switch (found) {
            case Attempt.Made<List<ReadinessFinding>>(var warnings) -> warnings;
            case Attempt.Failed<List<ReadinessFinding>>(var why) ->
                List.of(ProxyReadiness.finding(
                        "scaling-limited",
                        Severity.WARNING,
                        "scaling",
                        "the target's capacity could not be checked: " + why,
                        "see headgate why scaling"));
        };
    }

    /** Finds why the promotions of a disaster run would fail. The lost site is not contacted. */
    public static List<ReadinessFinding> ofPromotions(DrillPlan plan, String from, String to, Store store) {
        List<RunbookStep> steps = Runbook.of(plan, RunKind.DISASTER, from);
        return Runbook.promotedStores(plan).stream()
                .filter(name -> steps.stream().anyMatch(step -> step.action().equals(new StepAction.Promote(name))))
                .filter(name -> !new TargetPreparation(steps).mayStartStandby(name))
                .flatMap(name -> promotionFindings(plan, name, to, store).stream())
                .toList();
    }

    private static List<ReadinessFinding> promotionFindings(DrillPlan plan, String name, String site, Store store) {
        try (DataStore data =
                DataStores.open(name, Objects.requireNonNull(plan.stores().get(name)), store)) {
            return data.promotionFindings(site);
        } catch (DataStoreException _) {
            return List.of(); // The fence step checks again, and reports the error.
        }
    }

    /** Finds steps whose rollback cannot even start. */
    private static void undoCommands(DrillPlan plan, RunKind kind, String from, List<ReadinessFinding> found) {
        for (RunbookStep step : Runbook.of(plan, kind, from)) {
            if (step.undo() instanceof StepRollback.By(StepAction.Command(var command))
                    && !CommandHost.canRun(command.getFirst())) {
                found.add(ProxyReadiness.finding(
                        "cannot-undo",
                        Severity.CRITICAL,
                        "steps." + step.name(),
                        "the undo command " + command.getFirst() + " is not an executable file on this machine",
                        "install the command on this machine, or set undo: nothing"));
            }
            if (step.action() instanceof StepAction.Fence(var name)
                    && plan.stores().get(name) instanceof DataStoreSpec.Commands commands
                    && !commands.commands().containsKey(io.headgate.failover.StoreCommandAction.UNFENCE)) {
                found.add(ProxyReadiness.finding(
                        "cannot-undo",
                        Severity.WARNING,
                        "steps." + step.name(),
                        "a rollback cannot make " + name + " writable at " + from + " again",
                        "add an unfence command to the store"));
            }
        }
    }

    /** The worst first, otherwise as they were found. */
    public static List<ReadinessFinding> sorted(List<ReadinessFinding> found) {
        return found.stream()
                .sorted(Comparator.comparing(ReadinessFinding::severity).reversed())
                .toList();
    }

    private static void door(
            DrillPlan plan, String from, String to, Store store, Path folder, List<ReadinessFinding> found) {
        ProxyConfigSnapshot doors;
        try {
            doors = ProxyConfigSnapshot.read(plan, store, folder);
        } catch (ConfigRejectedException refused) {
            found.add(ProxyReadiness.finding(
                    "configuration-unreadable",
                    Severity.CRITICAL,
                    "configuration",
                    String.join("; ", refused.reasons()),
                    "correct the proxy's configuration, or its path in the plan"));
            return;
        }
        List<NodeReport> nodes = plan.configuration() == null ? NodeReport.all(store) : null;
        found.addAll(ProxyReadiness.of(plan, from, to, doors.configuration(), nodes, doors.revision()));
        if (nodes != null) {
            var steps = new TargetPreparation(Runbook.of(plan, kind(plan, from), from));
            found.addAll(serving(plan, steps, to, doors, nodes));
        }
        found.addAll(new WriterReadiness(plan, to, doors, new WriterRepository(store).all())
                .check(nodes == null ? List.of() : nodes, name -> primaries(plan, name, store)));
        found.addAll(WriteExposure.findings(plan, from, doors));
        if (plan.configuration() == null && !to.equals(plan.to())) {
            failbackDrains(to, store, found);
        }
        List<String> hosts = plan.services().stream()
                .flatMap(service -> service.hosts().stream())
                .distinct()
                .filter(host -> !host.startsWith("*"))
                .toList();
        found.addAll(SiteCheck.at(to, doors, hosts));
        try {
            found.addAll(VersionCheck.at(plan, from, to, doors.configuration()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Finds why a site cannot serve now. It may connect to the endpoints of dead pools.
     *
     * @param steps those that may still repair a pool, which makes its finding a warning
     */
    public static List<ReadinessFinding> serving(
            DrillPlan plan, TargetPreparation steps, String site, ProxyConfigSnapshot config, List<NodeReport> nodes) {
        // A health check may fail for as long as the endpoint's database is a standby.
        Predicate<String> mayRecover = name -> steps.mayStartEndpoints()
                || (steps.promotesFirst()
                        && config.configuration()
                                .pool(name)
                                .filter(pool -> SiteCheck.isListening(site, pool))
                                .isPresent());
        return ServingReadiness.of(config.pools(plan)::contains, mayRecover, site, nodes);
    }

    private static List<String> primaries(DrillPlan plan, String name, Store store) {
        try (DataStore data =
                DataStores.open(name, Objects.requireNonNull(plan.stores().get(name)), store)) {
            return data.sites().stream()
                    .filter(site -> data.standing(site).role() == Role.PRIMARY)
                    .toList();
        } catch (DataStoreException _) {
            return List.of(); // The data store's own checks report the error.
        }
    }

    /** A failback ends only the drill's drain, so any other would keep clients from the new primary. */
    private static void failbackDrains(String site, Store store, List<ReadinessFinding> found) {
        var shared = new ConfigRepository(store);
        SiteDrains drains = shared.drains(shared.newest(), site);
        String others = drains.fullDrainsBesides(DrainOwner.DRILL);
        if (!others.isEmpty()) {
            found.add(ProxyReadiness.finding(
                    "site-drained",
                    Severity.CRITICAL,
                    "sites." + site,
                    "the site is drained by " + others + ", and a failback ends only a drill's drain",
                    "run headgate undrain site " + site
                            + (drains.has(DrainOwner.DRILL)
                                    ? " once; the drill's drain stays"
                                    : ", which sends clients there at once")));
        }
    }

    private static void history(DrillPlan plan, Store store, List<ReadinessFinding> found) {
        Instant last = new DrillStore(store)
                .runs().stream()
                        .filter(run -> run.plan().equals(plan.name()) && "passed".equals(run.ending()))
                        .map(run -> Instant.parse(run.begun()))
                        .findFirst()
                        .orElse(null);
        if (last == null || last.isBefore(Instant.now().minus(REHEARSED))) {
            found.add(ProxyReadiness.finding(
                    "not-rehearsed",
                    Severity.NOTE,
                    "plans." + plan.name(),
                    last == null ? "no rehearsal has passed yet" : "the last rehearsal that passed was at " + last,
                    "run headgate drill rehearse at least every " + REHEARSED.toDays() + " days",
                    "last",
                    last == null ? "never" : last));
        }
    }
}
