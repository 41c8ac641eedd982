package io.headgate.proxy.accesslog;

import static io.headgate.proxy.message.ByteSink.ascii;

import io.headgate.proxy.route.Route;
import io.headgate.proxy.template.Template;
import io.headgate.proxy.template.Variable;
import io.headgate.proxy.template.VariableSaver;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The logs that each request is written to. Immutable; shared by all workers.
 *
 * @param defaults for the hosts that are not in {@code hosts}, and for requests without a host
 * @param hosts by the name of the virtual host
 * @param zone of local times
 */
public record AccessLogPlan(HostLogs defaults, Map<String, HostLogs> hosts, ZoneId zone) {
    public AccessLogPlan {
        hosts = Map.copyOf(hosts);
    }

    /** Returns a plan that writes every request to {@code destination} as JSON. */
    public static AccessLogPlan json(AccessLog destination) {
        return of(List.of(new Log(destination, /* format= */ null, /* condition= */ null, /* syslog= */ null)));
    }

    /** Returns a plan that writes every request to {@code logs}, with times in UTC. */
    public static AccessLogPlan of(List<Log> logs) {
        return new AccessLogPlan(new HostLogs(logs, Map.of()), Map.of(), ZoneOffset.UTC);
    }

    HostLogs of(@Nullable String host) {
        return host == null ? defaults : hosts.getOrDefault(host, defaults);
    }

    /**
     * One log.
     *
     * @param format null for the JSON format
     * @param condition suppresses a line by expanding to nothing or to {@code 0}; null if every request is logged
     * @param syslog precedes each line; null for a file
     */
    public record Log(
            AccessLog destination,
            @Nullable LogTemplate format,
            @Nullable LogTemplate condition,
            @Nullable SyslogHeader syslog) {}

    /** The header of a syslog message (RFC 3164), such as {@code <190>Jan  2 15:04:05 edge-1 headgate: }. */
    public static final class SyslogHeader {
        final byte[] beforeTime;
        final byte[] afterTime;

        /** Creates a header, which has no host name if {@code host} is null. */
        public SyslogHeader(int priority, @Nullable String host, String tag) {
            beforeTime = ascii("<" + priority + ">");
            afterTime = ascii((host == null ? "" : " " + host) + " " + tag + ": ");
        }
    }

    /**
     * The logs of one host, and the parts of a request that any of them needs. Those are saved when the request
     * arrives, before its route is known.
     */
    public static final class HostLogs {
        private final Log[] own;
        private final Map<String, Log[]> routes;

        final boolean hasJson;
        final boolean hasTemplates;
        final boolean needsEndpointDuration;
        /** Saves the variables that a {@link LoggedRequest} does not; null if templates use none. */
        final @Nullable VariableSaver saver;

        final Set<String> responseHeaders = new HashSet<>();
        final Set<String> endpointHeaders = new HashSet<>();
        /** The request headers that templates name, in lower case. */
        final byte[][] headers;

        /** Creates the logs of a host. Those in {@code routes} replace {@code logs} for the route of that name. */
        public HostLogs(List<Log> logs, Map<String, List<Log>> routes) {
            own = logs.toArray(Log[]::new);
            this.routes = routes.entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, route -> route.getValue().toArray(Log[]::new)));
            List<Log> all = Stream.concat(
                            logs.stream(), routes.values().stream().flatMap(List::stream))
                    .toList();
            List<LogTemplate> templates = all.stream()
                    .<LogTemplate>mapMulti((log, add) -> {
                        if (log.format() != null) {
                            add.accept(log.format());
                        }
                        if (log.condition() != null) {
                            add.accept(log.condition());
                        }
                    })
                    .toList();
            hasJson = all.stream().anyMatch(log -> log.format() == null);
            hasTemplates = !templates.isEmpty();
            needsEndpointDuration = templates.stream().anyMatch(template -> template.uses(Variable.ENDPOINT_DURATION));
            List<Template> others = templates.stream()
                    .flatMap(template -> template.otherVariables().stream())
                    .toList();
            saver = others.isEmpty() ? null : new VariableSaver(others);
            Set<String> names = new LinkedHashSet<>();
            for (LogTemplate template : templates) {
                names.addAll(template.requestHeaders());
                responseHeaders.addAll(template.responseHeaders());
                endpointHeaders.addAll(template.endpointHeaders());
            }
            headers = names.stream().map(name -> ascii(name)).toArray(byte[][]::new);
        }

        Log[] of(@Nullable Route route) {
            return route == null || routes.isEmpty() ? own : routes.getOrDefault(route.name(), own);
        }

        boolean isOff() {
            return !hasJson && !hasTemplates;
        }
    }
}
