package io.headgate.bench.sizes;

import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.sizes.SizeMetric.Work;
import io.headgate.bench.store.EtcdWireMessages;
import io.headgate.bench.store.ExpectedKeys;
import io.headgate.bench.store.GrpcClientLoop;
import io.headgate.bench.store.StoreWorkload;
import io.headgate.bench.store.UnaryCallSession;
import io.headgate.bench.store.WatchFanOutSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Measures a store with a given amount of data or number of requests. */
record StoreTrial(List<SizeScenario> rows, List<Integer> sizes, Question question) implements SizeTrial {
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
        List<SizeCost> ask(int size, MeasuredStore store) throws IOException, InterruptedException;
    }

    static List<SizeTrial> all() {
        return List.of(
                new StoreTrial(
                        List.of(
                                SizeScenario.linear("store-puts", "keys of 100 bytes, to put each"),
                                SizeScenario.linear("store-list", "keys of 100 bytes, to list them all")),
                        List.of(1, 1_000, 10_000, 100_000),
                        StoreTrial::keys),
                new StoreTrial(
                        List.of(SizeScenario.linear("store-watches", "watches on a key, 10 puts of it")),
                        List.of(1, 50, 500, 5_000),
                        StoreTrial::watches),
                new StoreTrial(
                        List.of(SizeScenario.of(
                                "store-versions", "versions of a key, 1,000 gets of it", Work.CONSTANT, Work.LINEAR)),
                        List.of(1, 1_000, 10_000, 100_000),
                        StoreTrial::versions),
                new StoreTrial(
                        List.of(SizeScenario.linear("store-leases", "leases with a key each that end at once")),
                        List.of(1, 100, 1_000, 10_000),
                        StoreTrial::leases));
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        try (var store = MeasuredStore.start(bench)) {
            return question.ask(size, store);
        }
    }

    private static List<SizeCost> keys(int size, MeasuredStore store) throws IOException, InterruptedException {
        var server = store.server();
        double puts = server.secondsFor(() -> each(store, EtcdWireMessages.PUT, size, StoreTrial::put));
        var first = SizeCost.of(puts, server.residentMebibytes());
        double list = server.secondsEach(() -> {
            var all = call(store, EtcdWireMessages.range(ExpectedKeys.key(0), ExpectedKeys.END));
            if (EtcdWireMessages.parseEnds(all).sent() != size) {
                throw new BenchFailure(
                        EtcdWireMessages.parseEnds(all).sent() + " keys listed (expected: " + size + ")");
            }
        });
        return List.of(first, SizeCost.of(list, server.residentMebibytes()));
    }

    private static List<SizeCost> watches(int size, MeasuredStore store) throws IOException, InterruptedException {
        int port = store.clientPort();
        try (var session = WatchFanOutSession.open(
                port, List.of(port), size, new ExpectedKeys(1), new LoadPacing.Fixed(PUTS_PER_SECOND))) {
            double seconds = store.server()
                    .secondsFor(() -> require(session.run(Duration.ofSeconds(1).toNanos())));
            return List.of(SizeCost.of(seconds, store.server().residentMebibytes()));
        }
    }

    private static List<SizeCost> versions(int size, MeasuredStore store) throws IOException, InterruptedException {
        each(store, EtcdWireMessages.PUT, size, _ -> put(0));
        // Twice, because what a store does for the first time takes it longer.
        each(store, EtcdWireMessages.RANGE, GETS, _ -> EtcdWireMessages.get(ExpectedKeys.key(0)));
        double seconds = store.server()
                .secondsFor(() ->
                        each(store, EtcdWireMessages.RANGE, GETS, _ -> EtcdWireMessages.get(ExpectedKeys.key(0))));
        return List.of(SizeCost.of(seconds, store.server().residentMebibytes()));
    }

    private static List<SizeCost> leases(int size, MeasuredStore store) throws IOException, InterruptedException {
        int secondsToLive = LEASE_SECONDS + size / LEASES_PER_SECOND;
        int secondsToEnd = LATE_SECONDS + size / LEASES_PER_SECOND;
        each(store, EtcdWireMessages.GRANT, size, number -> EtcdWireMessages.grant(number + 1L, secondsToLive));
        each(
                store,
                EtcdWireMessages.PUT,
                size,
                number -> EtcdWireMessages.putLeased(ExpectedKeys.key(number), VALUE, number + 1L));
        double seconds =
                store.server().secondsFor(() -> MeasuredServer.pass(Duration.ofSeconds(secondsToLive + secondsToEnd)));
        long left = EtcdWireMessages.parseRange(
                        call(store, EtcdWireMessages.count(ExpectedKeys.key(0), ExpectedKeys.END)))
                .count();
        if (left > 0) {
            throw new BenchFailure(left + " keys left (expected: none " + secondsToEnd + " s after their leases)");
        }
        return List.of(SizeCost.of(seconds, store.server().residentMebibytes()));
    }

    private static byte[] put(int key) {
        return EtcdWireMessages.put(ExpectedKeys.key(key), VALUE);
    }

    /** Sends the messages 0 to {@code size - 1}, each once, by clients that do not wait for one another. */
    private static void each(MeasuredStore store, String method, int size, IntFunction<byte[]> message)
            throws IOException {
        var calls = new StoreWorkload.Each(
                method, IntStream.range(0, size).mapToObj(message).iterator());
        try (var session = UnaryCallSession.open(
                List.of(store.clientPort()), Math.min(CLIENTS, size), calls, new LoadPacing.Closed())) {
            require(session.run(LIMIT.toNanos()));
        }
    }

    private static byte[] call(MeasuredStore store, byte[] range) throws IOException {
        return GrpcClientLoop.call(store.clientPort(), EtcdWireMessages.RANGE, range, LIMIT);
    }

    private static void require(LoadResult result) {
        if (result.errors() > 0) {
            throw new BenchFailure(result.errors() + " calls failed (expected: 0)");
        }
    }
}
