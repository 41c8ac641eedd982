package io.headgate.drill.run;

import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.PracticeSchedule;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.routing.RoutingRollout;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.fleet.config.SiteDrains;
import io.headgate.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Performs and rolls back the steps that move clients, by changing the drill's drain of a site. Thread-safe.
 *
 * @param folder of the plan's file
 */
record DrainSteps(DrillPlan plan, Store store, Path folder) {
    /**
     * The drains that a step which the runbook has added may replace or end. Stored as JSON.
     *
     * @param wasExcluded whether the site of {@code own} was excluded; null in the records of release 0.4.0
     */
    record EarlierDrains(
            @Nullable SiteDrain own,
            @Nullable SiteDrain targetByDrill,
            @Nullable SiteDrain targetByOperator,
            @Nullable Boolean wasExcluded) {}

    /**
     * Makes the drain of an excluded target an ordinary one, so that the run's checks reach its endpoints. Its former
     * primaries are standbys by then: a failback rejoins them first, and a disaster run has checked that it can promote
     * them. A rollback therefore does not exclude the site again.
     */
    void readmitTarget(StepTask order) {
        DrillRun run = order.run();
        if ((run.kind() != RunKind.FAILBACK && run.kind() != RunKind.DISASTER)
                || plan.configuration() != null
                || order.part() == StepPhase.UNDO
                || order.step().action() instanceof StepAction.Rejoin
                || order.step().name().equals(Runbook.PRESUMED_GONE)) {
            return;
        }
        // Parallel steps would conflict.
        synchronized (this) {
            var shared = new ConfigRepository(store);
            SiteDrains drains = shared.drains(shared.newest(), run.to());
            if (drains.isExcluded()) {
                var change = ConfigChange.Drain.byDrill(
                        run.to(), drains.byOwner().get(DrainOwner.DRILL), /* excludes= */ false);
                commit(order, List.of(change), run.to() + " is no longer excluded");
            }
        }
    }

    /** Moves a share of the clients, gradually unless {@code over} is zero. */
    StepOutcome move(StepTask order, int percent, Duration over) throws InterruptedException {
        DrillRun run = order.run();
        if (isAdded(order)) {
            return moveAll(order);
        }
        if (run.kind() == RunKind.DISASTER) {
            // A smaller share would send clients back to the lost site.
            return shift(order, 100);
        }
        return over.isZero() || run.kind() == RunKind.FAILBACK ? shift(order, percent) : drain(order, over);
    }

    /**
     * Waits until the target has a serving node and healthy endpoints, which earlier steps may have started. A disaster
     * has no better site, and does not wait.
     *
     * @return null, or what the target lacks at the step's timeout
     */
    @Nullable
    String awaitTarget(StepTask order) throws InterruptedException {
        DrillRun run = order.run();
        if (run.kind() == RunKind.DISASTER || (isAdded(order) && !isDrainedByDrill(run.to()))) {
            return null;
        }
        Set<String> needed = ProxyConfigSnapshot.read(plan, store, folder).pools(plan);
        return RoutingRollout.await(
                        order.step().timeout(), () -> new RoutingRollout(store).notServing(run.to(), needed))
                .map(problems -> "no clients were moved: " + problems)
                .orElse(null);
    }

    private boolean isDrainedByDrill(String site) {
        var shared = new ConfigRepository(store);
        ConfigRevision newest = shared.newest();
        return newest.ids().contains(new ConfigObjectId("sites", site))
                && shared.drains(newest, site).has(DrainOwner.DRILL);
    }

    /** Like {@link #move}, and then waits until every reporting name server applies the drain, except in a disaster. */
    StepOutcome moveAndWait(StepTask order, int percent, Duration over) throws InterruptedException {
        DrillRun run = order.run();
        StepOutcome outcome = move(order, percent, over);
        if (!(outcome instanceof StepOutcome.Done)
                || isAdded(order)
                || run.kind() == RunKind.DISASTER
                || ProxyConfigSnapshot.read(plan, store, folder).configuration().dns() == null) {
            return outcome;
        }
        return RoutingRollout.await(
                        order.step().timeout().minus(over),
                        () -> new RoutingRollout(store).withoutDrain(run.drainedSite()))
                .<StepOutcome>map(nodes -> new StepOutcome.Failed(nodes + ". See headgate nodes."))
                .orElse(outcome);
    }

    /** Returns to the share of moved clients from before a step. */
    StepOutcome undo(StepTask order, int before) {
        DrillRun run = order.run();
        if (isAdded(order)) {
            return new DrillStore(store)
                    .earlierDrains(run.id())
                    .map(earlier -> restore(order, earlier))
                    .orElse(new StepOutcome.Done("nothing to roll back"));
        }
        return run.kind() == RunKind.DISASTER && run.drainsFirst()
                ? new StepOutcome.Done(run.from() + " stays drained until the other steps are rolled back")
                : shift(order, before);
    }

    private static boolean isAdded(StepTask order) {
        return List.of(Runbook.DRAIN_LOST_SITE, Runbook.UNDRAIN_TARGET)
                .contains(order.step().name());
    }

