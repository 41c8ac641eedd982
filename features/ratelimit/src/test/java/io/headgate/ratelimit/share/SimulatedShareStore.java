package io.headgate.ratelimit.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.CommitOutcome;
import io.headgate.store.Event;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.Limits;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Transaction;
import io.headgate.store.TransactionBackend;
import io.headgate.store.TransactionId;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import io.headgate.store.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A store for {@link SimulatedThreads}, with etcd's limits on transactions. A read takes 2 ms and a write 20 ms. One
 * message in 100 is lost, and retransmitted after 200 ms.
 */
final class SimulatedShareStore {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final SimulatedThreads threads;
    private final SplittableRandom random;
    private final NavigableMap<Bytes, NavigableMap<Long, Optional<KeyValue>>> history = new TreeMap<>();
    private final Map<Long, Long> leaseEndNanos = new HashMap<>();
    private final List<Connection> connections = new ArrayList<>();
    private long revision = 1;
    private long lastLease;
    private long writtenBytes;
    private int failurePercent;

    /** Counts requests and events, and the bytes of their keys and values. */
    record Traffic(long operations, long bytes) {
        Traffic plus(Traffic other) {
            return new Traffic(operations + other.operations, bytes + other.bytes);
        }

        Traffic minus(Traffic other) {
            return new Traffic(operations - other.operations, bytes - other.bytes);
        }
    }

    SimulatedShareStore(SimulatedThreads threads, SplittableRandom random) {
        this.threads = threads;
        this.random = random;
    }

    /** Makes so many requests and responses time out, and drops as many events. */
    void failPercent(int percent) {
        failurePercent = percent;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    Traffic traffic() {
        return connections.stream().map(Connection::traffic).reduce(new Traffic(0, 0), Traffic::plus);
    }

    Connection connect() {
        connections.add(new Connection());
        return connections.getLast();
    }

    List<KeyValue> contents(KeyRange range, long at) {
        List<KeyValue> found = new ArrayList<>();
        for (var versions : versions(range)) {
            var version = versions.floorEntry(at);
            if (version != null) {
                version.getValue().ifPresent(found::add);
            }
        }
        return found;
    }

    /** Writes back earlier {@link #contents} without leases, as the restore of a backup does. */
    void restore(List<KeyValue> backup) {

        revision++;
        backup.forEach(each -> publish(
                new Event.Put(new KeyValue(each.key(), each.value(), each.createRevision(), revision, 1, 0), null)));
    }

    private Collection<NavigableMap<Long, Optional<KeyValue>>> versions(KeyRange range) {
        return (range.to() == null ? history.tailMap(range.from()) : history.subMap(range.from(), range.to())).values();
    }

    private CommitOutcome apply(Command.Commit commit) {
        // The etcd client compares each range and each key in it, and adds a marker.
        int comparisons = commit.reads().stream()
                .mapToInt(read -> read.isPoint() ? 1 : 1 + versions(read).size())
                .sum();
        assertThat(Math.max(comparisons, commit.writes().size())).isLessThan(Limits.MAX_TXN_OPERATIONS);
        for (KeyRange read : commit.reads()) {
            if (versions(read).stream().anyMatch(versions -> versions.lastKey() > commit.startedAt())) {
                return new CommitOutcome.Conflict(read.from(), revision, commit.startedAt());
            }
        }
        revision++;
        for (Write write : commit.writes()) {
            if (!(write instanceof Write.Put(var key, var value, var lease))) {
                remove(write.key());
            } else if (lease == 0 || leaseEndNanos.containsKey(lease)) {
                long created = contents(KeyRange.of(key), revision).stream()
                        .mapToLong(KeyValue::createRevision)
                        .findFirst()
                        .orElse(revision);
                writtenBytes += key.size() + value.size();
                publish(new Event.Put(new KeyValue(key, value, created, revision, 1, lease), null));
            }
        }
        return new CommitOutcome.Committed(revision);
    }

    private void remove(Bytes key) {
        publish(new Event.Delete(new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0), null));
    }

    private void publish(Event event) {
        history.computeIfAbsent(event.current().key(), _ -> new TreeMap<>())
                .put(revision, event instanceof Event.Put ? Optional.of(event.current()) : Optional.empty());
        connections.forEach(connection -> connection.deliver(event));
    }

    private void revoke(long lease) {
        leaseEndNanos.remove(lease);
        contents(KeyRange.ALL, revision++).stream()
                .filter(each -> each.lease() == lease)
                .forEach(each -> remove(each.key()));
    }

    private long delayNanos() {
        return random.nextInt(100) == 0 ? 201 * MILLI : MILLI;
    }

    private static long size(KeyValue record) {
        return record.key().size() + (long) record.value().size();
    }

    /** The client of one process. */
    final class Connection implements Store, TransactionBackend {
        private final Map<WatchRequest, Consumer<List<Event>>> watches = new LinkedHashMap<>();
        private long operations;
        private long bytes;
        private long lastEventNanos;
        private boolean isCut;

        Traffic traffic() {
            return new Traffic(operations, bytes);
        }

        void cut(boolean isNow) {
            isCut = isNow;
        }

