package io.headgate.importer.output;

import io.headgate.proxy.route.ProxyHeaderPolicy.Required;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Writes a listener's {@code proxy-protocol}. Stateless. */
public final class ProxyProtocolOutput {
    /** All peers, including those of a Unix socket. */
    public static final List<String> ANY_PEER = List.of("0.0.0.0/0", "::/0");

    /** The report on HTTP/3 for a listener for which {@link #isRequired} holds. */
    public static final String NO_HTTP3 =
            "A listener that requires the PROXY protocol cannot serve HTTP/3. Clients use TLS over TCP.";

    private ProxyProtocolOutput() {}

    /** Returns whether some peers of the listener must send a header. */
    public static boolean isRequired(OutputMap listener) {
        return listener.get("proxy-protocol") instanceof OutputMap policy && !"none".equals(policy.get("required"));
    }

    /** Makes the header name the client if its sender is in one of the networks {@code from}. */
    public static void addTo(OutputMap listener, Collection<String> from, Required required) {
        listener.put(
                "proxy-protocol",
                OutputMap.of("from", List.copyOf(from))
                        .put("required", required.name().toLowerCase(Locale.ROOT)));
    }
}
