package io.headgate.autoscale.handover;

import io.headgate.autoscale.activation.QueueLoad;
import io.headgate.autoscale.actuator.CommandLedger;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The side of a replaced process: reports its state, and follows the offers. Guarded by this object's lock. */
public final class SuccessorLink {
    /** A successor makes its first offer within milliseconds, unless its release makes none. */
    static final Duration OFFER_TIMEOUT = Duration.ofSeconds(10);

    private final HandoverDirectory directory;
    private final long process;
    private final Owner owner;
    private final Closeable mark;
    private final long startNanos;
    private @Nullable DrainReport reported;
    private @Nullable PoolOffer followed;
    private boolean isAdmitting = true;
    private boolean isClosed;

    /** The replaced process. */
    public interface Owner {
        /** Returns the names of the scaled pools. */
        Set<String> pools();

        /** Returns the load by activation queue. */
        Map<String, QueueLoad> loads();

        /** Returns the identifiers of the scaled pools' endpoints that are served, or are about to be. */
        Set<String> servedEndpoints();

        /** Returns the identifiers of the scaled pools' endpoints with requests in flight. */
        Set<String> busyEndpoints();

        /** Returns the latest scaling commands, by target. */
        Map<String, CommandLedger.Entry> commands();

        /** Serves the offered endpoints from now on. */
        void follow(PoolOffer offer);
    }

    /** Marks the process as draining. The successor finds it after the first {@link #poll}. */
    public SuccessorLink(HandoverDirectory directory, long process, Owner owner, long nowNanos) throws IOException {
        this.directory = directory;
        this.process = process;
        this.owner = owner;
        startNanos = nowNanos;
        mark = directory.markDraining(process);
    }

    /** Updates the report, and follows a new offer. */
    public synchronized void poll(long nowNanos) throws IOException {
        if (isClosed) {
            return;
        }
        PoolOffer offer = directory.readOffer(process);
        if (offer == null) {
            report(PoolOffer.NONE);
            if (nowNanos - startNanos >= OFFER_TIMEOUT.toNanos()) {
                follow(PoolOffer.NONE);
            }
            return;
        }
        report(offer);
        if (!offer.equals(followed) && offer.equals(directory.readOffer(process))) {
            follow(offer);
        }
    }

    private void follow(PoolOffer offer) {
        if (isAdmitting && !offer.equals(followed)) {
            followed = offer;
            owner.follow(offer);
        }
    }

    private void report(PoolOffer offer) throws IOException {
        Set<String> addresses = new HashSet<>();
        // In the order in which an endpoint passes through these states, so that none is missed.
        if (isAdmitting) {
            addresses.addAll(offer.addresses());
            addresses.addAll(followed == null ? Set.of() : followed.addresses());
            owner.servedEndpoints().forEach(id -> addresses.add(DrainReport.address(id)));
        }
        owner.busyEndpoints().forEach(id -> addresses.add(DrainReport.address(id)));
        var report = new DrainReport(owner.pools(), owner.loads(), addresses, owner.commands());
        if (!report.equals(reported)) {
            directory.writeReport(process, report);
            reported = report;
        }
    }

    /** Records that the process gets no more requests. From then on it only needs the endpoints of its tunnels. */
    public synchronized void stopAdmitting() {
        isAdmitting = false;
    }

    /**
     * Leaves a last report, which the successor deletes.
     *
     * @param lastAction runs after that, and before the successor regards this process as exited
     */
    public synchronized void close(Runnable lastAction) throws IOException {
        isClosed = true;
        try (mark) {
            directory.writeReport(process, new DrainReport(Set.of(), owner.loads(), Set.of(), owner.commands()));
            lastAction.run();
        }
    }
}
