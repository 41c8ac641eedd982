package io.headgate.cli.store;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A streaming gRPC call whose responses a blocking thread takes one by one. It requests the next only after one is
 * taken, so that unread responses stay on the server. Confined to one thread.
 */
public final class BlockingResponseStream<Q, R> implements AutoCloseable {
    /** What came. */
    private sealed interface Arrival<R> {
        record Message<R>(R message) implements Arrival<R> {}

        record End<R>(Status status) implements Arrival<R> {}
    }

    private final ClientCall<Q, R> call;

    /** At most one message, which was asked for, and the end. */
    private final BlockingQueue<Arrival<R>> arrivals = new ArrayBlockingQueue<>(4);

    public BlockingResponseStream(ClientCall<Q, R> call) {
        this.call = call;
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        arrivals.add(new Arrival.Message<>(message));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        arrivals.add(new Arrival.End<>(status));
                    }
                },
                new Metadata());
    }

    public void send(Q message) {
        call.sendMessage(message);
    }

    /**
     * Waits for the next answer.
     *
     * @throws io.grpc.StatusRuntimeException if the call has ended, however it did
     */
    public R take() throws InterruptedException {
        call.request(1);
        return message(arrivals.take());
    }

    /** Like {@link #take}, but returns null once {@code isAbandoned} holds, which it tests every second. */
    public @Nullable R takeUnless(BooleanSupplier isAbandoned) throws InterruptedException {
        call.request(1);
        while (!isAbandoned.getAsBoolean()) {
            Arrival<R> arrival = arrivals.poll(1, TimeUnit.SECONDS);
            if (arrival != null) {
                return message(arrival);
            }
        }
        return null;
    }

    private R message(Arrival<R> arrival) {
        return switch (arrival) {
            case Arrival.Message<R>(var message) -> message;
            case Arrival.End<R>(var status) ->
                throw (status.isOk() ? Status.UNAVAILABLE.withDescription("the server ended the stream") : status)
                        .asRuntimeException();
        };
    }

    @Override
    public void close() {
        call.cancel("no more wanted", null);
    }
}
