package io.headgate.configuration.rollout;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a backend canary, which moves the clients of a split from its old pool to a new one.
 *
 * @param pool the new pool; it also names the canary
 * @param steps the shares of the clients that it gets in turn, in percent: ascending, {@code 1..99}
 * @param bake how long each step is watched
 * @param ignored the signals that do not fail it, in their natural order
 */
public record CanaryConfig(
        String pool, String oldPool, List<Integer> steps, Duration bake, List<RolloutSignal> ignored) {
    /** The key of a route. */
    public static final String KEY = "canary";

    /** The persistence cookie of a split that has a canary and no {@code persistence}. */
    public static final String DEFAULT_COOKIE = "headgate-canary";

    public static final List<Integer> DEFAULT_STEPS = List.of(5, 25, 50);

    /** The signals by which a canary is judged. */
    public static final List<RolloutSignal> SIGNALS = List.of(
            RolloutSignal.SERVER_ERRORS,
            RolloutSignal.CLIENT_ERRORS,
            RolloutSignal.NOT_FOUND,
            RolloutSignal.REDIRECTS,
            RolloutSignal.LATENCY,
            RolloutSignal.RETRIES,
            RolloutSignal.HEALTH);

    public CanaryConfig {
        steps = List.copyOf(steps);
        ignored = ignored.stream().distinct().sorted().toList();
    }

    /** Reads the key's value, given that of the route's {@code split}. Returns null after an error. */
    public static @Nullable CanaryConfig read(YamlValue canary, YamlValue split) {
        // The errors of the split are reported where it is read.
        List<Named> shares = split.toldTo(new ProblemCollector()).named();
        if (shares.size() != 2) {
            return canary.error(
                    Kind.CONFLICT, "requires a split of exactly two pools, such as { api: 100, api-next: 0 }");
        }
        if (!canary.isMapping()) {
            return of(pool(canary, shares), shares, DEFAULT_STEPS, RolloutPolicy.DEFAULT.bake(), List.of());
        }
        return canary.object(section -> of(
                section.require("pool", value -> pool(value, shares)),
                shares,
                section.read("steps", DEFAULT_STEPS, CanaryConfig::steps),
                section.duration("bake", RolloutPolicy.DEFAULT.bake(), RolloutPolicy.BAKE),
                section.list("ignore", value -> value.oneOf(SIGNALS, RolloutSignal::word))));
    }

    private static @Nullable CanaryConfig of(
            @Nullable Named pool, List<Named> shares, List<Integer> steps, Duration bake, List<RolloutSignal> ignored) {
        return pool == null
                ? null
                : new CanaryConfig(
                        pool.name(), shares.get(1 - shares.indexOf(pool)).name(), steps, bake, ignored);
    }

    private static @Nullable Named pool(YamlValue value, List<Named> shares) {
        Named pool = value.oneOf(shares, Named::name);
        if (pool != null
                && pool.value().node() instanceof YamlNode.Scalar weight
                && !weight.text().equals("0")) {
            return value.error(
                    Kind.CONFLICT,
                    pool.name() + " has the weight " + pool.value().shown()
                            + " in the split (expected: 0). The steps of the canary set its share.");
        }
        return pool;
    }

    private static @Nullable List<Integer> steps(YamlValue value) {
        int problems = value.problems().count();
        List<Integer> steps = value.list(YamlValue::percent);
        if (steps == null || value.problems().count() > problems) {
            return null;
        }
        // The last step is always 100%, whether or not it is written.
        List<Integer> watched = steps.stream().filter(step -> step < 100).toList();
        return watched.isEmpty()
                        || watched.getFirst() == 0
                        || !steps.equals(steps.stream().distinct().sorted().toList())
                ? value.error(Kind.VALUE, "the steps must ascend, and start between 1% and 99%, such as [5%, 25%, 50%]")
                : watched;
    }
}
