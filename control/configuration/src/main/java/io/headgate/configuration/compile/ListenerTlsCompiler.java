package io.headgate.configuration.compile;

import io.headgate.configuration.model.ClientAuthConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.HostTlsConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ListenerConfig.TlsNames;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.tls.ClientAuthPolicy;
import io.headgate.proxy.tls.HostTls;
import io.headgate.proxy.tls.ServerNameTable;
import io.headgate.proxy.tls.ServerTls;
import io.headgate.proxy.tls.TcpTermination;
import io.headgate.proxy.tls.TlsParameters;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the TLS settings of one configuration's listeners and hosts. Whatever is unchanged since the previous
 * compilation is reused, so that a reload keeps TLS sessions and verifies no connection again. Not thread-safe.
 */
final class ListenerTlsCompiler {
    private static final int HTTPS_PORT = 443;

    private final Map<String, ServerTls> previousListeners;
    private final Map<ClientAuthPolicy.Id, ClientAuthPolicy> previousPolicies;
    private final Map<String, TlsNames> previousNames;
    private final Map<String, ServerTls> listeners = new HashMap<>();
    private final Map<String, TlsNames> names = new HashMap<>();
    private final Map<ClientAuthPolicy.Id, ClientAuthPolicy> policies = new HashMap<>();
    /** By the name of each https listener; 0 if its port is not known in advance, or it has none. */
    private final Map<String, Integer> httpsPorts = new HashMap<>();

    ListenerTlsCompiler(List<ListenerConfig> configs, @Nullable ListenerTlsCompiler previous) {
        previousListeners = previous == null ? Map.of() : previous.listeners;
        previousNames = previous == null ? Map.of() : previous.names;
        previousPolicies = previous == null ? Map.of() : previous.policies;
        for (ListenerConfig config : configs) {
            if (config instanceof ListenerConfig.Http http
                    && http.transport() instanceof ListenerConfig.Transport.Tls) {
                httpsPorts.put(
                        http.name(),
                        http.externalPort() > 0
                                ? http.externalPort()
                                : http.bind().getPort());
            }
        }
    }

    ServerTls listener(ListenerConfig.Http config, ListenerConfig.Transport.Tls transport) throws IOException {
        var parameters =
                TlsParameters.forHttp(minVersion(transport), config.http2(), transport.ciphers(), transport.groups());
        return listener(config.name(), transport, parameters, transport.defaultSni());
    }

    /** Many clients of TCP services send no SNI name. Without files, they get the first managed certificate. */
    TcpTermination termination(String listener, ListenerConfig.TcpTls config) throws IOException {
        ListenerConfig.Transport.Tls settings = config.settings();
        List<String> managed = config.names().stream().map(Object::toString).toList();
        String defaultName = settings.defaultSni();
        if (defaultName == null && settings.certificates().isEmpty() && !managed.isEmpty()) {
            defaultName = managed.getFirst();
        }
        var parameters = new TlsParameters(minVersion(settings), config.alpn(), settings.ciphers(), settings.groups());
        return new TcpTermination(listener(listener, settings, parameters, defaultName), Set.copyOf(managed));
    }

    private static ServerTls.MinVersion minVersion(ListenerConfig.Transport.Tls transport) {
        return switch (transport.minVersion()) {
            case TLS_1_2 -> ServerTls.MinVersion.TLS_1_2;
            case TLS_1_3 -> ServerTls.MinVersion.TLS_1_3;
        };
    }

    private ServerTls listener(
            String name, ListenerConfig.Transport.Tls transport, TlsParameters parameters, @Nullable String defaultName)
            throws IOException {
        ServerTls tls = ServerTls.of(
                        transport.certificates().stream()
                                .map(ListenerConfig.Certificate::served)
                                .toList(),
                        parameters,
                        policy(transport.clientAuth()),
                        previousListeners.get(name))
                .withNames(table(name, transport.names()))
                .withDefaultName(defaultName);
        listeners.put(name, tls);
        return tls;
    }

    private ServerNameTable table(String listener, TlsNames config) {
        names.put(listener, config);
        ServerTls before = previousListeners.get(listener);
        ServerNameTable previous = before == null ? ServerNameTable.EMPTY : before.names();
        if (config.equals(previousNames.getOrDefault(listener, TlsNames.NONE))) {
            return previous;
        }
        Map<String, List<CertifiedKey>> keys =
                HashMap.newHashMap(config.certificates().size());
        config.certificates().forEach(named -> keys.putIfAbsent(named.pattern().toString(), named.keys()));
        Set<String> passthrough = config.passthrough().stream()
                .map(name -> name.pattern().toString())
                .collect(Collectors.toSet());
        return previous.next(keys, passthrough, config.isolated());
    }

    /** Returns {@code routes} with the settings that apply to the host on that listener. */
    VirtualHost host(HostConfig host, ListenerConfig.Http listener, VirtualHost routes) {
        ClientAuthPolicy policy = policy(host.clientAuth(listener.clientAuth()));
        if (policy == null && host.issuer() == null) {
            return routes;
        }
        boolean isClearText = listener.transport() instanceof ListenerConfig.Transport.ClearText;
        return routes.withTls(new HostTls(host.issuer() != null, policy), isClearText ? httpsRedirect(host) : null);
    }

    /** Leads to port 443 if one of the host's https listeners has it, and otherwise to the first one's port. */
    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    private RouteAction.@Nullable Redirect httpsRedirect(HostConfig host) {
        HostTlsConfig tls = host.tls();
        List<Integer> ports = host.listeners().stream()
                .filter(httpsPorts::containsKey)
                .map(httpsPorts::get)
                .toList();
        if (tls == null || tls.redirect() == null || ports.isEmpty()) {
            return null;
        }
        int port = ports.contains(HTTPS_PORT)
                ? HTTPS_PORT
                : ports.stream().filter(known -> known > 0).findFirst().orElse(HTTPS_PORT);
        return new RouteAction.Redirect(tls.redirect(), null, "https", null, port, null, null);
    }

    private @Nullable ClientAuthPolicy policy(@Nullable ClientAuthConfig config) {
        if (config == null) {
            return null;
        }
        return policies.computeIfAbsent(
                new ClientAuthPolicy.Id(
                        config.ca(),
                        config.crl(),
                        config.mode() == ClientAuthConfig.Mode.REQUIRED,
                        config.verifyDepth()),
                id -> ClientAuthPolicy.of(id, config.authorities(), config.crls(), previousPolicies.get(id)));
    }
}
