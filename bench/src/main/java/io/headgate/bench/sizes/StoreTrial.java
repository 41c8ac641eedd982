package io.headgate.bench.sizes;

import io.headgate.bench.load.LoadResult;
import io.headgate.bench.load.Pace;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.sizes.SizeFigure.Work;
import io.headgate.bench.store.CallSession;
import io.headgate.bench.store.Calls;
import io.headgate.bench.store.Etcd;
import io.headgate.bench.store.FanOutSession;
import io.headgate.bench.store.GrpcLoop;
import io.headgate.bench.store.KeySpace;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A store that holds, or is asked for, so much of something. */
record StoreTrial(List<SizeRow> rows, List<Integer> sizes, Question question) implements SizeTrial {
    private static final int CLIENTS = 64;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String VALUE = "v".repeat(100);
    private static final int GETS = 1_000;
    private static final int PUTS_PER_SECOND = 10;

    /** Long enough to grant leases and to put keys, however busy the machine is. */
    private static final int LEASE_SECONDS = 5;

    /** Granted by the clients, and revoked by the store, which spreads leases that end at once over time. */
    private static final int LEASES_PER_SECOND = 1_000;

    /** How much later than promised a key may go that is among few. */
    private static final int LATE_SECONDS = 3;

    /** Asks the store, and tells what that took; a cost for each row. */
    @FunctionalInterface
    interface Question {
        List<SizeCost> ask(int size, SizedStore store) throws IOException, InterruptedException;
    }

    static List<SizeTrial> all() {
        return List.of(
                new StoreTrial(
                        List.of(
                                SizeRow.linear("store-puts", "keys of 100 octets, to put each"),
                                SizeRow.linear("store-list", "keys of 100 octets, to list them all")),
                        List.of(1, 1_000, 10_000, 100_000),
                        StoreTrial::keys),
                new StoreTrial(
                        List.of(SizeRow.linear("store-watches", "watches on a key, 10 puts of it")),
                        List.of(1, 50, 500, 5_000),
                        StoreTrial::watches),
                new StoreTrial(
                        List.of(SizeRow.of(
                                "store-versions", "versions of a key, 1,000 gets of it", Work.CONSTANT, Work.LINEAR)),
                        List.of(1, 1_000, 10_000, 100_000),
                        StoreTrial::versions),
                new StoreTrial(
                        List.of(SizeRow.linear("store-leases", "leases with a key each that end at once")),
                        List.of(1, 100, 1_000, 10_000),
                        StoreTrial::leases));
    }

    @Override
    public List<SizeCost> measure(int size, SizeBench bench) throws IOException, InterruptedException {
        try (var store = SizedStore.start(bench)) {
            return question.ask(size, store);
        }
    }

    private static List<SizeCost> keys(int size, SizedStore store) throws IOException, InterruptedException {
        var server = store.server();
        double puts = server.secondsFor(() -> each(store, Etcd.PUT, size, StoreTrial::put));
        var first = SizeCost.of(puts, server.residentMebibytes());
        double list = server.secondsEach(() -> {
            var all = call(store, Etcd.range(KeySpace.key(0), KeySpace.END));
            if (Etcd.parseEnds(all).sent() != size) {
                throw new BenchFailure(Etcd.parseEnds(all).sent() + " keys listed (expected: " + size + ")");
            }
        });
        return List.of(first, SizeCost.of(list, server.residentMebibytes()));
    }

    private static List<SizeCost> watches(int size, SizedStore store) throws IOException, InterruptedException {
        int port = store.clientPort();
        try (var session =
                FanOutSession.open(port, List.of(port), size, new KeySpace(1), new Pace.Fixed(PUTS_PER_SECOND))) {
            double seconds = store.server()
                    .secondsFor(() -> require(session.run(Duration.ofSeconds(1).toNanos())));
            return List.of(SizeCost.of(seconds, store.server().residentMebibytes()));
        }
    }

    private static List<SizeCost> versions(int size, SizedStore store) throws IOException, InterruptedException {
        each(store, Etcd.PUT, size, _ -> put(0));
        // Twice, because what a store does for the first time takes it longer.
        each(store, Etcd.RANGE, GETS, _ -> Etcd.get(KeySpace.key(0)));
        double seconds = store.server().secondsFor(() -> each(store, Etcd.RANGE, GETS, _ -> Etcd.get(KeySpace.key(0))));
        return List.of(SizeCost.of(seconds, store.server().residentMebibytes()));
    }

    private static List<SizeCost> leases(int size, SizedStore store) throws IOException, InterruptedException {
        int secondsToLive = LEASE_SECONDS + size / LEASES_PER_SECOND;
        int secondsToEnd = LATE_SECONDS + size / LEASES_PER_SECOND;
        each(store, Etcd.GRANT, size, number -> Etcd.grant(number + 1L, secondsToLive));
        each(store, Etcd.PUT, size, number -> Etcd.putLeased(KeySpace.key(number), VALUE, number + 1L));
        double seconds =
                store.server().secondsFor(() -> SizedServer.pass(Duration.ofSeconds(secondsToLive + secondsToEnd)));
        long left = Etcd.parseRange(call(store, Etcd.count(KeySpace.key(0), KeySpace.END)))
                .count();
        if (left > 0) {
            throw new BenchFailure(left + " keys left (expected: none " + secondsToEnd + " s after their leases)");
        }
        return List.of(SizeCost.of(seconds, store.server().residentMebibytes()));
    }

    private static byte[] put(int key) {
        return Etcd.put(KeySpace.key(key), VALUE);
    }

    /** Sends the messages 0 to {@code size - 1}, each once, by clients that do not wait for one another. */
    private static void each(SizedStore store, String method, int size, IntFunction<byte[]> message)
            throws IOException {
        var calls = new Calls.Each(
                method, IntStream.range(0, size).mapToObj(message).iterator());
        try (var session =
                CallSession.open(List.of(store.clientPort()), Math.min(CLIENTS, size), calls, new Pace.Closed())) {
            require(session.run(LIMIT.toNanos()));
        }
    }

    private static byte[] call(SizedStore store, byte[] range) throws IOException {
        return GrpcLoop.call(store.clientPort(), Etcd.RANGE, range, LIMIT);
    }

    private static void require(LoadResult result) {
        if (result.errors() > 0) {
            throw new BenchFailure(result.errors() + " calls failed (expected: 0)");
        }
    }
}
