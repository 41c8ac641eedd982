package io.headgate.etcd.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** The counters of one gRPC method. Thread-safe. */
public final class GrpcMethodStats {
    /** The default buckets of Prometheus' client libraries, which etcd uses. */
    private static final double[] BOUNDS_SECONDS = {0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};

    private static final double NANOS_PER_SECOND = 1e9;

    private final MethodDescriptor<?, ?> method;
    private final AtomicLong started = new AtomicLong();
    private final AtomicLongArray handled = new AtomicLongArray(Status.Code.values().length);
    private final AtomicLongArray buckets = new AtomicLongArray(BOUNDS_SECONDS.length + 1);
    private final AtomicLong sumNanos = new AtomicLong();

    GrpcMethodStats(MethodDescriptor<?, ?> method) {
        this.method = method;
    }

    void start() {
        started.incrementAndGet();
    }

    void end(Status.Code code, long nanos) {
        handled.incrementAndGet(code.value());
        double seconds = nanos / NANOS_PER_SECOND;
        int bucket = 0;
        while (bucket < BOUNDS_SECONDS.length && seconds > BOUNDS_SECONDS[bucket]) {
            bucket++;
        }
        buckets.incrementAndGet(bucket);
        sumNanos.addAndGet(nanos);
    }

    public MethodDescriptor<?, ?> method() {
        return method;
    }

    public long started() {
        return started.get();
    }

    public long handled(Status.Code code) {
        return handled.get(code.value());
    }

    /** The upper bounds of the buckets of {@link #durationCounts}, ascending. */
    public static double[] boundsSeconds() {
        return BOUNDS_SECONDS.clone();
    }

    /** Completed calls by duration, not cumulative; the last bucket has no bound. */
    public long[] durationCounts() {
        long[] counts = new long[buckets.length()];
        Arrays.setAll(counts, buckets::get);
        return counts;
    }

    public double sumSeconds() {
        return sumNanos.get() / NANOS_PER_SECOND;
    }
}
