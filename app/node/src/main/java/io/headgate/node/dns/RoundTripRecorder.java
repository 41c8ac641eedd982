package io.headgate.node.dns;

import io.headgate.base.Backoff;
import io.headgate.base.DurableFiles;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.dns.map.RoundTripCollector;
import io.headgate.dns.map.RoundTripReport;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.proxy.stats.RoundTripObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the round-trip times of this node's clients and writes them to a file every minute, as input for network
 * maps. It resumes from the file's previous contents. Event loops call it; one thread configures and closes it.
 */
public final class RoundTripRecorder implements RoundTripObserver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RoundTripRecorder.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final Path file;
    private final String node;
    private final String site;
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by {@link #lock}, as is the next one. */
    private final RoundTripCollector roundTrips = new RoundTripCollector();

    private final ClientAddress address = new ClientAddress();
    private final SupervisedTask writer;

    /** Whether the current failure has been logged. Confined to the writer. */
    private boolean isFailing;

    /**
     * @param file relative names are those of the process; the node is named like the file, without what follows the
     * first dot
     */
    public RoundTripRecorder(Path file, String site, TaskSupervisor tasks) {
        this.file = file;
        this.site = site;
        node = file.getFileName().toString().replaceFirst("\\..*", "");
        restore();
        writer = tasks.task("round-trips", new WriteStep());
        writer.wake();
    }

    boolean is(Path otherFile, String otherSite) {
        return file.equals(otherFile) && site.equals(otherSite);
    }

    private static long nowSeconds() {
        return System.currentTimeMillis() / 1_000;
    }

    private void restore() {
        try {
            RoundTripReport before = RoundTripReport.parse(Files.readString(file));
            if (before.site().equals(site)) {
                roundTrips.restore(before, nowSeconds());
            }
        } catch (NoSuchFileException _) {
            LOG.debug("round-trip file {} does not exist yet", file);
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "cannot load the round-trip file {}: {}; starting with no measurements",
                    file,
                    ErrorText.of(file, e));
        }
    }

    /** Leaves a connection out rather than wait: others will be measured. */
    @Override
    public void onSample(InetAddress client, int micros) {
        if (lock.tryLock()) {
            try {
                address.set(client.getAddress());
                roundTrips.add(address, micros, RoundTripObserver.SAMPLED, nowSeconds());
            } finally {
                lock.unlock();
            }
        }
    }

    private final class WriteStep implements SupervisedTask.Step {
        @Override
        public Duration run() throws IOException, InterruptedException {
            Thread.sleep(INTERVAL);
            write();
            return Duration.ZERO;
        }

        /** Each step begins with its pause. */
        @Override
        public Backoff backoff() {
            return Backoff.NONE;
        }

        @Override
        public void stop() throws IOException {
            write();
        }
    }

    private void write() throws IOException {
        long now = nowSeconds();
        RoundTripReport report;
        lock.lock();
        try {
            report = new RoundTripReport(node, site, now, roundTrips.samples(now));
        } finally {
            lock.unlock();
        }
        try {
            DurableFiles.replaceTarget(file, report.format());
            isFailing = false;
        } catch (IOException e) {
            // Closing interrupts a write, which is then repeated.
            if (!isFailing && !Thread.currentThread().isInterrupted()) {
                isFailing = true;
                LOG.warn("cannot write the round-trip file {}: {}; retrying every minute", file, ErrorText.of(file, e));
            }
            throw e;
        }
    }

    /** Writes for the last time. */
    @Override
    public void close() {
        writer.close(CLOSE_TIMEOUT);
    }
}
