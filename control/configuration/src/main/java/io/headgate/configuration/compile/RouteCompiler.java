package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.configuration.filter.buffer.BufferPolicy;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.implied.RestrictedPrefixes;
import io.headgate.configuration.match.MatchCompiler;
import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.HeaderEditsConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.PathRewriteConfig;
import io.headgate.configuration.model.RedirectConfig;
import io.headgate.configuration.model.RetryConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.model.RouteTimeouts;
import io.headgate.configuration.template.TemplateFilters;
import io.headgate.configuration.tracing.RouteTracingConfig;
import io.headgate.configuration.tracing.TracingConfig;
import io.headgate.http.MatchedPath;
import io.headgate.http.RequestMethod;
import io.headgate.http.RouteMatch;
import io.headgate.http.RouteTable;
import io.headgate.http.RouteTable.CompiledRoute;
import io.headgate.proxy.exchange.RedirectTemplateFilter;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.route.RouteTracing;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.template.Template;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Compiles the routes of a virtual host into the tables that match requests to routes. */
final class RouteCompiler {
    /** The action of a route whose filter handles every request. Only a filter that continues would reveal it. */
    private static final RouteAction NOT_FOUND = new RouteAction.Respond(404, "text/plain", new byte[0]);

    /**
     * A compiled route. Its variants share the name, the filters and therefore the counters.
     *
     * @param byName the variant for internal redirects that name it
     * @param byMatch a variant for each of its paths
     */
    record Variants(RouteConfig config, Route byName, List<CompiledRoute<Route>> byMatch) {
        private List<CompiledRoute<Route>> byPathAlone() {
            return byMatch.stream().map(CompiledRoute::byPathAlone).toList();
        }
    }

    /**
     * The rules between a host's routes, which all of its listeners share. Each is null or empty if it has no effect.
     */
    private record HostRules(
            List<GuardedRegexRoutes> guarded,
            @Nullable AliasedRoutes aliased,
            @Nullable RouteRestrictions restrictions) {}

    private RouteCompiler() {}

    /** Builds the tables of a host from its compiled routes. */
    static CompiledHost host(HostConfig host, List<Variants> routes, List<FilterProvider.Factory> factories) {
        List<GuardedRegexRoutes> guarded = new ArrayList<>(0);
        List<Variants> all = new ArrayList<>(routes);
        for (RestrictedPrefixes prefixes : RestrictedPrefixes.of(host)) {
            guarded.add(new GuardedRegexRoutes(host, prefixes, all, factories));
            all.addAll(guarded.getLast().copies());
        }
        var rules = new HostRules(guarded, AliasedRoutes.of(host, all, factories), RouteRestrictions.of(host, all));
        Map<String, VirtualHost> byListener = new HashMap<>();
        for (RouteConfig route : host.routes()) {
            for (String listener : route.listeners()) {
                byListener.computeIfAbsent(listener, _ -> virtualHost(host, routes, rules, listener));
            }
        }
        return new CompiledHost(virtualHost(host, routes, rules, /* listener= */ null), Map.copyOf(byListener));
    }

    static Variants variants(HostConfig host, RouteConfig config, List<FilterProvider.Factory> factories) {
        Route route = route(host, config).withFilters(filters(host, config, factories));
        List<CompiledRoute<Route>> byMatch = new ArrayList<>(1);
        if (config.visibility() != RouteConfig.Visibility.BY_NAME) {
            for (MatchConfig alternative : config.match().alternatives()) {
                RouteMatch match = MatchCompiler.compile(alternative);
                byMatch.add(new CompiledRoute<>(match, route.withMatchedPath(MatchedPath.of(match.path()))));
            }
        }
        return new Variants(config, route, List.copyOf(byMatch));
    }

