package io.headgate.importer.caddy.handler;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.request.CaddyPlaceholders;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.output.OutputMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds the pool for the upstreams of one {@code reverse_proxy}, with its transport, balancing and checks. */
final class UpstreamPool {
    private static final Pattern ADDRESS =
            Pattern.compile("(?:(https?|h2c)://|tcp[46]?/)?(\\[[^]]+]|[\\w.-]*)(?::(\\d{1,5})(?:-(\\d{1,5}))?)?");
    private static final Pattern SOCKET = Pattern.compile("unix(\\+h2c)?/(.+)");
    private static final int MAX_PORT_RANGE = 256;
    private static final int MAX_BACKUP_LEVEL = 8;
    private static final int LISTENER_CONNECTIONS = 10_000;
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(10);

    private final CaddyDirective directive;
    private final CaddyPlaceholders placeholders;
    private final OutputMap pool;
    private final List<String> addresses = new ArrayList<>();
    private final List<OutputMap> endpointSettings = new ArrayList<>();
    private final HealthOptions health = new HealthOptions();
    private String responseTimeout = "none";
    private boolean isService;

    /** @throws NoEquivalentException if the upstreams are not fixed, or the transport cannot be translated */
    UpstreamPool(CaddyDirective directive, CaddyPlaceholders placeholders, boolean isFastCgi) {
        this.directive = directive;
        this.placeholders = placeholders;
        pool = new OutputMap();
        if (isFastCgi) {
            pool.put("protocol", "fastcgi");
        }
        directive.args().forEach(this::addUpstream);
        directive.children("to").forEach(to -> to.args().forEach(this::addUpstream));
        directive.children("dynamic").forEach(this::addDynamicUpstream);
        if (addresses.isEmpty()) {
            throw directive.invalid("it has no upstream. Is an environment variable missing?");
        }
        for (CaddyDirective transport : directive.children("transport")) {
            // Headgate always binds the connections of NTLM to their clients.
            if (!transport.arg(0).matches("http|http_ntlm")) {
                throw new NoEquivalentException("The importer translates the transports http and fastcgi.");
            }
            // The PROXY header depends on the protocol, which a later option may set.
            transport.children().stream()
                    .sorted(Comparator.comparing(option -> option.name().equals("proxy_protocol")))
                    .forEach(this::transport);
        }
        directive.children("read_timeout").forEach(this::transport);
        if (addresses.size() > 1 || isService) {
            pool.put("policy", "random");
        }
    }

    private void addUpstream(String upstream) {
        String text = placeholders.literal(upstream);
        Matcher socket = SOCKET.matcher(text);
        Matcher address = ADDRESS.matcher(text);
        if (socket.matches()) {
            scheme(socket.group(1) == null ? "" : "h2c");
            add("unix:" + socket.group(2));
        } else if (address.matches() && !text.isEmpty()) {
            String scheme = Objects.requireNonNullElse(address.group(1), "");
            String host = address.group(2).toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
            if (!TextRule.HOST.accepts(host) && !host.matches("|\\[[\\p{XDigit}:.]+]")) {
                throw new NoEquivalentException("An endpoint needs a DNS name, or an IP address without a zone.");
            }
            String port = Objects.requireNonNullElse(address.group(3), scheme.equals("https") ? "443" : "80");
            int first = CaddyValues.number(directive, port, 1, 65_535);
            int last = CaddyValues.number(
                    directive, Objects.requireNonNullElse(address.group(4), port), first, first + MAX_PORT_RANGE);
            scheme(scheme.isEmpty() && first == 443 ? "https" : scheme);
            for (int each = first; each <= last; each++) {
                add((host.isEmpty() ? "localhost" : address.group(2).toLowerCase(Locale.ROOT)) + ":" + each);
            }
        } else {
            throw directive.invalid(text + " (expected: an upstream such as app:8080, without a path)");
        }
    }

    /** Headgate uses all addresses of an endpoint's name, as {@code dynamic a} does. */
    private void addDynamicUpstream(CaddyDirective source) {
        if (source.arg(0).equals("srv")) {
            addService(source);
            return;
        }
        if (!source.arg(0).equals("a")) {
            throw new NoEquivalentException("List a DNS name as an endpoint: Headgate uses all of its addresses.");
        }
        String name = source.args().size() > 1 ? source.arg(1) : "";
        String port = source.args().size() > 2 ? source.arg(2) : "80";
        for (CaddyDirective option : source.children()) {
            switch (option.name()) {
                case "name" -> name = option.arg(0);
                case "port" -> port = option.arg(0);
                default -> option.entry().differs("Headgate resolves the name like that of any other endpoint.");
            }
        }
        if (name.isEmpty()) {
            throw source.invalid("it has no name. Is an environment variable missing?");
        }
        addUpstream(name + ":" + port);
    }

