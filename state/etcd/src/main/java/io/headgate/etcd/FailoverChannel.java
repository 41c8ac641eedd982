package io.headgate.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A channel that sends each call to the member that a {@link MemberFailover} has selected. A call fails with {@code
 * UNAVAILABLE} when that member is replaced. Thread-safe.
 */
final class FailoverChannel extends Channel implements AutoCloseable {
    /** Marks a call that cannot be repeated. Once sent, it waits for its member even if that is replaced. */
    static final CallOptions.Key<Boolean> AT_MOST_ONCE = CallOptions.Key.createWithDefault("at-most-once", false);

    /** Written under this monitor. */
    private volatile Members current;

    /** Kept until the next replacement, for the calls that it still has. Guarded by this, as is the next field. */
    private @Nullable Members replaced;

    private boolean isClosed;

    private record Members(List<EtcdConnection> connections, MemberFailover selector) {
        static Members of(List<EtcdConnection> endpoints) {
            List<EtcdConnection> connections = IntStream.range(0, MemberFailover.connectionCount(endpoints.size()))
                    .mapToObj(i -> i < endpoints.size()
                            ? endpoints.get(i)
                            : endpoints.getFirst().spare())
                    .toList();
            return new Members(connections, new MemberFailover(endpoints.size(), connections::get));
        }

        void close() {
            selector.close();
            connections.forEach(EtcdConnection::close);
        }
    }

    /** Takes ownership of the connections. */
    FailoverChannel(List<EtcdConnection> endpoints) {
        current = Members.of(endpoints);
    }

    /** Sends later calls to other members, after waiting for one of them to respond. Takes ownership as well. */
    void replace(List<EtcdConnection> endpoints, Duration timeout) {
        Members next = Members.of(endpoints);
        try {
            boolean _ = next.selector().awaitMember(timeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        Members unused = next;
        synchronized (this) {
            if (!isClosed) {
                unused = replaced;
                replaced = current;
                current = next;
            }
        }
        if (unused != null) {
            unused.close();
        }
    }

    /** Sends later calls over new connections. Calls in flight keep theirs. */
    void reconnect() {
        current.connections().forEach(EtcdConnection::disconnect);
    }

    MemberFailover selector() {
        return current.selector();
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        var departure = new CallDeparture();
        Members members = current;
        MemberFailover.TrackedCall tracked = members.selector()
                .track(
                        /* isLongLived= */ !method.getType().serverSendsOneMessage(),
                        () -> !options.getOption(AT_MOST_ONCE) || !departure.hasLeft());
        Context previous = tracked.context().attach();
        try {
            Channel member = members.connections().get(tracked.member()).channel();
            return reportingEnd(member.newCall(method, options.withStreamTracerFactory(departure)), tracked);
        } finally {
            tracked.context().detach(previous);
        }
    }

    private static <Q, R> ClientCall<Q, R> reportingEnd(ClientCall<Q, R> call, MemberFailover.TrackedCall tracked) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                tracked.end(
                                        /* hasFailed= */ status.getCode() == Status.Code.UNAVAILABLE
                                                || status.getCode() == Status.Code.DEADLINE_EXCEEDED);
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }

            // The listener of a blocking stream runs only while a thread reads, so it may miss the end.
            @Override
            public void cancel(@Nullable String message, @Nullable Throwable cause) {
                super.cancel(message, cause);
                tracked.end(/* hasFailed= */ false);
            }
        };
    }

    @Override
    public String authority() {
        return current.connections().getFirst().channel().authority();
    }

    @Override
    public void close() {
        Members previous;
        synchronized (this) {
            isClosed = true;
            previous = replaced;
        }
        if (previous != null) {
            previous.close();
        }
        current.close();
    }
}