        void listen(WatchRequest request, Consumer<List<Event>> listener) {
            watches.putIfAbsent(request, listener);
        }

        void cancel(WatchRequest request) {
            watches.remove(request);
        }

        private boolean fails() {
            return isCut || random.nextInt(100) < failurePercent;
        }

        private void deliver(Event event) {
            watches.forEach((request, listener) -> {
                if (request.range().contains(event.current().key())
                        && (request.puts() || event instanceof Event.Delete)
                        && !fails()) {
                    operations++;
                    bytes += size(event.current());
                    lastEventNanos = Math.max(lastEventNanos, threads.nowNanos() + delayNanos());
                    threads.after(lastEventNanos - threads.nowNanos(), () -> listener.accept(List.of(event)));
                }
            });
        }

        private <T> T call(long workNanos, Supplier<T> atStore) {
            travel(workNanos);
            operations++;
            T result = atStore.get();
            travel(0);
            return result;
        }

        private void travel(long extraNanos) {
            if (fails()) {
                threads.sleep(1_000 * MILLI);
                throw new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ false, "no response");
            }
            threads.sleep(delayNanos() + extraNanos);
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public List<KeyValue> read(KeyRange range, long at, long limit) {
            List<KeyValue> all = call(0, () -> contents(range, at));
            List<KeyValue> found = limit == 0 ? all : all.stream().limit(limit).toList();
            bytes += range.from().size()
                    + found.stream().mapToLong(SimulatedShareStore::size).sum();
            return found;
        }

        @Override
        public CommitOutcome commit(Command.Commit commit) {
            long size = commit.writes().stream()
                    .mapToLong(write -> write.key().size()
                            + (write instanceof Write.Put put ? put.value().size() : 0L))
                    .sum();
            assertThat(size).isLessThan(Limits.MAX_REQUEST_BYTES);
            bytes += size;
            return call(18 * MILLI, () -> apply(commit));
        }

        @Override
        public Transaction begin(IsolationLevel level) {
            return new Transaction(this, new TransactionId(1, 1), level, call(0, this::revision));
        }

        @Override
        public <T> T run(IsolationLevel level, Function<Transaction, T> body) {
            while (true) {
                Transaction transaction = begin(level);
                T result = body.apply(transaction);
                if (tryCommit(transaction)) {
                    return result;
                }
            }
        }

        private static boolean tryCommit(Transaction transaction) {
            CommitOutcome outcome = transaction.commit();
            if (outcome instanceof CommitOutcome.Unknown) {
                throw new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ false, "unknown outcome");
            }
            return outcome instanceof CommitOutcome.Committed;
        }

        @Override
        public Optional<KeyValue> get(Bytes key) {
            return range(KeyRange.of(key), 0).stream().findFirst();
        }

        @Override
        public List<KeyValue> range(KeyRange range, int limit) {
            return read(range, Long.MAX_VALUE, limit);
        }

        @Override
        public List<KeyValue> rangeAt(long at, KeyRange range, int limit) {
            return read(range, at, limit);
        }

        @Override
        public long put(Bytes key, Bytes value, long lease) {
            return write(new Write.Put(key, value, lease));
        }

        @Override
        public long delete(KeyRange range) {
            write(new Write.Delete(range.from()));
            return 1;
        }

        private long write(Write write) {
            commit(new Command.Commit(
                    new TransactionId(1, 1),
                    IsolationLevel.SERIALIZABLE,
                    revision,
                    List.of(),
                    List.of(),
                    List.of(write)));
            return revision;
        }

        @Override
        public LeaseHold lease(Duration ttl) {
            var hold = new Hold(ttl.toNanos());
            call(18 * MILLI, () -> hold).extend();
            return hold;
        }

        @Override
        public Subscription watch(WatchRequest request) {
            throw new UnsupportedOperationException("use listen");
        }

        @Override
        public void compact(long at) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            isCut = true;
            watches.clear();
        }

        private final class Hold implements LeaseHold {
            private final long id = ++lastLease;
            private final long ttlNanos;
            private long untilNanos;

            Hold(long ttlNanos) {
                this.ttlNanos = ttlNanos;
            }

            void extend() {
                long endNanos = threads.nowNanos() + ttlNanos;
                untilNanos = endNanos - delayNanos();
                leaseEndNanos.put(id, endNanos);
                threads.after(ttlNanos / 3, this::renew);
                threads.after(ttlNanos, () -> {
                    if (leaseEndNanos.remove(id, endNanos)) {
                        revoke(id);
                    }
                });
            }

            private void renew() {
                if (isHeld() && fails()) {
                    threads.after(500 * MILLI, this::renew);
                } else if (isHeld()) {
                    operations++;
                    extend();
                }
            }

            @Override
            public long id() {
                return id;
            }

            @Override
            public long fencingToken() {
                return id;
            }

            @Override
            public boolean isHeld() {
                return leftNanos() > 0;
            }

            @Override
            public long leftNanos() {
                return Math.max(0, untilNanos - threads.nowNanos());
            }

            @Override
            public void close() {
                untilNanos = 0;
                if (!isCut) {
                    revoke(id);
                }
            }
        }
    }
}
