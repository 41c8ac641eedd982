package io.headgate.certificates.node;

import io.headgate.base.ErrorText;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.tls.CertificatePlan.OnDemandHost;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a handshake may cause an order. Any client chooses its server name, so every step has a limit, and
 * every failure means that nothing is ordered. Guarded by this object's lock, which is never held while calling out.
 *
 * <pre>
 * valid name -> not recently declined -> checks per second -> ask returns 2xx -> the host's rate -> order
 * </pre>
 *
 * The host's rate comes after the check, so that names which are denied cannot use it up.
 */
final class OnDemandGate {
    /** Protects the operator's service from a client that sends random names. */
    static final int CHECKS_PER_SECOND = 50;

    /** Names that are being checked or ordered. A check holds a connection. */
    static final int MAX_PENDING = 256;

    /** Remembered names that were declined; about 3 MB. */
    static final int MAX_DECLINED = 10_000;

    /** The time for which a name that was denied, or whose order has failed, is not checked again. */
    static final Duration DENIED_FOR = Duration.ofMinutes(1);

    /** The same after a check without an answer, or when the host's rate is exhausted. */
    static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /** After this time, handshakes stop waiting for an order. The order itself continues. */
    static final Duration MAX_PENDING_TIME = Duration.ofMinutes(1);

    private static final Duration PROBLEM_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_NAME_LENGTH = 253;

    /** RFC 1123's labels, at least two. The last starts with a letter, which excludes IP addresses. */
    private static final Pattern HOST_NAME =
            Pattern.compile("([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])?");

    /** The result for a new name. */
    enum Outcome {
        ALLOWED,
        DENIED,
        FAILED,
        LIMITED
    }

    /** The allow check. Blocks for a bounded time. */
    @FunctionalInterface
    interface Check {
        boolean allows(URI ask, String name) throws IOException;
    }

    /** Places orders. Blocks for a bounded time. */
    @FunctionalInterface
    interface Orders {
        /** Requests a certificate, and returns whether a call of {@link #served} or {@link #failed} will follow. */
        boolean request(String name) throws IOException;
    }

    private record Pending(CompletableFuture<Boolean> done, long sinceNanos) {}

    /** A token bucket, kept as the time at which it is full (GCRA). */
    private static final class Bucket {
        private long fullAtNanos;

        Bucket(long nowNanos) {
            fullAtNanos = nowNanos;
        }

        boolean tryTake(int tokens, Duration period, long nowNanos) {
            long missingNanos = Math.max(0, fullAtNanos - nowNanos) + period.toNanos() / tokens;
            if (missingNanos > period.toNanos()) {
                return false;
            }
            fullAtNanos = nowNanos + missingNanos;
            return true;
        }
    }

    private final Check check;
    private final Orders orders;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private final Consumer<String> problems;

    private final Map<String, Pending> pending = new HashMap<>();

    /** The time until which each name is declined, oldest entry first. */
    private final SequencedMap<String, Long> declined = new LinkedHashMap<>();

