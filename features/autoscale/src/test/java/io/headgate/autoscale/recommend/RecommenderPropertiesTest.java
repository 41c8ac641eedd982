package io.headgate.autoscale.recommend;

import static io.headgate.property.Generators.doubles;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.permutations;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class RecommenderPropertiesTest {
    /** What rises is remembered for twice the small window. */
    private static final Duration HOURS = Duration.ofHours(7);

    private static AllowedSizes sizes(TestCase tc) {
        return tc.draw(
                sampledFrom(
                        new AllowedSizes.Steps(1),
                        new AllowedSizes.Steps(0.25),
                        new AllowedSizes.Ladder(List.of(1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0, 256.0)),
                        new AllowedSizes.Ladder(List.of(3.0, 4.0, 6.0, 9.0, 13.0, 20.0, 30.0, 50.0, 90.0))),
                "sizes");
    }

    private static ScalingTarget target(AllowedSizes sizes, double least, double most) {
        return new ScalingTarget(
                "a", ScalingTarget.Shape.REPLICA_SIZE, Map.of(ScalingResource.CPU, 1.0), sizes, least, most);
    }

    @HegelTest(testCases = 50)
    void aConstantLoadMakesOneChangeAtMost(TestCase tc) {
        AllowedSizes sizes = sizes(tc);
        double size = sizes.atLeast(tc.draw(doubles(1, 90), "size"));
        var target = new SimulatedTarget(target(sizes, 1, 1_000), RecommenderSettings.DEFAULT, size);

        target.use(tc.draw(doubles(0, 100), "load"), Duration.ofHours(8));

        assertThat(target.changes()).hasSizeLessThanOrEqualTo(1);
    }

    @HegelTest(testCases = 50)
    void theSameLoadGivesTheSameSizeBack(TestCase tc) {
        double load = tc.draw(doubles(2, 400), "load");
        // With whole cores two loads that are alike may have sizes that are not.
        var target = new SimulatedTarget(
                target(new AllowedSizes.Steps(0.001), 0.001, 10_000), RecommenderSettings.DEFAULT, 1);
        target.use(3 * load, HOURS).use(load, HOURS);
        double before = target.size();

        double other = tc.draw(sampledFrom(0.3, 0.6, 1.7, 3.0), "factor") * load;
        target.use(other, HOURS).use(load, HOURS);

        assertThat(target.size()).isEqualTo(before);
    }

    @HegelTest
    void aWindowThatHasSeenMoreAsksForNoLess(TestCase tc) {
        var watermarks = new Watermarks(tc.draw(doubles(0.05, 0.5), "low"), tc.draw(doubles(0.51, 1), "high"));
        double size = tc.draw(doubles(0.1, 100), "size");
        double less = tc.draw(doubles(0, 100), "less");
        double more = less + tc.draw(doubles(0, 100), "more");

        assertThat(watermarks.wanted(more, size)).isGreaterThanOrEqualTo(watermarks.wanted(less, size));
    }

    @HegelTest(testCases = 50)
    void noRecommendationIsOutOfBounds(TestCase tc) {
        double least = tc.draw(integers(1, 20), "least");
        double most = least + tc.draw(integers(0, 40), "more");
        ScalingTarget target = target(new AllowedSizes.Steps(1), least, most);
        var recommender = new Recommender(target, RecommenderSettings.DEFAULT, tc.draw(doubles(0.5, 100), "size"));
        long now = 0;
        for (RecommenderInput input :
                tc.draw(lists(sampledFrom(inputs())).minSize(1).maxSize(60), "inputs")) {
            now += tc.draw(sampledFrom(1_000L, 60_000L, 600_000L), "later");
            Recommendation heard = recommender
                    .step(input instanceof RecommenderInput.Usage usage ? at(usage, now) : input, now)
                    .orElse(null);
            if (heard != null && heard.cause() != Recommendation.Cause.HOLD) {
                assertThat(heard.size()).isBetween(least, most);
                recommender.step(new RecommenderInput.Resized(heard.size()), now);
            }
        }
    }

    /** A recommender that has just been restored has cached nothing. */
    @HegelTest
    void cachedResultsChangeNoRecommendation(TestCase tc) {
        ScalingTarget target = target(sizes(tc), 1, 90);
        var recommender = new Recommender(target, RecommenderSettings.DEFAULT, 8);
        long now = 0;
        for (RecommenderInput drawn :
                tc.draw(lists(sampledFrom(inputs())).minSize(20).maxSize(60), "inputs")) {
            now += tc.draw(sampledFrom(1_000L, 60_000L, 600_000L), "later");
            RecommenderInput input = drawn instanceof RecommenderInput.Usage usage ? at(usage, now) : drawn;
            var restored = new Recommender(target, RecommenderSettings.DEFAULT, recommender.state());

            Optional<Recommendation> heard = recommender.step(input, now);

            assertThat(heard).isEqualTo(restored.step(input, now));
            if (heard.isPresent()) {
                recommender.step(new RecommenderInput.Resized(heard.get().size()), now);
            }
        }
    }

    /** The size comes from the greatest peaks alone, and the explanation from each resource, shortage and kill. */
    @HegelTest
    void theWindowsChooseTheSizeThatTheirExplanationDerives(TestCase tc) {
        var units = Map.of(ScalingResource.CPU, 1.0, ScalingResource.REQUESTS, 3.0, ScalingResource.MEMORY, 2.0);
        var target = new ScalingTarget("a", ScalingTarget.Shape.REPLICAS, units, new AllowedSizes.Steps(1), 1, 1e6);
        var settings = RecommenderSettings.DEFAULT.with(Duration.ofMinutes(10), Duration.ofMinutes(40));
        var history = new DemandHistory(target, settings);
        var windows = new TwoWindowPolicy(history, settings);
        for (int minute = 100; minute < 180; minute += 8) {
            history.advanceTo(minute);
            double amount = tc.draw(integers(0, 40), "amount");
            switch (tc.draw(integers(0, 4), "input")) {
                case 0 -> windows.retainForLoad(amount);
                case 1 -> windows.addKill(amount);
                default -> {
                    ScalingResource resource = tc.draw(sampledFrom(ScalingResource.values()), "resource");
                    history.add(new RecommenderInput.Usage("a", resource, amount, minute * Minutes.MILLIS));
                }
            }
            double size = tc.draw(integers(1, 40), "size");

            double proposed = tc.draw(sampledFrom(true, false), "includes load")
                    ? windows.propose(size, /* reserved= */ 0)
                    : windows.proposeForMemory(size, /* reserved= */ 0);

            Recommendation why = windows.explain(
                    Recommendation.of(Recommendation.Cause.WINDOWS, size, size, List.of(), /* forecast= */ null));
            if (why.large() == null) {
                assertThat(proposed).isNaN();
            } else {
                double large = why.large().size();
                double small = why.small() == null ? size : why.small().size();
                var rule = WindowMergeRule.of(target.fit(large, size, 0), target.fit(small, size, 0), size);
                assertThat(proposed).isEqualTo(TwoWindowMerger.pick(rule, why.isRising(), large, small, size));
            }
        }
    }

    @HegelTest
    void theSmoothedDemandIsTheUpperMedianOfTheKnownMinutes(TestCase tc) {
        List<Integer> amounts =
                tc.draw(lists(integers(-20, 20)).minSize(1).maxSize(60), "amounts, negative if unknown");
        var demand =
                new ResourceDemand(ScalingResource.CPU, SimulatedTarget.CORES, RecommenderSettings.DEFAULT.windows());
        for (int minute = 0; minute < amounts.size(); minute++) {
            demand.close(minute - 1);
            if (amounts.get(minute) >= 0) {
                demand.add(new RecommenderInput.Usage(
                        "a", ScalingResource.CPU, amounts.get(minute), minute * Minutes.MILLIS));
            }

            List<Integer> known = amounts.subList(Math.max(0, minute - 9), minute + 1).stream()
                    .filter(amount -> amount >= 0)
                    .sorted()
                    .toList();
            assertThat(demand.since(minute, minute))
                    .isEqualTo(
                            known.isEmpty()
                                    ? null
                                    : new DemandPeak(known.get(known.size() / 2), minute * Minutes.MILLIS));
        }
    }

    private static List<RecommenderInput> inputs() {
        return List.of(
                new RecommenderInput.Tick(),
                new RecommenderInput.Usage("a", ScalingResource.CPU, 0, 0),
                new RecommenderInput.Usage("a", ScalingResource.CPU, 9, 0),
                new RecommenderInput.Usage("b", ScalingResource.CPU, 300, 0),
                new RecommenderInput.Shortage(new RequestCounts(10, 5, 5, 0)),
                new RecommenderInput.Shortage(new RequestCounts(0, 5, 5, 0)),
                new RecommenderInput.Kill("a"),
                new RecommenderInput.Reserved(30),
                new RecommenderInput.Reserved(0),
                new RecommenderInput.Manual(1_000, 5_000_000),
                new RecommenderInput.Manual(0.01, 5_000_000),
                new RecommenderInput.ManualEnd(),
                new RecommenderInput.Hold("drained"),
                new RecommenderInput.HoldEnd());
    }

    private static RecommenderInput.Usage at(RecommenderInput.Usage usage, long millis) {
        return new RecommenderInput.Usage(usage.replica(), usage.resource(), usage.amount(), millis);
    }

    /** Some minutes of three replicas: in their order, and in any other in which none is late. */
    @HegelTest(testCases = 100)
    void samplesMayArriveInAnyOrderWithinTheLateness(TestCase tc) {
        var samples = new ArrayList<RecommenderInput.Usage>();
        int minutes = tc.draw(integers(1, 12), "minutes");
        for (int minute = 0; minute < minutes; minute++) {
            for (String replica : List.of("a", "b", "c")) {
                samples.add(new RecommenderInput.Usage(
                        replica, ScalingResource.CPU, tc.draw(integers(0, 50), "cores"), 60_000L * (minute + 100)));
            }
        }
        // Each arrives up to five minutes after it was measured.
        record Arrival(RecommenderInput.Usage usage, long atMillis) {}
        List<Arrival> arrivals = tc.draw(permutations(samples), "order").stream()
                .map(usage -> new Arrival(usage, usage.atMillis() + 60_000L * tc.draw(integers(0, 5), "late")))
                .sorted(Comparator.comparingLong(Arrival::atMillis))
                .toList();

        ScalingTarget target = new ScalingTarget(
                "a",
                tc.draw(sampledFrom(ScalingTarget.Shape.values()), "shape"),
                Map.of(ScalingResource.CPU, 1.0),
                new AllowedSizes.Steps(1),
                1,
                1_000);
        var ordered = new Recommender(target, RecommenderSettings.DEFAULT, 10);
        samples.forEach(usage -> ordered.step(usage, usage.atMillis()));
        var shuffled = new Recommender(target, RecommenderSettings.DEFAULT, 10);
        shuffled.step(new RecommenderInput.Reserved(0), samples.getFirst().atMillis());
        arrivals.forEach(arrival -> shuffled.step(arrival.usage(), arrival.atMillis()));

        long end = 60_000L * (minutes + 106);
        assertThat(shuffled.step(new RecommenderInput.Tick(), end))
                .isEqualTo(ordered.step(new RecommenderInput.Tick(), end));
        assertThat(shuffled.state().seen()).isEqualTo(ordered.state().seen());
    }

    @HegelTest(testCases = 30)
    void whoGoesOnWithAStoredStateSaysTheSame(TestCase tc) {
        var loads = tc.draw(lists(integers(0, 50)).minSize(2).maxSize(12), "load of each half hour");
        int stop = tc.draw(integers(1, loads.size()), "restart after");
        var one = new SimulatedTarget(SimulatedTarget.CORES, RecommenderSettings.DEFAULT, 10);
        var other = new SimulatedTarget(SimulatedTarget.CORES, RecommenderSettings.DEFAULT, 10);
        for (int i = 0; i < loads.size(); i++) {
            if (i == stop) {
                other.restart(SimulatedTarget.CORES, RecommenderSettings.DEFAULT);
            }
            one.use(loads.get(i), Duration.ofMinutes(33));
            other.use(loads.get(i), Duration.ofMinutes(33));
        }
        assertThat(other.changes()).isEqualTo(one.changes());
    }
}
