package io.headgate.etcd;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.headgate.store.Member;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A gRPC interceptor that fails the calls which require a leader while there is none, so that clients try another
 * member. etcd's libraries mark such calls with {@code hasleader}. A new call is rejected, and a stream ends after
 * {@link EtcdLimits#LEADERLESS} without a leader, because a watch would stay silent as if nothing changed. It also ends
 * all watch and lease streams when the server stops.
 */
final class RequireLeaderInterceptor implements ServerInterceptor, AutoCloseable {
    static final Metadata.Key<String> HAS_LEADER = Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private static final int CHECKS = 6;
    private static final long CHECK_NANOS = EtcdLimits.LEADERLESS.toNanos() / CHECKS;

    private final Member member;
    private final EtcdEventLoops loops;
    private final Set<Stream<?, ?>> streams = ConcurrentHashMap.newKeySet();
    private final ScheduledFuture<?> checking;

    /** Checks since there was a leader. Of the loop that checks. */
    private int checksWithout;

    RequireLeaderInterceptor(Member member, EtcdEventLoops loops) {
        this.member = member;
        this.loops = loops;
        checking =
                loops.group().next().scheduleAtFixedRate(this::check, CHECK_NANOS, CHECK_NANOS, TimeUnit.NANOSECONDS);
    }

    private void check() {
        if (member.leader() != 0) {
            checksWithout = 0;
        } else if (++checksWithout >= CHECKS) {
            end(stream -> stream.needsLeader, EtcdError.NO_LEADER);
        }
    }

    /** Ends the watch and lease streams, which never end by themselves. Clients resume them on any member. */
    void endOpenStreams() {
        end(stream -> stream.getMethodDescriptor().getType() == MethodType.BIDI_STREAMING, EtcdError.STOPPED);
    }

    private void end(Predicate<Stream<?, ?>> which, EtcdError error) {
        streams.stream().filter(which).forEach(stream -> stream.loop.execute(() -> stream.end(error)));
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        boolean needsLeader = "true".equals(headers.get(HAS_LEADER));
        if (needsLeader && member.leader() == 0) {
            call.close(EtcdError.NO_LEADER.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        MethodType type = call.getMethodDescriptor().getType();
        if (needsLeader ? type.serverSendsOneMessage() : type != MethodType.BIDI_STREAMING) {
            return next.startCall(call, headers);
        }
        var stream = new Stream<>(call, loops.current(), needsLeader);
        return stream.begin(next, headers);
    }

    @Override
    public void close() {
        checking.cancel(false);
    }

    /** A stream that the server may end. Confined to its connection's event loop. */
    private final class Stream<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final EventExecutor loop;
        private final boolean needsLeader;
        private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};
        private boolean isOver;

        Stream(ServerCall<Q, R> call, EventExecutor loop, boolean needsLeader) {
            super(call);
            this.loop = loop;
            this.needsLeader = needsLeader;
        }

        ServerCall.Listener<Q> begin(ServerCallHandler<Q, R> handler, Metadata headers) {
            listener = handler.startCall(this, headers);
            streams.add(this);
            return new SimpleForwardingServerCallListener<>(listener) {
                @Override
                public void onComplete() {
                    streams.remove(Stream.this);
                    super.onComplete();
                }

                @Override
                public void onCancel() {
                    streams.remove(Stream.this);
                    super.onCancel();
                }
            };
        }

        /** The handler is told that the client has gone, and may say what it likes then. */
        private void end(EtcdError error) {
            if (streams.remove(this) && !isOver) {
                close(error.status(), new Metadata());
                listener.onCancel();
            }
        }

        @Override
        public boolean isReady() {
            return !isOver && super.isReady();
        }

        @Override
        public void request(int messages) {
            if (!isOver) {
                super.request(messages);
            }
        }

        @Override
        public void sendMessage(R message) {
            if (!isOver) {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isOver) {
                isOver = true;
                super.close(status, trailers);
            }
        }
    }
}
