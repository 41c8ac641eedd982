package io.headgate.node.transfer;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.dns.server.ZoneTransfers;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts and logs the transfers of each zone. Thread-safe. */
final class TransferLog implements ZoneTransfers.Listener {
    /** Any client can cause a rejection, so they must not push other events out of the log. */
    private static final long REJECTION_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final class Counters {
        final LongAdder sent = new LongAdder();
        final LongAdder aborted = new LongAdder();
        final LongAdder rejected = new LongAdder();

        /** The last serial that was logged as sent, and its client: a client may repeat a transfer at will. */
        volatile String lastSent = "";

        final AtomicLong nextRejectionNanos = new AtomicLong(System.nanoTime());
    }

    private final EventLog events;
    private final Map<DnsName, Counters> zones = new ConcurrentHashMap<>();

    TransferLog(EventLog events) {
        this.events = events;
    }

    private Counters of(DnsName zone) {
        return zones.computeIfAbsent(zone, _ -> new Counters());
    }

    TransferRow row(DnsName zone, @Nullable Long serial, @Nullable String problem) {
        Counters counters = of(zone);
        return new TransferRow(
                TransferService.key(zone),
                serial,
                counters.sent.sum(),
                counters.aborted.sum(),
                counters.rejected.sum(),
                problem);
    }

    @Override
    public void sent(DnsName zone, IpAddress client, long serial) {
        Counters counters = of(zone);
        counters.sent.increment();
        String text = "sent serial " + serial + " to " + client;
        if (!text.equals(counters.lastSent)) {
            counters.lastSent = text;
            publish(zone, client.toString(), text);
        }
    }

    @Override
    public void aborted(DnsName zone, IpAddress client) {
        of(zone).aborted.increment();
        publishSparingly(zone, client, "the connection of " + client + " ended during a transfer");
    }

    @Override
    public void rejected(DnsName zone, IpAddress client, String reason) {
        of(zone).rejected.increment();
        publishSparingly(zone, client, "rejected a transfer to " + client + ", because " + reason);
    }

    private void publishSparingly(DnsName zone, IpAddress client, String text) {
        AtomicLong next = of(zone).nextRejectionNanos;
        long dueNanos = next.get();
        long nowNanos = System.nanoTime();
        if (dueNanos - nowNanos <= 0 && next.compareAndSet(dueNanos, nowNanos + REJECTION_INTERVAL_NANOS)) {
            publish(zone, client.toString(), text);
        }
    }

    void publish(DnsName zone, String secondary, String text) {
        String name = TransferService.key(zone);
        events.publish(
                NodeEvent.Kind.TRANSFER,
                "zone " + name + ": " + text,
                fields(entry("zone", name), entry("secondary", secondary)));
    }

    void publish(DnsName zone, String text) {
        String name = TransferService.key(zone);
        events.publish(NodeEvent.Kind.TRANSFER, "zone " + name + ": " + text, fields(entry("zone", name)));
    }
}
