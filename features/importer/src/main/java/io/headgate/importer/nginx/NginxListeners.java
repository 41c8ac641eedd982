package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import io.headgate.importer.tls.ClientAuthSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates {@code listen} and the settings of connections into listeners. Confined to one import. */
final class NginxListeners {
    private static final Pattern ADDRESS = Pattern.compile("(?:(\\[[^]]*]|[^:]+):)?([0-9]{1,5})|(\\[[^]]*]|[^:]+)");
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(75);
    private static final String ANY_IPV4 = "0.0.0.0";
    private static final String ANY_IPV6 = "[::]";
    private static final List<String> PRIVATE_NETWORKS =
            List.of("127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7");

    /** @param port 0 for a Unix socket, whose host is {@code unix:PATH} */
    record Address(String host, int port) {
        static Address of(NginxDirective listen) {
            String text = listen.arg(0);
            if (text.startsWith("unix:")) {
                return new Address(text, 0);
            }
            Matcher parts = ADDRESS.matcher(text);
            if (!parts.matches()) {
                throw new UntranslatableException(listen, "Listen on one address and port.");
            }
            String host = parts.group(2) == null ? parts.group(3) : Objects.requireNonNullElse(parts.group(1), "*");
            host = host.equals("*") ? ANY_IPV4 : host.equals("localhost") ? "127.0.0.1" : host;
            if (!host.matches("[0-9.]+|\\[.*]")) {
                throw new UntranslatableException(listen, "Listen on an IP address, not on a host name.");
            }
            return new Address(host, parts.group(2) == null ? 80 : Integer.parseInt(parts.group(2)));
        }

        boolean isWildcard() {
            return host.equals(ANY_IPV4) || host.equals(ANY_IPV6);
        }

        /** Returns the address of the listener: one for IPv4 and IPv6 takes the place of nginx's two sockets. */
        Address socket() {
            return isWildcard() ? new Address("", port) : this;
        }

        /** Returns the value of {@code bind} for the listen directives of this socket. */
        String bind(List<NginxDirective> listens) {
            boolean isOnlyIpv4 =
                    listens.stream().allMatch(listen -> of(listen).host().equals(ANY_IPV4));
            return port == 0 ? host : (isOnlyIpv4 ? ANY_IPV4 : host) + ":" + port;
        }
    }

    /**
     * A listener of the output.
     *
     * @param servers those that listen on it, in the order of the file
     * @param clientAuth the listener's own policy
     * @param listen the first directive for it
     */
    record NginxListener(
            String name,
            int port,
            boolean isTls,
            List<NginxScope> servers,
            NginxScope defaultServer,
            @Nullable ClientAuthSettings clientAuth,
            NginxDirective listen) {}

    private record Listen(NginxDirective directive, NginxScope server) {
        boolean has(String flag) {
            return directive.args().contains(flag);
        }
    }

    private final NginxTranslation translation;

    NginxListeners(NginxTranslation translation) {
        this.translation = translation;
    }

    List<NginxListener> translate(List<NginxScope> servers) {
        Map<Address, List<Listen>> sockets = new LinkedHashMap<>();
        for (NginxScope server : servers) {
            List<NginxDirective> listens = server.own("listen");
            var implied = new NginxDirective(
                    "listen", List.of("80"), List.of(), server.block().entry());
            for (NginxDirective listen : listens.isEmpty() ? List.of(implied) : listens) {
                try {
                    if (listen.args().contains("quic")) {
                        throw new UntranslatableException(listen, "Headgate has no HTTP/3. Remove any Alt-Svc header.");
                    }
                    sockets.computeIfAbsent(Address.of(listen).socket(), _ -> new ArrayList<>())
                            .add(new Listen(listen, server));
                } catch (UntranslatableException e) {
                    e.report();
                }
            }
        }
        List<NginxListener> listeners = new ArrayList<>();
        sockets.forEach((address, listens) -> {
            List<Listen> wildcard = sockets.getOrDefault(new Address("", address.port()), List.of());
            if (address.host().isEmpty() || wildcard.isEmpty()) {
                listeners.add(listener(address, listens));
            } else {
                listens.forEach(listen -> reportOverlap(listen, wildcard));
            }
        });
        return listeners;
    }

