package io.headgate.importer.haproxy;

import io.headgate.base.AddressText;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.haproxy.syntax.KeywordOptions;
import io.headgate.importer.output.AcceptedValues;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One address of a {@code bind} line.
 *
 * @param bind as in Headgate's configuration
 * @param port 0 for a Unix socket
 */
record BindAddress(HaproxyDirective line, String bind, int port, KeywordOptions options) {
    /** Each port of a range becomes a listener. */
    private static final int MAX_PORTS_IN_RANGE = 1_024;

    private static final Pattern PORTS = Pattern.compile("([1-9][0-9]{0,4})(?:-([0-9]{1,5}))?");
    static final Pattern WITH_VALUE = Pattern.compile("alpn|backlog|ca-.*|ciphers|ciphersuites|crl-file|crt.*"
            + "|curves|default-crt|ecdhe|[gu]id|group|id|interface|level|maxconn|mode|mss|name|namespace|nice|npn"
            + "|process|proto|quic-cc-algo|quic-socket|shards|ssl-m(ax|in)-ver|tcp-ut|thread|tls-ticket-keys|user"
            + "|verify");

    /** The options that are translated, and those that only tune HAProxy. */
    private static final Pattern HANDLED = Pattern.compile("accept-proxy|alpn|npn|backlog|ca-file|crt|crt-list|ssl"
            + "|default-crt|defer-accept|id|maxconn|mode|mss|name|nice|process|proto|shards|ssl-min-ver|strict-sni"
            + "|tcp-ut|tfo|thread|v4v6|v6only|verify|sslv3|tlsv1[012]|tls-tickets|ciphers|ciphersuites|curves|ecdhe"
            + "|prefer-client-ciphers|allow-0rtt|ca-verify-file|crl-file|(force-)?tlsv1[23]|ssl-max-ver|transparent"
            + "|user|group|[ug]id|(ca|crt)-ignore-err|ca-names|quic-.*");

    /** Returns the addresses of a frontend. Those for all IPv4 and all IPv6 addresses on one port become one. */
    static List<BindAddress> of(HaproxySection frontend) {
        Map<String, BindAddress> addresses = new LinkedHashMap<>();
        for (HaproxyDirective line : frontend.all("bind")) {
            var options = KeywordOptions.of(line, 2, WITH_VALUE);
            options.account(HANDLED);
            options.reportIgnored(Pattern.compile("allow-0rtt|mss|tcp-ut|prefer-client-ciphers|no-tlsv13|force-tlsv12"
                    + "|ssl-max-ver|(ca|crt)-ignore-err|no-ca-names|quic-cc-algo|quic-force-retry"));
            if (options.has("transparent")) {
                line.entry().differs("To bind an address that this machine lacks, set the sysctl ip_nonlocal_bind.");
            }
            if (Stream.of("user", "group", "uid", "gid").anyMatch(options::has)) {
                line.entry().differs("A Unix socket belongs to the user and group that run Headgate.");
            }
            line.entry().translated();
            for (String address : line.word(1).split(",", -1)) {
                if (!QuicBind.isQuic(address)) {
                    parse(address, line, options).forEach(bind -> addresses.putIfAbsent(bind.bind(), bind));
                }
            }
        }
        QuicBind.of(frontend).forEach(quic -> quic.requireAmong(addresses.values()));
        Set<String> binds = addresses.keySet();
        return addresses.values().stream()
                .filter(address -> !address.isWildcard("0.0.0.0")
                        || !(binds.contains(":" + address.port) || binds.contains("[::]:" + address.port)))
                .map(address -> address.isWildcard("[::]") && binds.contains("0.0.0.0:" + address.port)
                        ? new BindAddress(address.line, ":" + address.port, address.port, address.options)
                        : address)
                .toList();
    }

    private boolean isWildcard(String host) {
        return bind.equals(host + ":" + port);
    }

