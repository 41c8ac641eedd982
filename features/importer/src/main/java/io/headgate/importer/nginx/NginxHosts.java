package io.headgate.importer.nginx;

import io.headgate.configuration.model.HostTlsConfig;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.nginx.NginxListeners.NginxListener;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.tls.ClientAuthSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates servers into hosts. nginx selects a server by the listener and then the name, whereas a name belongs to
 * one host of Headgate. So a host gets the routes of every server with its name, each limited to that server's
 * listeners, and the host {@code *} those of the default servers. Confined to one import.
 */
final class NginxHosts {
    private static final String ANY = "*";

    /** The server for a name on each listener. */
    private record Selection(Map<String, NginxScope> servers) {}

    /**
     * The settings that the names of one host share.
     *
     * @param redirect the status of {@code tls.redirect}, if that takes the place of the clear-text servers
     */
    private record Host(
            Selection selection,
            @Nullable String issuer,
            @Nullable Integer redirect) {}

    private final NginxTranslation translation;
    private final Map<String, NginxListener> listeners = new LinkedHashMap<>();

    NginxHosts(NginxTranslation translation) {
        this.translation = translation;
    }

    void translate() {
        List<NginxScope> servers = translation.top.own("server").stream()
                .map(translation.top::enter)
                .toList();
        new NginxListeners(translation)
                .translate(servers)
                .forEach(listener -> listeners.put(listener.name(), listener));
        Map<String, Selection> byName = new LinkedHashMap<>();
        var defaults = new Selection(new LinkedHashMap<>());
        for (NginxListener listener : listeners.values()) {
            defaults.servers().put(listener.name(), listener.defaultServer());
            for (NginxScope server : listener.servers()) {
                for (String name : plainNames(server)) {
                    byName.computeIfAbsent(name, _ -> new Selection(new LinkedHashMap<>()))
                            .servers()
                            .putIfAbsent(listener.name(), server);
                }
            }
        }
        boolean hasPatterns =
                servers.stream().anyMatch(server -> !patterns(server).isEmpty());
        boolean hasWildcards = byName.keySet().stream().anyMatch(name -> name.startsWith(ANY));
        Map<Host, List<String>> hosts = new LinkedHashMap<>();
        List<String> likeDefaults = new ArrayList<>();
        byName.forEach((name, selection) -> {
            boolean isLikeDefaults = selection.equals(defaults)
                    || (!hasWildcards
                            && defaults.servers()
                                    .entrySet()
                                    .containsAll(selection.servers().entrySet()));
            String issuer = issuer(name, selection);
            if (isLikeDefaults && !hasPatterns && issuer == null) {
                likeDefaults.add(name);
            } else {
                var host = new Host(selection, issuer, issuer == null ? null : redirect(name, selection));
                hosts.computeIfAbsent(host, _ -> new ArrayList<>()).add(name);
            }
        });
        hosts.forEach((host, names) -> host(names, host));
        likeDefaults.add(ANY);
        if (!listeners.isEmpty()) {
            host(likeDefaults, new Host(defaults, /* issuer= */ null, /* redirect= */ null));
        }
        listeners.values().forEach(listener -> requireCertificate(listener, hosts.keySet()));
        Set<NginxScope> reachable = new HashSet<>();
        listeners.values().forEach(listener -> reachable.addAll(listener.servers()));
        servers.stream()
                .filter(server -> !reachable.contains(server))
                .forEach(server ->
                        server.block().entry().unsupported("None of its listen directives could be translated."));
    }

    private NginxListener listener(String name) {
        return Objects.requireNonNull(listeners.get(name), name);
    }

    private OutputMap settings(NginxListener listener) {
        return translation.output.document().map("listeners").map(listener.name());
    }

    /** Returns the issuer on which all TLS servers of a name agree. */
    private @Nullable String issuer(String name, Selection selection) {
        boolean canBeValidated =
                listeners.values().stream().anyMatch(listener -> listener.port() == (listener.isTls() ? 443 : 80));
        List<Optional<String>> issuers = selection.servers().entrySet().stream()
                .filter(server -> listener(server.getKey()).isTls())
                .map(server -> new NginxIssuers(translation).of(server.getValue(), name, canBeValidated))
                .distinct()
                .toList();
        return issuers.size() == 1 ? issuers.getFirst().orElse(null) : null;
    }

    /**
     * Returns the status with which all clear-text servers of a name redirect to port 443. Behind a trusted proxy,
     * {@code tls.redirect} would let some requests pass, so the servers are translated as usual.
     */
    private @Nullable Integer redirect(String name, Selection selection) {
        Set<OptionalInt> statuses = new HashSet<>();
        selection.servers().forEach((listenerName, server) -> {
            NginxListener listener = listener(listenerName);
            if (listener.isTls() ? listener.port() != 443 : settings(listener).has("trusted-proxies")) {
                statuses.add(OptionalInt.empty());
            } else if (!listener.isTls()) {
                statuses.add(HttpsRedirectServer.status(server, name));
            }
        });
        return statuses.size() == 1
                ? statuses.iterator().next().stream().boxed().findFirst().orElse(null)
                : null;
    }

    private void requireCertificate(NginxListener listener, Set<Host> hosts) {
        boolean hasIssuer = hosts.stream()
                .anyMatch(host ->
                        host.issuer() != null && host.selection().servers().containsKey(listener.name()));
        if (listener.isTls() && !hasIssuer && !settings(listener).has("certificates")) {
            listener.listen()
                    .entry()
                    .differs("The source names no usable certificate. Replace the placeholder server.pem.");
            settings(listener).add("certificates", OutputMap.of("cert", translation.file("server.pem")));
        }
    }

