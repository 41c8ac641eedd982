package io.headgate.kubernetes.ingress;

import io.headgate.base.ErrorText;
import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.MatchConfig.PathMatch;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.kubernetes.backend.BackendPool;
import io.headgate.kubernetes.backend.PoolOptions;
import io.headgate.kubernetes.backend.ServiceBackends;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.ingress.IngressNotices.Reason;
import io.headgate.kubernetes.ingress.IngressRules.Entry;
import io.headgate.kubernetes.ingress.annotations.IngressAnnotations;
import io.headgate.kubernetes.ingress.annotations.NginxDefaults;
import io.headgate.kubernetes.values.InvalidObjectException;
import io.headgate.kubernetes.values.RouteBuilder;
import io.headgate.kubernetes.values.RouteCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds and checks the routes of one Ingress. Used for one version of it. */
final class PathRouteBuilder {
    private final ClusterView view;
    private final ServiceBackends backends;
    private final ObjectId ingress;
    private final IngressAnnotations annotations;
    private final NginxDefaults defaults;
    private final IngressNotices notices;

    PathRouteBuilder(
            ClusterView view,
            ServiceBackends backends,
            ObjectId ingress,
            IngressAnnotations annotations,
            NginxDefaults defaults,
            IngressNotices notices) {
        this.defaults = defaults;
        this.view = view;
        this.backends = backends;
        this.ingress = ingress;
        this.annotations = annotations;
        this.notices = notices;
    }

    /** Returns the routes of each host. All of them reject their requests if the Ingress is blocked. */
    Map<HostPattern, List<PathRoute>> build(IngressRules rules) {
        if (!annotations.isBlocked()) {
            try {
                Map<HostPattern, List<PathRoute>> routes = routes(rules, this::served);
                List<PathRoute> all =
                        routes.values().stream().flatMap(List::stream).toList();
                check(
                        all.stream().map(PathRoute::route).toList(),
                        all.stream()
                                .flatMap(route -> Stream.ofNullable(route.pool()))
                                .toList(),
                        annotations);
                return routes;
            } catch (RuntimeException e) {
                // Whatever the content of one Ingress causes must not stop the translation of the others.
                notices.add(ingress, Reason.INVALID_INGRESS, ErrorText.of(e) + ". All paths return 503.");
            }
        }
        return routes(rules, (_, blocked) -> blocked);
    }

    /** @param serve turns the blocked route of a valid path into the one to use */
    private Map<HostPattern, List<PathRoute>> routes(
            IngressRules rules, BiFunction<HostPattern, PathRoute, PathRoute> serve) {
        Map<HostPattern, List<PathRoute>> byHost = new HashMap<>();
        rules.byHost().forEach((host, entries) -> {
            List<PathRoute> routes = new ArrayList<>();
            for (Entry entry : entries) {
                IngressPath path = entry.path();
                boolean isRegex = path.canBeRegex() && annotations.usesRegex(entry.constants(ingress.key()));
                PathMatch match = match(entry, isRegex);
                if (match != null) {
                    routes.add(serve.apply(host, blocked(entry, match, isRegex)));
                } else if (isRegex) {
                    routes.add(blocked(entry, path.regexStart(), isRegex));
                }
            }
            byHost.put(host, List.copyOf(routes));
        });
        return byHost;
    }

    /** Returns null for an invalid path. */
    private @Nullable PathMatch match(Entry entry, boolean isRegex) {
        try {
            boolean needsCharacters =
                    defaults.isNginxCompatible() || annotations.isBlocked() || annotations.restricts();
            if (!isRegex
                    && needsCharacters
                    && entry.isCharacterPrefix()
                    && entry.path().endsWithDotSegment()) {
                return entry.path().characters();
            }
            return isRegex ? entry.path().regex() : entry.path().literal();
        } catch (InvalidObjectException e) {
            String effect = isRegex ? "Requests that begin like it get 503." : "The path is ignored.";
            notices.add(ingress, Reason.INVALID_RULE, entry.field() + "." + e.getMessage() + ". " + effect);
            return null;
        }
    }

    private PathRoute blocked(Entry entry, PathMatch match, boolean isRegex) {
        RouteConfig route = IngressRoutes.route(
                ingress.position(), entry.routeName(), IngressRoutes.match(match), IngressRoutes.BLOCKED);
        return new PathRoute(entry, route, /* pool= */ null, isRegex);
    }

    private PathRoute served(HostPattern host, PathRoute blocked) {
        Entry entry = blocked.entry();
        IngressPath path = entry.path();
        // cert-manager can add its solver to an existing Ingress, whose annotations are meant for the application.
        boolean isSolver = path.kind() == IngressPath.Kind.CHALLENGE;
        boolean needsBackend = isSolver || !annotations.redirects();
        BackendPool pool = needsBackend
                ? resolve(entry, isSolver ? PoolOptions.DEFAULT : annotations.poolOptions(path.text()))
                : null;
        ActionConfig action = pool == null
                ? IngressRoutes.NO_BACKEND
                : new ActionConfig.ToPool(pool.config().name(), RouteBuilder.FORWARDING);
        RouteConfig route = IngressRoutes.variant(
                blocked.route(), entry.routeName(), blocked.route().match(), action);
        if (!isSolver) {
            route = annotations.apply(route, IngressRules.hostText(host), entry.constants(ingress.key()));
        }
        if (path.kind() == IngressPath.Kind.DEFAULT_BACKEND) {
            route = withoutRewrite(route);
        }
        return new PathRoute(entry, route, pool, blocked.isRegex());
    }

    /** {@code rewrite-target} refers to a path, and the default backend has none. */
    private static RouteConfig withoutRewrite(RouteConfig route) {
        if (route.action() instanceof ActionConfig.ToPool(var pool, var rewriting)) {
            var forwarding = new ActionConfig.Forwarding(
                    /* path= */ null, /* query= */ null, rewriting.host(), rewriting.timeouts(), rewriting.retries());
            return IngressRoutes.variant(route, route.name(), route.match(), new ActionConfig.ToPool(pool, forwarding));
        }
        return route;
    }

    private @Nullable BackendPool resolve(Entry entry, PoolOptions options) {
        return entry.resolve(
                view,
                backends,
                options,
                problem -> notices.add(ingress, Reason.BACKEND_UNAVAILABLE, problem + ". Its requests get 503."));
    }

    /**
     * Checks routes that have the filters of {@code annotations}.
     *
     * @throws InvalidObjectException if they cannot be served
     */
    static void check(List<RouteConfig> routes, List<BackendPool> pools, IngressAnnotations annotations) {
        List<PoolConfig> configs = Stream.concat(pools.stream(), annotations.pools().stream())
                .map(BackendPool::config)
                .distinct()
                .toList();
        RouteCheck.check(routes, configs, annotations.authenticators(), annotations.limits());
    }
}
