package io.headgate.autoscale.control;

import io.headgate.autoscale.recommend.AllowedSizes;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.autoscale.recommend.ScalingTarget;
import io.headgate.autoscale.recommend.Watermarks;
import io.headgate.configuration.datastore.DataStoreConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.ScalingConfig;
import io.headgate.configuration.model.ScalingConfig.Actuator;
import io.headgate.configuration.model.ScalingConfig.Behavior;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.ties.WriterTies;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.writer.WriterRecord;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one scaling target: its scaling settings, its pool, and whether its size is currently held.
 *
 * @param pool the pool as it is configured
 * @param isOnly whether no other target scales that pool
 * @param held why the size is held; null if it is not
 * @param follows the data stores that requests to the pool follow
 * @param isWriter whether the site is held although it is the writer of one of them, so that it may still grow
 */
public record ScalingPlan(
        ScalingConfig config,
        PoolConfig pool,
        boolean isOnly,
        @Nullable String held,
        List<DataStoreConfig> follows,
        boolean isWriter) {
    /** How late a sample may arrive, unless the small window is shorter. */
    private static final Duration LATENESS = Duration.ofMinutes(5);

    /** All targets of a configuration, in its order. */
    public static List<ScalingPlan> of(Configuration configuration) {
        List<ScalingConfig> all = configuration.all(ObjectKind.SCALING);
        List<DataStoreConfig> stores = configuration.all(ObjectKind.DATA_STORES);
        Map<String, Set<String>> tied = all.isEmpty() || stores.isEmpty()
                ? Map.of()
                : new WriterTies(configuration).dataStoresByPool(configuration.hosts());
        return all.stream()
                .map(config -> new ScalingPlan(
                        config,
                        configuration.pool(config.pool()).orElseThrow(),
                        all.stream()
                                        .filter(other -> other.pool().equals(config.pool()))
                                        .count()
                                == 1,
                        held(configuration, config.site()),
                        stores.stream()
                                .filter(store -> tied.getOrDefault(config.pool(), Set.of())
                                        .contains(store.name()))
                                .toList(),
                        /* isWriter= */ false))
                .toList();
    }

    /** A drained site must be able to take its own load back at any moment. */
    private static @Nullable String held(Configuration configuration, @Nullable String site) {
        return configuration.sites().stream()
                .filter(each -> each.name().equals(site))
                .filter(SiteConfig::isDrained)
                .findFirst()
                .map(each -> "site " + each.name() + " is drained")
                .orElse(null);
    }

    /** Returns this plan with a hold that does not come from the configuration; null for none. */
    ScalingPlan held(@Nullable String why) {
        return held != null || why == null ? this : new ScalingPlan(config, pool, isOnly, why, follows, isWriter);
    }

    /** Returns this plan with {@link #isWriter} set. Reads the records only for a held site with tied requests. */
    ScalingPlan withWriters(Supplier<? extends Map<String, WriterRecord>> store) {
        String site = config.site();
        if (held == null || site == null || follows.isEmpty()) {
            return this;
        }
        Map<String, WriterRecord> records = store.get();
        boolean writes = follows.stream().anyMatch(each -> {
            WriterRecord record = records.get(each.name());
            return site.equals(record == null ? each.initialWriter() : record.site());
        });
        return new ScalingPlan(config, pool, isOnly, held, follows, writes);
    }

    public String name() {
        return config.name();
    }

    /** Returns the name of the tied load that this target serves; null if it has no site. */
    public @Nullable String tiedLoad() {
        return config.site() == null ? null : PoolLoad.tiedName(config.pool(), config.site());
    }

    /** The fewest replicas of a pool that is awake. */
    public int leastAwake() {
        return Math.max(1, config.least());
    }

    /** Whether the scaling leader runs the replicas itself. */
    public boolean isLocal() {
        return config.actuator() instanceof Actuator.Local;
    }

    /** Whether decisions are only reported. */
    public boolean isAdvice() {
        return config.actuator() instanceof Actuator.Advise;
    }

    /** Whether a change may follow before the last one is carried out. A program runs to its end first. */
    boolean takesOrdersAnyTime() {
        return !(config.actuator() instanceof Actuator.Exec);
    }

    /** How many endpoints the pool has at the target's site, as configured. Backups are not replicas. */
    public int listed() {
        return listed(config.site());
    }

    int listed(@Nullable String site) {
        return (int) pool.endpoints().stream()
                .filter(endpoint -> Objects.equals(endpoint.site(), site) && !endpoint.isBackup())
                .count();
    }

    /**
     * Whether the pool lists an endpoint for each replica that there may be, so that the first ones are in use and the
     * others wait.
     */
    public boolean listsReplicas() {
        return config.actuator() instanceof Actuator.Exec && !config.isResized() && listed() >= config.most();
    }

    /** Whether the size is the number of the pool's endpoints at the site, so that nodes can count the replicas. */
    boolean hasEndpointPerReplica() {
        boolean isDiscovered =
                isLocal() || (config.actuator() instanceof Actuator.Kubernetes cluster && cluster.service() != null);
        return listsReplicas() || (isDiscovered && !config.isResized());
    }

    public ScalingTarget target() {
        return new ScalingTarget(
                name(),
                config.isResized() ? ScalingTarget.Shape.REPLICA_SIZE : ScalingTarget.Shape.REPLICAS,
                units(config.replica()),
                config.isResized()
                        ? new AllowedSizes.Ladder(config.sizes().stream()
                                .map(Integer::doubleValue)
                                .toList())
                        : new AllowedSizes.Steps(1),
                leastAwake(),
                config.most());
    }

    /** Returns the capacity of size 1, by resource. */
    public static Map<ScalingResource, Double> units(ScalingConfig.Replica replica) {
        var units = new EnumMap<ScalingResource, Double>(ScalingResource.class);
        if (replica.requests() != null) {
            units.put(ScalingResource.REQUESTS, replica.requests().doubleValue());
        }
        if (replica.cores() != null) {
            units.put(ScalingResource.CPU, replica.cores());
        }
        if (replica.bytes() != null) {
            units.put(ScalingResource.MEMORY, replica.bytes().doubleValue());
        }
        return units;
    }

    /** Whether sizing needs CPU or memory usage, which the proxy cannot measure itself. */
    boolean isMeasured() {
        return config.replica().cores() != null || config.replica().bytes() != null;
    }

    RecommenderSettings settings() {
        Behavior behavior = config.behavior();
        Duration small = behavior.smallWindow();
        return new RecommenderSettings(
                new RecommenderSettings.Windows(
                        small,
                        behavior.largeWindow(),
                        behavior.median(),
                        small.compareTo(LATENESS) < 0 ? small : LATENESS),
                new Watermarks(
                        behavior.watermarks().low(), behavior.watermarks().high()),
                RecommenderSettings.DEFAULT.memory(),
                new RecommenderSettings.Pace(behavior.evaluate(), behavior.coolDown(), Double.POSITIVE_INFINITY),
                config.policy() == ScalingConfig.Policy.FORECAST
                        ? new RecommenderSettings.Forecast(
                                behavior.lossBudget(), behavior.spendsBudget(), behavior.startUp())
                        : null);
    }

    /** A hash that is unchanged for as long as the stored history of the load stays valid. */
    String measure() {
        return ScalingFingerprints.ofMeasurement(config, settings().windows());
    }

    /** A hash of all settings, independent of where they are written. */
    String fingerprint() {
        return ScalingFingerprints.ofSettings(config);
    }

    public static String shown(Duration duration) {
        return DurationBounds.format(duration);
    }
}
