package io.headgate.importer.caddy;

import io.headgate.base.AddressText;
import io.headgate.base.IpNetwork;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ProxyProtocolOutput;
import io.headgate.proxy.route.ProxyHeaderPolicy.Required;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Translates the listener wrapper {@code proxy_protocol}. Stateless.
 *
 * <p>Caddy closes a connection from a peer in {@code deny} if it has a header, and uses an optional header from a peer
 * in {@code allow} or on a Unix socket. Other peers get the {@code fallback_policy}, which by default discards an
 * optional header.
 */
final class ProxyProtocolWrapper {
    private ProxyProtocolWrapper() {}

    /** @param precedesTls whether the wrapper {@code tls} comes later in the list */
    static void configure(CaddyDirective wrapper, boolean precedesTls, OutputMap listener) {
        if (listener.has("protocol") && !precedesTls) {
            wrapper.unsupported("Without a later wrapper tls, Caddy reads the header inside TLS. Headgate reads it only"
                    + " before the handshake: set the listener's proxy-protocol for that.");
            return;
        }
        wrapper.children("timeout")
                .forEach(timeout -> timeout.entry().differs("The listener's timeouts.head limits the wait."));
        if (String.valueOf(listener.get("bind")).startsWith("unix:")) {
            ProxyProtocolOutput.addTo(listener, ProxyProtocolOutput.ANY_PEER, Required.NONE);
            return;
        }
        List<String> from = networks(wrapper, "allow");
        List<String> denied = networks(wrapper, "deny");
        Required required = Required.NONE;
        List<CaddyDirective> policies = wrapper.children("fallback_policy");
        if (!policies.isEmpty()) {
            CaddyDirective policy = policies.getLast();
            switch (policy.arg(0).toLowerCase(Locale.ROOT)) {
                case "ignore" -> {}
                case "use" -> from = ProxyProtocolOutput.ANY_PEER;
                case "require" -> {
                    if (!from.isEmpty() || !denied.isEmpty()) {
                        policy.entry().differs("Peers in allow and deny must send a PROXY header too.");
                    }
                    from = ProxyProtocolOutput.ANY_PEER;
                    required = Required.ALL;
                }
                case "reject", "skip" -> reportDiscarded(policy);
                default -> throw policy.invalid(policy.arg(0) + " (expected: ignore, use, reject, require or skip)");
            }
        }
        wrapper.children("deny").forEach(ProxyProtocolWrapper::reportDiscarded);
        for (String network : denied) {
            IpNetwork excluded = IpNetwork.parse(network);
            from = from.stream().flatMap(each -> without(each, excluded)).toList();
        }
        ProxyProtocolOutput.addTo(listener, from, required);
    }

    private static void reportDiscarded(CaddyDirective option) {
        option.entry()
                .differs("Headgate discards such a peer's PROXY header, and serves the peer under its own address.");
    }

    private static List<String> networks(CaddyDirective wrapper, String name) {
        return wrapper.children(name).stream()
                .flatMap(option -> {
                    if (option.args().stream().anyMatch(arg -> arg.contains("%"))) {
                        throw option.invalid(String.join(" ", option.args()) + " (expected: networks without a zone)");
                    }
                    return CaddyValues.networks(option, option.args()).stream();
                })
                .distinct()
                .toList();
    }

    /** Halves a network until each part is inside or outside {@code excluded}, and returns those outside. */
    private static Stream<String> without(String text, IpNetwork excluded) {
        IpNetwork network = IpNetwork.parse(text);
        if (excluded.length() <= network.length()) {
            return excluded.contains(network.address()) ? Stream.empty() : Stream.of(text);
        }
        if (!network.contains(excluded.address())) {
            return Stream.of(text);
        }
        byte[] upper = network.address().getAddress();
        upper[network.length() / Byte.SIZE] |= (byte) (0x80 >> network.length() % Byte.SIZE);
        try {
            return Stream.of(network.address(), InetAddress.getByAddress(upper))
                    .flatMap(start -> without(AddressText.of(start) + "/" + (network.length() + 1), excluded));
        } catch (UnknownHostException e) {
            throw new IllegalStateException(upper.length + " bytes (expected: 4 or 16)", e);
        }
    }
}
