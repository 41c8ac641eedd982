package io.headgate.dns.server;

import io.headgate.dns.DnsResponder;
import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.dnssec.PendingResponse;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.zone.ZoneSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The data from which all workers of a server answer: the latest snapshot, and the threads that sign its zones, which
 * start with the first signed zone. One thread at a time publishes and closes; any thread reads.
 */
final class DnsAnswers implements AutoCloseable {
    private final int signingThreads;

    private volatile DnsSnapshot snapshot = DnsSnapshot.of(ZoneSet.of(List.of()), SiteStates.ALL_UP);
    private volatile @Nullable SigningPool signers;
    private volatile @Nullable ZoneTransfers transfers;

    DnsAnswers(int signingThreads) {
        this.signingThreads = signingThreads;
    }

    DnsSnapshot snapshot() {
        return snapshot;
    }

    void publish(DnsSnapshot next) {
        SigningPool pool = signers;
        if (pool == null && !next.keys().isEmpty()) {
            pool = new SigningPool(signingThreads, this::snapshot);
            pool.start();
            signers = pool;
        }
        snapshot = next;
        if (pool != null) {
            pool.snapshotChanged();
        }
    }

    void publishTransfers(@Nullable ZoneTransfers next) {
        transfers = next;
    }

    /** Returns the object that has to replace a responder's last response; null if that stands. */
    @Nullable
    ZoneTransfers transfersFor(DnsResponder responder) {
        return responder.isFromSecondary() ? transfers : null;
    }

    /** See {@link SigningPool#trySubmit}. */
    boolean trySign(PendingResponse response, Consumer<byte @Nullable []> done) {
        SigningPool pool = signers;
        return pool != null && pool.trySubmit(response, done);
    }

    SigningStats signingStats() {
        SigningPool pool = signers;
        return pool == null ? SigningStats.NONE : pool.stats();
    }

    /** Completes the responses that are waiting for signatures. */
    @Override
    public void close() {
        SigningPool pool = signers;
        if (pool != null) {
            pool.close();
        }
    }
}
