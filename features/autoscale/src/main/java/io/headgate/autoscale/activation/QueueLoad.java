package io.headgate.autoscale.activation;

/**
 * The current load of one activation queue, as a replaced process reports it to its successor.
 *
 * @param inProgress the requests in flight, including those that wait
 * @param waiting the requests that wait for a replica
 * @param lastMillis the time of the last request since 1970; may be 0 while one is in flight
 */
public record QueueLoad(long inProgress, long waiting, long lastMillis) {
    static final QueueLoad NONE = new QueueLoad(0, 0, 0);

    /** Returns the load of both. */
    public QueueLoad plus(QueueLoad other) {
        return new QueueLoad(
                inProgress + other.inProgress, waiting + other.waiting, Math.max(lastMillis, other.lastMillis));
    }

    /** Returns what remains of the load when its process has exited. */
    public QueueLoad ended() {
        return new QueueLoad(0, 0, lastMillis);
    }
}
