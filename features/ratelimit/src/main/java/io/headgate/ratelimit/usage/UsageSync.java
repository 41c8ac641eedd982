package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exchanges the counts of a process's ledgers with their logs. It has no thread or clock, and its only I/O is the
 * {@link UsageStorage}, so that a simulation runs it unchanged. Any thread may call {@link #secret}, {@link #isIdle}
 * and the methods that open and close series and ledgers; the others are confined to one thread.
 */
final class UsageSync {

    private static final long TIMEOUT_NANOS = StoreUsageStorage.TIMEOUT.toNanos();

    private final UsageStorage storage;
    private final UsageLog log;
    private final UsageSweeper sweeper;
    private final AtomicLong writers;
    private final int crowdSize;
    private final Map<UsageLedger, UsageExchange> exchanges = new LinkedHashMap<>();
    private final Set<UsageSeries> series = new CopyOnWriteArraySet<>();

    /** Ledgers that count no more, and may have unsent counts or reservations. */
    private final Queue<UsageLedger> retired = new ConcurrentLinkedQueue<>();

    /** Written by the synchronising thread, read by event loops. */
    private volatile UsageSecret secret;

    private boolean hasFailed;
    private long roundStartNanos;

    /** The duration of the round before the last pause, as a measure of the latency of the storage. */
    private long roundNanos;

    /**
     * @param secret used until the storage turns out to have another; the counts until then are dropped in that case
     * @param firstWriter a random number
     * @param crowdSize the number of writers from which they use the inbox; see {@link AggregationPolicy}
     */
    UsageSync(
            UsageStorage storage,
            UsageSecret secret,
            long firstWriter,
            int crowdSize,
            Consumer<String> problems,
            long nowNanos) {
        this.storage = storage;
        this.secret = secret;
        roundStartNanos = nowNanos;
        this.crowdSize = crowdSize;
        log = new UsageLog(storage);
        sweeper = new UsageSweeper(log, problems, nowNanos);
        writers = new AtomicLong(firstWriter);
    }

    UsageSecret secret() {
        return secret;
    }

    UsageSeries open(LongFunction<UsagePeriod> calendar, long epochMillis) {
        var opened = new UsageSeries(calendar, this, epochMillis);
        series.add(opened);
        return opened;
    }

    void close(UsageSeries closed) {
        if (series.remove(closed)) {
            retire(closed.latest());
        }
    }

    UsageLedger newLedger(UsagePeriod period) {
        return new UsageLedger(period, secret, writers.getAndIncrement());
    }

    void retire(UsageLedger ledger) {
        retired.add(ledger);
    }

    boolean isIdle() {
        return series.isEmpty() && retired.isEmpty();
    }

    boolean hasUnsent() {
        return retired.stream().anyMatch(UsageLedger::hasUnsent)
                || series.stream().anyMatch(its -> its.latest().hasUnsent());
    }

    /** Returns whether counts of this process may still be on their way through an inbox. */
    boolean hasUnmerged() {
        return exchanges.values().stream().anyMatch(UsageExchange::hasUnmerged);
    }

    /** Called after a round. Returns a pause that varies, so that two nodes do not keep writing at the same moment. */
    long pauseNanos(long nowNanos, RandomGenerator random) {
        roundNanos = nowNanos - roundStartNanos;
        if (hasFailed
                && roundNanos >= TIMEOUT_NANOS
                && exchanges.values().stream().noneMatch(UsageExchange::isAggregator)) {
            // The store may still be working on the abandoned request, and other nodes have timed out with this one.
            return random.nextLong(AggregationPolicy.DIRECT_INTERVAL_NANOS, TIMEOUT_NANOS);
        }
        long intervalNanos = exchanges.values().stream()
                .mapToLong(UsageExchange::intervalNanos)
                .min()
                .orElse(AggregationPolicy.DIRECT_INTERVAL_NANOS);
        long pauseNanos = random.nextLong(intervalNanos * 8 / 10, intervalNanos);
        if (intervalNanos == AggregationPolicy.DIRECT_INTERVAL_NANOS) {
            return pauseNanos;
        }
        // The way through the inbox has more requests, so their time counts as pause. A slow store still gets a rest.
        return Math.max(pauseNanos / 8, pauseNanos - roundNanos);
    }

    /**
     * Stores all that was counted before this call, and reads what other processes have stored.
     *
     * @throws IOException the first failure; one damaged log does not hold up the others
     */
    void round(long epochMillis, long nowNanos) throws IOException {
        roundStartNanos = nowNanos;
        // Rounds without a pause, as at shutdown, are not timed, and must not keep the timeouts of an earlier outage.
        long previousNanos = roundNanos;
        roundNanos = 0;
        try {
            readSecret();
            exchangeAll(epochMillis, nowNanos, previousNanos);
            hasFailed = false;
        } catch (IOException e) {
            hasFailed = true;
            exchanges.values().forEach(UsageExchange::suspectRestore);
            throw e;
        }
    }

    private void readSecret() throws IOException {
        try {
            secret = log.agree(secret);
        } catch (IOException e) {
            exchanges.values().forEach(UsageExchange::observeFailure);
            throw e;
        }
    }

    private static void run(UsageExchange exchange, long nowNanos, long previousNanos) throws IOException {
        try {
            exchange.round(nowNanos, previousNanos);
        } catch (IOException e) {
            exchange.observeFailure();
            throw e;
        }
    }

    private void exchangeAll(long epochMillis, long nowNanos, long previousNanos) throws IOException {
        List<UsageLedger> ended = List.copyOf(retired);
        List<UsageLedger> current =
                series.stream().map(its -> its.ledger(epochMillis)).toList();
        // A new period inherits from the exchange of the previous one, which may be removed next.
        current.forEach(ledger -> exchange(ledger, nowNanos));
        for (UsageLedger ledger : ended) {
            if (!ledger.secret().equals(secret) || (!exchange(ledger, nowNanos).hasUnmerged() && ledger.isSettled())) {
                retired.remove(ledger);
                exchanges.remove(ledger);
            }
        }
        // A ledger that an event loop has just retired is in both collections, and must not get two jobs.
        storage.runAll(Stream.concat(retired.stream(), current.stream())
                .distinct()
                .filter(ledger -> ledger.secret().equals(secret))
                .map(ledger -> exchange(ledger, nowNanos))
                .<UsageStorage.Job>map(exchange -> () -> run(exchange, nowNanos, previousNanos))
                .toList());
        Set<String> configured =
                current.stream().map(ledger -> ledger.period().series()).collect(Collectors.toSet());
        sweeper.sweep(configured, Math.floorDiv(epochMillis, 1_000), nowNanos);
    }

    private UsageExchange exchange(UsageLedger ledger, long nowNanos) {
        UsageExchange exchange = exchanges.get(ledger);
        if (exchange == null) {
            exchange = new UsageExchange(log, ledger, crowdSize, nowNanos);
            exchanges.values().forEach(exchange::inheritIfSameSeries);
            exchanges.put(ledger, exchange);
        }
        return exchange;
    }

    /** Reads the counts that all processes have stored for a period. */
    UsageTotals totals(UsagePeriod period, long nowNanos) throws IOException {
        return new UsageExchange(log, newLedger(period), crowdSize, nowNanos).totals(nowNanos);
    }

    /** Sets the usage of a key to 0 in the log and in this ledger. */
    void reset(UsageLedger ledger, UsageKey key, long nowNanos) throws IOException {
        exchange(ledger, nowNanos).reset(key, nowNanos);
    }
}