    /** Collects the routes that are on every listener, and those that name {@code listener}. */
    private static VirtualHost virtualHost(
            HostConfig host, List<Variants> routes, HostRules rules, @Nullable String listener) {
        Predicate<RouteConfig> isOnListener = route -> route.listeners().isEmpty()
                || (listener != null && route.listeners().contains(listener));
        List<CompiledRoute<Route>> byMatch = new ArrayList<>();
        Map<String, Route> byName = new HashMap<>();
        Map<String, RouteTable<Route>> pathsByName = new HashMap<>();
        Set<String> targets = new HashSet<>();
        host.routes().forEach(route -> targets.addAll(route.filterReferences().routes()));
        for (Variants route : routes) {
            if (isOnListener.test(route.config)) {
                byMatch.addAll(route.byMatch);
                if (route.config.isNamed()) {
                    byName.put(route.config.name(), route.byName);
                }
                if (targets.contains(route.config.name())) {
                    pathsByName.put(route.config.name(), table(host, route.byPathAlone(), /* restrictions= */ null));
                }
            }
        }
        RouteTable<Route> table = table(host, byMatch, rules.restrictions);
        for (GuardedRegexRoutes guarded : rules.guarded) {
            table = table.guarding(
                    table(host, guarded.prefixes(isOnListener), /* restrictions= */ null), guarded::below);
        }
        if (rules.aliased != null) {
            table = table.refinedBy(rules.aliased);
        }
        return new VirtualHost(host.id(), table, byName, pathsByName);
    }

    private static RouteTable<Route> table(
            HostConfig host, List<CompiledRoute<Route>> routes, RouteTable.@Nullable Restrictions<Route> restrictions) {
        return switch (host.routeOrder()) {
            case SPECIFIC -> RouteTable.ofCompiled(routes, restrictions);
            case FILE -> RouteTable.ofCompiledInOrder(routes, restrictions);
        };
    }

    private static List<HttpFilter> filters(
            HostConfig host, RouteConfig route, List<FilterProvider.Factory> factories) {
        List<HttpFilter> filters = new ArrayList<>(0);
        for (FilterProvider.Factory factory : factories) {
            HttpFilter filter = factory.create(host, route);
            if (filter != null) {
                filters.add(filter);
            }
        }
        if (route.action() instanceof ActionConfig.RedirectTo(var redirect)) {
            addRedirectTemplates(redirect, filters);
        }
        return filters;
    }

    private static void addRedirectTemplates(RedirectConfig redirect, List<HttpFilter> filters) {
        Template location = null;
        Template host = null;
        Template path = null;
        switch (redirect) {
            case RedirectConfig.ToLocation whole -> location = TemplateFilters.variable(whole.location());
            case RedirectConfig.Replacing parts -> {
                host = TemplateFilters.variable(parts.host());
                path = TemplateFilters.variable(wholePath(parts.path()));
            }
        }
        if (location != null || host != null || path != null) {
            filters.add(new RedirectTemplateFilter(redirect(redirect), location, host, path));
        }
    }

    /** Compiles a route that has matched no part of the path, without filters and thus with literal values only. */
    private static Route route(HostConfig host, RouteConfig route) {
        ActionConfig.Forwarding forwarding = route.action().forwarding();
        BufferPolicy buffer = route.filter(BufferPolicy.class).orElse(BufferPolicy.DEFAULT);
        var options = new Route.Options(
                route.visibility() != RouteConfig.Visibility.PUBLIC,
                forwarding == null
                        ? RouteTimeouts.DEFAULT_TUNNEL
                        : forwarding.timeouts().tunnel(),
                route.follows(),
                tracing(route.tracing()),
                /* mayBufferRequest= */ !buffer.streamsRequest(),
                /* mayBufferResponse= */ !buffer.streamsResponse());
        var compiled = new Route(
                host.id(),
                route.name(),
                action(route.action()),
                /* matchedPrefixLength= */ 0,
                forwarding == null ? null : rewrite(forwarding),
                edits(route.headers().request().literal()),
                edits(route.headers().response().literal()),
                forwarding == null ? null : forwarding.timeouts().request(),
                forwarding == null ? null : forwarding.timeouts().perTry(),
                forwarding == null ? Route.RetryPolicy.DEFAULT : retries(forwarding.retries()));
        return compiled.withOptions(options);
    }

