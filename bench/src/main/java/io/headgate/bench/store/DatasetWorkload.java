package io.headgate.bench.store;

import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.BenchFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Generates requests for a {@link LargeDataset} and verifies every response against it. Confined to one thread. */
sealed interface DatasetWorkload extends StoreWorkload {
    /** The time limit of a workload that ends by itself. It only catches hangs. */
    Duration UNTIL_DONE = Duration.ofHours(2);

    int clients();

    /**
     * Runs the workload against one member until it is done or {@code duration} has passed.
     *
     * @throws BenchFailure if a call is rejected, unanswered or answered wrongly
     */
    default LoadResult run(int port, Duration duration) throws IOException {
        try (var session = UnaryCallSession.open(List.of(port), clients(), this, new LoadPacing.Closed())) {
            var result = session.run(duration.toNanos());
            if (result.errors() > 0 || result.completed() == 0) {
                throw new BenchFailure(method() + ": " + result.errors() + " calls failed and " + result.completed()
                        + " succeeded (expected: only correct responses)");
            }
            return result;
        }
    }

    /** Writes transactions of several keys, or single puts. */
    final class Writes implements DatasetWorkload {
        private final LargeDataset data;
        private final int batchKeys;
        private final boolean isLoad;
        private final long batches;
        private final LargeDataset.Write[] inFlight;
        private final SplittableRandom random;
        private long begun;

        private Writes(LargeDataset data, int clients, int batchKeys, boolean isLoad, long keys) {
            this.data = data;
            this.batchKeys = batchKeys;
            this.isLoad = isLoad;
            this.batches = Math.ceilDiv(keys, batchKeys);
            this.inFlight = new LargeDataset.Write[clients];
            this.random = new SplittableRandom(data.history().size());
        }

        /** Writes every key once, in the data set's load order. */
        static Writes load(LargeDataset data, int clients) {
            return new Writes(data, clients, data.batchKeys(), /* isLoad= */ true, data.size());
        }

        /** Overwrites {@code keys} keys, in transactions that are drawn at random from those of the load. */
        static Writes overwrite(LargeDataset data, int clients, long keys) {
            return new Writes(data, clients, data.batchKeys(), /* isLoad= */ false, keys);
        }

        /** Puts one random key per call, without end. */
        static Writes puts(LargeDataset data, int clients) {
            return new Writes(data, clients, /* batchKeys= */ 1, /* isLoad= */ false, Long.MAX_VALUE);
        }

        @Override
        public int clients() {
            return inFlight.length;
        }

        @Override
        public String method() {
            return batchKeys == 1 ? EtcdWireMessages.PUT : EtcdWireMessages.TXN;
        }

        @Override
        public boolean hasNext() {
            return begun < batches;
        }

        @Override
        public byte[] next(int client) {
            // Each client overwrites its own batches, so no key has two writes in flight.
            int batch = isLoad ? (int) begun : client + clients() * random.nextInt(data.size() / batchKeys / clients());
            begun++;
            inFlight[client] = data.begin(batch * batchKeys, Math.min(data.size(), (batch + 1) * batchKeys));
            var entries = data.entries(inFlight[client], /* revision= */ 0);
            return batchKeys == 1
                    ? EtcdWireMessages.put(
                            entries.getFirst().key(), entries.getFirst().value())
                    : EtcdWireMessages.putAll(entries);
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            long revision = EtcdWireMessages.revisionOf(answer);
            boolean isNew = !data.history().containsKey(revision);
            data.acknowledge(inFlight[client], revision);
            return isNew;
        }
    }

    /** Reads one random key per call, linearizably and without end. */
    final class Reads implements DatasetWorkload {
        private final LargeDataset data;
        private final int[] indexes;
        private final SplittableRandom random;

        /** @param seed differs between rounds, so that a round does not find the previous one's keys in a cache */
        Reads(LargeDataset data, int clients, long seed) {
            this.data = data;
            this.indexes = new int[clients];
            this.random = new SplittableRandom(seed);
        }

        @Override
        public int clients() {
            return indexes.length;
        }

        @Override
        public String method() {
            return EtcdWireMessages.RANGE;
        }

        @Override
        public byte[] next(int client) {
            indexes[client] = random.nextInt(data.size());
            return EtcdWireMessages.get(ExpectedKeys.key(indexes[client]));
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            return data.matches(
                    indexes[client],
                    indexes[client] + 1,
                    EtcdWireMessages.parseRange(answer).keys());
        }
    }

    /** Reads all keys in key order, or deletes some of them, one range per call. */
    final class Sweep implements DatasetWorkload {
        /** The size of a page of Kubernetes' list requests. */
        static final int RANGE_KEYS = 500;

        private final LargeDataset data;
        private final boolean deletes;
        private final int stride;
        private final int[] starts;
        private int next;

        private Sweep(LargeDataset data, int clients, boolean deletes, int stride) {
            this.data = data;
            this.deletes = deletes;
            this.stride = stride;
            this.starts = new int[clients];
        }

        static Sweep scan(LargeDataset data, int clients) {
            return new Sweep(data, clients, /* deletes= */ false, RANGE_KEYS);
        }

        /** Deletes one range in every {@code oneIn}. */
        static Sweep delete(LargeDataset data, int clients, int oneIn) {
            return new Sweep(data, clients, /* deletes= */ true, oneIn * RANGE_KEYS);
        }

        @Override
        public int clients() {
            return starts.length;
        }

        @Override
        public String method() {
            return deletes ? EtcdWireMessages.DELETE : EtcdWireMessages.RANGE;
        }

        @Override
        public boolean hasNext() {
            return next < data.size();
        }

        @Override
        public byte[] next(int client) {
            starts[client] = next;
            next += stride;
            // A DeleteRangeRequest has its bounds in the same fields as a RangeRequest.
            return EtcdWireMessages.range(ExpectedKeys.key(starts[client]), ExpectedKeys.key(end(client)));
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            if (deletes) {
                data.deleted(starts[client], end(client));
                return true;
            }
            return data.matches(
                    starts[client],
                    end(client),
                    EtcdWireMessages.parseRange(answer).keys());
        }

        private int end(int client) {
            return Math.min(data.size(), starts[client] + RANGE_KEYS);
        }
    }
}
