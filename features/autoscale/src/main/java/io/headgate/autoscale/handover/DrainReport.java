package io.headgate.autoscale.handover;

import io.headgate.autoscale.activation.QueueLoad;
import io.headgate.autoscale.actuator.CommandLedger;
import java.util.Map;
import java.util.Set;

/**
 * The state of a replaced process that the newest process of the node must respect.
 *
 * @param pools the names of its scaled pools
 * @param loads by activation queue
 * @param addresses of the endpoints to which it has sent requests that are in flight, or may send new ones
 * @param commands its latest scaling commands, by target
 */
record DrainReport(
        Set<String> pools,
        Map<String, QueueLoad> loads,
        Set<String> addresses,
        Map<String, CommandLedger.Entry> commands) {
    DrainReport {
        pools = Set.copyOf(pools);
        loads = Map.copyOf(loads);
        addresses = Set.copyOf(addresses);
        commands = Map.copyOf(commands);
    }

    /** Returns the address in an endpoint's identifier, without the site. */
    static String address(String endpointId) {
        return endpointId.substring(endpointId.indexOf('/') + 1);
    }
}
