package io.headgate.importer.nginx;

import io.headgate.configuration.model.HostTlsConfig;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.nginx.NginxListeners.NginxListener;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.tls.ClientAuthSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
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
 * listeners, and the host {@code *} those of the default servers. The servers on a single address of a listener come
 * first in each of its hosts, with a condition on the local address. Confined to one import.
 */
final class NginxHosts {
    private static final String ANY = "*";

    /**
     * The server for a name, by the {@linkplain NginxListener#id id} of each listener.
     *
     * @param unnamed the listeners on which it is the default server, before which nginx tries the patterns
     */
    private record Selection(Map<String, NginxScope> servers, Set<String> unnamed) {
        Selection() {
            this(new LinkedHashMap<>(), new HashSet<>());
        }
    }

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
    private final List<NginxListener> denied = new ArrayList<>();

    NginxHosts(NginxTranslation translation) {
        this.translation = translation;
    }

    void translate() {
        List<NginxScope> servers = translation.top.own("server").stream()
                .map(translation.top::enter)
                .toList();
        for (NginxListener listener : new NginxListeners(translation).translate(servers)) {
            if (listener.isDenied()) {
                denied.add(listener);
            } else {
                listeners.put(listener.id(), listener);
            }
        }
        Map<String, Selection> byName = new LinkedHashMap<>();
        var defaults = new Selection();
        for (NginxListener listener : listeners.values()) {
            defaults.servers().put(listener.id(), listener.defaultServer());
            defaults.unnamed().add(listener.id());
            for (NginxScope server : listener.servers()) {
                for (String name : plainNames(server)) {
                    byName.computeIfAbsent(name, _ -> new Selection()).servers().putIfAbsent(listener.id(), server);
                }
            }
        }
        boolean hasPatterns =
                servers.stream().anyMatch(server -> !patterns(server).isEmpty());
        boolean hasWildcards = byName.keySet().stream().anyMatch(name -> name.startsWith(ANY));
        Map<Host, List<String>> hosts = new LinkedHashMap<>();
        List<String> likeDefaults = new ArrayList<>();
        byName.forEach((name, named) -> {
            Selection selection = onAllAddresses(name, named, byName);
            boolean isLikeDefaults = selection.servers().equals(defaults.servers())
                    || (!hasWildcards
                            && defaults.servers()
                                    .entrySet()
                                    .containsAll(selection.servers().entrySet()));
            String issuer = issuer(name, named);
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
        listeners.values().stream()
                .filter(listener -> listener.localAddress().isEmpty())
                .forEach(listener -> requireCertificate(listener, hosts.keySet()));
        Set<NginxScope> reachable = new HashSet<>();
        listeners.values().forEach(listener -> reachable.addAll(listener.servers()));
        servers.stream()
                .filter(server -> !reachable.contains(server))
                .forEach(server ->
                        server.block().entry().unsupported("None of its listen directives could be translated."));
    }

    /** A host gets its name's requests on all addresses of a listener, so it needs nginx's choice for each of them. */
    private Selection onAllAddresses(String name, Selection named, Map<String, Selection> byName) {
        List<String> served = listenerNames(named.servers().keySet());
        var selection = new Selection();
        listeners.forEach((id, listener) -> {
            if (!served.contains(listener.name())) {
                return;
            }
            NginxScope server = named.servers().get(id);
            for (int dot = name.indexOf('.'); server == null && dot >= 0; dot = name.indexOf('.', dot + 1)) {
                Selection wildcard = byName.get(ANY + name.substring(dot));
                server = wildcard == null ? null : wildcard.servers().get(id);
            }
            if (server == null) {
                selection.unnamed().add(id);
            }
            selection.servers().put(id, server == null ? listener.defaultServer() : server);
        });
        return selection;
    }

    private List<String> listenerNames(Collection<String> ids) {
        return ids.stream().map(id -> listener(id).name()).distinct().toList();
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
            if (listener.isTls()
                    ? listener.port() != 443
                    : settings(listener).has("trusted-proxies")
                            || !listener.localAddress().isEmpty()) {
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
        List<String> served = listenerNames(selection.servers().keySet());
        if (served.size() < listenerNames(listeners.keySet()).size()) {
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
        List<NginxListener> unnamed = listeners.values().stream()
                .filter(listener -> selection.unnamed().contains(listener.id()))
                .toList();
        ClientAuthSettings clientAuth = clientAuth(byServer, unnamed);
        addTls(host, settings, clientAuth);
        // Routes behind a listener's client-auth name that listener, so that they do not depend on the redirect.
        boolean isProtected = routed.stream().anyMatch(name -> listener(name).clientAuth() != null);
        var routes = new HostRoutes(isProtected ? served : listenerNames(routed));
        denied.stream().filter(part -> routed.contains(part.name())).forEach(part -> routes.add(denial(part)));
        List<String> addresses = routed.stream()
                .map(id -> listener(id).localAddress())
                .distinct()
                .sorted(Comparator.comparing(String::isEmpty))
                .toList();
        for (String address : addresses) {
            List<NginxListener> withPatterns = on(address, unnamed);
            addPatternServers(routes, withPatterns, clientAuth, name -> !name.startsWith("~"));
            addPatternServers(routes, withPatterns, clientAuth, name -> name.startsWith("~"));
            byServer.forEach((server, all) -> {
                List<NginxListener> its = on(address, all);
                if (!its.isEmpty()) {
                    new ServerTranslator(translation, server, names, its, clientAuth, routes)
                            .translate(conditions(its.getFirst()));
                }
            });
        }
        routes.writeTo(host);
    }

    private static List<NginxListener> on(String localAddress, List<NginxListener> candidates) {
        return candidates.stream()
                .filter(listener -> listener.localAddress().equals(localAddress))
                .toList();
    }

    /** The routes for a single address take all its requests, so those for the other addresses need no condition. */
    private static List<RequestCondition> conditions(NginxListener listener) {
        String address = listener.localAddress();
        return address.isEmpty()
                ? List.of()
                : List.of(TextConditions.text(ValueTemplate.variable("local-address"), WholeRegex.quote(address)));
    }

    /** Keeps the connections to an address from the servers on the other addresses. */
    private static List<ConditionalRoute> denial(NginxListener part) {
        OutputMap body = LocationTranslator.respond(403)
                .put("access", NginxAccess.denyAll())
                .comment("DENIED in place of " + part.listen().entry());
        return List.of(new ConditionalRoute(conditions(part), null, body)
                .under(List.of(new RequestCondition.ListenerIn(List.of(part.name())))));
    }

    private @Nullable ClientAuthSettings clientAuth(
            Map<NginxScope, List<NginxListener>> byServer, List<NginxListener> withPatterns) {
        List<ClientAuthSettings.Use> uses = new ArrayList<>();
        byServer.forEach((server, its) -> its.forEach(listener -> uses.add(use(server, listener))));
        for (NginxListener listener : withPatterns) {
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
    private void addPatternServers(
            HostRoutes routes,
            List<NginxListener> onOneAddress,
            @Nullable ClientAuthSettings clientAuth,
            Predicate<String> kind) {
        Map<NginxScope, List<NginxListener>> byServer = new LinkedHashMap<>();
        for (NginxListener listener : onOneAddress) {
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
                        directive
                                .entry()
                                .differs("It is each node's own name, and other servers' wildcards precede it.");
                        server.block().use();
                        RequestCondition isOwnName = TextConditions.text(
                                ValueTemplate.variable("host").plus(" ").plus(ValueTemplate.variable("hostname")),
                                "([^ ]+) \\1");
                        new ServerTranslator(translation, server, List.of(ANY), its, clientAuth, routes)
                                .translate(Stream.concat(conditions(its.getFirst()).stream(), Stream.of(isOwnName))
                                        .toList());
                        continue;
                    }
                    String regex = pattern.startsWith("~")
                            ? pattern.substring(1)
                            : "^" + WholeRegex.quote(pattern.substring(0, pattern.length() - 1));
                    translation.regex(directive, regex, /* ignoreCase= */ true);
                    server.block().use();
                    new ServerTranslator(translation, server, List.of(ANY), its, clientAuth, routes)
                            .translate(conditions(its.getFirst()), directive, regex);
                } catch (UntranslatableException e) {
                    e.report();
                }
            }
        });
    }
}
