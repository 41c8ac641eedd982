package io.headgate.node.anycast;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.anycast.AnycastConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.node.anycast.AnycastPolicy.Decision;
import io.headgate.node.anycast.AnycastPolicy.Facts;
import io.headgate.node.anycast.BirdMonitor.Export;
import io.headgate.node.anycast.HostNetwork.RipLink;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the decisions of {@link AnycastPolicy} and reports them. Guarded by {@code this}, under which nothing
 * blocks. Packets are sent under the lock, so that no renewal follows a withdrawal.
 */
final class AnycastService implements AutoCloseable {
    /** An eighth of the timeout that the guide configures in BIRD. */
    private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(250);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final AnycastPolicy policy;
    private final Supplier<@Nullable String> unreadyReason;
    private final Supplier<@Nullable String> stall;
    private final EventLog events;
    private final SupervisedTask renewal;
    private final SupervisedTask polling;
    private final RipSender ipv4 = new RipSender();
    private final RipSender ipv6 = new RipSender();

    /** Confined to the polling task. */
    private final BirdMonitor monitor = new BirdMonitor();

    private boolean isStarted;
    private AnycastConfig settings;
    private Configuration active;
    private @Nullable HostNetwork network;
    private Map<InetAddress, Export> exports = Map.of();
    private List<InetAddress> announced = List.of();

    /** The rows as last logged, by address. */
    private final Map<String, AnycastRow> logged = new HashMap<>();

    /** Written under the lock, read by any thread. */
    private volatile List<AnycastRow> rows = List.of();

    AnycastService(
            AnycastConfig settings,
            Configuration active,
            boolean isSuccessor,
            Supplier<@Nullable String> unreadyReason,
            Supplier<@Nullable String> stall,
            TaskSupervisor tasks,
            EventLog events) {
        this.settings = settings;
        this.active = active;
        this.unreadyReason = unreadyReason;
        this.stall = stall;
        this.events = events;
        policy = new AnycastPolicy(isSuccessor);
        // A platform thread, because busy virtual threads would delay it until the routes expire.
        renewal = tasks.platformTask("anycast-routes", () -> {
            renew();
            return RENEWAL_INTERVAL;
        });
        polling = tasks.platformTask("anycast-status", this::poll);
    }

    /** Adopts new settings, and starts the tasks on the first call. */
    void configure(AnycastConfig next, Configuration configuration) {
        boolean isDue;
        synchronized (this) {
            isDue = !isStarted || !next.equals(settings);
            isStarted = true;
            settings = next;
            active = configuration;
        }
        if (isDue) {
            polling.wake();
            renewal.wake();
        }
    }

    List<AnycastRow> rows() {
        return rows;
    }

    synchronized void takeOver() {
        policy.takeOver();
    }

    synchronized void release() {
        policy.release();
    }

    /** Withdraws all routes for good, and returns whether there were any. */
    synchronized boolean stop() {
        boolean hadRoutes = policy.ownsRoutes() && !announced.isEmpty();
        policy.stop();
        step("the node is shutting down");
        return hadRoutes;
    }

    private void renew() {
        step(unreadyReason.get());
    }

    private synchronized void step(@Nullable String unready) {
        Decision decision = policy.step(new Facts(settings.addresses(), active, network, unready, stall.get()));
        Map<InetAddress, String> withheld = new HashMap<>(decision.withheld());
        if (network != null) {
            send(ipv4, network.ipv4(), decision, /* isIpv4= */ true, withheld);
            send(ipv6, network.ipv6(), decision, /* isIpv4= */ false, withheld);
        }
        announced = decision.announce().stream()
                .filter(address -> !withheld.containsKey(address))
                .toList();
        rows = settings.addresses().stream()
                .map(address -> row(address, withheld.get(address)))
                .toList();
        if (network != null && policy.ownsRoutes() && !policy.isStarting()) {
            logChanges();
        }
    }

    /** Sends the routes of one family, and adds those that it cannot announce to {@code withheld}. */
    private static void send(
            RipSender sender,
            @Nullable RipLink link,
            Decision decision,
            boolean isIpv4,
            Map<InetAddress, String> withheld) {
        if (link == null) {
            sender.close();
            return;
        }
        List<InetAddress> announce = ofFamily(decision.announce(), isIpv4);
        try {
            sender.send(link, ofFamily(decision.withdraw(), isIpv4), RipPackets.INFINITY);
            sender.send(link, announce, RipPackets.REACHABLE);
        } catch (IOException e) {
            // A withdrawal that fails is not repeated, because the route expires.
            String problem = "cannot send from UDP port " + link.node().getPort() + ": " + ErrorText.of(e)
                    + (ErrorText.of(e).contains("Permission denied") ? ". The node needs CAP_NET_BIND_SERVICE." : "");
            announce.forEach(address -> withheld.put(address, problem));
        }
    }

    private static List<InetAddress> ofFamily(List<InetAddress> addresses, boolean isIpv4) {
        return addresses.stream()
                .filter(address -> (address instanceof Inet4Address) == isIpv4)
                .toList();
    }

    private AnycastRow row(InetAddress address, @Nullable String withheldReason) {
        Export export = exports.get(address);
        String problem = withheldReason;
        if (export != null && export.problem() != null && export.wasAnnounced() == (withheldReason == null)) {
            problem = withheldReason == null ? export.problem() : withheldReason + " (" + export.problem() + ")";
        }
        return new AnycastRow(
                AddressText.of(address), withheldReason == null, export == null ? null : export.peers(), problem);
    }

    private void logChanges() {
        Map<String, AnycastRow> before = new HashMap<>(logged);
        logged.clear();
        for (AnycastRow row : rows) {
            logged.put(row.address(), row);
            AnycastRow last = before.remove(row.address());
            if (last == null
                    || last.isAnnounced() != row.isAnnounced()
                    || !Objects.equals(last.problem(), row.problem())) {
                log(row.address(), row.isAnnounced(), row.problem());
            }
        }
        before.keySet().forEach(address -> log(address, /* isAnnounced= */ false, "it was removed from the file"));
    }

    private void log(String address, boolean isAnnounced, @Nullable String problem) {
        String state = isAnnounced ? "announced" : "withdrawn";
        events.publish(
                NodeEvent.Kind.ANYCAST,
                address + " is " + state + (problem == null ? "" : (isAnnounced ? ", but " : ": ") + problem),
                fields(entry("address", address), entry("state", state)));
    }

    /** If the interfaces cannot be listed, for example without file descriptors, the last list stays in use. */
    private Duration poll() throws IOException {
        AnycastConfig polled;
        List<InetAddress> expected;
        synchronized (this) {
            polled = settings;
            expected = announced;
        }
        if (polled.addresses().isEmpty()) {
            return SupervisedTask.UNTIL_WOKEN;
        }
        HostNetwork listed = HostNetwork.read(polled.interfaceName());
        synchronized (this) {
            network = listed;
        }
        renewal.wake();
        Path socket = polled.birdSocket();
        Map<InetAddress, Export> found = socket == null ? Map.of() : monitor.poll(socket, polled.addresses(), expected);
        synchronized (this) {
            exports = found;
        }
        return POLL_INTERVAL;
    }

    @Override
    public void close() {
        boolean _ = stop();
        polling.close();
        renewal.close();
        synchronized (this) {
            ipv4.close();
            ipv6.close();
        }
    }
}