    private void addService(CaddyDirective source) {
        Map<String, String> parts = new HashMap<>(Map.of("name", source.args().size() > 1 ? source.arg(1) : ""));
        for (CaddyDirective option : source.children()) {
            if (option.name().matches("service|proto|name")) {
                parts.put(option.name(), option.arg(0));
            } else {
                option.entry().differs("Headgate resolves the name like that of any other endpoint.");
            }
        }
        String prefix = parts.containsKey("service")
                ? "_" + parts.get("service") + "._" + parts.getOrDefault("proto", "tcp") + "."
                : "";
        isService = true;
        addresses.clear();
        endpointSettings.clear();
        add(placeholders.literal(prefix + parts.get("name")).replaceFirst("\\.$", ""));
        source.entry()
                .differs("Headgate follows the priorities and weights of the records, and uses no other upstream.");
    }

    private void add(String address) {
        if (!addresses.contains(address)) {
            addresses.add(address);
            endpointSettings.add(new OutputMap());
        }
    }

    private void scheme(String scheme) {
        if (scheme.equals("https")) {
            tls();
        } else if (scheme.equals("h2c")) {
            pool.put("protocol", "http2");
        }
    }

    private OutputMap tls() {
        if (!pool.has("tls")) {
            pool.put("tls", new OutputMap());
        }
        return pool.map("tls");
    }

    private void transport(CaddyDirective option) {
        switch (option.name()) {
            case "tls" -> tls();
            case "tls_insecure_skip_verify" -> tls().put("verify", false);
            case "tls_client_auth" -> {
                if (option.args().size() == 2) {
                    tls().put("cert", option.arg(0)).put("key", option.arg(1));
                } else {
                    tls();
                    option.unsupported("A pool's client certificate comes from files. Set its tls.cert and tls.key.");
                }
            }
            case "tls_server_name" -> {
                String name = placeholders.literal(option.arg(0));
                if (!TextRule.HOST.accepts(name)) {
                    throw new NoEquivalentException("A pool's tls.server-name must be a DNS name.");
                }
                tls().put("server-name", name);
            }
            case "tls_trusted_ca_certs", "tls_trust_pool" -> {
                trust(option);
            }
            case "versions" -> {
                if (option.args().contains("h2c") || option.args().equals(List.of("2"))) {
                    pool.put("protocol", "http2");
                }
            }
            case "dial_timeout" -> pool.map("timeouts").put("connect", timeout(option));
            case "response_header_timeout" -> responseTimeout = timeout(option);
            case "read_timeout" -> {
                pool.map("timeouts").put("read", timeout(option));
                if (directive.tree().noneMatch(each -> each.name().equals("response_header_timeout"))) {
                    responseTimeout = timeout(option);
                }
            }
            case "keepalive" -> {
                if (option.arg(0).equals("off")) {
                    pool.map("timeouts").put("idle", "1s");
                    option.entry()
                            .differs("Headgate still reuses a connection that has been idle for less than a second,"
                                    + " unless the endpoint responds with Connection: close.");
                } else {
                    pool.map("timeouts").put("idle", CaddyValues.timeout(option, Duration.ofSeconds(1)));
                }
            }
            case "proxy_protocol" -> {
                if (pool.has("protocol")) {
                    option.unsupported("Headgate sends a PROXY header only with HTTP/1.");
                } else {
                    pool.put("proxy-protocol", option.arg(0));
                }
            }
            case "max_conns_per_host" -> limit("connections", option);
            case "compression",
                    "keepalive_interval",
                    "keepalive_idle_conns",
                    "keepalive_idle_conns_per_host",
                    "read_buffer",
                    "write_buffer",
                    "write_timeout",
                    "tls_timeout",
                    "expect_continue_timeout",
                    "dial_fallback_delay",
                    "max_response_header" -> option.entry().differs("Headgate has its own fixed setting.");
            default -> {
                // These two are the defaults of both servers.
                if (!String.join(" ", option.words()).matches("tls_renegotiation never|network_proxy none")) {
                    option.unsupported("Headgate's HTTP pools have no such setting.");
                }
            }
        }
    }

    private void trust(CaddyDirective option) {
        boolean isPool = option.name().equals("tls_trust_pool");
        if (isPool && option.arg(0).equals("system")) {
            tls();
            return;
        }
        List<String> files = new ArrayList<>((isPool ? option.shifted() : option).args());
        option.children("pem_file").forEach(file -> files.addAll(file.args()));
        if (files.size() != 1 || (isPool && !option.arg(0).equals("file"))) {
            throw new NoEquivalentException("Put the trusted CAs into one PEM file, and name it on this line.");
        }
        tls().put("ca", files.getFirst());
    }

