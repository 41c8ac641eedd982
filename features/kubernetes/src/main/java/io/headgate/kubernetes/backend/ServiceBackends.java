package io.headgate.kubernetes.backend;

import io.headgate.base.AddressText;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.PoolConfig.Protocol;
import io.headgate.configuration.network.NetworkReader;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.kubernetes.backend.BackendResolution.Reason;
import io.headgate.kubernetes.backend.BackendResolution.Resolved;
import io.headgate.kubernetes.backend.BackendResolution.Unresolved;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.values.ObjectValues;
import io.headgate.proxy.resolve.AddressGuard;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Resolves references to Services into pools. It reads no EndpointSlices, so a cached translation stays valid while
 * pods come and go. The caller checks {@link ReferenceGrants} first. Immutable.
 */
public final class ServiceBackends {
    private static final Set<String> HTTP2_APP_PROTOCOLS = Set.of("kubernetes.io/h2c", "h2c", "grpc");
    private static final Set<String> TLS_APP_PROTOCOLS = Set.of("kubernetes.io/wss", "https");
    private static final String ALLOWED_HOSTS =
            "a name or an address that is not loopback, link-local, multicast or that of a metadata service";

    private final ControllerSettings settings;

    public ServiceBackends(ControllerSettings settings) {
        this.settings = settings;
    }

    /** Returns the pool for a port of a Service, named {@code NAMESPACE.SERVICE.PORT[.udp][.HASH]}. */
    public BackendResolution resolve(ClusterView view, ObjectKey key, ServicePort port, PoolOptions options) {
        ClusterObject service = view.find(ResourceKind.SERVICE, key);
        if (service == null) {
            return new Unresolved(Reason.SERVICE_NOT_FOUND, "Service " + key + " does not exist");
        }
        if (isExternalName(service) && !settings.allowsExternalNames()) {
            return new Unresolved(
                    Reason.NOT_ALLOWED, service + " has type ExternalName, which requires --allow-external-names");
        }
        List<JsonNode> declared = service.spec()
                .path("ports")
                .valueStream()
                .filter(entry ->
                        EndpointAddress.PORT.contains(entry.path("port").asInt(0)))
                .toList();
        List<JsonNode> identified = declared.stream().filter(port::identifies).toList();
        for (JsonNode entry : identified) {
            if (port.hasTransportOf(entry)) {
                return resolve(service, entry, port.transport(), options);
            }
        }
        if (!identified.isEmpty()) {
            return new Unresolved(
                    Reason.UNSUPPORTED_PROTOCOL,
                    "port " + port + " of " + service + " does not have the protocol " + port.transport());
        }
        if (isExternalName(service) && EndpointAddress.PORT.contains(port.number())) {
            // Such a Service is only a DNS alias, and need not list its ports.
            JsonNode implied = JsonNodeFactory.instance.objectNode().put("port", port.number());
            return resolve(service, implied, port.transport(), options);
        }
        return new Unresolved(Reason.PORT_NOT_FOUND, service + " has no port " + port);
    }

    private BackendResolution resolve(
            ClusterObject service, JsonNode port, ServicePort.Transport transport, PoolOptions requested) {
        int number = port.path("port").asInt(0);
        String appProtocol = port.path("appProtocol").asString("").toLowerCase(Locale.ROOT);
        if (requested.protocol() == null && requested.tls() == null && TLS_APP_PROTOCOLS.contains(appProtocol)) {
            return new Unresolved(
                    Reason.UNSUPPORTED_PROTOCOL,
                    "port " + number + " of " + service + " has the appProtocol " + appProtocol
                            + ", which requires TLS settings such as a BackendTLSPolicy");
        }
        Protocol declared = HTTP2_APP_PROTOCOLS.contains(appProtocol) ? Protocol.HTTP2 : Protocol.HTTP1;
        PoolOptions options = requested.protocol() == null ? requested.withProtocol(declared) : requested;
        String base = service.namespace() + "." + service.key().name() + "." + number
                + (transport == ServicePort.Transport.UDP ? ".udp" : "");
        String name = ServicePools.name(base, options, PoolOptions.DEFAULT.withProtocol(declared));
        SourcePosition position = service.id().position();
        if (isExternalName(service)) {
            int target = port.path("targetPort").asInt(0);
            String host = service.spec().path("externalName").asString("");
            return fixed(position, name, options, host, EndpointAddress.PORT.contains(target) ? target : number);
        }
        String clusterIp = service.spec().path("clusterIP").asString("");
        if (options.usesClusterIp() && NetworkReader.address(clusterIp) != null) {
            return fixed(position, name, options, clusterIp, number);
        }
        PoolConfig pool = ServicePools.pool(position, name, options, readsPerTry(), List.of());
        return new Resolved(
                new BackendPool(pool, service.key(), port.path("name").asString("")));
    }

