package io.headgate.importer.nginx;

import io.headgate.importer.header.HeaderAddresses;
import io.headgate.importer.nginx.LookupTable.Row;
import io.headgate.importer.nginx.Lookups.Kind;
import io.headgate.importer.nginx.Lookups.Lookup;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable.Match;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Translates {@code set_real_ip_from} and {@code real_ip_header}, which decide the value of {@code $remote_addr}.
 * Confined to one import.
 *
 * <p>Headgate's {@code ${client}} comes from X-Forwarded-For, by one list of proxies per listener. That cannot stand in
 * for another header, even if the proxy sends both: a client could put any address before the proxy's own entry. For a
 * server with other settings, two maps therefore repeat nginx's steps on the peer and the header.
 */
final class RealIp {
    static final ValueTemplate CLIENT = ValueTemplate.variable("client");

    private static final ValueTemplate PEER = ValueTemplate.variable("peer");
    private static final String FROM = "set_real_ip_from";
    private static final String HEADER = "real_ip_header";
    private static final String PROXY_PROTOCOL = "proxy_protocol";

    /**
     * Matches the flag of a trusted peer, and a header whose last value is an address with an optional port. nginx
     * reads only the first line of most headers, but a variable joins the lines, and a client may control all values
     * except the last.
     */
    private static final String LAST_ADDRESS = "^1 "
            + HeaderAddresses.lastValue(
                    "\\[?(?:::ffff:)?(" + HeaderAddresses.IPV4 + "|" + HeaderAddresses.IPV6 + ")\\]?(?::\\d+)?",
                    "[ ,]",
                    "[ ,]*$");

    private static final List<String> PRIVATE_NETWORKS =
            List.of("127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7");

    private final NginxTranslation translation;

    /** The servers in which maps supply the address, and the http block if they inherit its settings. */
    private final Set<NginxDirective> lookedUp = new HashSet<>();

    /** The {@code set_real_ip_from} directives that give nginx an address which Headgate cannot find. */
    private final Set<NginxDirective> untranslated = new HashSet<>();

    private final Map<NginxDirective, ValueTemplate> addresses = new HashMap<>();

    RealIp(NginxTranslation translation) {
        this.translation = translation;
    }

    /** Makes a listener trust the proxies that all its servers trust, and decides which servers need maps. */
    void addTo(OutputMap listener, List<NginxScope> servers, List<NginxDirective> listens) {
        Set<String> trusted = networks(servers.getFirst());
        servers.forEach(server -> trusted.retainAll(networks(server)));
        Optional<NginxDirective> proxyProtocol = listens.stream()
                .filter(listen -> listen.args().contains(PROXY_PROTOCOL))
                .findFirst();
        servers.forEach(server -> compare(server, trusted, proxyProtocol.isPresent()));
        if (proxyProtocol.isPresent()) {
            listener.put("proxy-protocol", true);
            if (trusted.isEmpty()) {
                proxyProtocol
                        .get()
                        .entry()
                        .differs("Headgate expects the PROXY header only from trusted-proxies,"
                                + " which lists the private networks. Narrow it to your proxies.");
                trusted.addAll(PRIVATE_NETWORKS);
            }
        }
        if (!trusted.isEmpty()) {
            listener.put("trusted-proxies", trusted);
            if (!"tcp".equals(listener.get("protocol"))) {
                nameHeaders(listener, servers, proxyProtocol.isPresent());
            }
        }
    }

    /** Without the PROXY protocol, X-Forwarded-For also stands in for other headers where no map applies. */
    private static void nameHeaders(OutputMap listener, List<NginxScope> servers, boolean hasProxyProtocol) {
        if (!hasProxyProtocol
                || servers.stream().anyMatch(server -> header(server).equals("x-forwarded-for"))) {
            listener.add("forwarded-headers", "x-forwarded-for").put("malformed-forwarded-for", "split");
        }
        // Such a redirect is translated with ${scheme}.
        if (servers.stream()
                .flatMap(server -> server.block().descendants())
                .flatMap(directive -> directive.args().stream())
                .anyMatch(arg -> arg.matches("(?is)\\$\\{?http_x_forwarded_proto}?://.*"))) {
            listener.add("forwarded-headers", "x-forwarded-proto");
        }
    }