    /** Moving the server to the wildcard listener would open it to clients that could not reach it before. */
    private static void reportOverlap(Listen listen, List<Listen> wildcard) {
        if (wildcard.stream().anyMatch(other -> other.server().equals(listen.server()))) {
            listen.directive().entry().unnecessary("The server also listens on all addresses of this port.");
        } else {
            listen.directive()
                    .entry()
                    .unsupported("Listeners must not overlap, and another one takes this port on all"
                            + " addresses. Give each server an address, or this one another port.");
        }
    }

    private NginxListener listener(Address address, List<Listen> listens) {
        List<NginxDirective> directives =
                listens.stream().map(listen -> listen.directive().use()).toList();
        List<NginxScope> servers =
                listens.stream().map(Listen::server).distinct().toList();
        NginxScope first = listens.stream()
                .filter(listen -> listen.has("default_server") || listen.has("default"))
                .findFirst()
                .orElse(listens.getFirst())
                .server();
        boolean isTls = listens.stream().anyMatch(listen -> listen.has("ssl")) || first.isOn("ssl");
        OutputMap listener = OutputMap.of("bind", address.bind(directives))
                .source(directives.getFirst().entry());
        if (address.port() == 0) {
            listener.put("mode", "0666");
        }
        var tls = new ListenerTls(translation, first, servers);
        if (isTls) {
            tls.addTo(listener.put("protocol", "https"));
        }
        servers.forEach(server -> server.use("http2"));
        if (servers.stream().allMatch(server -> server.value("http2", "on").equals("off"))) {
            listener.put("http2", false);
        }
        trustedProxies(listener, servers, directives);
        timeouts(listener, first, servers);
        first.use("large_client_header_buffers").ifPresent(buffers -> headLimits(listener, buffers));
        headers(listener, first, servers);
        first.use("http2_max_concurrent_streams")
                .map(streams -> Math.clamp(NginxValues.number(streams, streams.arg(0)), 1, 10_000))
                .ifPresent(streams -> listener.map("limits").put("streams", streams));
        String protocol = isTls ? "https" : "http";
        boolean isUsualPort = address.port() == (isTls ? 443 : 80);
        String name = address.port() == 0 ? "unix" : isUsualPort ? protocol : protocol + "-" + address.port();
        return new NginxListener(
                translation.output.addListener(name, listener),
                address.port(),
                isTls,
                servers,
                first,
                isTls ? tls.clientAuth() : null,
                directives.getFirst());
    }

