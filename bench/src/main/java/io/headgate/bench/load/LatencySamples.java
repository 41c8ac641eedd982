package io.headgate.bench.load;

import java.util.Arrays;

/** Records every latency of a run and computes exact percentiles. Confined to one thread. */
public final class LatencySamples {
    private long[] nanos = new long[4_096];
    private int count;

    public void add(long latencyNanos) {
        if (count == nanos.length) {
            nanos = Arrays.copyOf(nanos, 2 * count);
        }
        nanos[count] = latencyNanos;
        count++;
    }

    public void addAll(LatencySamples others) {
        for (int i = 0; i < others.count; i++) {
            add(others.nanos[i]);
        }
    }

    public int count() {
        return count;
    }

    /** Of a load that has worked for so long, and completed what is here. */
    public LoadResult result(long errors, long loadedNanos) {
        double maxMicros = Arrays.stream(nanos, 0, count).asDoubleStream().max().orElse(Double.NaN) / 1e3;
        return new LoadResult(
                count, errors, count / (loadedNanos / 1e9), quantileMicros(0.50), quantileMicros(0.99), maxMicros);
    }

    /** The latency, in microseconds, that {@code share} of all do not exceed; NaN when there are none. */
    public double quantileMicros(double share) {
        if (count == 0) {
            return Double.NaN;
        }
        var sorted = Arrays.copyOf(nanos, count);
        Arrays.sort(sorted);
        return sorted[(int) Math.min(count - 1, count * share)] / 1e3;
    }
}
