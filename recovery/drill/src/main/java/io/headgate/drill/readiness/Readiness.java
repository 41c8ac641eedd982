package io.headgate.drill.readiness;

import io.headgate.configuration.error.Attempt;
import io.headgate.configuration.error.ConfigRefused;
import io.headgate.drill.plan.Action;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.FrontDoors;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.Step;
import io.headgate.drill.plan.Undo;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.ReadyRow;
import io.headgate.drill.run.Runbook;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.Machine;
import io.headgate.failover.StoreSpec;
import io.headgate.failover.stores.DataStores;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.Store;
import io.headgate.telemetry.Finding;
import io.headgate.telemetry.Finding.Severity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Whether a site could take over now: the front door, the site as clients see it, the data stores. Stateless. */
public final class Readiness {
    /** What was rehearsed before is another system. */
    private static final Duration REHEARSED = Duration.ofDays(30);

    private Readiness() {}

    /**
     * Looks at everything that a plan needs, and keeps the result for nodes to show. Changes nothing else. Takes
     * seconds.
     *
     * @param store that nodes share their configuration by, if the plan names no file; and that keeps drills
     * @param folder of the plan's file
     * @return the worst first
     */
    public static List<Finding> of(DrillPlan plan, Store store, Path folder) {
        List<Finding> found = of(plan, plan.from(), plan.to(), store, folder);
        new DrillStore(store).keep(ReadyRow.of(plan, found, Instant.now()));
        return found;
    }

    /** The same for a failover from one site to another, in the plan's direction or back. */
    public static List<Finding> of(DrillPlan plan, String from, String to, Store store, Path folder) {
        List<Finding> found = new ArrayList<>();
        door(plan, from, to, store, folder, found);
        for (Map.Entry<String, StoreSpec> each : plan.stores().entrySet()) {
            Attempt<List<Finding>> seen = Attempt.at(() -> {
                try (DataStore data = DataStores.open(each.getKey(), each.getValue(), store)) {
                    return data.findings(from, to);
                } catch (DataStoreException e) {
                    throw new IllegalStateException(e.getMessage(), e); // whose words are for people
                }
            });
            switch (seen) {
                case Attempt.Made<List<Finding>>(var its) -> found.addAll(its);
                case Attempt.Failed<List<Finding>>(var why) ->
                    found.add(DoorReadiness.finding(
                            "store-unseen",
                            Severity.CRITICAL,
                            "stores." + each.getKey(),
                            why,
                            "a data store that can be asked"));
            }
        }
        undoCommands(plan, from.equals(plan.from()) ? RunKind.FAILOVER : RunKind.FAILBACK, from, found);
        history(plan, store, found);
        return sorted(found);
    }

    /** Finds steps whose rollback cannot even start. */
    private static void undoCommands(DrillPlan plan, RunKind kind, String from, List<Finding> found) {
        for (Step step : Runbook.of(plan, kind, from)) {
            if (step.undo() instanceof Undo.By(Action.Command(var command)) && !Machine.canRun(command.getFirst())) {
                found.add(DoorReadiness.finding(
                        "cannot-undo",
                        Severity.CRITICAL,
                        "steps." + step.name(),
                        "the undo command " + command.getFirst() + " is not an executable file on this machine",
                        "a command that a rollback can run, or undo: nothing"));
            }
            if (step.action() instanceof Action.Fence(var name)
                    && plan.stores().get(name) instanceof StoreSpec.Commands commands
                    && !commands.commands().containsKey(io.headgate.failover.Action.UNFENCE)) {
                found.add(DoorReadiness.finding(
                        "cannot-undo",
                        Severity.WARNING,
                        "steps." + step.name(),
                        "a rollback cannot return the writes of " + name + " to " + from,
                        "an unfence command for the store"));
            }
        }
    }

    /** The worst first, otherwise as they were found. */
    public static List<Finding> sorted(List<Finding> found) {
        return found.stream()
                .sorted(Comparator.comparing(Finding::severity).reversed())
                .toList();
    }

    private static void door(DrillPlan plan, String from, String to, Store store, Path folder, List<Finding> found) {
        FrontDoors doors;
        try {
            doors = FrontDoors.read(plan, store, folder);
        } catch (ConfigRefused refused) {
            found.add(DoorReadiness.finding(
                    "configuration-unreadable",
                    Severity.CRITICAL,
                    "configuration",
                    String.join("; ", refused.reasons()),
                    "the configuration that the front door serves"));
            return;
        }
        List<NodeReport> nodes = plan.configuration() == null ? NodeReport.all(store) : null;
        found.addAll(DoorReadiness.of(plan, from, to, doors.frontDoor(), nodes, doors.revision()));
        List<String> hosts = plan.services().stream()
                .flatMap(service -> service.hosts().stream())
                .distinct()
                .filter(host -> !host.startsWith("*"))
                .toList();
        found.addAll(SiteLook.at(to, doors, hosts));
        try {
            found.addAll(VersionLook.at(plan, from, to, doors.frontDoor()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void history(DrillPlan plan, Store store, List<Finding> found) {
        Instant last = new DrillStore(store)
                .runs().stream()
                        .filter(run -> run.plan().equals(plan.name()) && "passed".equals(run.ending()))
                        .map(run -> Instant.parse(run.begun()))
                        .findFirst()
                        .orElse(null);
        if (last == null || last.isBefore(Instant.now().minus(REHEARSED))) {
            found.add(DoorReadiness.finding(
                    "not-rehearsed",
                    Severity.NOTE,
                    "plans." + plan.name(),
                    last == null ? "no rehearsal has passed yet" : "the last rehearsal that passed was at " + last,
                    "one within " + REHEARSED.toDays() + " days: headgate drill rehearse",
                    "last",
                    last == null ? "never" : last));
        }
    }
}
