package io.headgate.simulation;

/**
 * The environment of a simulated client. The client completes each operation passed to {@link Client#invoke} with
 * exactly one of the three methods below, and then receives the next.
 *
 * @param <M> the messages
 * @param <R> what operations return
 */
public interface ClientEnvironment<M, R> extends Environment<M> {
    /** The operation was done and gave this. */
    void returned(R result);

    /** The operation was surely not done and never will be. */
    void failed(String reason);

    /** The operation may have been done, may be done later, or never: nobody knows. */
    void unknown(String reason);
}