    private void compare(NginxScope server, Set<String> trusted, boolean hasProxyProtocol) {
        String header = server.value(HEADER, hasProxyProtocol ? PROXY_PROTOCOL : "X-Real-IP");
        boolean isRecursive = server.isOn("real_ip_recursive") || header.equals(PROXY_PROTOCOL);
        List<NginxScope> nested = new ArrayList<>();
        addLocationsWithSettings(server, nested);
        boolean hasSameProxies = networks(server).equals(trusted);
        boolean isSame = server.all(FROM).isEmpty()
                || (hasSameProxies && header.matches("(?i)x-forwarded-for|" + PROXY_PROTOCOL));
        // Headgate always searches recursively, which lets a client within the trusted networks choose its address.
        boolean isWeaker = !isRecursive
                && !server.all(FROM).isEmpty()
                && (trusted.stream().anyMatch(network -> network.endsWith("/0")) || restrictsByAddress(server));
        if ((!isSame || isWeaker || !nested.isEmpty())
                && !hasProxyProtocol
                && canLookUp(server)
                && nested.stream().allMatch(RealIp::canLookUp)) {
            lookedUp.add(server.block());
            server.declaring(FROM, HEADER).ifPresent(declaring -> lookedUp.add(declaring.block()));
            nested.forEach(this::reportMaps);
            reportMaps(server);
            return;
        }
        for (NginxDirective from : server.all(FROM)) {
            if (!isSame) {
                untranslated.add(from);
                from.entry()
                        .differs(
                                hasSameProxies
                                        ? "Headgate takes the client's address from X-Forwarded-For, not" + " from "
                                                + header + ". Make sure that the proxy sends it."
                                        : "Headgate trusts proxies per listener, so only those of all its servers.");
            } else if (!isRecursive) {
                from.entry()
                        .differs("Headgate skips all trusted addresses in X-Forwarded-For, as with"
                                + " real_ip_recursive on. Trust only proxies, not networks with clients.");
            }
        }
        for (NginxScope location : nested) {
            untranslated.addAll(location.all(FROM));
            location.own(FROM, HEADER)
                    .forEach(it -> it.entry().unsupported("Add the network to the listener's trusted-proxies."));
        }
    }

    private boolean restrictsByAddress(NginxScope server) {
        return Stream.of("allow", "deny", "limit_req", "limit_conn", "geo")
                        .anyMatch(name -> !translation.top.own(name).isEmpty())
                || translation.top.own("map").stream().anyMatch(RealIp::testsAddress)
                || server.block().descendants().anyMatch(RealIp::testsAddress);
    }

    private static boolean testsAddress(NginxDirective directive) {
        return switch (directive.name()) {
            case "allow", "deny" -> !directive.args().contains("all");
            case "limit_req", "limit_conn" -> true;
            case "if", "set", "map" -> directive.args().stream().anyMatch(arg -> arg.contains("remote_addr"));
            default -> false;
        };
    }

    private static void addLocationsWithSettings(NginxScope outer, List<NginxScope> found) {
        for (NginxDirective block : outer.own("location")) {
            NginxScope location = outer.enter(block);
            if (!location.own(FROM, HEADER).isEmpty() && !location.all(FROM).isEmpty()) {
                found.add(location);
            }
            addLocationsWithSettings(location, found);
        }
    }

