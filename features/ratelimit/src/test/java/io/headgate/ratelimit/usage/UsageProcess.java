package io.headgate.ratelimit.usage;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A process with one daily quota, whose clocks the test sets. */
final class UsageProcess implements CountingProcess {
    static final long DAY_MILLIS = 86_400_000;
    static final long TODAY_MILLIS = 20_000 * DAY_MILLIS + DAY_MILLIS / 2;

    static final UsageSecret SECRET = UsageSecret.generate(new Random(1));

    final List<String> problems = new ArrayList<>();
    final UsageSync sync;
    final UsageSeries series;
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
    }

    static UsagePeriod day(long epochMillis) {
        long startMillis = epochMillis - epochMillis % DAY_MILLIS;
        return new UsagePeriod("api", startMillis / 1_000, (startMillis + DAY_MILLIS) / 1_000);
    }

    static UsageKey key(int number) {
        return new UsageKey(number * 0x9E3779B97F4A7C15L, number);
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
        return requireNonNull(ledger().counter(key(key), Integer.MAX_VALUE));
    }

    void count(int key, long units) {
        tryCount(key, units, Long.MAX_VALUE);
    }

    @Override
    public long used(int key) {
        return ledger().used(key(key));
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
        return sync.totals(ledger().period(), nowNanos).counts().getOrDefault(key(key), 0L);
    }

    @Override
    public void reset(int key) throws IOException {
        sync.reset(ledger(), key(key), nowNanos);
    }
}
