package io.headgate.proxy.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.balance.KeyHash;
import io.headgate.proxy.resolve.EndpointDestination;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.Pool.HealthCheck;
import java.util.HexFormat;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives the key under which nodes share the results of an endpoint's health check.
 *
 * <p>The key is the endpoint's id. If the check has a method, headers, a script, TLS settings or a port for this
 * endpoint, a hash of these follows. A node that still serves an earlier configuration, perhaps because its release
 * rejects those keys, then does not vote on a check that it does not run. Keys are part of the gossip protocol, so they
 * must not change between releases.
 */
final class SharedCheckKey {
    private SharedCheckKey() {}

    /** Returns null if the result holds for this node only: Unix sockets and commands are local to a machine. */
    static HealthPeers.@Nullable Endpoint of(Pool pool, Pool.Endpoint endpoint, HealthCheck check) {
        if (endpoint.destination() instanceof EndpointDestination.Unix
                || check.probe() instanceof HealthCheck.Probe.Command) {
            return null;
        }
        byte[] options = options(endpoint, check).getBytes(UTF_8);
        String suffix =
                options.length == 0 ? "" : "#" + HexFormat.of().toHexDigits(KeyHash.of(options, 0, options.length));
        return new HealthPeers.Endpoint(pool.name(), endpoint.id() + suffix);
    }

    private static String options(Pool.Endpoint endpoint, HealthCheck check) {
        var lines = new StringBuilder();
        if (check.probe() instanceof HealthCheck.Probe.Http http) {
            if (!http.method().equals("GET")) {
                lines.append("method ").append(http.method()).append('\n');
            }
            new TreeMap<>(http.headers()).forEach((name, value) -> lines.append("header " + name + " " + value + "\n"));
        }
        if (check.probe() instanceof HealthCheck.Probe.Script(var script)) {
            lines.append("script ").append(script.identity()).append('\n');
        }
        if (check.tls() instanceof HealthCheck.TlsMode.Own(var tls)) {
            lines.append("tls ").append(tls.describe()).append('\n');
        } else if (check.tls() instanceof HealthCheck.TlsMode.Off) {
            lines.append("tls off\n");
        }
        if (endpoint.healthPort() != null) {
            lines.append("port ").append(endpoint.healthPort()).append('\n');
        }
        return lines.toString();
    }
}
