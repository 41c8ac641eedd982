package io.headgate.bench.cache;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundRunner;
import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.harness.TimedLoad;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.process.CpuClock;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/** Measures the CPU per request of all subjects in alternating time slices, and checks the origin's count. */
record CacheCpuTrial(CacheOrigin origin, CpuClock clock, RoundRunner rounds) {
    /** Enough for every row but {@code miss-1k}. */
    static final int CACHE_MIB = 256;

    static final List<Row> ROWS = List.of(
            new Row("hit-1k", OriginBody.KIB_1, /* urls= */ 1, /* connections= */ 64),
            new Row("hit-1m", OriginBody.MIB_1, /* urls= */ 1, /* connections= */ 16),
            new Row("hit-1k-spread", OriginBody.KIB_1, /* urls= */ 10_000, /* connections= */ 64),
            new Row("hit-64k", OriginBody.KIB_64, /* urls= */ 1, /* connections= */ 64),
            new Row("hit-gzip", OriginBody.TEXT, /* urls= */ 1, /* connections= */ 16),
            new Row("miss-1k", OriginBody.KIB_1, /* urls= */ 0, /* connections= */ 64));

    /** @param urls the number of cached URLs that are requested at random; with 0, each request has a new one */
    record Row(String title, OriginBody body, int urls, int connections) {}

    List<RoundMeasurement> measure(Row row, List<RunningCache> running) throws IOException, InterruptedException {
        List<Loaded> subjects =
                running.stream().map(each -> new Loaded(row, each)).toList();
        for (Loaded subject : subjects) {
            subject.verifyBodies();
        }
        List<RoundMeasurement> measurements =
                rounds.interleave(row.title(), subjects, (number, seconds) -> round(subjects, number, seconds));
        for (Loaded subject : subjects) {
            subject.verifyBodies();
        }
        return measurements;
    }

    private static List<RoundMeasurement> round(List<Loaded> subjects, int number, int seconds)
            throws IOException, InterruptedException {
        return TimeSlices.shortOnes(seconds).measure(subjects, subject -> subject.open(number), /* seed= */ number);
    }

    private final class Loaded implements RoundRunner.Measured {
        private final Row row;
        private final RunningCache cache;
        private final SplittableRandom random = new SplittableRandom(0);

        /** The number of the latest path in a row of misses. The other rows have lower numbers. */
        private long latest = Integer.MAX_VALUE;

        Loaded(Row row, RunningCache cache) {
            this.row = row;
            this.cache = cache;
        }

        /** The first call also fills the cache. */
        void verifyBodies() throws IOException {
            if (row.body() == OriginBody.TEXT) {
                BenchProgress.say(
                        contender().name() + " compresses the text to " + cache.verifyCompressed() + " bytes");
            } else {
                cache.verify(row.body(), row.urls() == 0 ? ++latest : 0, Math.max(1, row.urls()));
            }
        }

        private String nextPath() {
            return row.body().path(row.urls() == 0 ? ++latest : random.nextInt(row.urls()));
        }

        @Override
        public BenchSubject contender() {
            return cache.subject();
        }

        @Override
        public void warmUp(int seconds) throws IOException, InterruptedException {
            round(List.of(this), /* number= */ 0, seconds);
            cache.server().awaitRest(clock);
        }

        TimeSlices.Taker open(int round) throws IOException {
            RequestLoad clients = row.body() == OriginBody.TEXT
                    ? RequestLoad.acceptingGzip(cache.url(nextPath()), row.connections())
                    : RequestLoad.browsing(cache.url("/"), row.connections(), this::nextPath);
            var load = new TimedLoad(clients, cache.server().pids(), clock);
            return new TimeSlices.Taker() {
                private long fetches;

                @Override
                public void takeTurn(long nanos) throws IOException, InterruptedException {
                    fetches += origin.fetchesDuring(() -> load.takeTurn(nanos));
                }

                @Override
                public RoundMeasurement measurement() throws IOException {
                    RoundMeasurement measured =
                            load.measurement(row.title(), contender().name(), round);
                    long expected = row.urls() == 0 ? measured.load().completed() : 0;
                    return fetches == expected
                            ? measured
                            : measured.with(List.of(fetches + " fetches (expected: " + expected + ")"));
                }

                @Override
                public void close() throws IOException {
                    load.close();
                }
            };
        }
    }
}
