package io.headgate.bench.store;

import io.headgate.bench.process.BenchFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that puts new keys one at a time, and moves to the next member after an error or a timeout. One thread runs
 * it. Others may count its writes or stop it, and verify them once that thread has ended.
 */
final class FailoverWriter implements Runnable {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration BACKOFF = Duration.ofMillis(50);
    private static final int KEYS_PER_WRITER = 10_000_000;
    private static final int KEYS_PER_READ = 2_000;

    private final int number;
    private final List<Integer> ports;
    private final BitSet acknowledged = new BitSet();
    private final AtomicLong count = new AtomicLong();
    private volatile boolean isStopped;
    private int sent;

    FailoverWriter(int number, List<Integer> ports) {
        this.number = number;
        this.ports = List.copyOf(ports);
    }

    @Override
    public void run() {
        for (int attempt = number; !isStopped; attempt++) {
            try (var loop = new GrpcClientLoop()) {
                GrpcClientLoop.Caller member = loop.caller(ports.get(attempt % ports.size()), EtcdWireMessages.PUT);
                while (!isStopped) {
                    int write = sent++;
                    member.call(EtcdWireMessages.put(key(write), ExpectedKeys.value(write)), TIMEOUT);
                    acknowledged.set(write);
                    count.incrementAndGet();
                }
            } catch (IOException _) {
                LockSupport.parkNanos(BACKOFF.toNanos());
            }
        }
    }

    long acknowledged() {
        return count.get();
    }

    void stop() {
        isStopped = true;
    }

    /** @throws BenchFailure if the cluster lacks an acknowledged write */
    void verify(StoreCluster cluster) throws IOException {
        BitSet missing = (BitSet) acknowledged.clone();
        int port = cluster.leaderPort();
        for (int from = 0; from < sent; from += KEYS_PER_READ) {
            byte[] request = EtcdWireMessages.range(key(from), key(from + KEYS_PER_READ));
            for (var stored : EtcdWireMessages.parseRange(cluster.call(port, EtcdWireMessages.RANGE, request))
                    .keys()) {
                missing.clear(Math.toIntExact(ExpectedKeys.tagOf(stored.value())));
            }
        }
        if (!missing.isEmpty()) {
            throw new BenchFailure(cluster.subject().name() + ": " + missing.cardinality()
                    + " acknowledged writes are missing, the first at " + key(missing.nextSetBit(0)));
        }
    }

    private String key(int write) {
        return ExpectedKeys.key(number * KEYS_PER_WRITER + write);
    }
}
