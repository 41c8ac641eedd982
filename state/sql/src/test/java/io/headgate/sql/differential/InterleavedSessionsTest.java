package io.headgate.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.TestLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Interleaves sessions step by step on PostgreSQL and on Headgate. Each step must have the same rows, command tag or
 * SQLSTATE, and be blocked until the same step, and the tables must end up the same. Headgate runs each schedule on one
 * engine and on two. {@link ScheduleScript} describes the scripts, and {@code -Dheadgate.script=PREFIX} selects some.
 */
@Tag("system-sql")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterleavedSessionsTest {
    private static final Path DIRECTORY = Path.of("src/test/resources/io/headgate/sql/differential/schedules");

    /** The sample has one in so many schedules. A prime, so that it varies every dimension of a matrix. */
    private static final int SAMPLE_STRIDE = 7;

    private final PostgresSessions postgres = new PostgresSessions();

    InterleavedSessionsTest() throws IOException {}

    @AfterAll
    void close() throws IOException {
        postgres.close();
    }

    static List<String> scripts() throws IOException {
        return DifferentialScriptTest.selected(DIRECTORY, ".txt");
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void aSampleOfTheScriptedSchedulesRunsAsInPostgres(String script) throws IOException {
        compareScript(script, SAMPLE_STRIDE);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    @Tag("exhaustive")
    void everyScriptedScheduleRunsAsInPostgres(String script) throws IOException {
        compareScript(script, 1);
    }

    @Test
    void generatedSchedulesRunAsInPostgres() throws IOException {
        compareGenerated(0, TestLevel.cases(30));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    @Tag("exhaustive")
    void manyGeneratedSchedulesRunAsInPostgres(int part) throws IOException {
        compareGenerated(part, 150);
    }

    private void compareScript(String script, int stride) throws IOException {
        List<ScheduleScript.Case> cases = ScheduleScript.read(DIRECTORY.resolve(script));
        var failures = new StringBuilder();
        for (int i = Math.floorMod(TestLevel.seed(), stride); i < cases.size(); i += stride) {
            Schedule schedule = cases.get(i).schedule();
            var expected =
                    new ArrayList<>(ScheduleRun.of(schedule, postgres.reset()).outcomes());
            if (expected.contains("42601") || expected.contains("never ends")) {
                failures.append(schedule + ": invalid in PostgreSQL: " + expected + "\n");
            }
            for (Map.Entry<Integer, String> each : cases.get(i).differences().entrySet()) {
                if (expected.set(each.getKey(), each.getValue()).equals(each.getValue())) {
                    failures.append(schedule + ": PostgreSQL also has " + each.getValue() + "\n");
                }
            }
            failures.append(differences(schedule, expected));
        }
        assertThat(failures).withFailMessage(failures::toString).isEmpty();
    }

    private void compareGenerated(int part, int count) throws IOException {
        var failures = new StringBuilder();
        for (int i = 0; i < count; i++) {
            long seed = TestLevel.seed() + 1_000L * part + i;
            Schedule schedule = new ScheduleGenerator(new SplittableRandom(seed)::nextInt).schedule("seed " + seed);
            ScheduleRun run = ScheduleRun.of(schedule, postgres.reset());
            // Two sessions that continue at once race each other, so the schedule ends before a second one waits.
            while (run.firstDoubleWait() >= 0) {
                int kept = Math.min(run.firstDoubleWait(), schedule.steps().size() - 1);
                schedule = new Schedule(
                        schedule.name(),
                        schedule.level(),
                        schedule.setup(),
                        schedule.steps().subList(0, kept));
                run = ScheduleRun.of(schedule, postgres.reset());
            }
            failures.append(differences(schedule, run.outcomes()));
        }
        assertThat(failures).withFailMessage(failures::toString).isEmpty();
    }

    private static String differences(Schedule schedule, List<String> expected) throws IOException {
        for (int engines = 1; engines <= 2; engines++) {
            try (var headgate = new HeadgateSessions(engines)) {
                String listing = ScheduleRun.differences(
                        schedule, expected, ScheduleRun.of(schedule, headgate).outcomes());
                if (!listing.isEmpty()) {
                    return "\nOn " + engines + " engine(s): " + listing;
                }
            }
        }
        return "";
    }
}
