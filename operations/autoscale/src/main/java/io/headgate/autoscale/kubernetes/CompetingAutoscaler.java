package io.headgate.autoscale.kubernetes;

/**
 * Who else decides how large a {@link Workload} is. Two of them undo one another's work.
 *
 * @param kind {@code HorizontalPodAutoscaler}, {@code VerticalPodAutoscaler} or {@code ScaledObject}
 * @param what it changes
 */
public record CompetingAutoscaler(String kind, String name, What what) {
    /** What is changed. */
    public enum What {
        /** How many pods there are. */
        REPLICAS,
        /** What each pod has. */
        POD_SIZE
    }

    @Override
    public String toString() {
        return kind + " " + name;
    }
}
