package io.headgate.server.simulation;

import static io.headgate.server.simulation.RolloutFiles.SHOP;
import static io.headgate.server.simulation.RolloutFiles.generation;

import io.headgate.base.Json;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutProgress;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks the store's history of rollouts and revisions, and compares it with what the nodes served and saved. */
final class RolloutAudit {
    static final String ONLY_SELECTED = "only a selected process serves a candidate";
    static final String SAVED_IS_REVISION = "a saved copy is a revision";

    private final RolloutWorld world;

    /** Every version of the rollout record, oldest first. */
    private final List<Rollout> records = new ArrayList<>();

    /** The objects of every revision, oldest first. */
    private final List<SortedMap<String, String>> revisions = new ArrayList<>();

    /** Reads the history. */
    RolloutAudit(RolloutWorld world, Store store) {
        this.world = world;
        Optional<KeyValue> version = store.get(RolloutNode.LATEST);
        while (version.isPresent()) {
            records.addFirst(Json.read(version.get().value().toArray(), Rollout.class));
            version = store.rangeAt(version.get().modRevision() - 1, KeyRange.of(RolloutNode.LATEST), 0).stream()
                    .findFirst();
        }
        var shared = new ConfigRepository(store);
        for (long number = shared.number(); number > 0; number--) {
            revisions.addFirst(
                    RolloutFiles.objects(shared, shared.revision(number).orElseThrow()));
        }
    }

    void check() {
        Rollout before = null;
        for (Rollout rollout : records) {
            world.check(
                    before == null
                            || (before.running()
                                    ? rollout.id().equals(before.id())
                                    : rollout.number() == before.number() + 1),
                    "one rollout runs at a time, and its end is final",
                    rollout);
            if (rollout.progress().control() != null) {
                world.reach(RolloutSituation.CONTROL);
            }
            RolloutResult result = rollout.result();
            if (result != null && result.kind() == RolloutResult.Kind.PROMOTED) {
                checkPromotion(rollout, result);
            } else if (result != null) {
                checkFailure(rollout, result);
            }
            before = rollout;
        }
        for (RolloutWorld.Service service : world.services) {
            world.check(
                    records.stream()
                            .anyMatch(rollout -> rollout.id().equals(service.rollout())
                                    && RolloutOperator.generationOf(rollout) == service.generation()
                                    && service.process()
                                            .equals(rollout.progress()
                                                    .selected()
                                                    .get(service.node()))),
                    ONLY_SELECTED,
                    service);
        }
        world.savedCopies.forEach(
                copy -> world.check(copy.objects().equals(revision(copy.revision())), SAVED_IS_REVISION, copy));
    }

    private SortedMap<String, String> revision(long number) {
        return revisions.get((int) number - 1);
    }

    private void checkPromotion(Rollout rollout, RolloutResult result) {
        int generation = RolloutOperator.generationOf(rollout);
        SortedMap<String, String> before = new TreeMap<>(revision(result.revision() - 1));
        SortedMap<String, String> after = new TreeMap<>(revision(result.revision()));
        world.check(generation(after, SHOP) == generation, "a promotion commits its candidate", rollout);
        world.check(
                generation(before, SHOP)
                                == generation(revision(rollout.request().base()), SHOP)
                        && RolloutFiles.isEndpointDrained(before) == RolloutFiles.isEndpointDrained(after),
                "a promotion overwrites no later change or drain",
                rollout);
        List.of(before, after).forEach(objects -> objects.remove("pools/" + SHOP));
        world.check(before.equals(after), "a promotion changes no other object", rollout);
        if (result.revision() > rollout.request().base() + 1) {
            world.reach(RolloutSituation.REBASE);
        }
        boolean isForced = !result.reason().isEmpty()
                || records.stream()
                        .anyMatch(each -> each.id().equals(rollout.id())
                                && each.progress().mode() == RolloutProgress.Mode.SKIPPING);
        boolean isRejected = world.defects.stream()
                .anyMatch(defect -> defect.generation() == generation
                        && rollout.progress().selected().containsKey(defect.node()));
        world.check(
                isForced || !(isRejected || world.harmful.contains(generation)),
                "the controller promotes no harmful or rejected change",
                rollout);
    }

    private void checkFailure(Rollout rollout, RolloutResult result) {
        world.check(
                revisions.stream()
                        .noneMatch(objects -> generation(objects, SHOP) == RolloutOperator.generationOf(rollout)),
                "a failed candidate is never a revision",
                rollout);
        world.check(
                !result.reason().contains("no longer in the store"), "a running rollout has its candidate", rollout);
        if (!result.evidence().isEmpty()) {
            world.reach(RolloutSituation.ALARM);
        } else if (result.kind() == RolloutResult.Kind.ROLLED_BACK) {
            world.reach(
                    result.reason().contains("rejected") ? RolloutSituation.REJECTION : RolloutSituation.LOST_CANARY);
        } else if (result.reason().contains("a later revision")) {
            world.reach(RolloutSituation.CONFLICT);
        } else if (result.reason().contains("emergency")) {
            world.reach(RolloutSituation.OVERRIDE);
        }
    }
}
