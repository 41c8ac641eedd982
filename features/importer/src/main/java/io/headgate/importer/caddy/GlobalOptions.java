package io.headgate.importer.caddy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.handler.DirectiveOrder;
import io.headgate.importer.caddy.handler.SiteTranslator;
import io.headgate.importer.caddy.request.ClientSource;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ProxyProtocolOutput;
import io.headgate.importer.output.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The global options of a Caddyfile. Confined to one import. */
final class GlobalOptions {
    private static final long MAX_HEAD_BYTES = 1 << 20;
    private static final long MIN_HEAD_BYTES = 1 << 10;

    private final DirectiveOrder order = new DirectiveOrder();
    private final List<CaddyDirective> servers = new ArrayList<>();
    private final List<String> autoHttps = new ArrayList<>();
    private final List<CaddyDirective> certificateOptions = new ArrayList<>();
    private final List<CaddyDirective> logs = new ArrayList<>();
    private List<String> defaultBind = List.of("");
    private String defaultSni = "";
    private int httpPort = 80;
    private int httpsPort = 443;

    void read(CaddyDirective block) {
        block.entry().translated();
        block.children().forEach(this::option);
    }

    private void option(CaddyDirective option) {
        switch (option.name()) {
            case "http_port" -> httpPort = CaddyValues.number(option, option.arg(0), 1, 65_535);
            case "https_port" -> httpsPort = CaddyValues.number(option, option.arg(0), 1, 65_535);
            case "default_bind" -> {
                if (option.args().isEmpty()) {
                    throw option.invalid("it has no address. Is an environment variable missing?");
                }
                defaultBind = option.args();
            }
            case "auto_https" -> autoHttps.addAll(option.args());
            case "default_sni" -> {
                if (TextRule.HOST.accepts(option.arg(0))) {
                    defaultSni = option.arg(0);
                } else {
                    option.unsupported("The listener's tls.default-sni must be a host name.");
                }
            }
            case "order" -> order.change(option);
            case "servers" -> servers.add(option);
            case "log" -> {
                logs.add(option);
                option.entry().differs("Headgate logs its own events to standard error.");
            }
            case "email",
                    "acme_ca",
                    "acme_ca_root",
                    "acme_eab",
                    "acme_dns",
                    "dns",
                    "cert_issuer",
                    "key_type",
                    "local_certs",
                    "tls_resolvers",
                    "on_demand_tls" -> {
                certificateOptions.add(option);
                option.unnecessary("No certificate of the output depends on it.");
                return;
            }
            default -> {
                report(option);
                return;
            }
        }
        option.translated();
    }

    private static void report(CaddyDirective option) {
        String name = option.name();
        boolean isOff = option.args().contains("off");
        if (name.matches("storage_.*|renew.*")) {
            option.unnecessary("Headgate schedules the renewal of its certificates itself.");
        } else if (name.equals("storage")) {
            differs(option, "Headgate keeps its certificates in its data directory or its store.");
        } else if (name.equals("skip_install_trust")) {
            option.unnecessary("Headgate never changes the system's trust store.");
        } else if (name.matches("ocsp_stapling|admin") && isOff) {
            option.unnecessary("Headgate does not have what it turns off.");
        } else if (name.startsWith("ocsp_")) {
            differs(option, "Headgate does not staple OCSP responses.");
        } else if (name.matches("admin|metrics")) {
            differs(option, "Headgate has its own admin API and metrics: see the key admin.");
        } else if (name.matches("grace_period|shutdown_delay")) {
            differs(option, "Headgate ends its connections after the time in the key drain.");
        } else if (name.equals("experimental_http3")) {
            option.translated();
        } else if (name.equals("cache")) {
            option.unsupported(SiteTranslator.CACHE_ADVICE);
        } else if (name.matches("debug|persist_config")) {
            option.unnecessary("It configures Caddy's own process.");
        } else {
            option.unsupported("Headgate has no equivalent.");
        }
    }

    private static void differs(CaddyDirective option, String difference) {
        option.translated();
        option.entry().differs(difference);
    }

    /** Returns the options {@code log}, as a view. */
    List<CaddyDirective> logs() {
        return Collections.unmodifiableList(logs);
    }

    DirectiveOrder order() {
        return order;
    }

    int httpPort() {
        return httpPort;
    }

    int httpsPort() {
        return httpsPort;
    }

    List<String> defaultBind() {
        return defaultBind;
    }

    /** Returns the name for TLS clients that send none; empty if there is none. */
    String defaultSni() {
        return defaultSni;
    }

    boolean redirectsToHttps() {
        return !autoHttps.contains("off") && !autoHttps.contains("disable_redirects");
    }

    boolean managesCertificates() {
        return !autoHttps.contains("off") && !autoHttps.contains("disable_certs");
    }

    /** Returns the options for automatic certificates whose names match a regular expression. */
    List<CaddyDirective> certificateOptions(String names) {
        return certificateOptions.stream()
                .filter(option -> option.name().matches(names))
                .toList();
    }

