package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.KeywordOptions.Option;
import io.headgate.importer.output.OutputMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@code server} or {@code server-template} line.
 *
 * @param options those of {@code default-server} first
 */
record BackendServer(HaproxyDirective line, String name, String address, KeywordOptions options) {
    private static final Pattern WITH_VALUE = Pattern.compile("addr|agent-(addr|inter|port|send)|alpn|ca-file|check-"
            + "(alpn|proto|sni)|ciphers|ciphersuites|cookie|crl-file|crt|(down|fast)?inter|error-limit|fall|guid"
            + "|hash-key|id|init-(addr|state)|max-reuse|m(ax|in)conn|maxqueue|namespace|npn|observe|on-.*|pool-.*|port"
            + "|proto|proxy-v2-options|redir|resolve.*|rise|slowstart|sni|socks4|source|ssl-m(ax|in)-ver|tcp-ut|track"
            + "|usesrc|verify|verifyhost|weight|ws");

    /** The options that are translated, and those that only tune HAProxy. */
    private static final Pattern HANDLED = Pattern.compile("alpn|backup|ca-file|check|check-(ssl|sni|alpn|send-proxy)"
            + "|cookie|disabled|enabled|error-limit|fall|(down|fast)?inter|guid|id|init-(addr|state)|max-reuse|maxconn"
            + "|maxqueue|minconn|observe|on-error|on-marked-down|pool-.*|port|proto|resolve.*|rise|send-proxy(-v2.*)?"
            + "|slowstart|sni|ssl|ssl-m(ax|in)-ver|ssl-reuse|sslv3|tlsv1[01]|tls-tickets|ciphers|ciphersuites|tcp-ut"
            + "|crt|tfo|verify|verifyhost|weight|ws");

    /** The options that Headgate ignores, although a client or a server could notice. */
    private static final Pattern IGNORED = Pattern.compile(
            "max-reuse|minconn|on-error|pool-.*|ssl-m(ax|in)-ver|ciphers|ciphersuites|tcp-ut|send-proxy-v2-ssl(-cn)?|ws|check-alpn");

    /** Returns the servers of a backend that are not disabled. */
    static List<BackendServer> of(HaproxySection backend) {
        List<BackendServer> servers = new ArrayList<>();
        var defaults = new KeywordOptions(List.of());
        for (HaproxyDirective line : backend.directives()) {
            if (line.is("default-server")) {
                defaults = defaults.then(KeywordOptions.of(line, 1, WITH_VALUE));
            } else if (line.is("server") || line.is("server-template")) {
                int address = line.is("server") ? 2 : 3;
                KeywordOptions options = defaults.then(KeywordOptions.of(line, address + 1, WITH_VALUE));
                options.account(HANDLED);
                options.reportIgnored(IGNORED);
                line.entry().translated();
                if (!options.has("disabled") || options.has("enabled")) {
                    servers.add(new BackendServer(line, line.word(1), line.word(address), options));
                }
            }
        }
        return servers;
    }

    /** Returns the name of a backend's server, if it has exactly one. */
    static Optional<String> onlyName(HaproxySection backend) {
        List<BackendServer> servers = of(backend);
        return servers.size() == 1 && servers.getFirst().line().is("server")
                ? Optional.of(servers.getFirst().name())
                : Optional.empty();
    }

    /** Returns whether the address is the name of SRV records. */
    boolean isService() {
        return address.matches("_[\\w-]+(\\.[\\w-]+)+\\.?(:[0-9]+)?");
    }

    /** Returns the endpoint's address. A server without a port gets the one that the client connected to. */
    Optional<String> endpoint(int listenerPort) {
        Optional<String> socket = BindAddress.unixSocket(address, line);
        if (socket.isPresent()) {
            return socket;
        }
        String[] parts = BindAddress.hostAndPort(address);
        if (isService()) {
            return Optional.of(parts[0].replaceFirst("\\.$", ""));
        }
        if (!parts[0].matches("[a-zA-Z0-9][\\w.-]*|\\[[0-9a-fA-F:.]+]") || !parts[1].matches("([+-]?[0-9]{1,5})?")) {
            line.entry().unsupported("Headgate needs a host name or an IP address, and a port.");
            return Optional.empty();
        }
        if (parts[0].equals("0.0.0.0")) {
            line.entry().differs("The endpoint is 127.0.0.1, not the address that the client connected to.");
        }
        int port = parts[1].matches("[0-9]+") ? 0 : listenerPort;
        port += parts[1].isEmpty() ? 0 : Integer.parseInt(parts[1]);
        return Optional.of(parts[0].replaceFirst("\\.$", "") + ":" + port);
    }

    /** Returns the settings for TLS to this server, or for its health checks. */
    OutputMap tls(HaproxyFile file) {
        String verify = options.get("verify")
                .map(Option::value)
                .or(() -> file.global().use("ssl-server-verify").map(setting -> setting.word(1)))
                .orElse("required");
        var tls = new OutputMap();
        Matcher constant = Pattern.compile("str\\((.+)\\)").matcher(options.value("sni"));
        String serverName = constant.matches()
                ? constant.group(1)
                : options.has("verifyhost") ? options.value("verifyhost") : options.value("check-sni");
        if (!serverName.isEmpty()) {
            tls.put("server-name", serverName);
        } else if (options.has("sni") || !verify.equals("none")) {
            line.entry().differs("The TLS server name is the endpoint's host. Set tls.server-name for another.");
        }
        options.get("crt")
                .ifPresent(crt -> tls.putAll(BindCertificates.withKey(file.path("crt-base", crt.value(), line))));
        if (verify.equals("none")) {
            return tls.put("verify", false);
        }
        options.get("ca-file")
                .filter(ca -> !ca.value().equals("@system-ca"))
                .ifPresent(ca ->
                        tls.put("ca", file.path("ca-base", ca.value(), line).toString()));
        return tls;
    }
}
