package io.headgate.probe;

import io.headgate.base.ErrorText;
import io.headgate.probe.CanaryLog.Audited;
import io.headgate.probe.HostResolver.Found;
import io.headgate.probe.HttpStepRunner.Taken;
import io.headgate.probe.PinnedHttpExchange.Answer;
import io.headgate.probe.ProbeResult.Act;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs synthetic clients that periodically write and read through a service's proxy, and logs each result to a file.
 * Thread-safe.
 *
 * <p>A probe begins when its time has come, whether or not the one before it is over: a service that hangs for ten
 * seconds has ten probes waiting, as it has clients.
 */
public final class Canary implements AutoCloseable {
    /** The newest acknowledged writes that an audit looks for: those of an hour and more, of two clients. */
    static final int MAX_KNOWN = 10_000;

    /** Readers of an audit. More would be load. */
    private static final int AUDITORS = 8;

    private static final Duration AUDIT_PATIENCE = Duration.ofSeconds(10);

    private final CanarySpec probing;
    private final CanaryLogWriter file;
    private final HostResolver whereabouts;
    private final ProbeTrust trust;
    private final long beganNanos = System.nanoTime();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> clients = new ArrayList<>();
    private final Set<Thread> underWay = ConcurrentHashMap.newKeySet();
    /** Of this process, so that no other canary writes the same ids. */
    private final String run;

    /** Acknowledged, the oldest first. Guarded by itself. */
    private final Deque<String> known = new ArrayDeque<>();
    /** Written once, by whoever could not write the log first. */
    private volatile @Nullable IOException failure;

    private Canary(CanarySpec probing, VantagePoint vantage, CanaryLogWriter file, Instant now) {
        this.probing = probing;
        this.file = file;
        whereabouts = new HostResolver(vantage.names());
        trust = new ProbeTrust(vantage.authority());
        run = Long.toString(now.toEpochMilli(), Character.MAX_RADIX)
                + Integer.toString(ThreadLocalRandom.current().nextInt(1_000, 10_000), Character.MAX_RADIX);
    }

