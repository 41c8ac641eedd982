package io.headgate.systables.tail;

import io.headgate.base.AddressText;
import io.headgate.base.IpNetwork;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.TraceStep;
import io.headgate.proxy.upstream.Pool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The conditions of a tail, all of which a request has to meet. Immutable. */
public final class TailFilter {
    /** The names of the conditions, as query parameters and as options. */
    public static final List<String> NAMES =
            List.of("host", "route", "status", "client", "min-duration", "pool", "endpoint", "cache", "node");

    private static final Pattern STATUS = Pattern.compile("0|[1-9]([0-9]{2}|xx)");

    private final Map<String, String> parameters;
    private final @Nullable String host;
    private final @Nullable String route;
    private final @Nullable BitSet statuses;
    private final @Nullable CidrSet clients;
    private final long minDurationNanos;
    private final @Nullable String pool;
    private final @Nullable String endpoint;
    private final @Nullable Set<CacheOutcome> cacheOutcomes;

    private TailFilter(Map<String, String> parameters) {
        this.parameters = Collections.unmodifiableMap(parameters);
        host = parameters.get("host");
        route = parameters.get("route");
        statuses = statuses(parameters.get("status"));
        clients = clients(parameters.get("client"));
        minDurationNanos = nanos(parameters.getOrDefault("min-duration", "0s"));
        pool = parameters.get("pool");
        String address = parameters.get("endpoint");
        endpoint = address == null ? null : AddressText.canonical(address);
        cacheOutcomes = cacheOutcomes(parameters.get("cache"));
    }

    /**
     * Parses conditions by their {@link #NAMES}. A blank value is no condition.
     *
     * @throws IllegalArgumentException with a message that starts with the name of the invalid condition
     */
    public static TailFilter parse(Map<String, String> given) {
        Map<String, String> parameters = new TreeMap<>();
        given.forEach((name, value) -> {
            if (!NAMES.contains(name)) {
                throw invalid(name, value, "one of " + String.join(", ", NAMES));
            }
            if (!value.isBlank()) {
                parameters.put(name, value.strip());
            }
        });
        return new TailFilter(parameters);
    }

    private static @Nullable BitSet statuses(@Nullable String list) {
        if (list == null) {
            return null;
        }
        var set = new BitSet();
        for (String item : items(list.toLowerCase(Locale.ROOT))) {
            if (!STATUS.matcher(item).matches()) {
                throw invalid("status", list, "statuses and classes, such as 404,5xx");
            }
            set.set(Integer.parseInt(item.replace('x', '0')), Integer.parseInt(item.replace('x', '9')) + 1);
        }
        return set;
    }

    private static @Nullable CidrSet clients(@Nullable String list) {
        if (list == null) {
            return null;
        }
        try {
            return CidrSet.of(items(list).stream()
                    .map(IpNetwork::parse)
                    .map(network -> AddressText.of(network.address()) + "/" + network.length())
                    .toList());
        } catch (IllegalArgumentException _) {
            throw invalid("client", list, "addresses and networks, such as 192.0.2.7,10.0.0.0/8");
        }
    }

    private static @Nullable Set<CacheOutcome> cacheOutcomes(@Nullable String list) {
        if (list == null) {
            return null;
        }
        Set<CacheOutcome> outcomes = EnumSet.noneOf(CacheOutcome.class);
        try {
            items(list.toUpperCase(Locale.ROOT)).forEach(item -> outcomes.add(CacheOutcome.valueOf(item)));
        } catch (IllegalArgumentException _) {
            String names = Stream.of(CacheOutcome.values())
                    .map(outcome -> outcome.name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(", "));
            throw invalid("cache", list, "any of " + names);
        }
        return outcomes;
    }

    private static long nanos(String text) {
        Duration duration = DurationBounds.parse(text);
        if (duration == null) {
            throw invalid("min-duration", text, DurationBounds.EXAMPLES);
        }
        return TimeUnit.NANOSECONDS.convert(duration);
    }

    private static List<String> items(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).toList();
    }

    private static IllegalArgumentException invalid(String name, String value, String expected) {
        return new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")");
    }

    /** Returns the conditions that are set, sorted by name. */
    public Map<String, String> parameters() {
        return parameters;
    }

    /** Returns the only node to poll, or null. */
    public @Nullable String node() {
        return parameters.get("node");
    }

    /** Returns a warning for each route, pool or endpoint of this filter that a node's configuration lacks. */
    public List<String> warnings(String node, ProxySnapshot active) {
        List<String> absent = new ArrayList<>();
        if (route != null && routes(active).noneMatch(each -> each.name().equals(route))) {
            absent.add("route " + route);
        }
        if (pool != null
                && active.pools().stream().noneMatch(each -> each.name().equals(pool))) {
            absent.add("pool " + pool);
        }
        if (endpoint != null
                && active.pools().stream()
                        .flatMap(each -> each.endpoints().stream())
                        .noneMatch(each -> hasLabel(each, endpoint))) {
            absent.add("endpoint " + endpoint);
        }
        return absent.stream()
                .map(name -> "The active configuration of " + node + " has no " + name + ".")
                .toList();
    }

    private static Stream<Route> routes(ProxySnapshot snapshot) {
        return snapshot.listeners().stream()
                .flatMap(listener -> listener instanceof HttpListener http
                        ? http.hosts().all().stream()
                        : Stream.<VirtualHost>empty())
                .flatMap(each -> Stream.concat(each.routes().all().stream(), each.byName().values().stream()));
    }

    /** Tests the conditions that are known when a request has been routed, so that others need no record. */
    boolean mayMatch(@Nullable Route routed, byte[] client) {
        return (route == null || (routed != null && route.equals(routed.name())))
                && (clients == null || clients.contains(client));
    }

    boolean matches(RequestTrace request) {
        return request.durationNanos() >= minDurationNanos
                && (statuses == null || statuses.get(request.status()))
                && mayMatch(request.route(), request.client())
                && (host == null || isFor(host, request))
                && (pool == null || pool.equals(request.pool()))
                && (cacheOutcomes == null || cacheOutcomes.contains(request.cacheOutcome()))
                && (endpoint == null || hasTried(endpoint, request));
    }

    /** Accepts the configured host, and the requested one with or without its port. */
    private static boolean isFor(String host, RequestTrace request) {
        Route routed = request.route();
        String authority = request.authority();
        return (routed != null && host.equalsIgnoreCase(routed.host()))
                || (authority.regionMatches(/* ignoreCase= */ true, 0, host, 0, host.length())
                        && (authority.length() == host.length() || authority.charAt(host.length()) == ':'));
    }

    /** Includes earlier attempts, because a retry hides a failing endpoint. The site before an address is optional. */
    private static boolean hasTried(String label, RequestTrace request) {
        for (TraceStep step : request.steps()) {
            Pool.Endpoint tried = step.endpoint();
            if (tried != null && hasLabel(tried, label)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasLabel(Pool.Endpoint endpoint, String label) {
        return label.equals(endpoint.label()) || isAtSite(label, endpoint.label());
    }

    private static boolean isAtSite(String address, String label) {
        return label.endsWith(address) && label.indexOf('/') == label.length() - address.length() - 1;
    }
}