    /** The plan did not ask for this step, so it also succeeds where Headgate only fails over a database. */
    private StepOutcome moveAll(StepTask order) {
        String site = order.run().drainedSite();
        var shared = new ConfigRepository(store);
        ConfigRevision newest = shared.newest();
        if (!newest.ids().contains(new ConfigObjectId("sites", site))) {
            return new StepOutcome.Done("the shared configuration has no site " + site);
        }
        SiteDrains earlier = shared.drains(newest, site);
        SiteDrain before = earlier.byOwner().get(DrainOwner.DRILL);
        if (before == null && order.run().kind() == RunKind.FAILBACK) {
            return new StepOutcome.Done("no drill has drained " + site);
        }
        // Saved first, because the change may commit without its outcome reaching the journal.
        Map<DrainOwner, SiteDrain> target = order.run().kind() == RunKind.DISASTER
                ? shared.drains(newest, order.run().to()).byOwner()
                : Map.of();
        DrillStore.keepFirst(
                order.turn(),
                order.run().id(),
                new EarlierDrains(
                        before, target.get(DrainOwner.DRILL), target.get(DrainOwner.OPERATOR), earlier.isExcluded()));
        return new StepOutcome.Done(shift(order, 100).words());
    }

    private StepOutcome restore(StepTask order, EarlierDrains earlier) {
        DrillRun run = order.run();
        List<ConfigChange> changes = new ArrayList<>(List.of(ConfigChange.Drain.byDrill(
                run.drainedSite(), earlier.own(), Boolean.TRUE.equals(earlier.wasExcluded()))));
        if (earlier.targetByDrill() != null) {
            changes.add(new ConfigChange.Drain(run.to(), earlier.targetByDrill(), DrainOwner.DRILL));
        }
        if (earlier.targetByOperator() != null) {
            changes.add(new ConfigChange.Drain(run.to(), earlier.targetByOperator(), DrainOwner.OPERATOR));
        }
        String words = "restored the drains from before the run";
        commit(order, changes, words);
        return new StepOutcome.Done(words);
    }

    /** Drains a share of the source site. A failback reduces the drain of its target instead. */
    private StepOutcome shift(StepTask order, int percent) {
        DrillRun run = order.run();
        boolean isReturn = run.kind() == RunKind.FAILBACK;
        String site = run.drainedSite();
        int gone = isReturn ? 100 - percent : percent;
        PracticeSchedule practice = run.plan().practice();
        Duration lasting = run.kind() == RunKind.PRACTICE && practice != null ? practice.lasting() : null;
        String words = isReturn
                ? percent + "% of " + site + "'s clients are back"
                : gone + "% of " + site + "'s clients go to " + run.to();
        change(order, site, gone == 0 ? null : SiteDrain.part(gone, order.turn().time(), lasting), words);
        var shared = new ConfigRepository(store);
        String others = gone == 100 ? "" : shared.drains(shared.newest(), site).fullDrainsBesides(DrainOwner.DRILL);
        if (others.isEmpty()) {
            return new StepOutcome.Done(words);
        }
        String stays = site + " stays drained by " + others;
        return isReturn && order.part() == StepPhase.ACT
                ? new StepOutcome.Failed(stays + ". To end that drain, run headgate undrain site " + site)
                : new StepOutcome.Done(stays);
    }

    /**
     * A disaster ends every drain of its target, because an operator has chosen that site as the survivor. If it
     * promotes a standby, it excludes the lost site, which may return with a primary that could not be fenced.
     */
    private void change(StepTask order, String site, @Nullable SiteDrain how, String words) {
        DrillRun run = order.run();
        List<ConfigChange> changes = new ArrayList<>();
        changes.add(
                run.kind() == RunKind.DISASTER
                                && !Runbook.singleWriterStores(plan).isEmpty()
                        ? ConfigChange.Drain.byDrill(site, how, /* excludes= */ true)
                        : new ConfigChange.Drain(site, how, DrainOwner.DRILL));
        if (run.kind() == RunKind.DISASTER && lacksClients(run.to())) {
            changes.add(new ConfigChange.Drain(run.to(), /* how= */ null, DrainOwner.DRILL));
            changes.add(new ConfigChange.Drain(run.to(), /* how= */ null, DrainOwner.OPERATOR));
        }
        commit(order, changes, words);
    }

    private void commit(StepTask order, List<ConfigChange> changes, String words) {
        DrillRun run = order.run();
        String why = "drill " + run.id() + ", " + order.step().name() + ": " + words;
        if (run.kind() == RunKind.DISASTER || (order.part() == StepPhase.UNDO && drainOf(run.from()) == null)) {
            // A host that has only the lost site must not block the recovery of the others, or a return to that state.
            order.turn().forceChange(changes, why);
        } else {
            order.turn().change(changes, why);
        }
    }

    private boolean lacksClients(String name) {
        return ProxyConfigSnapshot.read(plan, store, folder)
                .site(name)
                .filter(site -> site.drain() != null || site.returning() != null)
                .isPresent();
    }

    private @Nullable SiteDrain drainOf(String name) {
        return ProxyConfigSnapshot.read(plan, store, folder)
                .site(name)
                .map(SiteConfig::drain)
                .orElse(null);
    }

    private StepOutcome drain(StepTask order, Duration over) throws InterruptedException {
        DrillRun run = order.run();

        // The drill adopts a drain that is as fast as its own, so that clients that have left do not return.
        SiteDrain drain = drainOf(run.from());
        if (drain == null || !drain.isWhole() || drain.over().compareTo(over) > 0) {
            drain = SiteDrain.slowly(order.turn().time(), over);
        }
        change(order, run.from(), drain, "draining " + run.from() + " over " + DurationBounds.format(over));
        long left = Duration.between(order.turn().time(), drain.since().plus(drain.over()))
                .toMillis();
        TimeUnit.MILLISECONDS.sleep(Math.max(0, left));
        return new StepOutcome.Done(run.from() + " is drained");
    }
}
