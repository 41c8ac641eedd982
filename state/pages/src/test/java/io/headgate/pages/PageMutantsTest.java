package io.headgate.pages;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HealthCheck;
import io.headgate.property.Hegel;
import io.headgate.property.Mutant;
import io.headgate.property.Phase;
import io.headgate.property.Settings;
import io.headgate.property.Verbosity;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Simulation;
import io.headgate.simulation.SimulationFailure;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks by mutation testing that the simulation detects bugs in write ordering and page reuse. Each mutant is a class
 * of this package, recompiled with one change in its source, under which some run of {@link PageScenario} must fail.
 */
@Tag("exhaustive")
final class PageMutantsTest {
    private static final Settings SEARCH = new Settings()
            .testCases(400)
            .seed(0)
            .phases(Phase.GENERATE)
            .database(Settings.DISABLED)
            .suppressHealthCheck(HealthCheck.TOO_SLOW)
            .verbosity(Verbosity.QUIET);

    enum PlantedBug {
        NO_SYNC_BEFORE_THE_ROOT(
                "PageFile",
                "recoverable.add(prepared.generation());\n        syncThen(",
                "recoverable.add(prepared.generation());"
                        + "((java.util.function.BiConsumer<Object, Runnable>) (_, next) -> next.run()).accept("),
        BOTH_ROOTS_AT_ONCE("PageFile", "block.write(file, copy);", "block.write(file, 0); block.write(file, 1);"),
        NO_SYNC_AFTER_THE_ROOTS(
                "PageFile",
                "syncThen(completion, () -> writeRoots(block, copy + 1, completion));",
                "writeRoots(block, copy + 1, completion);"),
        NO_CONFIRM(
                "PageFile",
                "writeRoots(root, /* copy= */ 0, begin(completion));",
                "completion.accept(CommitResult.DURABLE);"),
        FAILED_SYNC_IS_IGNORED("PageFile", "hasSyncFailed |= outcome != SyncOutcome.DURABLE;", ""),
        FREED_BEFORE_DURABLE(
                "PageFile", "root = prepared.root();", "root = prepared.root(); releaseCommits(recoverable);"),
        OPENED_COMMIT_IS_NOT_RETAINED(
                "PageFile",
                "opened.recoverable.add(opened.storage.registerCommit(manifest.pages, manifest.allPages));",
                ""),
        FREED_UNDER_A_READER("TreeGeneration", "if (left == 0) {", "if (left <= 1 && roots[0] != null) {"),
        TRUNCATED_UNDER_A_READER("PageStorage", "shrinking.keptPages(reserved)", "current.pages().length()"),
        STALE_NODES_STAY_CACHED("PageCache", "if (retained.get(frame.page)) {", "if (true) {");

        private final String type;
        private final String from;
        private final String to;

        PlantedBug(String type, String from, String to) {
            this.type = type;
            this.from = from;
            this.to = to;
        }

        Mutant mutant() throws IOException {
            return Mutant.of(Path.of("src/main/java/io/headgate/pages", type + ".java"), from, to);
        }
    }

    @ParameterizedTest
    @EnumSource(PlantedBug.class)
    void simulationFindsThePlantedBug(PlantedBug bug) throws IOException, ClassNotFoundException {
        Class<?> scenario = bug.mutant().load(PageScenario.class);

        assertThatThrownBy(() -> Hegel.test(tc -> Simulation.run(tc, () -> create(scenario)), SEARCH))
                .isInstanceOf(SimulationFailure.class);
    }

    @Test
    void theSameRunsPassWithoutAMutant() {
        Hegel.test(tc -> Simulation.run(tc, PageScenario::new), SEARCH);
    }

    private static Scenario<?, ?, ?> create(Class<?> scenario) {
        try {
            return (Scenario<?, ?, ?>) scenario.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot create " + scenario, e);
        }
    }
}
