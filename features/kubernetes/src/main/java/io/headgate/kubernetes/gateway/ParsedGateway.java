package io.headgate.kubernetes.gateway;

import io.headgate.configuration.model.ClientAuthConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.translation.ObjectNotice;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Gateway of this controller, with its references resolved.
 *
 * @param clientAuth the policies for client certificates, by the port of the HTTPS listeners
 * @param backendCertificate the client certificate for backends; null for none
 */
record ParsedGateway(
        ClusterObject object,
        List<GatewayListener> listeners,
        Map<Integer, ClientAuthConfig> clientAuth,
        Http3Ports http3,
        ListenerConfig.@Nullable Certificate backendCertificate,
        StatusCondition accepted,
        StatusCondition resolvedRefs) {

    boolean serves(GatewayListener listener) {
        return accepted.isTrue() && listener.isValid();
    }

    /** Returns the listeners that have a supported protocol, by their port. */
    Map<GatewayPort, List<GatewayListener>> ports() {
        return listeners.stream()
                .filter(listener -> listener.protocol() != null)
                .collect(Collectors.groupingBy(GatewayListener::port, LinkedHashMap::new, Collectors.toList()));
    }

    /** Returns a notice for each problem. */
    List<ObjectNotice> notices() {
        Set<ObjectNotice> notices = new LinkedHashSet<>();
        if (!accepted.isTrue()) {
            notices.add(accepted.notice(object.id(), ObjectNotice.Severity.REJECTED));
        }
        Stream.concat(listeners.stream().map(GatewayListener::finding), Stream.of(resolvedRefs))
                .filter(condition -> !condition.isTrue() && !condition.reason().equals("ListenersNotResolved"))
                .forEach(condition -> notices.add(condition.notice(object.id(), ObjectNotice.Severity.DEGRADED)));
        notices.addAll(http3.notices());
        return List.copyOf(notices);
    }
}
