package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.KeywordOptions.Option;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.UniqueNames;
import io.headgate.importer.output.Units;
import io.headgate.importer.tls.ClientAuthSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates frontends to listeners and to the routes of the host {@code *}. Used for one import. */
final class FrontendTranslator {
    private static final List<String> THIS_MACHINE = List.of("127.0.0.0/8", "::1/128");
    private static final List<String> PRIVATE_NETWORKS =
            List.of("127.0.0.0/8", "::1/128", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7");
    private static final int MAX_CONNECTIONS = 10_000_000;
    private static final int DEFAULT_BUFFER_BYTES = 16 << 10;
    private static final int MAX_HEAD_BYTES = 1 << 20;
    private static final int MAX_LINE_BYTES = 64 << 10;
    private static final int MAX_HEADERS = 1_000;
    private static final int MAX_PORTS_IN_MATCH = 64;

    /** Routes that several listeners have in common. */
    private record RouteGroup(List<PlannedRoute> routes, List<String> listeners, List<Integer> ports) {}

    /** A server name whose client certificates are verified differently from the others of its listeners. */
    private record PolicyHost(@Nullable ClientAuthSettings policy, List<String> listeners) {}

    private final HaproxyFile file;
    private final OutputConfig output;
    private final UniqueNames routeNames = new UniqueNames();
    private final LocalReplies replies;
    private final RuleActions actions;
    private final List<RouteGroup> groups = new ArrayList<>();
    private final Map<String, PolicyHost> policyHosts = new LinkedHashMap<>();
    private final Set<String> bound = new HashSet<>();

    FrontendTranslator(HaproxyFile file, OutputConfig output) {
        this.file = file;
        this.output = output;
        this.replies = new LocalReplies(file, routeNames);
        this.actions = new RuleActions(
                file, output, replies, new BackendForwarding(file, new BackendPools(file, output), replies));
    }

    void translate(HaproxySection frontend) {
        List<ProxyRule> rules = List.copyOf(ProxyRule.ofFrontend(file, frontend));
        boolean isHttp = frontend.isHttp() || switchesToHttp(rules);
        for (BindAddress address : BindAddress.of(frontend)) {
            if (!bound.add(address.bind())) {
                address.line().entry().unsupported("Another frontend has this address. Merge the two.");
                continue;
            }
            OutputMap listener =
                    OutputMap.of("bind", address.bind()).source(address.line().entry());
            var start = new RequestBranch(frontend, address, new BindCertificates(file, address), rules);
            var logs = new TrafficLogs(file, output, start);
            if (isHttp) {
                start.logTo(logs.accessLog());
            } else {
                logs.reportConnections();
            }
            List<PlannedRoute> routes =
                    isHttp ? http(start, listener) : new TcpFrontend(file, actions, start).addTo(listener);
            connections(frontend, address, routes, listener);
            String name =
                    output.addListener(frontend.name() + (address.port() == 0 ? "" : "-" + address.port()), listener);
            share(routes, name, address.port());
            if (isHttp) {
                addPolicyHosts(start.certificates(), name);
            }
        }
    }

    /** Returns whether a frontend in TCP mode has only backends in HTTP mode, which makes HAProxy parse requests. */
    private boolean switchesToHttp(List<ProxyRule> rules) {
        List<HaproxySection> backends = rules.stream()
                .filter(rule -> rule.action().is("use_backend"))
                .flatMap(rule -> file.backend(rule.action().word(1)).stream())
                .toList();
        return !backends.isEmpty() && backends.stream().allMatch(HaproxySection::isHttp);
    }

    /** HAProxy accepts a request whose head fits into one buffer. */
    private void headLimits(OutputMap listener) {
        file.global()
                .use("tune.bufsize")
                .map(line -> line.number(line.word(1).replaceFirst("(?i)k$", "000")))
                .filter(bytes -> bytes > DEFAULT_BUFFER_BYTES)
                .ifPresent(bytes -> listener.map("limits")
                        .put("head", Units.size(Math.min(bytes, MAX_HEAD_BYTES)))
                        .put("request-line", Units.size(Math.min(bytes, MAX_LINE_BYTES))));
        file.global()
                .use("tune.http.maxhdr")
                .ifPresent(line ->
                        listener.map("limits").put("headers", Math.clamp(line.number(line.word(1)), 1, MAX_HEADERS)));
    }

    private List<PlannedRoute> http(RequestBranch start, OutputMap listener) {
        HaproxySection frontend = start.frontend();
        Optional<Duration> head = frontend.timeout("http-request").or(() -> frontend.timeout("client"));
        putTimeout(listener, "head", head);
        putTimeout(listener, "idle", frontend.timeout("http-keep-alive").or(() -> head));
        putTimeout(listener, "body", frontend.timeout("client"));
        headLimits(listener);
        if (start.bind().isTls()) {
            BindCertificates certificates = start.certificates();
            new BindTls(file, start.bind()).addTo(listener, certificates, /* isTcp= */ false);
            certificates
                    .obstacle()
                    .or(() -> conflict(certificates))
                    .ifPresent(advice -> start.deny(start.bind().line().entry(), advice));
        }
        start.bind()
                .confinement()
                .ifPresent(advice -> start.deny(start.bind().line().entry(), advice));
        return RoutePlanner.plan(file, actions, start);
    }

    private Optional<String> conflict(BindCertificates certificates) {
        return certificates.exceptions().entrySet().stream()
                .filter(name -> {
                    PolicyHost host = policyHosts.get(name.getKey());
                    return host != null && !name.getValue().equals(Optional.ofNullable(host.policy()));
                })
                .findFirst()
                .map(_ -> ClientAuthSettings.CONFLICT);
    }

    private void addPolicyHosts(BindCertificates certificates, String listener) {
        certificates
                .exceptions()
                .forEach((name, policy) -> policyHosts
                        .computeIfAbsent(name, _ -> new PolicyHost(policy.orElse(null), new ArrayList<>()))
                        .listeners()
                        .add(listener));
    }

    /** Headgate's timeouts for clients are at least a second. */
    static void putTimeout(OutputMap listener, String key, Optional<Duration> timeout) {
        timeout.map(time -> Collections.max(List.of(time, Duration.ofSeconds(1))))
                .ifPresent(time -> listener.map("timeouts").put(key, Units.timeout(time)));
    }

    private void connections(
            HaproxySection frontend, BindAddress address, List<PlannedRoute> routes, OutputMap listener) {
        KeywordOptions options = address.options();
        options.get("maxconn")
                .map(Option::number)
                .or(() -> frontend.use("maxconn")
                        .or(() -> file.global().use("maxconn"))
                        .map(line -> line.number(line.word(1))))
                .filter(limit -> limit > 0)
                .ifPresent(limit -> listener.map("limits").put("connections", Math.min(limit, MAX_CONNECTIONS)));
        if (address.port() == 0) {
            options.get("mode")
                    .ifPresent(mode -> listener.put("mode", mode.value().replaceFirst("^0?", "0")));
        }
        if (options.has("accept-proxy")) {
            listener.put("proxy-protocol", true)
                    .put(
                            "trusted-proxies",
                            trustedProxies(
                                    address,
                                    listener.has("access")
                                            || routes.stream().anyMatch(route -> route.testsClient(file.maps()))));
        }
    }

    /**
     * HAProxy accepts a PROXY header from any peer. Headgate needs a list, and also believes the X-Forwarded-For of
     * clients on it, so a guess would let them pass conditions on the client's address.
     */
    private static List<String> trustedProxies(BindAddress address, boolean testsClient) {
        if (address.isLocal()) {
            return address.port() == 0 ? List.of("0.0.0.0/32") : THIS_MACHINE;
        }
        if (testsClient) {
            address.line().entry().denied("Add the addresses of the proxies in front to trusted-proxies.");
            return THIS_MACHINE;
        }
        address.line()
                .entry()
                .differs("Private networks may send PROXY headers. Narrow trusted-proxies to your proxies.");
        return PRIVATE_NETWORKS;
    }

    private void share(List<PlannedRoute> routes, String listener, int port) {
        if (routes.isEmpty()) {
            return;
        }
        if (groups.isEmpty() || !groups.getLast().routes().equals(routes)) {
            groups.add(new RouteGroup(routes, new ArrayList<>(), new ArrayList<>()));
        }
        groups.getLast().listeners().add(listener);
        groups.getLast().ports().add(port);
    }

    /** Writes the routes of all frontends. */
    void finish() {
        if (groups.isEmpty()) {
            return;
        }
        Map<OutputMap, List<String>> routes = new LinkedHashMap<>();
        Object logs = sharedAccessLog();
        var shared = new SharedSettings(
                groups.stream().flatMap(group -> group.routes().stream()).toList());
        List<OutputMap> pages = replies.internalRoutes();
        Set<String> ofPages = pages.stream()
                .flatMap(page -> page.map("headers").map("response").map("set").entries().keySet().stream())
                .collect(Collectors.toSet());
        Map<Integer, Long> groupsByPort = groups.stream()
                .flatMap(group -> group.ports().stream().distinct())
                .collect(Collectors.groupingBy(port -> port, Collectors.counting()));
        Set<String> allMoved = new HashSet<>();
        for (RouteGroup group : groups) {
            boolean hasOwnPorts = group.ports().size() <= MAX_PORTS_IN_MATCH
                    && group.ports().stream().allMatch(port -> port > 0 && groupsByPort.getOrDefault(port, 0L) == 1);
            Set<String> moved = groups.size() == 1 || hasOwnPorts
                    ? shared.moveEdits(group.routes(), onPorts(group), ofPages)
                    : Set.of();
            allMoved.addAll(moved);
            for (PlannedRoute planned : group.routes()) {
                OutputMap route = OutputMap.of("name", routeNames.claim(planned.name()));
                if (groups.size() > 1) {
                    route.put("listeners", group.listeners());
                }
                route.map("match").putAll(AclMatchWriter.match(file.maps().compact(planned.guard())));
                shared.write(planned, moved, route);
                routes.put(
                        logs.equals(route.get("access-log")) ? route.remove("access-log") : route, group.listeners());
            }
        }

        pages.forEach(page -> shared.exempt(page, allMoved));
        policyHosts.forEach((name, settings) ->
                addRoutes(output.host(name), routesOfHost(output.host(name), settings, routes), pages, shared));
        addRoutes(output.host("*"), routes.keySet(), pages, shared);
    }

    private OutputMap onPorts(RouteGroup group) {
        String ports = group.ports().stream().distinct().map(String::valueOf).collect(Collectors.joining("|"));
        return groups.size() == 1
                ? new OutputMap()
                : OutputMap.of("text", OutputMap.of("template", "${port}").put("regex", ports));
    }

    /** Makes the most frequent log of the routes that of the whole configuration, and returns it. */
    private Object sharedAccessLog() {
        Map<Object, Integer> counts = new LinkedHashMap<>();
        groups.stream()
                .flatMap(group -> group.routes().stream())
                .forEach(route ->
                        counts.merge(Objects.requireNonNull(route.settings().get("access-log")), 1, Integer::sum));
        counts.remove("off");
        Object shared = counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("off");
        if (!counts.isEmpty()) {
            output.document().put("access-log", shared);
        }
        return shared;
    }

    /** Writes the settings of a host, and returns a copy of the routes of its listeners. */
    private static List<OutputMap> routesOfHost(
            OutputMap host, PolicyHost settings, Map<OutputMap, List<String>> routes) {
        host.put("listeners", settings.listeners()).comment("A crt-list has other verify settings for this name.");
        if (settings.policy() == null) {
            host.map("tls").put("client-auth", "off");
        } else {
            settings.policy().addTo(host);
        }
        List<OutputMap> copies = new ArrayList<>();
        routes.forEach((route, listeners) -> {
            List<String> its =
                    listeners.stream().filter(settings.listeners()::contains).toList();
            if (!its.isEmpty()) {
                copies.add(route.has("listeners") ? route.copy().put("listeners", its) : route.copy());
            }
        });
        return copies;
    }

    private static void addRoutes(
            OutputMap host, Collection<OutputMap> routes, List<OutputMap> pages, SharedSettings shared) {
        shared.writeTo(host.put("route-order", "file").put("strict-paths", true));
        host.put("routes", routes);
        pages.forEach(page -> host.add("routes", page));
    }
}
