package io.headgate.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.headgate.base.ErrorText;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.member.EventCall;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The event store of a cluster, over gRPC. It uses the member that a {@link MemberFailover} selects. It repeats a
 * command only if that has definitely had no effect. Each request runs on a virtual thread. Not a stable API.
 */
public final class RemoteEventStore implements EventStore, AutoCloseable {
    /** The wait for one member: longer than a long poll, and short enough to leave time for another member. */
    private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The pause after as many failures as there are members. An election takes about a second. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The client address of a member. Its {@code toString} appears in errors. */
    public interface Endpoint {
        /** Creates a connection. Called again at the next request if it fails. */
        EtcdConnection connect() throws IOException;
    }

    private final List<Endpoint> endpoints;
    private final Duration timeout;
    private final MemberFailover selector;

    /** By index. Guarded by this. */
    private final Map<Integer, EtcdConnection> connections = new HashMap<>();

    private volatile boolean isClosed;

    /**
     * Opens no connection yet.
     *
     * @param timeout for a request with all of its attempts
     */
    public RemoteEventStore(List<? extends Endpoint> endpoints, Duration timeout) {
        this.endpoints = List.copyOf(endpoints);
        this.timeout = timeout;
        this.selector = new MemberFailover(endpoints.size(), this::connection);
    }

    @Override
    public <R> CompletableFuture<R> submit(EventCommand<R> command) {
        return start(() -> EventCall.of(command));
    }

    @Override
    public <R> CompletableFuture<R> query(EventQuery<R> query) {
        return start(() -> EventCall.of(query));
    }

    private <R> CompletableFuture<R> start(Supplier<EventCall<R>> call) {
        return CompletableFuture.supplyAsync(
                () -> execute(call.get()),
                task -> Thread.ofVirtual().name("event-store-call").start(task));
    }

    private <R> R execute(EventCall<R> call) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (int attempts = 1; ; attempts++) {
            var departure = new CallDeparture();
            MemberFailover.TrackedCall tracked =
                    selector.track(/* isLongLived= */ call.isQuery(), () -> call.isQuery() || !departure.hasLeft());
            try {
                return attempt(tracked, call, departure, Math.min(ATTEMPT_NANOS, deadlineNanos - System.nanoTime()));
            } catch (Unavailable failure) {
                // All members share one log, so another member would only add to an overload.
                if (failure.reason() == Unavailable.Reason.OVERLOADED) {
                    throw failure;
                }
                if (!MemberFailover.isMemberFault(failure)) {
                    selector.skip(tracked.member());
                }
                boolean hasTriedAll = attempts % endpoints.size() == 0;
                if (isClosed
                        || !(failure.definite() || call.isQuery())
                        || deadlineNanos - System.nanoTime() <= 2 * PAUSE_NANOS
                        || (hasTriedAll && (failure.reason() == Unavailable.Reason.DISK || !pause()))) {
                    throw failure;
                }
            }
        }
    }

    private static boolean pause() {
        try {
            TimeUnit.NANOSECONDS.sleep(PAUSE_NANOS);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private <R> R attempt(
            MemberFailover.TrackedCall tracked, EventCall<R> call, CallDeparture departure, long timeoutNanos) {
        boolean hasFailed = false;
        Context previous = tracked.context().attach();
        try {
            return call.result(send(tracked.member(), call, departure, timeoutNanos));
        } catch (Unavailable failure) {
            hasFailed = MemberFailover.isMemberFault(failure);
            throw failure;
        } finally {
            tracked.context().detach(previous);
            tracked.end(hasFailed);
        }
    }

    private ByteBuffer send(int index, EventCall<?> call, CallDeparture departure, long timeoutNanos) {
        EtcdConnection connection = connection(index);
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
        try {
            return connection
                    .authenticated()
                    .call(
                            EventsService.CALL,
                            call,
                            options,
                            channel -> exchange(channel, options.withStreamTracerFactory(departure), call.request()));
        } catch (EtcdAccessDenied denied) {
            throw new EventStoreRejection(
                    EventStoreRejection.Reason.PERMISSION_DENIED,
                    String.valueOf(denied.getStatus().getDescription()));
        } catch (StatusRuntimeException failed) {
            connection.resetBackoff();
            throw failure(endpoints.get(index % endpoints.size()), failed, departure.hasLeft());
        }
    }

    private static ByteBuffer exchange(Channel channel, CallOptions options, ByteBuffer request) {
        BlockingClientCall<BytesValue, BytesValue> call =
                ClientCalls.blockingClientStreamingCall(channel, EventsService.CALL, options);
        ByteString bytes = UnsafeByteOperations.unsafeWrap(request);
        try {
            for (int from = 0; from < bytes.size(); from += EventsService.CHUNK_BYTES) {
                int to = Math.min(bytes.size(), from + EventsService.CHUNK_BYTES);
                call.write(BytesValue.of(bytes.substring(from, to)));
            }
            call.halfClose();
            BytesValue reply = call.read();
            if (reply == null || call.hasNext()) {
                BlockingCalls.cancel(call, "expected one reply", null);
                throw Status.INTERNAL.withDescription("expected one reply").asRuntimeException();
            }
            return reply.getValue().asReadOnlyByteBuffer();
        } catch (StatusException failed) {
            throw failed.getStatus().asRuntimeException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            BlockingCalls.cancel(call, "interrupted", e);
            throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
        }
    }

    private static RuntimeException failure(Endpoint endpoint, StatusRuntimeException failed, boolean hasLeft) {
        Status status = failed.getStatus();
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return new EventStoreRejection(
                    EventStoreRejection.Reason.UNSUPPORTED,
                    "the store at " + endpoint + " does not support event delivery: it is etcd, or an older release of"
                            + " Headgate. Use Headgate's own store, with all members upgraded.");
        }
        boolean isTimeout = status.getCode() == Status.Code.DEADLINE_EXCEEDED;
        Throwable cause = status.getCause();
        String problem = cause == null ? status.getDescription() : ErrorText.of(cause);
        return new Unavailable(
                isTimeout ? Unavailable.Reason.TIMEOUT : Unavailable.Reason.STOPPED,
                /* definite= */ !hasLeft,
                "store member " + endpoint + ": " + (isTimeout ? "timed out" : problem),
                failed);
    }

    private synchronized EtcdConnection connection(int index) {
        if (isClosed) {
            throw Unavailable.answer(Unavailable.Reason.STOPPED, /* definite= */ true, "the store client is closed");
        }
        EtcdConnection connection = connections.get(index);
        if (connection == null) {
            try {
                connection = index < endpoints.size()
                        ? endpoints.get(index).connect()
                        : connection(0).spare();
            } catch (IOException e) {
                throw new Unavailable(Unavailable.Reason.STOPPED, /* definite= */ true, ErrorText.of(e), e);
            }
            connections.put(index, connection);
        }
        return connection;
    }

    /** Fails the requests in flight. */
    @Override
    public void close() {
        selector.close();
        synchronized (this) {
            isClosed = true;
            connections.values().forEach(EtcdConnection::close);
        }
    }
}
