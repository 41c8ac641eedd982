package io.headgate.dns.server;

import io.headgate.dns.QueryOutcome;
import java.util.concurrent.atomic.LongAdder;

/**
 * One worker's counters of DNS traffic on one listen address. Confined to that worker's event loop, which also adds
 * them to the totals.
 */
public final class DnsListenerStats {
    final QueryOutcomeCounts udp = new QueryOutcomeCounts();
    final QueryOutcomeCounts tcp = new QueryOutcomeCounts();

    /** The responses that a signing thread could not send. Any thread counts them. */
    final LongAdder unsentLater = new LongAdder();

    long receivedBytes;
    long sentBytes;
    long unsent;
    long accepted;
    long refused;
    long evicted;
    long timedOut;
    long failures;
    int open;

    void addTo(DnsListenerStats total) {
        udp.addTo(total.udp);
        tcp.addTo(total.tcp);
        total.receivedBytes += receivedBytes;
        total.sentBytes += sentBytes;
        total.unsent += unsent + unsentLater.sum();
        total.accepted += accepted;
        total.refused += refused;
        total.evicted += evicted;
        total.timedOut += timedOut;
        total.failures += failures;
        total.open += open;
    }

    /** Datagrams with this outcome. */
    public long udp(QueryOutcome outcome) {
        return udp.of(outcome);
    }

    /** Messages over TCP with this outcome. */
    public long tcp(QueryOutcome outcome) {
        return tcp.of(outcome);
    }

    /** Of all queries over UDP. */
    public long receivedBytes() {
        return receivedBytes;
    }

    /**
     * Of all responses over UDP. Over those received it is how much a flood with forged addresses would be amplified.
     */
    public long sentBytes() {
        return sentBytes;
    }

    /** Responses over UDP that the kernel did not take. */
    public long unsent() {
        return unsent;
    }

    /** TCP connections accepted, those refused among them. */
    public long accepted() {
        return accepted;
    }

    /** TCP connections closed at once because the server was about to end. */
    public long refused() {
        return refused;
    }

    /** TCP connections closed to make room for new ones. */
    public long evicted() {
        return evicted;
    }

    /** TCP connections closed because their client took too long. */
    public long timedOut() {
        return timedOut;
    }

    /** Unexpected errors. */
    public long failures() {
        return failures;
    }

    /** TCP connections open now. */
    public int open() {
        return open;
    }
}
