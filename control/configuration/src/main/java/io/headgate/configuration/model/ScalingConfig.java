package io.headgate.configuration.model;

import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.SourcePosition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The autoscaling configuration of a pool at one site: the number or size of its replicas, and the actuator that
 * changes them.
 *
 * @param pool the pool whose requests the replicas serve
 * @param site the site of the replicas; null for the unnamed site
 * @param least the minimum number of replicas, {@code 0..10000}; with 0, an idle pool scales to zero
 * @param most the maximum number of replicas, {@code 1..10000}
 * @param sizes the allowed sizes of a replica, ascending, as multiples of {@code replica}; {@code least} and
 *     {@code most} are the first and the last of them. Empty for horizontal scaling
 * @param reserve whether to keep capacity for the load of another site of the pool, should that site fail
 * @param replica the capacity of one replica
 * @param metrics the source of the replicas' usage; null if the actuator reports it
 * @param policy the algorithm that chooses the size
 * @param sleep the scale-to-zero settings; its limits on waiting requests apply whenever there is no replica
 */
public record ScalingConfig(
        SourcePosition source,
        String name,
        String pool,
        @Nullable String site,
        int least,
        int most,
        List<Integer> sizes,
        boolean reserve,
        Replica replica,
        @Nullable Metrics metrics,
        Policy policy,
        Behavior behavior,
        ScaleToZero sleep,
        Actuator actuator) {

    public static final IntRange LEAST = new IntRange(0, 10_000);
    public static final IntRange MOST = new IntRange(1, 10_000);
    public static final int DEFAULT_LEAST = 1;

    public ScalingConfig {
        sizes = List.copyOf(sizes);
        LEAST.check("least", least);
        MOST.check("most", most);
        if (least > most) {
            throw new IllegalArgumentException("least: " + least + " (expected: at most " + most + ")");
        }
    }

    /** Whether the pool may scale to zero. */
    public boolean maySleep() {
        return least == 0;
    }

    /** Whether scaling is vertical: it changes the size of the replicas, not their number. */
    public boolean isResized() {
        return !sizes.isEmpty();
    }

    /** The algorithm that chooses the size. */
    public enum Policy implements ConfigKeyword {
        /** Follows the peaks of a small and a large window. */
        TWO_WINDOWS("two-windows"),
        /** Scales ahead of a forecast of the load, with as much headroom as the loss budget requires. */
        FORECAST("forecast");

        private final String word;

        Policy(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /**
     * The capacity of one replica at full utilisation. A null resource is ignored; at least one is set.
     *
     * @param requests concurrent requests, {@code 1..1000000}
     * @param cores CPU cores
     * @param bytes memory
     */
    public record Replica(
            @Nullable Integer requests,
            @Nullable Double cores,
            @Nullable Long bytes) {
        public static final IntRange REQUESTS = new IntRange(1, 1_000_000);

        public Replica {
            if (requests == null && cores == null && bytes == null) {
                throw new IllegalArgumentException("replica: nothing (expected: requests, cores or bytes)");
            }
        }
    }

    /**
     * A Prometheus server that reports the replicas' usage.
     *
     * @param address such as {@code http://prometheus:9090}
     * @param cores the query for the cores in use; null if CPU is ignored
     * @param bytes the query for the memory in use; null if memory is ignored
     * @param label the label that identifies a replica; null if each query returns the sum of all replicas
     * @param interval the scrape interval; an older value counts as missing
     * @param authority the CA: a file, or {@code system}; null for the system's trust store
     * @param user the user name for basic authentication, with {@code passwordFile}
     * @param tokenFile a file with a bearer token, instead of basic authentication
     * @param headers additional request headers, sorted by name; never credentials
     */
    public record Metrics(
            String address,
            @Nullable String cores,
            @Nullable String bytes,
            @Nullable String label,
            Duration interval,
            @Nullable String authority,
            @Nullable String user,
            @Nullable String passwordFile,
            @Nullable String tokenFile,
            Map<String, String> headers) {
        public static final DurationBounds INTERVAL = new DurationBounds(Duration.ofSeconds(1), Duration.ofMinutes(10));
        public static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(1);

        public Metrics {
            headers = Collections.unmodifiableMap(new TreeMap<>(headers));
        }
    }

    /**
     * The range of utilisation within which the two windows leave the size unchanged.
     *
     * @param low a fraction of the capacity, more than 0
     * @param high a fraction of the capacity, more than {@code low} and at most 1
     */
    public record UtilisationBand(double low, double high) {
        public static final UtilisationBand DEFAULT = new UtilisationBand(0.375, 0.75);
    }

    /**
     * The tuning of the policy, and the timing of changes.
     *
     * @param smallWindow the window that decides when to scale down
     * @param largeWindow the window that decides how far to scale up; at least {@code smallWindow}
     * @param median the window of the moving median that smooths the load; at most {@code smallWindow}
     * @param evaluate the interval between evaluations
     * @param coolDown the time after a change without a scale-down, and without a further step for rejected requests
     * @param drain how long a replica keeps serving its clients before it is stopped
     * @param ready how long new replicas may take to become ready
     * @param watermarks the watermarks of the two windows, for CPU and requests
     * @param lossBudget the fraction of the load that may find no capacity under {@link Policy#FORECAST}
     * @param spendsBudget whether {@link Policy#FORECAST} saves capacity until it loses about that much
     * @param startUp the time from a decision until new capacity serves, which {@link Policy#FORECAST} scales ahead by
     * @param resumeAfter how long scaling stays paused after an external change of the size; null for no limit
     */
    public record Behavior(
            Duration smallWindow,
            Duration largeWindow,
            Duration median,
            Duration evaluate,
            Duration coolDown,
            Duration drain,
            Duration ready,
            UtilisationBand watermarks,
            double lossBudget,
            boolean spendsBudget,
            Duration startUp,
            @Nullable Duration resumeAfter) {
        public static final DurationBounds WINDOW = new DurationBounds(Duration.ofMinutes(1), Duration.ofDays(8));
        public static final DurationBounds EVALUATE = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(1));
        public static final DurationBounds COOL_DOWN = new DurationBounds(Duration.ZERO, Duration.ofDays(1));
        public static final DurationBounds DRAIN = new DurationBounds(Duration.ZERO, Duration.ofHours(1));
        public static final DurationBounds READY = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(12));
        public static final DurationBounds START_UP = new DurationBounds(Duration.ZERO, Duration.ofHours(6));
        public static final DurationBounds RESUME_AFTER = new DurationBounds(Duration.ofSeconds(1), Duration.ofDays(8));

        /** The default of {@code evaluate} under {@link Policy#FORECAST}, whose forecast changes every minute. */
        public static final Duration FORECAST_EVALUATE = Duration.ofMinutes(1);

        public static final Behavior DEFAULT = new Behavior(
                Duration.ofHours(3),
                Duration.ofHours(30),
                Duration.ofMinutes(10),
                Duration.ofMinutes(5),
                Duration.ofMinutes(5),
                Duration.ofSeconds(30),
                Duration.ofMinutes(5),
                UtilisationBand.DEFAULT,
                /* lossBudget= */ 0.001,
                /* spendsBudget= */ false,
                Duration.ofMinutes(3),
                /* resumeAfter= */ null);

        /** Returns the default of {@code ready}. Replicas that need nearly all of it would often be rolled back. */
        public static Duration defaultReady(Duration startUp) {
            boolean isTight = startUp.multipliedBy(3).dividedBy(2).compareTo(DEFAULT.ready) > 0;
            return isTight ? startUp.multipliedBy(2) : DEFAULT.ready;
        }
    }

    /**
     * The scale-to-zero settings.
     *
     * @param after how long the pool must be idle before its last replica stops
     * @param maxWait how long a request waits for a replica
     * @param maxWaiting how many requests may wait on a node
     * @param probes paths of external health probes, which neither wake the pool nor keep it awake
     */
    public record ScaleToZero(Duration after, Duration maxWait, int maxWaiting, List<String> probes) {
        public static final DurationBounds AFTER = new DurationBounds(Duration.ofSeconds(5), Duration.ofDays(8));
        public static final DurationBounds MAX_WAIT =
                new DurationBounds(Duration.ofMillis(100), Duration.ofMinutes(10));
        public static final IntRange MAX_WAITING = new IntRange(1, 100_000);
        public static final ScaleToZero DEFAULT =
                new ScaleToZero(Duration.ofMinutes(10), Duration.ofSeconds(30), 1_000, List.of());

        public ScaleToZero {
            probes = List.copyOf(probes);
        }
    }

    /** The component that starts, stops and resizes replicas. */
    public sealed interface Actuator {
        /** Changes nothing: decisions are only reported. */
        record Advise() implements Actuator {}

        /**
         * A command that is run for each change.
         *
         * @param command the program and its arguments
         * @param timeout how long it may take
         */
        record Exec(List<String> command, Duration timeout) implements Actuator {
            public static final DurationBounds TIMEOUT = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(1));
            public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

            public Exec {
                command = List.copyOf(command);
            }
        }

        /**
         * The node itself, which starts and stops processes on its own machine.
         *
         * @param command the program and its arguments; {@value #PORT} stands for the port to listen on
         * @param stopTimeout how long a process may take to end before it is killed
         */
        record Local(List<String> command, Duration stopTimeout) implements Actuator {
            /** What stands for a port in a command. */
            public static final String PORT = "{port}";

            public static final DurationBounds STOP_TIMEOUT = new DurationBounds(Duration.ZERO, Duration.ofMinutes(10));
            public static final Duration DEFAULT_STOP_TIMEOUT = Duration.ofSeconds(10);

            public Local {
                command = List.copyOf(command);
            }
        }

        /**
         * A workload in a Kubernetes cluster.
         *
         * @param namespace null: that of the node's own pod, or of the kubeconfig
         * @param isStatefulSet whether the workload is named by {@code stateful-set}
         * @param workload the name of the workload
         * @param service the Service whose endpoints are those of the pool; null if the pool lists its endpoints
         * @param port the name of the Service's port; null if it has only one
         * @param container the container to resize; null for horizontal scaling
         * @param kubeconfig a file; null to use the service account of the node's pod
         * @param context the context of the kubeconfig; null for its current context
         * @param resource the type of the workload; null if it is named by {@code deployment} or {@code stateful-set}
         */
        record Kubernetes(
                @Nullable String namespace,
                boolean isStatefulSet,
                String workload,
                @Nullable String service,
                @Nullable String port,
                @Nullable String container,
                @Nullable String kubeconfig,
                @Nullable String context,
                @Nullable ScalableKind resource)
                implements Actuator {}

        /**
         * A type of Kubernetes resource that has a scale subresource.
         *
         * @param apiVersion such as {@code argoproj.io/v1alpha1}, or {@code v1} for the core group
         * @param kind such as {@code Rollout}
         */
        record ScalableKind(String apiVersion, String kind) {}

        /** Whether the actuator supplies the endpoints, so that the pool need not list any. */
        default boolean bringsEndpoints() {
            return this instanceof Local || (this instanceof Kubernetes cluster && cluster.service() != null);
        }

        /** Whether the actuator reports the replicas' CPU and memory usage. */
        default boolean measuresReplicas() {
            return this instanceof Local || this instanceof Kubernetes;
        }
    }
}
