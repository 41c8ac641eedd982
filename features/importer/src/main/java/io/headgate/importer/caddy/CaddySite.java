package io.headgate.importer.caddy;

import io.headgate.importer.caddy.handler.SiteContext;
import io.headgate.importer.caddy.handler.SiteTranslator;
import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.tls.CipherSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A site block: its addresses, its TLS settings and its routes. Confined to one import. */
final class CaddySite {
    private final CaddyDirective block;
    private final List<SiteAddress> addresses;
    private final List<String> interfaces = new ArrayList<>();
    private final SiteTranslator translator;
    private final CaddyClientAuth clientAuth;

    CaddySite(CaddyDirective block, GlobalOptions options, SiteContext context) {
        this.block = block;
        block.entry().translated();
        addresses = block.words().stream()
                .flatMap(word -> Arrays.stream(word.split(",")))
                .map(address -> SiteAddress.parse(address, block, options))
                .distinct()
                .toList();
        for (CaddyDirective bind : block.children("bind")) {
            bind.translated();
            if (bind.args().isEmpty()) {
                throw bind.invalid("it has no address. Is an environment variable missing?");
            }
            interfaces.addAll(bind.args());
        }
        if (interfaces.isEmpty()) {
            interfaces.addAll(options.defaultBind());
        }
        translator = new SiteTranslator(block, context);
        List<CaddyDirective> policies = tlsOptions("client_auth");
        clientAuth = switch (policies.size()) {
            case 0 -> new CaddyClientAuth.None();
            case 1 -> CaddyClientAuth.of(policies.getFirst());
            default -> new CaddyClientAuth.Untranslatable(policies.getLast().entry(), "Keep one client_auth.");
        };
    }

    CaddyDirective block() {
        return block;
    }

    List<SiteAddress> addresses() {
        return addresses;
    }

    /** Returns the arguments of {@code bind}; the empty string stands for all interfaces. */
    List<String> interfaces() {
        return interfaces;
    }

    List<ConditionalRoute> routes(CaddyRequest.Origin origin) {
        return translator.routes(origin);
    }

    CaddyClientAuth clientAuth() {
        return clientAuth;
    }

    /** Whether Caddy gives the site a TLS connection policy. Without one, that of a wider site applies. */
    boolean hasConnectionPolicy() {
        return certificateFiles().isPresent()
                || !tlsOptions("client_auth|protocols|ciphers|curves|alpn").isEmpty();
    }

    List<String> tlsArguments() {
        return block.children("tls").stream()
                .flatMap(tls -> tls.args().stream())
                .toList();
    }

    /** Returns the options of {@code tls} whose names match a regular expression. */
    List<CaddyDirective> tlsOptions(String names) {
        return block.children("tls").stream()
                .flatMap(tls -> tls.children().stream())
                .filter(option -> option.name().matches(names))
                .toList();
    }

    /** Returns the certificate that the site loads from files. */
    Optional<OutputMap> certificateFiles() {
        return block.children("tls").stream()
                .filter(tls -> tls.args().size() == 2)
                .findFirst()
                .map(tls ->
                        OutputMap.of("cert", tls.arg(0)).put("key", tls.arg(1)).source(tls.entry()));
    }

    /** Applies the directive {@code tls} to a listener of the site. */
    void configureTls(OutputMap listener) {
        block.children("tls").forEach(CaddyDirective::translated);
        for (CaddyDirective option : tlsOptions(".*")) {
            String list = String.join(":", option.args());
            switch (option.name()) {
                case "protocols" -> {
                    if (option.arg(0).equals("tls1.3")) {
                        listener.map("tls").put("min-version", "1.3");
                        option.entry().differs("The minimum version applies to all hosts of the listener.");
                    }
                }
                case "ciphers" -> CipherSettings.putCiphers(listener, list, option.entry());
                case "curves" -> CipherSettings.putGroups(listener, list, option.entry());
                case "alpn" -> {
                    if (!option.args().contains("h2")) {
                        listener.put("http2", false);
                        option.entry().differs("All hosts of the listener have only HTTP/1.1.");
                    } else if (!option.args().equals(List.of("h2", "http/1.1"))) {
                        option.entry().differs("Headgate offers h2, and then http/1.1.");
                    }
                }
                case "renewal_window_ratio" ->
                    option.unnecessary("Headgate schedules the renewal of its certificates itself.");
                case "client_auth", "issuer", "ca", "ca_root", "eab", "key_type", "on_demand" -> {
                    // CaddyClientAuth and AutomaticHttps translate these.
                }
                default -> {
                    if (!option.name().matches(AutomaticHttps.DNS_OPTIONS)) {
                        option.unsupported("Headgate's listeners and issuers have no such setting.");
                    }
                }
            }
        }
    }
}