    static Stream<String> names(NginxScope server) {
        return server.own("server_name").stream().flatMap(directive -> directive.use().args().stream());
    }

    /** Returns an expression for a name such as {@code *.example.com}, {@code .example.com} or {@code www.*}. */
    static String wildcardRegex(String name) {
        String quoted = WholeRegex.quote(name).replace("\\*", "[^/:]+");
        return name.startsWith(".") ? "(?:[^/:]+\\.)?" + quoted.substring("\\.".length()) : quoted;
    }

    /** Returns the names that are host patterns of Headgate. No request matches {@code _} and its like. */
    private static List<String> plainNames(NginxScope server) {
        return names(server)
                .map(name -> name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                .flatMap(name -> name.startsWith(".") ? Stream.of(name.substring(1), ANY + name) : Stream.of(name))
                .filter(name -> !name.equals("_") && TextRule.HOST.accepts(name.replaceFirst("^\\*\\.", "")))
                .toList();
    }

    /** Returns the names that need a condition on the Host header. */
    private static List<String> patterns(NginxScope server) {
        return names(server)
                .filter(name -> name.startsWith("~") || name.endsWith(".*") || name.equals("$hostname"))
                .toList();
    }

    private void host(List<String> names, Host settings) {
        Selection selection = settings.selection();
        OutputMap host = translation.output.host(names.getFirst());
        if (names.size() > 1) {
            host.put("aliases", names.subList(1, names.size()));
        }
        List<String> served = List.copyOf(selection.servers().keySet());
        if (served.size() < listeners.size()) {
            host.put("listeners", served);
        }
        Map<NginxScope, List<NginxListener>> byServer = new LinkedHashMap<>();
        List<String> routed = new ArrayList<>();
        selection.servers().forEach((name, server) -> {
            host.source(server.block().use().entry());
            if (settings.redirect() != null && !listener(name).isTls()) {
                HttpsRedirectServer.replace(server);
            } else {
                routed.add(name);
                byServer.computeIfAbsent(server, _ -> new ArrayList<>()).add(listener(name));
            }
        });
        ClientAuthSettings clientAuth = clientAuth(byServer, /* hasPatternServers= */ names.contains(ANY));
        addTls(host, settings, clientAuth);
        // Routes behind a listener's client-auth name that listener, so that they do not depend on the redirect.
        boolean isProtected = routed.stream().anyMatch(name -> listener(name).clientAuth() != null);
        var routes = new HostRoutes(isProtected ? served : routed);
        if (names.contains(ANY)) {
            addPatternServers(routes, clientAuth, name -> !name.startsWith("~"));
            addPatternServers(routes, clientAuth, name -> name.startsWith("~"));
        }
        byServer.forEach((server, its) ->
                new ServerTranslator(translation, server, names, its, clientAuth, routes).translate(List.of()));
        routes.writeTo(host);
    }

    private @Nullable ClientAuthSettings clientAuth(
            Map<NginxScope, List<NginxListener>> byServer, boolean hasPatternServers) {
        List<ClientAuthSettings.Use> uses = new ArrayList<>();
        byServer.forEach((server, its) -> its.forEach(listener -> uses.add(use(server, listener))));
        for (NginxListener listener : hasPatternServers ? listeners.values() : List.<NginxListener>of()) {
            listener.servers().stream()
                    .filter(server -> !patterns(server).isEmpty())
                    .forEach(server -> uses.add(use(server, listener)));
        }
        return ClientAuthSettings.ofHost(uses);
    }

    private ClientAuthSettings.Use use(NginxScope server, NginxListener listener) {
        return new ClientAuthSettings.Use(
                listener.isTls() ? NginxClientAuth.policy(translation, server) : null, listener.clientAuth());
    }

    private void addTls(OutputMap host, Host settings, @Nullable ClientAuthSettings clientAuth) {
        if (settings.issuer() != null) {
            host.map("tls").put("issuer", settings.issuer());
            boolean hasClearText = settings.selection().servers().keySet().stream()
                    .anyMatch(name -> !listener(name).isTls());
            if (hasClearText && !Objects.equals(settings.redirect(), HostTlsConfig.DEFAULT_REDIRECT)) {
                host.map("tls").put("redirect", settings.redirect() == null ? "off" : settings.redirect());
            }
        }
        if (clientAuth != null) {
            clientAuth.addTo(host);
        }
        OutputConfig.abbreviateTls(host);
    }

    /** nginx tries these after all other names: first those like {@code www.*}, then regular expressions. */
    private void addPatternServers(HostRoutes routes, @Nullable ClientAuthSettings clientAuth, Predicate<String> kind) {
        Map<NginxScope, List<NginxListener>> byServer = new LinkedHashMap<>();
        for (NginxListener listener : listeners.values()) {
            listener.servers()
                    .forEach(server -> byServer.computeIfAbsent(server, _ -> new ArrayList<>())
                            .add(listener));
        }
        byServer.forEach((server, its) -> {
            for (String pattern : patterns(server).stream().filter(kind).toList()) {
                NginxDirective directive = server.own("server_name").stream()
                        .filter(each -> each.args().contains(pattern))
                        .findFirst()
                        .orElseThrow();
                try {
                    if (pattern.startsWith("$")) {
                        throw new UntranslatableException(directive, "Add the machine's name to the host's aliases.");
                    }
                    String regex = pattern.startsWith("~")
                            ? pattern.substring(1)
                            : "^" + WholeRegex.quote(pattern.substring(0, pattern.length() - 1));
                    translation.regex(directive, regex, /* ignoreCase= */ true);
                    server.block().use();
                    new ServerTranslator(translation, server, List.of(ANY), its, clientAuth, routes)
                            .translate(directive, regex);
                } catch (UntranslatableException e) {
                    e.report();
                }
            }
        });
    }
}
