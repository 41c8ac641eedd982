package io.headgate.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.Failure;
import io.headgate.property.HealthCheck;
import io.headgate.property.Hegel;
import io.headgate.property.Mode;
import io.headgate.property.Mutant;
import io.headgate.property.Phase;
import io.headgate.property.RunReport;
import io.headgate.property.Settings;
import io.headgate.server.simulation.ModelStoreClient.Selection;
import io.headgate.server.simulation.SiteEvent.Kind;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Simulation;
import io.headgate.simulation.SimulationFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that {@link FailoverScenario} detects faults that only appear when features meet. Each mutant is a production
 * class, recompiled with the faulty rule. The same events must pass without it.
 */
@Tag("exhaustive")
final class FailoverMutantsTest {
    private static final String FLEET = "control/fleet/src/main/java/io/headgate/fleet/";
    private static final int MAX_SEEDS = 100;

    enum Flaw {
        DRAINING_A_DRAINED_SITE_CHANGES_NOTHING(
                FLEET + "config/SiteDrains",
                "next.remove(DrainOwner.AUTOMATIC);",
                "if (true) return this;",
                FailoverInvariants.DRAIN_LASTS),
        ONE_RENEWAL_ATTEMPT_AT_A_TIME(
                "state/store/src/main/java/io/headgate/store/RenewalSchedule",
                "new Step(Action.SEND, intervalNanos)",
                "new Step(isUnanswered ? Action.WAIT : Action.SEND, ttlNanos / RENEWALS)",
                FailoverInvariants.WRITER_IS_SPARED),
        AUTOMATIC_FAILOVER_SEES_ONLY_REPORTS(
                FLEET + "leader/SiteFailoverController",
                "this.evidence = evidence;",
                "this.evidence = () -> SiteEvidence.NONE;",
                FailoverInvariants.NO_HARM);

        private final String source;
        private final String from;
        private final String to;
        private final String invariant;

        Flaw(String source, String from, String to, String invariant) {
            this.source = source;
            this.from = from;
            this.to = to;
            this.invariant = invariant;
        }

        List<SiteEvent> script() {
            return switch (this) {
                case DRAINING_A_DRAINED_SITE_CHANGES_NOTHING ->
                    List.of(
                            new SiteEvent(5_000, Kind.POWER_OFF, "east", 70_000),
                            new SiteEvent(55_000, Kind.DISASTER_RUN, "east", 0));
                case ONE_RENEWAL_ATTEMPT_AT_A_TIME -> List.of(new SiteEvent(15_000, Kind.SILENCE, "west", 60_000));
                case AUTOMATIC_FAILOVER_SEES_ONLY_REPORTS ->
                    List.of(
                            new SiteEvent(5_000, Kind.DEAD_ENDPOINTS, "west", 70_000),
                            new SiteEvent(10_000, Kind.CUT_STORE, "east", 60_000));
            };
        }

        FailoverScenario scenario(List<SiteEvent> script) {
            // A client that leaves a silent member would hide the renewal's flaw.
            boolean isRenewal = this == ONE_RENEWAL_ATTEMPT_AT_A_TIME;
            return new FailoverScenario(
                    /* isGuarded= */ isRenewal, isRenewal ? Selection.ROUND_ROBIN : Selection.PROBING, script);
        }

        /** Calls a static method of this test with the mutant in place of the real class. */
        String withMutant(String method) throws IOException, ReflectiveOperationException {
            var call = Mutant.of(Path.of("../..", source + ".java"), from, to)
                    .load(FailoverMutantsTest.class)
                    .getDeclaredMethod(method, String.class);
            call.setAccessible(true);
            return (String) call.invoke(null, name());
        }
    }

    @ParameterizedTest
    @EnumSource(Flaw.class)
    void scriptedEventsFailOnlyWithTheMutant(Flaw flaw) throws Exception {
        assertThat(replay(flaw.name())).isEmpty();
        assertThat(flaw.withMutant("replay")).contains(flaw.invariant);
    }

    @ParameterizedTest
    @EnumSource(Flaw.class)
    void generatedEventsFindTheMutant(Flaw flaw) throws Exception {
        assertThat(flaw.withMutant("search")).contains(flaw.invariant);
    }

    static String replay(String name) {
        Flaw flaw = Flaw.valueOf(name);
        return violations(() -> flaw.scenario(flaw.script()), /* seed= */ 1);
    }

    static String search(String name) {
        Flaw flaw = Flaw.valueOf(name);
        return IntStream.range(0, MAX_SEEDS)
                .mapToObj(seed -> violations(() -> flaw.scenario(List.of()), seed))
                .filter(found -> found.contains(flaw.invariant))
                .findFirst()
                .orElse("");
    }

    /** Runs one seed without shrinking, and returns its violations as text. */
    static <M, O, R> String violations(Supplier<? extends Scenario<M, O, R>> scenario, long seed) {
        // Strands switch much faster with a virtual thread than with a platform thread.
        return CompletableFuture.supplyAsync(() -> run(scenario, seed), Thread::startVirtualThread)
                .join();
    }

    private static <M, O, R> String run(Supplier<? extends Scenario<M, O, R>> scenario, long seed) {
        var found = new StringBuilder();
        RunReport report = Hegel.run(
                tc -> {
                    try {
                        Simulation.run(tc, scenario);
                    } catch (SimulationFailure failure) {
                        found.append(failure.getMessage());
                    }
                },
                new Settings()
                        .database("disabled")
                        .budget(1 << 20)
                        .suppressHealthCheck(HealthCheck.values())
                        .mode(Mode.SINGLE_TEST_CASE)
                        .phases(Phase.GENERATE)
                        .seed(seed));
        assertThat(report.failures()).extracting(Failure::thrown).isEmpty();
        return found.toString();
    }
}
