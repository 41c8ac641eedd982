package io.headgate.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.Failure;
import io.headgate.property.HealthCheck;
import io.headgate.property.Hegel;
import io.headgate.property.Mode;
import io.headgate.property.Phase;
import io.headgate.property.RunReport;
import io.headgate.property.Settings;
import io.headgate.server.simulation.SqlWorld.Situation;
import io.headgate.simulation.Simulation;
import io.headgate.testkit.TestLevel;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates SQL clients of nodes that are store members, under every fault of the simulation kit. */
@Tag("system-sql")
final class SqlSimulationTest {
    private static final int CASES = 3;
    private static final int EXHAUSTIVE_CASES = 30;

    /** Its plan is long and has many clients, so the search for the rare situations ends soon. */
    private static final int FIRST_SEED = 14;

    /** Several times the number of seeds that reach the rarest situation once. */
    private static final int MAX_SEEDS = 100;

    @Test
    void transactionsAreStrictlySerializableWhateverFails() {
        runSeeds(CASES, SqlScenario.AtSerializable::new);
    }

    @Test
    void repeatableReadIsSnapshotIsolationWhateverFails() {
        runSeeds(CASES, SqlScenario.AtRepeatableRead::new);
    }

    @Test
    void readCommittedKeepsItsInvariantsWhateverFails() {
        runSeeds(CASES, SqlScenario.AtReadCommitted::new);
    }

    @Test
    @Tag("exhaustive")
    void readCommittedLosesNoUpdateWhenLocksAreLost() {
        runUntilAllSituationsAreReached(SqlScenario.AtReadCommitted::new);
    }

    @Test
    @Tag("exhaustive")
    void withoutFaultsOnlyConstraintsAndDeadlocksFailReadCommitted() {
        runUntilAllSituationsAreReached(SqlScenario.WithoutFaults::new);
    }

    @Test
    @Tag("exhaustive")
    void aLargeTransactionSurvivesACrashDuringItsMerge() {
        runUntilAllSituationsAreReached(SqlScenario.WithLargeTransactions::new);
    }

    @Tag("exhaustive")
    @Test
    void mixedLevelsKeepTheirInvariantsWhateverFails() {
        runSeeds(EXHAUSTIVE_CASES, SqlScenario.AtReadCommitted::new);
    }

    @Tag("exhaustive")
    @Test
    void mixedLevelsFailOnlyForAReasonWithoutFaults() {
        runSeeds(EXHAUSTIVE_CASES, SqlScenario.WithoutFaults::new);
    }

    private static void runSeeds(int cases, Supplier<SqlScenario> scenarios) {
        for (int i = 0; i < TestLevel.cases(cases); i++) {
            run(TestLevel.seed() + i, scenarios);
        }
    }

    private static void runUntilAllSituationsAreReached(Supplier<SqlScenario> scenarios) {
        Set<Situation> missing = EnumSet.copyOf(scenarios.get().expected());
        for (int seed = FIRST_SEED; seed < FIRST_SEED + MAX_SEEDS && !missing.isEmpty(); seed++) {
            run(seed, () -> scenarios.get().onReaching(missing::remove));
        }
        assertThat(missing).as("situations that no seed reaches").isEmpty();
    }

    /** Runs one seed as a campaign does, which can replay and shrink it. A plan exceeds a property's default budget. */
    private static void run(long seed, Supplier<SqlScenario> scenarios) {
        RunReport report = Hegel.run(
                tc -> Simulation.run(tc, scenarios),
                new Settings()
                        .database("disabled")
                        .budget(1 << 20)
                        .suppressHealthCheck(HealthCheck.values())
                        .mode(Mode.SINGLE_TEST_CASE)
                        .phases(Phase.GENERATE)
                        .seed(seed));
        assertThat(report.failures())
                .as("seed %d", seed)
                .extracting(Failure::thrown)
                .isEmpty();
    }
}
