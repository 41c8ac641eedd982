package io.headgate.server.simulation;

import static io.headgate.server.simulation.RolloutFiles.OTHER;
import static io.headgate.server.simulation.RolloutFiles.SHOP;

import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.rollout.control.RolloutActions;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.rollout.submit.ChangeSubmitter;
import io.headgate.rollout.submit.StagingOptions;
import io.headgate.rollout.submit.StagingOptions.Mode;
import io.headgate.server.simulation.RolloutWorld.Defect;
import io.headgate.simulation.Environment;
import io.headgate.store.Store;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One process of the CLI in a {@link RolloutScenario}. Confined to its {@link Strand}. */
final class RolloutOperator {
    static final String EMERGENCY_LASTS = "no promotion undoes an emergency or a rollback";

    private final Environment<?> environment;
    private final RolloutWorld world;
    private final Store store;
    private final ConfigRepository shared;
    private final ConfigEditor editor;

    /** The generation that this command writes. It is also the message of its revision or rollout. */
    private final int generation;

    RolloutOperator(Environment<?> environment, RolloutWorld world, Store store, int generation) {
        this.environment = environment;
        this.world = world;
        this.store = store;
        this.generation = generation;
        shared = new ConfigRepository(store);
        editor = new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("/")));
    }

    /** Returns the generation that a rollout tests. */
    static int generationOf(Rollout rollout) {
        return Integer.parseInt(rollout.request().attribution().message());
    }

    void configure() {
        var _ = editor.apply(request(RolloutFiles.first(/* hasPolicy= */ !world.isMixed)), attribution());
    }

    /** @param node the node that is to reject a change */
    void run(RolloutEvent.Kind kind, String node) {
        var actions = new RolloutActions(store);
        switch (kind) {
            case HARMLESS -> stage();
            case HARMFUL -> {
                world.harmful.add(generation);
                stage();
            }
            case UNLOADABLE -> {
                world.defects.add(new Defect(node, SHOP, generation, /* isCuredByCandidate= */ false));
                stage();
            }
            case PAUSE -> actions.pause();
            case ADVANCE -> actions.advance();
            case PROMOTE -> actions.promote("operator", now());
            case ABORT -> actions.abort("operator", now());
            case DRAIN_ENDPOINT -> {
                boolean isDrained = RolloutFiles.isEndpointDrained(RolloutFiles.objects(shared, shared.newest()));
                apply(new ConfigChange.DrainEndpoint(SHOP, RolloutFiles.DRAINABLE, !isDrained));
            }
            case DRAIN_SITE -> {
                boolean isDrained = shared.drains(shared.newest(), "west").has(DrainOwner.OPERATOR);
                apply(new ConfigChange.Drain("west", isDrained ? null : SiteDrain.AT_ONCE));
            }
            case EMERGENCY -> override(() -> submit(SHOP, generation, Mode.EMERGENCY));
            case REAPPLY -> {
                int stable = RolloutFiles.generation(RolloutFiles.objects(shared, shared.newest()), SHOP);
                override(() -> submit(SHOP, stable, Mode.EMERGENCY));
            }
            case ROLLBACK -> {
                long previous = Math.max(1, shared.number() - 1);
                override(() -> ChangeSubmitter.rollback(
                        store, editor, previous, /* base= */ null, /* force= */ false, attribution()));
            }
            case OLDER_CLI -> editor.apply(request(RolloutFiles.change(SHOP, generation)), attribution());
            case UNRELATED -> submit(OTHER, generation, Mode.EMERGENCY);
            case REJECTED_REVISION, DEPENDENT_REVISION -> {
                world.defects.add(new Defect(node, OTHER, generation, kind == RolloutEvent.Kind.DEPENDENT_REVISION));
                submit(OTHER, generation, Mode.EMERGENCY);
            }
            default -> throw new IllegalArgumentException(kind + " is not a command");
        }
    }

    private void stage() {
        submit(SHOP, generation, world.isMixed ? Mode.ROLLOUT : Mode.BY_POLICY);
    }

    /** Runs a command that must prevail over the running rollout. */
    private void override(Runnable command) {
        var rollouts = new RolloutRepository(store);
        Optional<String> running = rollouts.latest().filter(Rollout::running).map(Rollout::id);
        command.run();
        long changed =
                shared.newest().kept(ConfigObjectId.parse("pools/" + SHOP)).changed();
        rollouts.latest().filter(last -> running.equals(Optional.of(last.id()))).ifPresent(last -> {
            RolloutResult result = last.result();
            world.check(result != null && result.revision() < changed, EMERGENCY_LASTS, last.words());
        });
    }

    private void submit(String pool, int wanted, Mode mode) {
        var _ = new ChangeSubmitter(store, editor, environment.random())
                .submit(
                        request(RolloutFiles.change(pool, wanted)),
                        new StagingOptions(mode, List.of(), List.of()),
                        attribution());
    }

    private void apply(ConfigChange change) {
        var _ = editor.apply(List.of(change), /* force= */ false, attribution());
    }

    private static EditRequest request(String text) {
        return new EditRequest(
                ConfigFiles.objects("front.yaml", text), Set.of(), /* isWhole= */ false, null, /* force= */ false);
    }

    private Attribution attribution() {
        return new Attribution(now().toString(), "operator", Integer.toString(generation));
    }

    private Instant now() {
        return Instant.ofEpochMilli(environment.wallMillis());
    }
}