    /** A map reads one value of a header, and cannot follow a chain of proxies. */
    private static boolean canLookUp(NginxScope scope) {
        String header = header(scope);
        return header.matches("[a-z0-9-]+")
                && !(header.contains("forwarded") && scope.isOn("real_ip_recursive"))
                && scope.all("listen").stream()
                        .noneMatch(listen -> listen.args().contains(PROXY_PROTOCOL));
    }

    private static String header(NginxScope scope) {
        return scope.value(HEADER, "x-real-ip").toLowerCase(Locale.ROOT);
    }

    private void reportMaps(NginxScope scope) {
        networks(scope);
        scope.find(HEADER)
                .or(() -> scope.find(FROM))
                .filter(_ -> !scope.all(FROM).isEmpty())
                .ifPresent(directive -> directive
                        .entry()
                        .differs("A map takes the client's address from the last value of " + header(scope)
                                + (header(scope).equals("x-forwarded-for")
                                        ? ""
                                        : ", where nginx reads the first of several lines")
                                + ". Load balancing by address still uses trusted-proxies and X-Forwarded-For."));
    }

    private Set<String> networks(NginxScope scope) {
        Set<String> networks = new LinkedHashSet<>();
        for (NginxDirective from : scope.all(FROM)) {
            try {
                networks.add(NginxValues.network(from.use().arg(0)).toString());
            } catch (IllegalArgumentException _) {
                untranslated.add(from);
                from.entry().unsupported("Add the proxy's addresses to the listener's trusted-proxies.");
            }
        }
        return networks;
    }

    /** Denies a route that depends on the client's address, if Headgate might take a proxy's address for it. */
    void requireSameClient(SymbolicRequest request) {
        String advice = "Rules depend on the client's address. Make the proxy set X-Forwarded-For, and use the same"
                + " set_real_ip_from and real_ip_header in all servers.";
        request.scope.all(FROM).stream()
                .filter(untranslated::contains)
                .forEach(from -> NginxAccess.deny(request, from, advice));
    }

    /** Whether maps supply the address in a block. */
    boolean isLookedUp(NginxScope scope) {
        return !address(scope).equals(CLIENT);
    }

    /** Returns {@code $remote_addr} in a block. A location's settings apply only if its server's find no address. */
    ValueTemplate address(NginxScope scope) {
        if (lookedUp.isEmpty()) {
            return CLIENT;
        }
        return addresses.computeIfAbsent(scope.block(), _ -> {
            List<NginxScope> chain = scope.chain();
            NginxScope server = chain.get(Math.max(0, chain.size() - 2));
            if (!lookedUp.contains(server.block()) || scope.all(FROM).isEmpty()) {
                return CLIENT;
            }
            boolean isInherited = scope.declaring(FROM, HEADER).equals(server.declaring(FROM, HEADER));
            return lookUp(server, isInherited ? PEER : lookUp(scope, PEER));
        });
    }

    private ValueTemplate lookUp(NginxScope scope, ValueTemplate otherwise) {
        List<Row> proxies = networks(scope).stream()
                .map(network -> Row.of(network, ValueTemplate.literal("1")))
                .toList();
        if (proxies.isEmpty()) {
            return otherwise;
        }
        NginxDirective from = scope.all(FROM).getFirst();
        var trusted = new LookupTable(Match.NETWORK, /* ignoresCase= */ false, proxies, ValueTemplate.EMPTY, null);
        ValueTemplate key = translation
                .lookups
                .of(from, new Lookup(Kind.PART, "trusted-peer", PEER, trusted, Map.of()))
                .plus(" ")
                .plus(ValueTemplate.variable("header." + header(scope)));
        var last = Row.of(translation.regex(from, LAST_ADDRESS, /* ignoreCase= */ true), ValueTemplate.variable("1"));
        LookupTable table = LookupTable.inOrder(List.of(last), Lookups.parameter("else"));
        return translation.lookups.of(
                scope.find(HEADER).orElse(from),
                new Lookup(Kind.PART, "remote-addr", key, table, Map.of("else", otherwise)));
    }
}
