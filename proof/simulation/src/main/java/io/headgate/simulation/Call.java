package io.headgate.simulation;

/**
 * A client's operation and its outcome, as an outside observer records it, with invocation and completion in true
 * simulated time. No two of these events in a run have the same order number, so their order is known even within one
 * nanosecond.
 *
 * @param client its number
 * @param invokedNanos when it began, from the run's begin
 * @param endedNanos when it ended; {@link Long#MAX_VALUE} if it was under way when the run ended
 * @param invokedOrder place of the begin among the begins and ends of all calls
 * @param endedOrder place of the end; {@link Long#MAX_VALUE} if it was under way
 * @param <O> the operations
 * @param <R> what operations return
 */
public record Call<O, R>(
        int client,
        O operation,
        Outcome<R> outcome,
        long invokedNanos,
        long endedNanos,
        long invokedOrder,
        long endedOrder) {}
