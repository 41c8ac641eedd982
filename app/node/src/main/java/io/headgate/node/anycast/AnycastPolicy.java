package io.headgate.node.anycast;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.ListenerConfig;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which addresses a node announces and withdraws. Sans-I/O; confined to one thread at a time.
 *
 * <p>Only a cause that is specific to this node withdraws an address that it serves. The store, the health of endpoints
 * and the drain of a site are no inputs, because they would withdraw all nodes together. Readiness delays only the
 * first announcement for the same reason: a node that has been ready can become unready through shared data, such as a
 * first managed certificate in a fleet without sealing keys. A stalled event loop is specific to the node.
 */
final class AnycastPolicy {
    private enum Role {
        /** Renews routes beside the previous process, which may yet keep them, and so withdraws none. */
        SUCCESSOR,
        OWNER,
        STOPPING,
        /** Another process owns the routes. */
        RELEASED
    }

    /**
     * The state of the node.
     *
     * @param addresses those of the {@code anycast} section
     * @param active the configuration whose listeners accept
     * @param network null until the interfaces have been listed
     * @param unreadyReason null if the node is ready
     * @param stall null unless an event loop is stalled
     */
    record Facts(
            List<InetAddress> addresses,
            Configuration active,
            @Nullable HostNetwork network,
            @Nullable String unreadyReason,
            @Nullable String stall) {}

    /**
     * The routes to send to BIRD.
     *
     * @param withheld the reason for each configured address that is not announced
     */
    record Decision(List<InetAddress> announce, List<InetAddress> withdraw, Map<InetAddress, String> withheld) {}

    private Role role;

    /** Never becomes false again. A successor continues the service of a node that was ready. */
    private boolean hasBeenReady;

    private List<InetAddress> announced = List.of();

    AnycastPolicy(boolean isSuccessor) {
        role = isSuccessor ? Role.SUCCESSOR : Role.OWNER;
        hasBeenReady = isSuccessor;
    }

    Decision step(Facts facts) {
        hasBeenReady |= facts.unreadyReason() == null;
        List<InetAddress> announce = new ArrayList<>();
        Map<InetAddress, String> withheld = new HashMap<>();
        for (InetAddress address : facts.addresses()) {
            String reason = obstacle(address, facts);
            if (reason == null) {
                announce.add(address);
            } else {
                withheld.put(address, reason);
            }
        }
        List<InetAddress> withdraw = role == Role.SUCCESSOR || role == Role.RELEASED
                ? List.of()
                : announced.stream().filter(each -> !announce.contains(each)).toList();
        announced = List.copyOf(announce);
        return new Decision(announced, withdraw, Map.copyOf(withheld));
    }

    private @Nullable String obstacle(InetAddress address, Facts facts) {
        if (role == Role.STOPPING) {
            return "the node is shutting down";
        }
        if (role == Role.RELEASED) {
            return "another process serves";
        }
        if (facts.stall() != null) {
            return facts.stall();
        }
        HostNetwork network = facts.network();
        if (!hasBeenReady || network == null) {
            return "the node is not ready" + (hasBeenReady ? "" : ": " + facts.unreadyReason());
        }
        String obstacle = network.obstacle(address);
        return obstacle != null || isServed(address, facts.active())
                ? obstacle
                : "no listener is bound to this address or to a wildcard";
    }

    private static boolean isServed(InetAddress address, Configuration active) {
        DnsConfig dns = active.dns();
        // The active configuration lists the addresses that a wildcard in dns.bind stands for.
        return (dns != null && dns.bind().stream().anyMatch(bind -> address.equals(bind.getAddress())))
                || active.listeners().stream().anyMatch(listener -> accepts(listener, address));
    }

    private static boolean accepts(ListenerConfig listener, InetAddress address) {
        if (listener.socketFile() != null) {
            return false;
        }
        InetAddress bound = listener.bind().getAddress();
        return bound.isAnyLocalAddress()
                ? address instanceof Inet4Address || !listener.isIpv4Only()
                : bound.equals(address);
    }

    /** Returns whether the node has not been ready yet. */
    boolean isStarting() {
        return !hasBeenReady;
    }

    /** Returns whether this process is the one that reports changes of the routes. */
    boolean ownsRoutes() {
        return role == Role.OWNER || role == Role.STOPPING;
    }

    /** Makes a successor the owner of the routes. */
    void takeOver() {
        if (role == Role.SUCCESSOR) {
            role = Role.OWNER;
        }
    }

    /** Leaves the routes to the successor. */
    void release() {
        role = Role.RELEASED;
    }

    /** Withdraws all routes in the next step, unless they belong to the other process of a handover. */
    void stop() {
        role = ownsRoutes() ? Role.STOPPING : Role.RELEASED;
    }
}