    /** Returns the pool for the host of an http or https URL. With https, the system's CAs verify the host. */
    public BackendResolution forUrl(URI url) {
        return forUrl(url, PoolOptions.DEFAULT);
    }

    /** Like {@link #forUrl(URI)}, with options. Their TLS settings apply only to an https URL. */
    public BackendResolution forUrl(URI url, PoolOptions requested) {
        String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
        boolean isTls = scheme.equals("https");
        int defaultPort = isTls ? 443 : 80;
        int port = url.getPort() < 0 ? defaultPort : url.getPort();
        if (!(isTls || scheme.equals("http"))
                || url.getHost() == null
                || url.getRawUserInfo() != null
                || !EndpointAddress.PORT.contains(port)) {
            // The message omits the URL, which may contain a password.
            return new Unresolved(
                    Reason.NOT_ALLOWED, "invalid URL (expected: http or https, with a host and without a user)");
        }
        PoolOptions defaults =
                PoolOptions.DEFAULT.withProtocol(Protocol.HTTP1).withTls(isTls ? PoolOptions.Tls.SYSTEM : null);
        PoolOptions options = requested.protocol() == null ? requested.withProtocol(Protocol.HTTP1) : requested;
        if (!isTls || options.tls() == null) {
            options = options.withTls(defaults.tls());
        }
        String host = url.getHost().toLowerCase(Locale.ROOT).replaceAll("^\\[|]$", "");
        // No namespace contains an underscore, so this is never the name of a Service's pool.
        String origin = scheme + "_" + host + "_" + port;
        return fixed(
                SourcePosition.wholeFile("URL"), ServicePools.name(origin, options, defaults), options, host, port);
    }

    /** Returns a pool with one endpoint, whose host is untrusted. The proxy checks each address that it resolves to. */
    private BackendResolution fixed(SourcePosition position, String name, PoolOptions options, String host, int port) {
        String allowed = allowedHost(host);
        if (allowed == null) {
            return new Unresolved(
                    Reason.NOT_ALLOWED,
                    position + " has the host " + ObjectValues.shown(host) + " (expected: " + ALLOWED_HOSTS + ")");
        }
        var endpoint = ServiceEndpoints.endpoint(position, new EndpointAddress(allowed, port), /* drain= */ false);
        PoolConfig pool = ServicePools.pool(position, name, options, readsPerTry(), List.of(endpoint.untrusted()));
        return new Resolved(new BackendPool(pool, /* service= */ null, /* portName= */ ""));
    }

    private boolean readsPerTry() {
        return settings.ingresses().isNginxCompatible();
    }

    /** Returns the host as an endpoint has it, or null if it is invalid or forbidden whatever it resolves to. */
    private static @Nullable String allowedHost(String host) {
        InetAddress address = NetworkReader.address(host);
        if (address != null) {
            return AddressGuard.isForbidden(address) ? null : AddressText.expanded(address);
        }
        return HostPattern.parse(host) instanceof HostPattern.Exact(var name) && !("." + name).endsWith(".localhost")
                ? name
                : null;
    }

    private static boolean isExternalName(ClusterObject service) {
        return service.spec().path("type").asString("").equals("ExternalName");
    }
}
