package io.headgate.simulation;

/**
 * A simulated client, which performs one operation at a time by exchanging messages with nodes. It never crashes. Like
 * a node, it accesses the outside world only through its environment.
 *
 * @param <M> the messages
 * @param <O> the operations
 */
public interface Client<M, O> {
    /** Begins an operation, which ends by a call of {@link ClientEnvironment}, now or later. */
    void invoke(O operation);

    /**
     * A message arrived. It may belong to an operation that is over.
     *
     * @param from the number of the node or client that sent it
     */
    void receive(int from, M message);
}