    private final Map<HostPattern, Bucket> hostRates = new HashMap<>();
    private final Bucket checkRate;
    private final Bucket problemRate;
    private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);

    /**
     * @param executor runs {@code check} and {@code orders}
     * @param problems receives at most one message per minute
     */
    OnDemandGate(Check check, Orders orders, Executor executor, LongSupplier nanoTime, Consumer<String> problems) {
        this.check = check;
        this.orders = orders;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.problems = problems;
        checkRate = new Bucket(nanoTime.getAsLong());
        problemRate = new Bucket(nanoTime.getAsLong());
    }

    /**
     * Starts obtaining a certificate for a name, or joins the attempt in flight. Does not block.
     *
     * @param name in lower case
     * @return a stage that completes when the handshake should continue; null if there is nothing to wait for
     */
    @Nullable
    CompletionStage<?> admit(String name, OnDemandHost host) {
        if (name.length() > MAX_NAME_LENGTH || !HOST_NAME.matcher(name).matches()) {
            return null;
        }
        var done = new CompletableFuture<Boolean>();
        synchronized (this) {
            long nowNanos = nanoTime.getAsLong();
            Pending earlier = pending.get(name);
            if (earlier != null) {
                return earlier.done;
            }
            if (declined.getOrDefault(name, nowNanos) - nowNanos > 0) {
                return null;
            }
            if (pending.size() >= MAX_PENDING
                    || !checkRate.tryTake(CHECKS_PER_SECOND, Duration.ofSeconds(1), nowNanos)) {
                count(Outcome.LIMITED);
                return null;
            }
            pending.put(name, new Pending(done, nowNanos));
        }
        executor.execute(() -> checkAndOrder(name, host));
        return done;
    }

    private void checkAndOrder(String name, OnDemandHost host) {
        URI ask = host.settings().ask();
        String step = "the allow check at " + ask.getHost();
        try {
            if (!check.allows(ask, name)) {
                count(Outcome.DENIED);
                end(name, DENIED_FOR);
            } else if (!tryTakeOrder(host)) {
                count(Outcome.LIMITED);
                report(name + ": hosts." + host.host() + ".tls.on-demand.rate is exhausted");
                end(name, RETRY_AFTER);
            } else {
                step = "the request for a certificate";
                boolean isOrdered = orders.request(name);
                count(Outcome.ALLOWED);
                if (!isOrdered) {
                    end(name, RETRY_AFTER);
                }
            }
        } catch (IOException e) {
            count(Outcome.FAILED);
            report(name + ": " + step + " failed: " + ErrorText.of(e));
            end(name, RETRY_AFTER);
        }
    }

    private synchronized boolean tryTakeOrder(OnDemandHost host) {
        long nowNanos = nanoTime.getAsLong();
        return hostRates
                .computeIfAbsent(host.host(), _ -> new Bucket(nowNanos))
                .tryTake(host.settings().names(), host.settings().period(), nowNanos);
    }

    private void report(String problem) {
        boolean isDue;
        synchronized (this) {
            isDue = problemRate.tryTake(1, PROBLEM_INTERVAL, nanoTime.getAsLong());
        }
        if (isDue) {
            problems.accept("no on-demand certificate for " + problem);
        }
    }

    /** Resumes the handshakes that wait for the name, whose certificate is now served. */
    void served(String name) {
        end(name, Duration.ZERO);
    }

    /** Resumes the handshakes that wait for the name, whose order has failed. */
    void failed(String name) {
        end(name, DENIED_FOR);
    }

    private void end(String name, Duration declineFor) {
        Pending ended;
        synchronized (this) {
            ended = pending.remove(name);
            if (ended == null) {
                return;
            }
            declined.remove(name);
            if (declineFor.isPositive()) {
                declined.put(name, nanoTime.getAsLong() + declineFor.toNanos());
            }
            if (declined.size() > MAX_DECLINED) {
                declined.pollFirstEntry();
            }
        }
        ended.done.complete(true);
    }

    /** Gives up on names that have been pending for too long. Call it periodically. */
    void expire() {
        List<String> expired = new ArrayList<>();
        synchronized (this) {
            long nowNanos = nanoTime.getAsLong();
            pending.forEach((name, its) -> {
                if (nowNanos - its.sinceNanos >= MAX_PENDING_TIME.toNanos()) {
                    expired.add(name);
                }
            });
        }
        expired.forEach(name -> end(name, RETRY_AFTER));
    }

    private synchronized void count(Outcome outcome) {
        outcomes.merge(outcome, 1L, Long::sum);
    }

    /** Returns the number of new names by outcome, in lower case. */
    synchronized Map<String, Long> outcomes() {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (Outcome outcome : Outcome.values()) {
            counts.put(outcome.name().toLowerCase(Locale.ROOT), outcomes.getOrDefault(outcome, 0L));
        }
        return counts;
    }
}