    private static List<BindAddress> parse(String address, HaproxyDirective line, KeywordOptions options) {
        Optional<String> socket = unixSocket(address, line);
        if (socket.filter(BackendServer::isUsable).isPresent()) {
            return List.of(new BindAddress(line, socket.get(), 0, options));
        }
        String[] parts = hostAndPort(address);
        String host = switch (parts[0]) {
            case "", "*", "0" -> !address.matches("(ipv6|tcp6)@.*") ? "0.0.0.0" : options.has("v6only") ? "[::]" : "";
            case "[::]" -> options.has("v6only") ? "[::]" : "";
            case "localhost" -> "127.0.0.1";
            default -> parts[0];
        };
        Matcher ports = PORTS.matcher(parts[1]);
        if (!ports.matches() || !AcceptedValues.isBind(host + ":" + ports.group(1))) {
            line.entry().unsupported("Headgate listens on IP addresses with TCP ports, and on Unix sockets.");
            return List.of();
        }
        int first = Integer.parseInt(ports.group(1));
        int last = ports.group(2) == null ? first : Integer.parseInt(ports.group(2));
        if (last - first >= MAX_PORTS_IN_RANGE || last > AcceptedValues.MAX_PORT) {
            line.entry().unsupported("Headgate needs a listener for each port, and this range has too many.");
            return List.of();
        }
        return IntStream.rangeClosed(first, last)
                .mapToObj(port -> new BindAddress(line, host + ":" + port, port, options))
                .toList();
    }

    /** Returns an address of a listener or a server in Headgate's form, if it is a Unix socket. */
    static Optional<String> unixSocket(String address, HaproxyDirective line) {
        if (address.matches("abnsz?@.*")) {
            String path = "/run/headgate/"
                    + address.substring(address.indexOf('@') + 1).replace('/', '-') + ".sock";
            line.entry().differs("Headgate has no abstract sockets, and uses " + path + ".");
            return Optional.of("unix:" + path);
        }
        String path = address.replaceFirst("^(unix|uxst)@", "");
        return path.startsWith("/") ? Optional.of("unix:" + path) : Optional.empty();
    }

    /** Splits an address at its last colon, and puts an IPv6 address in brackets. Either part may be empty. */
    static String[] hostAndPort(String address) {
        String plain = address.replaceFirst("^(ipv[46]|tcp[46]?)@", "");
        int colon = plain.lastIndexOf(':');
        if (colon < 0 || plain.endsWith("]")) {
            return new String[] {plain, ""};
        }
        String host = plain.substring(0, colon);
        boolean needsBrackets = host.contains(":") && !host.startsWith("[");
        return new String[] {needsBrackets ? "[" + host + "]" : host, plain.substring(colon + 1)};
    }

    /** Returns the advice for an option that limits where the listener is reachable, which Headgate cannot do. */
    Optional<String> confinement() {
        return options.get("interface")
                .or(() -> options.get("namespace"))
                .map(option -> "Headgate cannot confine a listener to the " + option.name() + " " + option.value()
                        + ". Bind to an address that only the intended clients reach.");
    }

    boolean isTls() {
        return options.has("ssl");
    }

    /** Returns whether clients can use HTTP/2, which the listener offers with TLS unless {@code alpn} omits it. */
    boolean hasHttp2() {
        return isTls()
                ? !options.has("no-alpn")
                        && (!options.has("alpn") || options.value("alpn").contains("h2"))
                : options.value("proto").equals("h2");
    }

    /** Returns whether only processes on this machine can connect. */
    boolean isLocal() {
        return bind.matches("unix:.*|127\\..*|\\[::1].*");
    }

    /** Returns whether the listener takes its port on all addresses. */
    boolean isWildcard() {
        return isWildcard("") || isWildcard("0.0.0.0") || isWildcard("[::]");
    }

    /** Returns whether this is a single address whose connections the listener on {@code wildcard} takes. */
    boolean isCoveredBy(@Nullable BindAddress wildcard) {
        return wildcard != null && !isWildcard() && !(bind.startsWith("[") && wildcard.isWildcard("0.0.0.0"));
    }

    /** Returns the IP address, in the form of the variable {@code local-address}. */
    String localAddress() {
        return AddressText.of(InetAddress.ofLiteral(bind.substring(0, bind.lastIndexOf(':'))));
    }
}
