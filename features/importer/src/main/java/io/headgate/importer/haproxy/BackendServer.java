package io.headgate.importer.haproxy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.haproxy.syntax.KeywordOptions;
import io.headgate.importer.haproxy.syntax.KeywordOptions.Option;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.OutputMap;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
            + "|crt|tfo|verify|verifyhost|weight|ws|(force-)?tlsv1[23]|npn|allow-0rtt|(non-)?stick|track"
            + "|hash-key|strict-maxconn");

    /** The options that Headgate ignores, although a client or a server could notice. */
    private static final Pattern IGNORED = Pattern.compile(
            "max-reuse|minconn|on-error|pool-.*|ssl-m(ax|in)-ver|ciphers|ciphersuites|tcp-ut|send-proxy-v2-ssl(-cn)?"
                    + "|ws|check-alpn|force-tlsv1[23]|no-tlsv1[23]|npn|allow-0rtt");

    /** The limit of the configuration for a path, with {@code unix:} before it. */
    private static final int MAX_SOCKET_BYTES = 111;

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
                options = withoutIdle(options, line.word(address), backend);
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

    /** Returns the options without those that have no effect on this server. */
    private static KeywordOptions withoutIdle(KeywordOptions options, String address, HaproxySection backend) {
        List<Option> effective = new ArrayList<>();
        for (Option option : options.options()) {
            boolean isIdle = switch (option.name().replaceFirst("^no-", "")) {
                case "agent-check", "agent-addr", "agent-inter", "agent-port", "agent-send" ->
                    !options.has("agent-check");
                case "addr" ->
                    !options.has("agent-check")
                            && (!options.has("check")
                                    || (options.has("port")
                                            && option.value().equals(BindAddress.hostAndPort(address)[0])));
                case "check-proto" ->
                    !options.has("check")
                            || option.value()
                                    .equals(options.get("proto")
                                            .map(Option::value)
                                            .orElse("h1"));
                case "proxy-v2-options" ->
                    options.options().stream().noneMatch(other -> other.name().startsWith("send-proxy-v2"));
                case "on-marked-up" ->
                    backend.directives().stream().noneMatch(line -> line.words().contains("backup"));
                default -> false;
            };
            if (isIdle) {
                option.entry().translated();
            } else {
                effective.add(option);
            }
        }
        return new KeywordOptions(effective);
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
        String[] parts = BindAddress.hostAndPort(address);
        String host = parts[0].replaceFirst("\\.$", "").toLowerCase(Locale.ROOT);
        if (isService() && TextRule.HOST.accepts(host)) {
            return Optional.of(host);
        }
        if (host.matches("\\*?")) {
            host = "0.0.0.0";
        }
        String port = parts[1].matches("([+-][0-9]{1,5})?")
                ? String.valueOf(listenerPort + (parts[1].isEmpty() ? 0 : Integer.parseInt(parts[1])))
                : parts[1];
        String endpoint = socket.orElse(host + ":" + port);
        if (!isUsable(endpoint)) {
            line.entry().unsupported("Headgate needs a host name or an IP address, and a port.");
            return Optional.empty();
        }
        if (endpoint.startsWith("0.0.0.0:")) {
            line.entry().differs("The endpoint is 127.0.0.1, not the address that the client connected to.");
        }
        return Optional.of(endpoint);
    }

    /** Returns whether Headgate can connect to {@code HOST:PORT} or {@code unix:PATH}. */
    static boolean isUsable(String address) {
        return AcceptedValues.isEndpoint(address)
                && (!address.startsWith("unix:")
                        || address.getBytes(StandardCharsets.UTF_8).length <= MAX_SOCKET_BYTES);
    }

    boolean isSocket() {
        return address.matches("(abnsz?@|(unix@|uxst@)?/).*");
    }

    String host() {
        return BindAddress.hostAndPort(address)[0];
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
        if (TextRule.HOST.accepts(serverName)) {
            tls.put("server-name", serverName);
        } else if (!serverName.isEmpty() || options.has("sni") || !verify.equals("none")) {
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

    /** Returns this server with the check of another one, if that is on the same host. */
    Optional<BackendServer> checkedAs(BackendServer other) {
        String port = BindAddress.hostAndPort(other.address)[1];
        if (!host().equals(other.host()) || isSocket() || !port.matches("[0-9]+")) {
            return Optional.empty();
        }
        List<Option> check = new ArrayList<>(other.options.options());
        if (!address.equals(other.address) && !other.options.has("port")) {
            check.add(new Option("port", port, line));
            if (other.options.has("ssl")) {
                check.add(new Option("check-ssl", "", line));
            }
            if (Stream.of("send-proxy", "send-proxy-v2").anyMatch(other.options::has)) {
                check.add(new Option("check-send-proxy", "", line));
            }
        }
        return Optional.of(new BackendServer(line, name, address, new KeywordOptions(check)));
    }

    /** Returns whether the address is known now, and does not depend on Headgate's environment. */
    boolean hasFixedAddress(HaproxyFile file) {
        return file.files().unsetVariables().named(address).equals(address);
    }
}