    /** Applies the {@code servers} block for an address, or else the one for all. */
    ClientSource configure(String bind, OutputMap listener) {
        List<CaddyDirective> options = servers.stream()
                .filter(server -> server.args().contains(bind))
                .findFirst()
                .or(() -> servers.stream()
                        .filter(server -> server.args().isEmpty())
                        .findFirst())
                .map(CaddyDirective::children)
                .orElse(List.of());
        // Caddy's default. A load balancer in front may count on it.
        listener.map("timeouts").put("idle", "5m");
        if (listener.has("protocol") && !bind.startsWith("unix:")) {
            listener.put("http3", true);
        }
        options.forEach(option -> serverOption(option, listener));
        if (listener.has("http3") && ProxyProtocolOutput.isRequired(listener)) {
            listener.remove("http3");
            options.stream()
                    .filter(option -> option.name().equals("listener_wrappers"))
                    .forEach(option -> option.entry().differs(ProxyProtocolOutput.NO_HTTP3));
        }
        return TrustedProxies.configure(options, listener);
    }

    private static void serverOption(CaddyDirective option, OutputMap listener) {
        switch (option.name()) {
            case "trusted_proxies", "client_ip_headers" -> {
                // TrustedProxies translates these.
            }
            case "0rtt" -> option.unnecessary("Headgate never accepts 0-RTT data.");
            case "max_header_size" -> {
                long size = Math.clamp(CaddyValues.size(option), MIN_HEAD_BYTES, MAX_HEAD_BYTES);
                listener.map("limits").put("head", Units.size(size));
            }
            case "protocols" -> {
                if (!option.args().contains("h2") && !option.args().contains("h2c")) {
                    listener.put("http2", false);
                }
                if (!option.args().contains("h3")) {
                    listener.remove("http3");
                } else if (!option.args().contains("h1")) {
                    option.entry().differs("The listener serves HTTP/1.1 too.");
                }
            }
            case "protocol" -> option.children().forEach(setting -> serverOption(setting, listener));
            case "experimental_http3" -> {
                // HTTP/3 is the default since Caddy 2.6.
            }
            case "strict_sni_host" -> {
                if (option.args().equals(List.of("insecure_off"))) {
                    option.entry()
                            .differs("A request still gets 421 if its host has other rules for client certificates.");
                } else {
                    option.unsupported("Headgate responds with 421 only to protect a host that has client-auth.");
                }
            }
            case "timeouts" -> option.children().forEach(timeout -> timeout(timeout, listener));
            case "listener_wrappers" ->
                option.children().forEach(wrapper -> wrapper(wrapper, option.children(), listener));
            case "metrics" -> option.entry().differs("Headgate has its own metrics: see the key admin.");
            case "log_credentials", "trace" ->
                option.entry().differs("Headgate's logs have neither credentials nor traces.");
            case "keepalive_interval", "keepalive_idle", "keepalive_count" ->
                option.entry().differs("Headgate has its own fixed setting.");
            case "name", "trusted_proxies_strict", "enable_full_duplex", "allow_h2c" -> {
                // Headgate names its listeners itself, and always does the rest.
            }
            default -> option.unsupported("Headgate's listeners have no such setting.");
        }
    }

    private static void timeout(CaddyDirective option, OutputMap listener) {

        switch (option.name()) {
            case "read_header" ->
                listener.map("timeouts").put("head", CaddyValues.timeout(option, Duration.ofMillis(100)));
            case "idle" -> listener.map("timeouts").put("idle", CaddyValues.timeout(option, Duration.ofSeconds(1)));
            default ->
                option.entry().differs("Headgate limits the pauses in a body: see the listener's timeouts.body.");
        }
    }

    private static void wrapper(CaddyDirective wrapper, List<CaddyDirective> all, OutputMap listener) {
        if (wrapper.name().equals("proxy_protocol")) {
            boolean precedesTls = all.stream()
                    .skip(all.indexOf(wrapper))
                    .anyMatch(later -> later.name().equals("tls"));
            ProxyProtocolWrapper.configure(wrapper, precedesTls, listener);
        } else if (wrapper.name().equals("http_redirect")) {
            // A socket file has no port to redirect to.
            String bind = String.valueOf(listener.get("bind"));
            if (listener.has("protocol") && bind.startsWith("unix:")) {
                wrapper.unsupported("Set the listener's redirect-to-https, with the port that clients use.");
            } else if (listener.has("protocol")) {
                wrapper.entry()
                        .differs("Headgate redirects to the listener's port, not to the port in the Host header. If"
                                + " clients connect to another one, set it as redirect-to-https.port.");
                listener.put("redirect-to-https", OutputMap.of("port", Integer.parseInt(bind.replaceFirst(".*:", ""))));
            }
        } else if (!wrapper.name().equals("tls")) {
            wrapper.unsupported("Headgate has equivalents only of proxy_protocol and http_redirect.");
        }
    }
}
