package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Raises Headgate's limits on connections to what nginx allows. nginx limits only the connections of each worker, and
 * not those of a listener or an endpoint. Stateless.
 */
final class ConnectionCapacity {
    /** The default of a listener's {@code limits.connections}. */
    private static final int LISTENER_DEFAULT = 10_000;

    /** The highest value of a pool's limits. */
    private static final int MAX_CONNECTIONS = 1_000_000;

    /** Stands for {@code worker_processes auto}, so that the output does not depend on the machine. */
    private static final int AUTOMATIC_WORKERS = 4;

    private ConnectionCapacity() {}

    /** Edits the listeners and pools of a complete translation. */
    static void raise(NginxDirective main, OutputConfig output) {
        // A proxied client takes two of nginx's connections.
        long clients = Math.clamp(connections(main) / 2, LISTENER_DEFAULT, MAX_CONNECTIONS);
        if (clients > LISTENER_DEFAULT) {
            values(output, "listeners")
                    .forEach(listener -> listener.map("limits").put("connections", clients));
        }
        // Short requests wait for a free connection, but a long-lived one would keep all others out.
        if (main.descendants().anyMatch(ConnectionCapacity::hasLongLivedConnections) || hasRelays(output)) {
            values(output, "pools")
                    .filter(pool ->
                            !pool.has("limits") && !List.of("fastcgi", "uwsgi").contains(protocol(pool)))
                    .forEach(pool ->
                            pool.map("limits").put("connections", clients).put("requests", clients));
        }
    }

    private static long connections(NginxDirective main) {
        long workers = last(main.children("worker_processes").stream())
                .map(it -> it.arg(0).equals("auto") ? AUTOMATIC_WORKERS : NginxValues.number(it, it.arg(0)))
                .orElse(1);
        return last(main.children("events").stream().flatMap(events -> events.children("worker_connections").stream()))
                .map(each -> workers * NginxValues.number(each, each.arg(0)))
                .orElse(0L);
    }

    private static Optional<NginxDirective> last(Stream<NginxDirective> directives) {
        return directives.reduce((_, later) -> later);
    }

    private static boolean hasLongLivedConnections(NginxDirective directive) {
        return switch (directive.name()) {
            case "grpc_pass" -> true;
            case "proxy_set_header" -> directive.arg(0).equalsIgnoreCase("upgrade");
            case "proxy_buffering" -> directive.arg(0).equalsIgnoreCase("off");
            default -> false;
        };
    }

    private static boolean hasRelays(OutputConfig output) {
        return values(output, "listeners")
                .anyMatch(listener -> protocol(listener).matches("tcp|udp"));
    }

    private static String protocol(OutputMap listenerOrPool) {
        return listenerOrPool.get("protocol") instanceof String protocol ? protocol : "";
    }

    private static Stream<OutputMap> values(OutputConfig output, String section) {
        return output.document().map(section).entries().values().stream().map(OutputMap.class::cast);
    }
}
