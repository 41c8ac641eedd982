package io.headgate.ratelimit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.RateShare;
import io.headgate.ratelimit.share.GlobalLimit;
import io.headgate.ratelimit.simulation.RecordedRun.Line;
import io.headgate.ratelimit.simulation.ShareFaults.Kind;
import io.headgate.ratelimit.simulation.ShareFaults.Step;
import io.headgate.testkit.TestLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks with TLC that nodes conform to the specification {@code LeasedRates} under process exits and network
 * partitions, and that TLC detects runs that do not.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("system-limits")
class RecordedRunTest {
    private static final RateShare LIMIT = new RateShare(10, 20);
    private static final int NODES = TokenFaults.NODES;

    /** A run that is the same for each seed; clocks are right, as the specification counts whole ticks. */
    private static RecordedRun run(int seed) {
        var random = new SplittableRandom(seed);
        List<Kind> kinds =
                Stream.of(Kind.values()).filter(kind -> kind != Kind.DRIFT).toList();
        List<Step> steps = IntStream.range(0, 8)
                .mapToObj(_ -> new Step(
                        kinds.get(random.nextInt(kinds.size())),
                        random.nextInt(NODES),
                        random.nextInt(100),
                        random.nextInt(8_000)))
                .toList();
        var faults = new ShareFaults(NODES, LIMIT.perSecond(), LIMIT.burst(), GlobalLimit.Away.HOLD, seed, steps);
        return record(LIMIT, seed, faults::run);
    }

    private static RecordedRun tokenRun(int seed) {
        return record(TokenFaults.LIMIT, seed, (simulation, fleet) -> TokenFaults.run(seed, simulation, fleet));
    }

    private static RecordedRun record(
            RateShare limit, int seed, BiConsumer<ShareSimulation, SimulatedShareFleet> scenario) {
        var simulation = new ShareSimulation(limit, NODES, seed, RecordedRun.TICK_NANOS);
        var recorded = new RecordedRun(limit, NODES, simulation::nowNanos);
        var fleet = new SimulatedShareFleet(
                simulation,
                ShareFaults.DELAY_NANOS,
                nowNanos -> new GlobalLimit(limit, GlobalLimit.Away.HOLD, 16, nowNanos),
                recorded);
        scenario.accept(simulation, fleet);
        return recorded;
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, TestLevel.isFull() ? 3 : 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatNodesDoIsAllowed(int seed) throws Exception {
        RecordedRun run = run(seed);

        assertThat(run.lines().stream().map(Line::kind))
                .as("what it is about")
                .contains("admit", "give", "adopt", "confirm", "renew", "restart");
        assertThat(run.isAllowed(run.lines())).isTrue();
    }

    /** The first seeds whose runs have a release, a resumed snapshot and a lost lease. */
    static IntStream tokenSeeds() {
        return IntStream.rangeClosed(1, 100)
                .filter(seed -> tokenRun(seed).lines().stream()
                        .filter(line -> !line.kind().equals("adopt") || !line.equals(withoutTokens(line)))
                        .map(Line::kind)
                        .toList()
                        .containsAll(List.of("adopt", "resume", "lose")))
                .limit(TestLevel.isFull() ? 3 : 1);
    }

    @ParameterizedTest
    @MethodSource("tokenSeeds")
    @Tag("exhaustive")
    void movingAndSavingTokensIsAllowed(int seed) throws Exception {
        RecordedRun run = tokenRun(seed);

        assertThat(run.isAllowed(run.lines())).isTrue();
    }

    private static Line withoutTokens(Line line) {
        return new Line(
                line.kind().equals("resume") ? "restart" : line.kind(),
                line.fields().replaceFirst("tokens [|]-> \\d+", "tokens |-> 0"));
    }

    /** What somebody has changed in a run that was allowed. */
    enum Tampering {
        A_BURST_MORE {
            @Override
            List<Line> in(List<Line> lines) {
                int last = last(lines, line -> line.kind().equals("admit"));
                List<Line> changed = new ArrayList<>(lines);
                for (int i = 0; i < 2 * LIMIT.burst(); i++) {
                    changed.add(last, lines.get(last));
                }
                return changed;
            }
        },
        A_SHARE_OF_ALL {
            @Override
            List<Line> in(List<Line> lines) {
                int last = last(lines, line -> line.kind().equals("give"));
                List<Line> changed = new ArrayList<>(lines);
                changed.set(
                        last,
                        new Line("give", lines.get(last).fields().replaceFirst("rate [|]-> \\d+", "rate |-> 100000")));
                return changed;
            }
        },
        A_SHARE_THAT_WAS_NOT_GIVEN {
            @Override
            List<Line> in(List<Line> lines) {
                List<Line> changed = new ArrayList<>(lines);
                changed.remove(last(lines, line -> line.kind().equals("give")));
                return changed;
            }
        },
        NOBODY_CONFIRMS {
            @Override
            List<Line> in(List<Line> lines) {
                return lines.stream()
                        .filter(line -> !line.kind().equals("confirm"))
                        .toList();
            }
        },
        A_LEASE_THAT_NOBODY_RENEWED {
            @Override
            List<Line> in(List<Line> lines) {
                return lines.stream()
                        .filter(line -> !line.kind().equals("renew"))
                        .toList();
            }
        };

        abstract List<Line> in(List<Line> lines);

        private static int last(List<Line> lines, Predicate<Line> which) {
            return IntStream.range(0, lines.size())
                    .filter(i -> which.test(lines.get(i)))
                    .max()
                    .orElseThrow();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("exhaustive")
    void aRunThatWasTamperedWithIsNot(Tampering tampering) throws Exception {
        RecordedRun run = run(1);

        assertThat(run.isAllowed(tampering.in(run.lines()))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"adopt", "give", "resume"})
    @Tag("exhaustive")
    void aRunIsRejectedWithoutTheTokensOfOneKindOfStep(String kind) throws Exception {
        RecordedRun run = tokenRun(tokenSeeds().findFirst().orElseThrow());
        List<Line> changed = run.lines().stream()
                .map(line -> line.kind().equals(kind) ? withoutTokens(line) : line)
                .toList();

        assertThat(run.isAllowed(changed)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"99995000, true", "99950000, false"})
    @Tag("exhaustive")
    void theToleranceDoesNotAddUpOverABurst(long tokens, boolean isAllowed) throws Exception {
        String node = "node |-> \"n0\"";
        List<Line> lines = new ArrayList<>(List.of(
                new Line("join", node),
                new Line("give", node + ", rate |-> 0, burst |-> 100000000, tokens |-> " + tokens),
                new Line("adopt", node + ", version |-> 1, tokens |-> 0")));
        // The floor holds one request, and the delivery almost ten.
        lines.addAll(Collections.nCopies(11, new Line("admit", node)));

        assertThat(new RecordedRun(LIMIT, NODES, () -> 0).isAllowed(lines)).isEqualTo(isAllowed);
    }
}
