package io.headgate.nftables;

import io.headgate.balance.Balancer;
import io.headgate.balance.BalancerConfig;
import io.headgate.balance.BalancerPlan;
import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.KeyHash;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.balance.TriedEndpoints;
import io.headgate.nftables.KernelListener.ClientKey;
import io.headgate.nftables.KernelListener.Protocol;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** Builds listeners for tests. */
final class Listeners {
    private static final ClientKey BY_ADDRESS = new ClientKey.Network(32, 128);

    private Listeners() {}

    /** A pool of endpoints that are all alike but for the drained ones, chosen by the client's address. */
    static BalancerPlan plan(List<String> ids, String... drained) {
        return BalancerPlan.compile(
                BalancerConfig.of(new BalancingPolicy.Maglev(SlotTable.SIZE)),
                ids.stream()
                        .map(id -> new EndpointSpec(
                                id,
                                /* site= */ "",
                                /* weight= */ 1,
                                List.of(drained).contains(id) ? NewWorkPolicy.NEVER : NewWorkPolicy.ALWAYS))
                        .toList());
    }

    /** A listener whose endpoints are named by their addresses. */
    static KernelListener listener(
            Protocol protocol,
            ForwardingMode forwarding,
            String address,
            int port,
            int endpointPort,
            List<String> endpoints) {
        return new KernelListener(
                protocol.word() + port,
                protocol,
                new InetSocketAddress(InetAddress.ofLiteral(address), port),
                forwarding,
                BY_ADDRESS,
                plan(endpoints),
                endpoints.stream()
                        .map(endpoint -> new InetSocketAddress(InetAddress.ofLiteral(endpoint), endpointPort))
                        .toList());
    }

    /** The same with health checks. */
    static KernelListener checked(KernelListener listener) {
        BalancerConfig config = listener.plan().config();
        var checked = new BalancerConfig(
                config.policy(),
                config.ownSite(),
                config.panicPercent(),
                config.whenAllDown(),
                config.ejection(),
                config.slowStart(),
                config.limits(),
                config.spillOverPercent(),
                /* healthChecked= */ true);
        return new KernelListener(
                listener.name(),
                listener.protocol(),
                listener.bind(),
                listener.forwarding(),
                listener.key(),
                BalancerPlan.compile(checked, listener.plan().endpoints()),
                listener.endpoints());
    }

    static List<EndpointHealth> healthy(KernelListener listener) {
        return listener.endpoints().stream().map(_ -> EndpointHealth.HEALTHY).toList();
    }

    /** The endpoint that a balancer in user space chooses for a client. */
    static String chosen(BalancerPlan plan, String client) {
        byte[] address = InetAddress.ofLiteral(client).getAddress();
        long hash = KeyHash.ofNetwork(address, address.length * 8);
        int index = new Balancer(plan, 0).pick(hash, /* randomBits= */ 0, new TriedEndpoints(), 0);
        return plan.endpoints().get(index).id();
    }
}