    private static String timeout(CaddyDirective option) {
        return CaddyValues.timeout(option, MIN_TIMEOUT);
    }

    private void limit(String key, CaddyDirective option) {
        int limit = CaddyValues.number(option, option.arg(0), 0, 1_000_000);
        if (limit > 0) {
            pool.map("limits").put(key, limit);
        }
    }

    /** Applies an option of {@code reverse_proxy}, or reports it. */
    void apply(CaddyDirective option) {
        switch (option.name()) {
            case "to", "dynamic", "transport", "read_timeout" -> {}
            case "dial_timeout", "write_timeout" -> transport(option);
            case "lb_policy" -> policy(option);
            case "unhealthy_request_count" -> limit("requests", option);
            case "fail_duration", "max_fails", "unhealthy_status", "unhealthy_latency" ->
                option.entry()
                        .differs("Headgate ejects endpoints after consecutive failures. See the pool key ejection.");
            default -> health.apply(option);
        }
    }

    private void policy(CaddyDirective option) {
        if (option.arg(0).matches("header|cookie")
                && option.args().size() > 1
                && !TextRule.TOKEN.accepts(option.arg(1))) {
            option.unsupported("The name of a header or cookie must be a token.");
            return;
        }
        switch (option.arg(0)) {
            case "random" -> {}
            case "round_robin" -> pool.remove("policy");
            case "least_conn", "random_choose" -> pool.put("policy", "least-request");
            case "ip_hash", "client_ip_hash" -> pool.put("policy", "maglev");
            case "uri_hash" -> pool.put("policy", "maglev").put("hash", "path");
            case "header" -> pool.put("policy", "maglev").put("hash", "header:" + option.arg(1));
            case "cookie" -> {
                option.entry().differs("The cookie has Headgate's values, so existing sessions are balanced again.");
                pool.map("persistence").put("cookie", option.args().size() > 1 ? option.arg(1) : "lb");
            }
            case "weighted_round_robin" -> {
                pool.remove("policy");
                for (int i = 0; i < addresses.size(); i++) {
                    int weight = CaddyValues.number(option, option.arg(i + 1), 0, 1_000);
                    endpointSettings.get(i).put(weight == 0 ? "drain" : "weight", weight == 0 ? true : weight);
                }
            }
            case "first" -> {
                pool.remove("policy");
                for (int i = 1; i < addresses.size(); i++) {
                    endpointSettings.get(i).put("backup", Math.min(i, MAX_BACKUP_LEVEL));
                }
            }
            default -> option.unsupported("Headgate hashes the client, the path, a header or a cookie.");
        }
    }

    boolean usesTls() {
        return pool.has("tls");
    }

    /** Returns the value of {@code per-try-timeout}. */
    String responseTimeout() {
        return responseTimeout;
    }

    /** Returns the address to send as {@code Host}. A route has one value for all endpoints. */
    String authority() {
        directive
                .children("dynamic")
                .forEach(
                        source -> source.entry().differs("The upstream's placeholders have its name, not an address."));
        if (addresses.size() > 1) {
            directive.entry().differs("All endpoints get the first one's address as Host.");
        }
        return addresses.getFirst().startsWith("unix:") ? "localhost" : addresses.getFirst();
    }

    String port() {
        return authority().replaceFirst(".*:|^localhost$", "");
    }

    String host() {
        return authority().replaceFirst(":\\d+$", "");
    }

    /** Returns a name for the pool. */
    String name() {
        return addresses.getFirst().replaceFirst("^unix:.*/", "").replaceFirst("\\.sock$|:443$", "");
    }

    /** Returns the pool, after all options have been applied. */
    OutputMap settings() {
        OutputMap settings = pool.copy().put("error-statuses", "caddy");
        // Caddy has no limits of its own, and ejects an upstream only with fail_duration.
        Stream.of("connections", "requests")
                .filter(key -> !pool.map("limits").has(key))
                .forEach(key -> settings.map("limits").put(key, LISTENER_CONNECTIONS));
        if ((addresses.size() > 1 || isService)
                && directive.children("fail_duration").isEmpty()) {
            settings.put("ejection", "off");
        }
        health.settings()
                .ifPresent(check -> settings.put("when-all-down", "refuse")
                        .put("panic", "0%")
                        .put("health", check));
        for (int i = 0; i < addresses.size(); i++) {
            OutputMap more = endpointSettings.get(i);
            settings.add(
                    "endpoints",
                    isService
                            ? OutputMap.of("srv", addresses.get(i))
                            : more.isEmpty()
                                    ? addresses.get(i)
                                    : OutputMap.of("address", addresses.get(i)).putAll(more));
        }
        return settings;
    }
}
