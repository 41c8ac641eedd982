package io.headgate.configuration.model;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.SourcePosition;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The autoscaling configuration of a pool at one site: the number or size of its replicas, and the actuator that
 * changes them.
 *
 * @param pool whose requests they serve
 * @param site where they are; null: the unnamed one, or wherever endpoints without a site are
 * @param least the fewest that there are, {@code 0..10000}; with 0 the pool sleeps while nobody wants anything
 * @param most of them, {@code 1..10000}
 * @param sizes that a replica may have, ascending, as multiples of {@code replica}; {@code least} and {@code most} are
 *     the first and the last of them. Empty: there get more replicas and not larger ones
 * @param reserve whether there are always enough for what comes from another site of the pool if that is lost
 * @param replica what each of them can do
 * @param metrics who knows what replicas use; null: whoever starts them
 * @param sleep how a pool sleeps and wakes; has a meaning for the wait of requests whenever there is no replica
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

    /** Whether there may be no replica at all. */
    public boolean maySleep() {
        return least == 0;
    }

    /** Whether replicas get larger, and not more. */
    public boolean isResized() {
        return !sizes.isEmpty();
    }

    /**
     * What one replica can do when all of it is in use. What is null is not looked at; one of them is there.
     *
     * @param requests in progress at once, {@code 1..1000000}
     * @param cores of processors
     * @param bytes of memory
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
     * A Prometheus that knows what replicas use.
     *
     * @param address such as {@code http://prometheus:9090}
     * @param cores an expression that gives the cores in use; null: nobody asks
     * @param bytes likewise of memory
     * @param label whose values tell replicas apart; null: an expression gives the sum of all
     * @param interval how far its samples are apart: a value holds that long, then it is missing
     * @param authority a file, or {@code system}; null: one that the machine trusts
     * @param user whom to log in as, with {@code passwordFile}
     * @param tokenFile instead of these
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
            @Nullable String tokenFile) {
        public static final DurationBounds INTERVAL = new DurationBounds(Duration.ofSeconds(1), Duration.ofMinutes(10));
        public static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(1);
    }

    /**
     * How fast sizes follow the load.
     *
     * @param smallWindow says when fewer are enough
     * @param largeWindow says how many were needed the last time that load rose; at least {@code smallWindow}
     * @param median over which the load is smoothed; at most {@code smallWindow}
     * @param evaluate how often both windows are looked at
     * @param coolDown after a change, how long nothing gets smaller and refusals ask for no further replica
     * @param drain how long replicas that are to stop keep the clients that they have
     * @param ready how long new replicas may take until they serve
     */
    public record Behavior(
            Duration smallWindow,
            Duration largeWindow,
            Duration median,
            Duration evaluate,
            Duration coolDown,
            Duration drain,
            Duration ready) {
        public static final DurationBounds WINDOW = new DurationBounds(Duration.ofMinutes(1), Duration.ofDays(8));
        public static final DurationBounds EVALUATE = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(1));
        public static final DurationBounds COOL_DOWN = new DurationBounds(Duration.ZERO, Duration.ofDays(1));
        public static final DurationBounds DRAIN = new DurationBounds(Duration.ZERO, Duration.ofHours(1));
        public static final DurationBounds READY = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(1));
        public static final Behavior DEFAULT = new Behavior(
                Duration.ofHours(3),
                Duration.ofHours(30),
                Duration.ofMinutes(10),
                Duration.ofMinutes(5),
                Duration.ofMinutes(5),
                Duration.ofSeconds(30),
                Duration.ofMinutes(5));
    }

    /**
     * How a pool without replicas treats requests.
     *
     * @param after how long nobody has to want anything before the last replica stops
     * @param maxWait how long a request waits for a replica
     * @param maxWaiting how many requests may wait on a node
     * @param probes paths by which others ask whether the pool is up: they neither wake it nor keep it awake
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

    /** Who makes a pool as large as it should be. */
    public sealed interface Actuator {
        /** Nobody: what would be done is only said. */
        record Advise() implements Actuator {}

        /**
         * A command of the user's, which is run for each change.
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
         * A cluster of Kubernetes, which is told how many pods there are to be.
         *
         * @param namespace null: that of the node's own pod, or of the kubeconfig
         * @param isStatefulSet whether the workload is one, and no Deployment
         * @param workload its name
         * @param service whose endpoints are those of the pool; null: these are written down
         * @param port of the service, by name; null if it has but one
         * @param container whose size is changed; null where the number of pods is
         * @param kubeconfig a file; null: the node runs in a pod, and has its rights
         * @param context the context of the kubeconfig; null for its current context
         */
        record Kubernetes(
                @Nullable String namespace,
                boolean isStatefulSet,
                String workload,
                @Nullable String service,
                @Nullable String port,
                @Nullable String container,
                @Nullable String kubeconfig,
                @Nullable String context)
                implements Actuator {}

        /** Whether it says itself where replicas are, so that the pool may have no other endpoints. */
        default boolean bringsEndpoints() {
            return this instanceof Local || (this instanceof Kubernetes cluster && cluster.service() != null);
        }

        /** Whether it knows what replicas use of processors and memory. */
        default boolean measuresReplicas() {
            return this instanceof Local || this instanceof Kubernetes;
        }
    }
}
