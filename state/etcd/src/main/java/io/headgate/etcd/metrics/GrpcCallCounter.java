package io.headgate.etcd.metrics;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Wraps gRPC services so that each call is counted, for four atomic additions and no lookup. Thread-safe. */
public final class GrpcCallCounter {
    private final List<GrpcMethodStats> methods = new CopyOnWriteArrayList<>();

    /** Returns the service with counters on all of its methods. */
    public ServerServiceDefinition count(ServerServiceDefinition service) {
        var counted = ServerServiceDefinition.builder(service.getServiceDescriptor());
        service.getMethods().forEach(method -> counted.addMethod(count(method)));
        return counted.build();
    }

    private <Q, R> ServerMethodDefinition<Q, R> count(ServerMethodDefinition<Q, R> method) {
        var stats = new GrpcMethodStats(method.getMethodDescriptor());
        methods.add(stats);
        ServerCallHandler<Q, R> handler = method.getServerCallHandler();
        return method.withServerCallHandler((call, headers) -> new CountedCall<>(call, stats).start(handler, headers));
    }

    public List<GrpcMethodStats> methods() {
        return List.copyOf(methods);
    }

    /** A call that is counted when gRPC reports its end, which it does exactly once. */
    private static final class CountedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final GrpcMethodStats stats;
        private final long startNanos = System.nanoTime();

        /** Written by the thread that closes the call, read by its event loop. */
        private volatile Status.Code code = Status.Code.CANCELLED;

        CountedCall(ServerCall<Q, R> call, GrpcMethodStats stats) {
            super(call);
            this.stats = stats;
        }

        Listener<Q> start(ServerCallHandler<Q, R> handler, Metadata headers) {
            stats.start();
            return new SimpleForwardingServerCallListener<>(handler.startCall(this, headers)) {
                @Override
                public void onComplete() {
                    stats.end(code, System.nanoTime() - startNanos);
                    super.onComplete();
                }

                @Override
                public void onCancel() {
                    stats.end(code, System.nanoTime() - startNanos);
                    super.onCancel();
                }
            };
        }

        @Override
        public void close(Status status, Metadata trailers) {
            code = status.getCode();
            super.close(status, trailers);
        }
    }
}
