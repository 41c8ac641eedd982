package io.headgate.autoscale.recommend;

/**
 * An input of the {@link Recommender} state machine: a usage sample, a resize, a shortage, a manual override or a clock
 * tick.
 */
public sealed interface RecommenderInput {
    /** Something to remember until the next evaluation. */
    sealed interface Fact extends RecommenderInput {}

    /** Something that asks for a size. */
    sealed interface Trigger extends RecommenderInput {}

    /**
     * What a replica has used of a resource. They may come in any order, and twice, as long as they are not later than
     * {@link RecommenderSettings.Windows#lateness}; of several within a minute the greatest counts. Samples of replicas
     * that share their load are added up minute by minute, so all replicas are to be measured in the same minutes.
     *
     * @param replica by its name
     * @param amount cores, requests or bytes, not a part of what there is: that would change with the size
     * @param atMillis when it was measured, as milliseconds since 1970
     */
    record Usage(String replica, ScalingResource resource, double amount, long atMillis) implements Fact {
        public Usage {
            if (!(amount >= 0) || Double.isInfinite(amount)) {
                throw new IllegalArgumentException(
                        resource + " of " + replica + ": " + amount + " (expected: 0 or more)");
            }
        }
    }

    /** The target now has this size, whether the autoscaler or an external change set it. */
    record Resized(double size) implements Fact {}

    /** What the target has to be able to bear if another site is lost, as a size; see {@link FailoverReserve}. */
    record Reserved(double size) implements Fact {}

    /**
     * The target's site is drained, lost or rehearsing. What it serves meanwhile is no demand, and it has to bear its
     * own again at any moment: its size is held.
     *
     * @param reason for people, such as {@code east is drained}
     */
    record Hold(String reason) implements Fact {}

    /** The site serves as always. */
    record HoldEnd() implements Fact {}

    /** Time has passed. Evaluates the windows when {@link RecommenderSettings.Pace#evaluation} has. */
    record Tick() implements Trigger {}

    /** Requests were refused for lack of capacity, or more and more wait for it. Evaluates at once, only upwards. */
    record Shortage(RequestCounts requests) implements Trigger {}

    /** A replica ran out of memory and was killed. Evaluates at once, only upwards. */
    record Kill(String replica) implements Trigger {}

    /** A person wants this size until then, within the target's bounds. */
    record Manual(double size, long untilMillis) implements Trigger {
        public Manual {
            SizeDecider.checkSize(size);
        }
    }

    /** Sizes are the recommender's again, before the time of {@link Manual}. */
    record ManualEnd() implements Trigger {}
}