    /** Trusts only the proxies that all servers of the listener trust. */
    void trustedProxies(OutputMap listener, List<NginxScope> servers, List<NginxDirective> listens) {
        Set<String> trusted = networks(servers.getFirst());
        servers.forEach(server -> trusted.retainAll(networks(server)));
        Optional<NginxDirective> proxyProtocol = listens.stream()
                .filter(listen -> listen.args().contains("proxy_protocol"))
                .findFirst();
        for (NginxScope server : servers) {
            String header = server.value("real_ip_header", proxyProtocol.isPresent() ? "proxy_protocol" : "X-Real-IP");
            boolean isRecursive = server.isOn("real_ip_recursive") || header.equals("proxy_protocol");
            for (NginxDirective from : server.all("set_real_ip_from")) {
                if (!networks(server).equals(trusted)) {
                    translation.access.clientDiffers(from);
                    from.entry().differs("Headgate trusts proxies per listener, so only those of all its servers.");
                } else if (!header.matches("(?i)x-forwarded-for|proxy_protocol")) {
                    translation.access.clientDiffers(from);
                    from.entry()
                            .differs("Headgate takes the client's address from X-Forwarded-For or Forwarded, not"
                                    + " from " + header + ". Make sure that the proxy sends one of them.");
                } else if (!isRecursive) {
                    from.entry()
                            .differs("Headgate skips all trusted addresses in X-Forwarded-For, as with"
                                    + " real_ip_recursive on. Trust only proxies, not networks with clients.");
                }
            }
            server.block()
                    .descendants()
                    .filter(nested -> nested.name().equals("set_real_ip_from")
                            && !server.own(nested.name()).contains(nested))
                    .forEach(nested -> {
                        nested.entry().unsupported("Add the network to the listener's trusted-proxies.");
                        translation.access.clientDiffers(nested);
                    });
        }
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
        }
    }

    private Set<String> networks(NginxScope server) {
        Set<String> networks = new LinkedHashSet<>();
        for (NginxDirective from : server.all("set_real_ip_from")) {
            try {
                networks.add(NginxValues.network(from.use().arg(0)).toString());
            } catch (IllegalArgumentException _) {
                translation.access.clientDiffers(from);
                from.entry().unsupported("Add the proxy's addresses to the listener's trusted-proxies.");
            }
        }
        return networks;
    }

    /** Writes out nginx's defaults too, which are longer than Headgate's. */
    private static void timeouts(OutputMap listener, NginxScope first, List<NginxScope> servers) {
        Duration head =
                first.use("client_header_timeout").map(NginxValues::time).orElse(CLIENT_TIMEOUT);
        Duration idle = longest(servers, "keepalive_timeout").orElse(KEEPALIVE_TIMEOUT);
        Duration body = longest(servers, "client_body_timeout|send_timeout").orElse(CLIENT_TIMEOUT);
        listener.map("timeouts")
                .put("head", atLeastASecond(head))
                .put("idle", atLeastASecond(idle))
                .put("body", atLeastASecond(body));
        if (idle.isZero()) {
            first.find("keepalive_timeout")
                    .ifPresent(off -> off.entry().differs("Headgate keeps a connection open for a second."));
        }
    }

    /** nginx drops headers with underscores by default. A listener keeps them if one of its servers does. */
    private static void headers(OutputMap listener, NginxScope first, List<NginxScope> servers) {
        List<NginxScope> keeping = servers.stream()
                .filter(server -> {
                    boolean keepsInvalid =
                            server.value("ignore_invalid_headers", "on").equalsIgnoreCase("off");
                    return server.isOn("underscores_in_headers") || keepsInvalid;
                })
                .toList();
        if (keeping.isEmpty()) {
            listener.put("header-underscores", "drop");
        } else if (keeping.size() < servers.size()) {
            keeping.stream()
                    .flatMap(server -> Stream.of("underscores_in_headers", "ignore_invalid_headers")
                            .flatMap(name -> server.find(name).stream()))
                    .forEach(it -> it.entry().differs("Headers with underscores reach all hosts of the listener."));
        }
        first.use("max_headers")
                .map(most -> Math.clamp(NginxValues.number(most, most.arg(0)), 1, 1_000))
                .ifPresent(most -> listener.map("limits").put("headers", most));
    }

    /** nginx sets these timeouts per location, and Headgate per listener. */
    private static Optional<Duration> longest(List<NginxScope> servers, String names) {
        return servers.stream()
                .flatMap(server -> Stream.concat(
                        Stream.of(names.split("\\|")).flatMap(name -> server.all(name).stream()),
                        server.block()
                                .descendants()
                                .filter(directive -> directive.name().matches(names))))
                .map(directive -> NginxValues.time(directive.use()))
                .max(Comparator.naturalOrder());
    }

    static String atLeastASecond(Duration timeout) {
        return Units.timeout(timeout.toSeconds() < 1 ? Duration.ofSeconds(1) : timeout);
    }

    private static void headLimits(OutputMap listener, NginxDirective buffers) {
        long size = Math.clamp(NginxValues.bytes(buffers, buffers.arg(1)), 1 << 10, 1 << 20);
        long head = Math.clamp(size * NginxValues.number(buffers, buffers.arg(0)), size, 1 << 20);
        listener.map("limits").put("head", Units.size(head)).put("request-line", Units.size(Math.min(size, 64 << 10)));
    }
}
