package io.headgate.server.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.testkit.Counterparts;
import io.headgate.testkit.TestLevel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** Runs {@code tests/reference} with ten minutes of faults, all rollouts, all incidents, and autoscaled pools. */
@Tag("system-fleet")
@Tag("exhaustive")
class ReferenceDeploymentTest {
    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void clientsLoseNothingAndAreServedAgainAfterEveryFault() {
        assertPasses("--seed=" + TestLevel.seed(), "--minutes=10");
    }

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void wrongClocksClonesAndOldSnapshotsAreReportedAndLeaveNothingBehind() {
        assertPasses("--faults=clone:east,restore:west,clock:west:+10,clock:west:-10,clock:east:+40,restore:east");
    }

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void harmfulChangesStayInTheFirstStageAndHarmlessOnesArePromoted() {
        assertPasses("--rollouts");
    }

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void theConsoleLeadsToTheCauseOfEachIncident() {
        assertPasses("--incidents");
    }

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void aReserveOrAPlannedDrillProvidesTheCapacityBeforeClientsArrive() {
        assertPasses("--capacity");
    }

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void aSignedZoneValidatesDuringAFailoverAndTheLossOfANode() {
        assertPasses("--dnssec", "--faults=failover,kill:east");
    }

    private static void assertPasses(String... arguments) {
        Counterparts.require(ReferenceCommand.PROGRAMS.toArray(String[]::new));
        assumeTrue(ReferenceCommand.canCreateNamespaces(), "no network namespaces");

        assertThat(new CommandLine(new ReferenceCommand()).execute(arguments))
                .as(
                        "the exit code of tests/reference %s, whose logs are in tests/target/reference",
                        String.join(" ", arguments))
                .isZero();
    }
}