    private static @Nullable RouteTracing tracing(@Nullable RouteTracingConfig config) {
        if (config == null) {
            return null;
        }
        Boolean restarts = config.incoming() == null ? null : config.incoming() == TracingConfig.Incoming.RESTART;
        return new RouteTracing(config.isEnabled(), config.sample(), restarts, config.spanName(), config.attributes());
    }

    private static RouteAction action(ActionConfig action) {
        return switch (action) {
            case ActionConfig.ToPool(var pool, var _) -> new RouteAction.ToPool(pool);
            case ActionConfig.Split split -> SplitCompiler.compile(split);
            case ActionConfig.RedirectTo(var redirect) -> redirect(redirect);
            case ActionConfig.Respond(var status, var body, var contentType, var reason, var _) ->
                reason == null
                        ? new RouteAction.Respond(status, contentType, body.getBytes(UTF_8))
                        : new RouteAction.Reject(status, reason);
            case ActionConfig.ByFilter _ -> NOT_FOUND;
        };
    }

    private static RouteAction.Redirect redirect(RedirectConfig redirect) {
        return switch (redirect) {
            case RedirectConfig.ToLocation(var status, var location) ->
                new RouteAction.Redirect(status, location.constant(), null, null, -1, null, null);
            case RedirectConfig.Replacing(var status, var scheme, var host, var port, var path) ->
                new RouteAction.Redirect(
                        status,
                        null,
                        scheme == null ? null : scheme.word(),
                        constant(host),
                        port == null ? -1 : port,
                        constant(wholePath(path)),
                        prefix(path));
        };
    }

    private static Route.@Nullable Rewrite rewrite(ActionConfig.Forwarding forwarding) {
        return Route.rewrite(
                constant(wholePath(forwarding.path())),
                prefix(forwarding.path()),
                constant(forwarding.query()),
                constant(forwarding.host()));
    }

    private static @Nullable Template wholePath(@Nullable PathRewriteConfig path) {
        return path instanceof PathRewriteConfig.Whole(var whole) ? whole : null;
    }

    private static @Nullable String prefix(@Nullable PathRewriteConfig path) {
        return path instanceof PathRewriteConfig.Prefix(var prefix) ? prefix : null;
    }

    private static @Nullable String constant(@Nullable Template value) {
        return value == null ? null : value.constant();
    }

    private static HeaderEdits edits(HeaderEditsConfig literal) {
        if (literal.isEmpty()) {
            return HeaderEdits.NONE;
        }
        Map<String, String> set = new LinkedHashMap<>();
        literal.set().forEach(field -> set.put(field.name(), field.value().text()));
        return new HeaderEdits(
                        set,
                        literal.add().stream()
                                .map(field ->
                                        Map.entry(field.name(), field.value().text()))
                                .toList(),
                        literal.remove())
                .withoutPrefixes(literal.removePrefixes());
    }

    private static Route.RetryPolicy retries(RetryConfig retries) {
        Set<RequestMethod> methods = new HashSet<>();
        for (String name : retries.methods()) {
            for (RequestMethod method : RequestMethod.values()) {
                if (method != RequestMethod.OTHER && method.name().equals(name.toUpperCase(Locale.ROOT))) {
                    methods.add(method);
                }
            }
        }
        Set<Integer> statuses = new HashSet<>();
        for (RetryConfig.Cause cause : retries.on()) {
            switch (cause) {
                case BAD_GATEWAY, SERVICE_UNAVAILABLE, GATEWAY_TIMEOUT -> statuses.add(Integer.valueOf(cause.word()));
                case CONNECT_FAILURE, RESET -> {}
            }
        }
        return new Route.RetryPolicy(
                retries.attempts(),
                methods,
                retries.on().contains(RetryConfig.Cause.CONNECT_FAILURE),
                retries.on().contains(RetryConfig.Cause.RESET),
                statuses);
    }
}
