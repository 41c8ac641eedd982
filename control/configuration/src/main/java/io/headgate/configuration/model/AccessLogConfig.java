package io.headgate.configuration.model;

import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.proxy.accesslog.LogTemplate;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All access logs of a configuration.
 *
 * @param logs those of the top level
 * @param hosts by {@link HostConfig#id}; only the hosts that have the key themselves or in a route
 */
public record AccessLogConfig(List<Log> logs, Map<String, OfHost> hosts) {
    public AccessLogConfig {
        logs = List.copyOf(logs);
        hosts = Collections.unmodifiableMap(new LinkedHashMap<>(hosts));
    }

    /** Returns the logs of all levels. */
    public Stream<Log> all() {
        return Stream.concat(logs.stream(), hosts.values().stream().flatMap(OfHost::all));
    }

    /**
     * The logs of a host.
     *
     * @param logs its own, or else those of the top level
     * @param routes by the route's name; only the routes that have the key
     */
    public record OfHost(List<Log> logs, Map<String, List<Log>> routes) {
        private Stream<Log> all() {
            return Stream.concat(logs.stream(), routes.values().stream().flatMap(List::stream));
        }
    }

    /**
     * One log.
     *
     * @param key its path in the configuration, for messages
     * @param format null for JSON
     * @param condition null if every request is logged
     * @param syslog null unless the destination is a {@link Destination.Syslog}
     */
    public record Log(
            SourcePosition source,
            String key,
            Destination destination,
            @Nullable LogTemplate format,
            @Nullable LogTemplate condition,
            @Nullable SyslogOptions syslog) {}

    /**
     * The header of syslog messages.
     *
     * @param priority eight times the facility, plus the severity
     */
    public record SyslogOptions(int priority, String tag, boolean hasHostName) {}

    /** The place that lines go to. Logs whose destinations have the same name share one writer. */
    public sealed interface Destination {
        /** Returns the name in the status and in messages. */
        String name();

        /** The standard output. */
        record StandardOutput() implements Destination {
            @Override
            public String name() {
                return "-";
            }
        }

        /**
         * A file that is appended to.
         *
         * @param path absolute
         * @param isConfined whether {@code node.files} applies. The path then has no links, and must not get any.
         */
        record File(Path path, boolean isConfined) implements Destination {
            @Override
            public String name() {
                return path.toString();
            }
        }

        /** A syslog server's UDP port or Unix datagram socket. */
        record Syslog(EndpointAddress address) implements Destination {
            @Override
            public String name() {
                return "syslog:" + address;
            }
        }
    }
}
