package io.headgate.node.transfer;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.dns.server.DnsClient;
import io.headgate.dns.transfer.SecondaryGroup;
import io.headgate.dns.transfer.SecondaryRequests;
import io.headgate.dns.transfer.SecondaryTracker;
import io.headgate.dns.transfer.SecondaryTracker.State;
import io.headgate.dns.transfer.TsigClient;
import io.headgate.dns.transfer.TsigKey;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Notifies one address of the serials of its zones, and polls it for theirs. Each address has its own task, so that a
 * silent one delays no other. Guarded by this object's lock, which is not held during a request.
 */
final class SecondaryNotifier implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int SERVER_FAILURE = 2;

    /** A secondary that lags for this long is logged. */
    private static final Duration LOGGED_LAG = Duration.ofSeconds(30);

    /** The serial that the secondary should have for one zone. */
    record Wanted(SecondaryGroup group, long serial) {}

    private static final class Followed {
        final SecondaryTracker tracker;
        Wanted wanted;

        /** The reason why the last NOTIFY failed; null if it was acknowledged. */
        @Nullable
        String failure;

        boolean isLogged;

        Followed(Wanted wanted, long nowNanos) {
            this.wanted = wanted;
            tracker = new SecondaryTracker(wanted.serial, nowNanos);
        }
    }

    private record Due(DnsName zone, Wanted wanted, boolean needsNotify, List<InetAddress> listening) {}

    private final InetSocketAddress address;
    private final TransferLog log;
    private final SupervisedTask task;
    private final Map<DnsName, Followed> zones = new HashMap<>();
    private List<InetAddress> listening = List.of();

    /** Selects the source address, and advances after each failed NOTIFY. Confined to the task. */
    private int sourceIndex;

    SecondaryNotifier(InetSocketAddress address, TransferLog log, TaskSupervisor tasks) {
        this.address = address;
        this.log = log;
        task = tasks.task("dns-notify", this::step);
    }

    /** @param own the addresses on which the node answers DNS queries */
    synchronized void follow(Map<DnsName, Wanted> next, List<InetAddress> own) {
        long nowNanos = System.nanoTime();
        listening = own;
        zones.keySet().retainAll(next.keySet());
        next.forEach((zone, wanted) -> {
            Followed followed = zones.get(zone);
            if (followed == null || !followed.wanted.group.equals(wanted.group)) {
                zones.put(zone, new Followed(wanted, nowNanos));
            } else {
                followed.wanted = wanted;
                followed.tracker.want(wanted.serial, nowNanos);
            }
        });
        task.wake();
    }

    private Duration step() {
        Due due;
        synchronized (this) {
            long nowNanos = System.nanoTime();
            Map.Entry<DnsName, Followed> first = zones.entrySet().stream()
                    .min(Comparator.comparingLong(
                            zone -> zone.getValue().tracker.nanosUntilDue(nowNanos)))
                    .orElse(null);
            if (first == null) {
                return SupervisedTask.UNTIL_WOKEN;
            }
            SecondaryTracker tracker = first.getValue().tracker;
            if (tracker.nanosUntilDue(nowNanos) > 0) {
                return Duration.ofNanos(tracker.nanosUntilDue(nowNanos));
            }
            due = new Due(first.getKey(), first.getValue().wanted, tracker.needsNotify(), listening);
        }
        var client = new DnsClient(TIMEOUT, /* attempts= */ 1, source(due.listening));
        String failure = due.needsNotify ? sendNotify(client, due) : null;
        sourceIndex += failure == null ? 0 : 1;
        completed(due, poll(client, due, due.needsNotify && failure == null), failure);
        return Duration.ZERO;
    }

    /** Secondaries accept a NOTIFY only from a primary's address. The one that the kernel prefers is tried first. */
    private @Nullable InetAddress source(List<InetAddress> own) {
        InetAddress target = address.getAddress();
        InetAddress routed = routedSource();
        List<InetAddress> usable = own.stream()
                .filter(each -> each.getClass() == target.getClass() && !each.isLinkLocalAddress())
                .filter(each -> target.isLoopbackAddress() || !each.isLoopbackAddress())
                .sorted(Comparator.comparing(each -> !each.equals(routed)))
                .toList();
        return usable.isEmpty() ? null : usable.get(Math.floorMod(sourceIndex, usable.size()));
    }

    private @Nullable InetAddress routedSource() {
        try (var socket = new DatagramSocket()) {
            socket.connect(address);
            return socket.getLocalAddress();
        } catch (IOException _) {
            return null; // The request reports it.
        }
    }

    /** Returns null if the secondary acknowledges it, and otherwise the reason. */
    private @Nullable String sendNotify(DnsClient client, Due due) {
        String from = client.source() == null ? "NOTIFY" : "NOTIFY from " + AddressText.of(client.source());
        try {
            int code = exchange(client, SecondaryRequests.notification(due.zone, DnsClient.nextId()), due)
                    .rcode();
            return code == 0
                    ? null
                    : from + " got the response code " + code + ". Allow it in the secondary's configuration";
        } catch (PortUnreachableException _) {
            return from + " failed: nothing listens on that port";
        } catch (IOException e) {
            return from + " failed: " + ErrorText.of(e);
        }
    }

    /** The query is not signed, because secondaries commonly allow a key only for NOTIFY and transfers. */
    private SecondaryTracker.Round poll(DnsClient client, Due due, boolean isAcknowledged) {
        try {
            byte[] response = client.exchange(address, SecondaryRequests.soaQuery(due.zone, DnsClient.nextId()));
            DnsMessage parsed = DnsMessage.parse(response, response.length);
            OptionalLong serial = SecondaryRequests.serial(parsed, due.zone);
            return new SecondaryTracker.Round(
                    isAcknowledged, serial.isPresent() ? serial.getAsLong() : null, parsed.rcode() == SERVER_FAILURE);
        } catch (IOException _) {
            return new SecondaryTracker.Round(isAcknowledged, /* serial= */ null, /* hasNoZone= */ false);
        }
    }

    private DnsMessage exchange(DnsClient client, byte[] request, Due due) throws IOException {
        TsigKey key = due.wanted.group.key();
        if (key == null) {
            byte[] response = client.exchange(address, request);
            return DnsMessage.parse(response, response.length);
        }
        var tsig = new TsigClient(key);
        byte[] response =
                client.exchange(address, tsig.sign(request, Instant.now().getEpochSecond()));
        return tsig.verify(response, response.length, Instant.now().getEpochSecond());
    }

    private void completed(Due due, SecondaryTracker.Round round, @Nullable String failure) {
        String news = null;
        synchronized (this) {
            Followed followed = zones.get(due.zone);
            if (followed == null || !followed.wanted.equals(due.wanted)) {
                return; // The round for the new serial is due at once.
            }
            followed.tracker.completed(round, System.nanoTime());
            followed.failure = due.needsNotify ? failure : followed.failure;
            SecondaryRow row = row(due.zone, followed);
            if (followed.isLogged
                    ? row.problem() == null
                    : followed.tracker.lag(System.nanoTime()).compareTo(LOGGED_LAG) >= 0) {
                followed.isLogged = !followed.isLogged;
                news = followed.isLogged ? " is not up to date. " + row.problem() : " is up to date again";
            }
        }
        if (news != null) {
            log.publish(due.zone, AddressText.of(address), "the secondary " + AddressText.of(address) + news);
        }
    }

    synchronized @Nullable SecondaryRow row(DnsName zone) {
        Followed followed = zones.get(zone);
        return followed == null ? null : row(zone, followed);
    }

    private SecondaryRow row(DnsName zone, Followed followed) {
        SecondaryTracker tracker = followed.tracker;
        State state = tracker.state();
        String failure = followed.failure == null ? null : followed.failure + ".";
        String problem = switch (state) {
            case CURRENT, NOTIFIED -> null;
            case BEHIND -> failure != null ? failure : "It has not transferred the serial yet.";
            case UNKNOWN -> failure != null ? failure : "It has not responded yet.";
            case AHEAD -> "Its serial is greater than this node's. If no other node has that serial, force a transfer.";
        };
        return new SecondaryRow(
                TransferService.key(zone),
                followed.wanted.group.name(),
                AddressText.of(address),
                state,
                tracker.serial(),
                tracker.lag(System.nanoTime()).toSeconds(),
                problem);
    }

    @Override
    public void close() {
        task.close();
    }
}