    /**
     * Begins to probe.
     *
     * @param log a new file, or one that a canary of the same service wrote before: it goes on from there
     * @throws IOException if the log cannot be written, or is something else
     */
    public static Canary start(CanarySpec probing, VantagePoint vantage, Path log) throws IOException {
        Collection<String> before =
                Files.exists(log) && Files.size(log) > 0 ? CanaryLog.acknowledged(log, MAX_KNOWN) : List.of();
        CanaryLogWriter file = CanaryLogWriter.open(log);
        try {
            Instant now = Instant.now();
            Canary canary = new Canary(probing, vantage, file, now);
            before.forEach(canary::know);
            file.begin(probing.name(), now, probing.interval().toMillis());
            canary.begin();
            return canary;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private void begin() {
        long periodNanos = probing.interval().toNanos();
        for (int i = 0; i <= probing.keepers(); i++) {
            var client = new Client(i, periodNanos * i / (probing.keepers() + 1));
            clients.add(Thread.ofVirtual().name("canary-" + client.name).start(client));
        }
    }

    private long sinceBeginMillis() {
        return (System.nanoTime() - beganNanos) / 1_000_000;
    }

    /** Why the log has an end before the probes have; null as long as all is well. */
    public @Nullable IOException failure() {
        return failure;
    }

    private void know(String id) {
        synchronized (known) {
            known.addLast(id);
            if (known.size() > MAX_KNOWN) {
                known.removeFirst();
            }
        }
    }

    /** Who begins a probe each time, and does not wait for it. Confined to one thread, but for what is volatile. */
    private final class Client implements Runnable {
        private final String name;
        private final boolean isKeeping;
        private final long delayNanos;
        private final AtomicInteger written = new AtomicInteger();
        private volatile CachedAddress kept = CachedAddress.NOTHING;
        /** The last one that was acknowledged: what there is to read while nothing can be written. */
        private volatile @Nullable String lastId;

        Client(int index, long delayNanos) {
            isKeeping = index > 0;
            name = isKeeping ? "keeping-" + index : "asking";
            this.delayNanos = delayNanos;
        }

        @Override
        public void run() {
            try {
                long dueNanos = beganNanos + delayNanos;
                while (!stopped.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    String id = run + "-" + name + "-" + written.incrementAndGet();
                    underWay.add(Thread.ofVirtual().name("canary-" + id).start(() -> probe(id)));
                    underWay.removeIf(thread -> !thread.isAlive());
                    // After a pause of the machine it does not catch up: nobody was there to be served.
                    long periodNanos = probing.interval().toNanos();
                    dueNanos += periodNanos * Math.max(1, (System.nanoTime() - dueNanos) / periodNanos);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        private void probe(String id) {
            long atMillis = sinceBeginMillis();
            try {
                Found found = find();
                Taken write = take(probing.write(), id, found);
                String readable = write.passed() ? id : lastId;
                Taken read = readable == null ? write : take(probing.read(), readable, found);
                if (write.passed()) {
                    lastId = id;
                    know(id);
                }
                note(new ProbeResult(
                        name,
                        id,
                        atMillis,
                        write.result().address(),
                        found.ttl().toMillis(),
                        site(write).isEmpty() ? site(read) : site(write),
                        act(write),
                        act(read)));
            } catch (IOException e) {
                var unknown = new Act(sinceBeginMillis() - atMillis, ErrorText.of(e));
                note(new ProbeResult(name, id, atMillis, "", 0, "", unknown, unknown));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        private Found find() throws IOException {
            Found known = isKeeping ? kept.at(System.nanoTime()) : null;
            if (known != null) {
                return known;
            }
            Found found = whereabouts.find(
                    URI.create(StepTemplate.fill(probing.write().url(), Map.of(), _ -> "id")));
            kept = CachedAddress.of(found, System.nanoTime());
            return found;
        }
    }

    private Taken take(HttpStep step, String id, Found found) throws InterruptedException {
        return new HttpStepRunner(trust, Map.of("id", id), Map.of()).take(step, _ -> found.addresses());
    }

    private String site(Taken taken) {
        String site = probing.site() == null || taken.answer() == null
                ? null
                : HttpStepRunner.find(probing.site(), taken.answer());
        return site == null ? "" : site.strip();
    }

    private static Act act(Taken taken) {
        return new Act(taken.result().tookMillis(), taken.problem());
    }

    private void note(ProbeResult probe) {
        try {
            file.write(probe);
        } catch (IOException e) {
            fail(e);
        }
    }

    private void fail(IOException e) {
        failure = e;
        stopped.countDown();
    }

    /**
     * Looks for all that was acknowledged, the newest {@value #MAX_KNOWN}, and writes into the log what is there. Waits
     * for it, and gives up when nobody has said anything about any of it for ten seconds.
     *
     * @return how many of them are gone
     */
    public int audit() throws InterruptedException {
        Audit audit;
        synchronized (known) {
            audit = new Audit(List.copyOf(known));
        }
        return audit.run();
    }

    /** Readers who share the work. */
    private final class Audit {
        private final Queue<String> open;
        private final AtomicInteger gone = new AtomicInteger();
        /** Written and read by all readers. */
        private volatile long answeredNanos = System.nanoTime();

        Audit(List<String> ids) {
            open = new ConcurrentLinkedQueue<>(ids);
        }

        int run() throws InterruptedException {
            List<Thread> readers = new ArrayList<>();
            for (int i = 0; i < AUDITORS; i++) {
                readers.add(Thread.ofVirtual().name("canary-audit-" + i).start(this::read));
            }
            try {
                for (Thread reader : readers) {
                    reader.join();
                }
            } finally {
                readers.forEach(Thread::interrupt);
            }
            return gone.get();
        }

        private void read() {
            try {
                String id = open.poll();
                while (id != null && System.nanoTime() - answeredNanos < AUDIT_PATIENCE.toNanos()) {
                    if (!isSettled(id)) {
                        open.add(id);
                        TimeUnit.MILLISECONDS.sleep(probing.interval().toMillis());
                    }
                    id = open.poll();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        /** Whoever is refused, or asked to come back later, has not heard that anything is lost. */
        private static boolean isGone(@Nullable Answer answer) {
            return answer != null && (answer.status() < 300 || answer.status() == 404 || answer.status() == 410);
        }

        /** Whether somebody who serves reads has said that it is there, or gone. */
        private boolean isSettled(String id) throws InterruptedException {
            try {
                URI url = URI.create(StepTemplate.fill(probing.read().url(), Map.of(), _ -> id));
                Taken read = take(probing.read(), id, whereabouts.find(url));
                if (!read.passed() && !isGone(read.answer())) {
                    return false;
                }
                answeredNanos = System.nanoTime();
                gone.addAndGet(read.passed() ? 0 : 1);
                file.write(new Audited(id, sinceBeginMillis(), read.passed()));
                return true;
            } catch (IOException _) {
                // DNS does not answer, or the log takes no more: then the probes fail, too.
                return false;
            }
        }
    }

    /** Ends the probes, and waits for those under way. What they have written can still be looked for. */
    public void stop() {
        stopped.countDown();
        boolean isInterrupted = joinAll(clients);
        isInterrupted |= joinAll(List.copyOf(underWay));
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether the caller was interrupted meanwhile; then they are, too. */
    private static boolean joinAll(List<Thread> threads) {
        boolean isInterrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException _) {
                    isInterrupted = true;
                    threads.forEach(Thread::interrupt);
                }
            }
        }
        return isInterrupted;
    }

    /** Ends the probes, waits for those under way, and closes the log. */
    @Override
    public void close() {
        stop();
        try {
            file.close();
        } catch (IOException e) {
            fail(e);
        }
    }
}
