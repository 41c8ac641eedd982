package io.headgate.ratelimit.usage;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A process with daily quotas, whose clocks the test sets. */
final class UsageProcess implements CountingProcess {
    static final long DAY_MILLIS = 86_400_000;
    static final long TODAY_MILLIS = 20_000 * DAY_MILLIS + DAY_MILLIS / 2;

    static final UsageSecret SECRET = UsageSecret.generate(new Random(1));

    final List<String> problems = new ArrayList<>();
    final UsageSync sync;
    final UsageSeries series;
    private final List<UsageSeries> quotas = new ArrayList<>();
    long epochMillis = TODAY_MILLIS;
    long nowNanos;

    UsageProcess(UsageStorage storage, int number) {
        this(storage, number, SECRET);
    }

    UsageProcess(UsageStorage storage, int number, UsageSecret secret) {
        this(storage, number, secret, AggregationPolicy.CROWD_SIZE);
    }

    UsageProcess(UsageStorage storage, int number, int crowdSize) {
        this(storage, number, SECRET, crowdSize);
    }

    private UsageProcess(UsageStorage storage, int number, UsageSecret secret, int crowdSize) {
        sync = new UsageSync(storage, secret, (long) number << 32, crowdSize, problems::add, 0);
        series = sync.open(UsageProcess::day, TODAY_MILLIS);
        quotas.add(series);
    }

    /** Returns a factory of processes in which consecutive keys belong to different quotas. */
    static Factory withQuotas(int count) {
        return (storage, number) -> {
            var process = new UsageProcess(storage, number);
            for (int i = 1; i < count; i++) {
                String name = "api" + i;
                process.quotas.add(process.sync.open(millis -> day(name, millis), TODAY_MILLIS));
            }
            return process;
        };
    }

    static UsagePeriod day(long epochMillis) {
        return day("api", epochMillis);
    }

    private static UsagePeriod day(String series, long epochMillis) {
        long startMillis = epochMillis - epochMillis % DAY_MILLIS;
        return new UsagePeriod(series, startMillis / 1_000, (startMillis + DAY_MILLIS) / 1_000);
    }

    static UsageKey key(int number) {
        return new UsageKey(number * 0x9E3779B97F4A7C15L, number);
    }

    private UsageLedger ledgerOf(int key) {
        return quotas.get(Math.floorMod(key, quotas.size())).ledger(epochMillis);
    }

    UsageLedger ledger() {
        return series.ledger(epochMillis);
    }

    @Override
    public boolean tryCount(int key, long units, long limit) {
        boolean isAdmitted = counter(key).tryReserve(units, limit);
        if (isAdmitted) {
            counter(key).commit(units);
        }
        return isAdmitted;
    }

    UsageCounter counter(int key) {
        return requireNonNull(ledgerOf(key).counter(key(key), Integer.MAX_VALUE));
    }

    void count(int key, long units) {
        tryCount(key, units, Long.MAX_VALUE);
    }

    @Override
    public long used(int key) {
        return ledgerOf(key).used(key(key));
    }

    void round() throws IOException {
        sync.round(epochMillis, nowNanos);
    }

    @Override
    public void roundAt(long nanos) throws IOException {
        nowNanos = nanos;
        round();
    }

    @Override
    public long pauseNanos(long nanos, Random random) {
        return sync.pauseNanos(nanos, random);
    }

    @Override
    public long position() {
        return ledger().head().position();
    }

    long exported(int key) throws IOException {
        return sync.totals(ledgerOf(key).period(), nowNanos).counts().getOrDefault(key(key), 0L);
    }

    @Override
    public void reset(int key) throws IOException {
        sync.reset(ledgerOf(key), key(key), nowNanos);
    }
}
