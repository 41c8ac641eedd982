package io.headgate.kubernetes.ingress;

import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.MatchConfig.PathMatch;
import io.headgate.configuration.model.RedirectConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.kubernetes.backend.BackendPool;
import io.headgate.kubernetes.backend.PoolOptions;
import io.headgate.kubernetes.backend.ServiceBackends;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.ingress.HostClaims.Claim;
import io.headgate.kubernetes.ingress.HostPaths.Served;
import io.headgate.kubernetes.ingress.IngressNotices.Reason;
import io.headgate.kubernetes.ingress.IngressRules.Entry;
import io.headgate.kubernetes.ingress.annotations.CanaryRule;
import io.headgate.kubernetes.ingress.annotations.ClientCertificates;
import io.headgate.kubernetes.ingress.annotations.IngressAnnotations;
import io.headgate.proxy.template.Template;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Builds the routes of one host from its paths, with canaries and the redirects to HTTPS. Used once. */
final class HostRouteBuilder {
    /** A path of a canary Ingress. */
    private record Canary(ParsedIngress ingress, Entry entry) {}

    private final ClusterView view;
    private final ServiceBackends backends;
    private final Claim claim;
    private final HostPaths paths;
    private final IngressNotices notices;

    /** The canaries that have not found their main path yet. */
    private final Map<IngressPath, Canary> canaries = new LinkedHashMap<>();

    private final List<BackendPool> pools = new ArrayList<>();

    HostRouteBuilder(ClusterView view, ServiceBackends backends, Claim claim, HostPaths paths, IngressNotices notices) {
        this.view = view;
        this.backends = backends;
        this.claim = claim;
        this.paths = paths;
        this.notices = notices;
    }

    /** Returns at least one route, in the order of precedence. */
    List<RouteConfig> build(boolean hasTls) {
        collectCanaries();
        List<RouteConfig> routes = new ArrayList<>();
        addAppRoot(routes);
        // Usually all paths redirect. One route does that for the last paths, so that they need not have one each.
        int redirectingFrom = paths.paths().size();
        boolean redirectsRest = redirectsUnmatched(hasTls);
        while (redirectsRest && redirectingFrom > 0 && redirects(paths.paths().get(redirectingFrom - 1), hasTls)) {
            redirectingFrom--;
        }
        for (Served served : paths.paths().subList(0, redirectingFrom)) {
            List<RouteConfig> own = routes(served);
            if (redirects(served, hasTls)) {
                RouteConfig main = own.getLast();
                routes.add(IngressRoutes.toHttps(
                        main.source(), main.name() + ".https", main.match().paths()));
            }
            routes.addAll(own);
        }
        if (redirectsRest) {
            routes.add(IngressRoutes.ALL_TO_HTTPS);
        }
        paths.paths().subList(redirectingFrom, paths.paths().size()).forEach(served -> routes.addAll(routes(served)));
        canaries.values().forEach(canary -> reportUnused(canary, "no main Ingress has this path with this type"));
        return routes.isEmpty() ? List.of(IngressRoutes.NOT_FOUND) : routes;
    }

    /** Returns the pools of the routes that {@link #build} has returned. */
    List<BackendPool> pools() {
        return pools;
    }

    private void addAppRoot(List<RouteConfig> routes) {
        for (ParsedIngress ingress : claim.ingresses()) {
            Template location = ingress.annotations().host().appRoot();
            if (location != null && !ingress.annotations().isBlocked()) {
                routes.add(IngressRoutes.route(
                        ingress.id().position(),
                        IngressRules.routeName(ingress.id().key(), "app-root"),
                        IngressRoutes.match(new PathMatch.Exact("/")),
                        new ActionConfig.RedirectTo(
                                new RedirectConfig.ToLocation(RedirectConfig.DEFAULT_STATUS, location))));
                return;
            }
        }
    }

    private static boolean redirects(Served served, boolean hasTls) {
        return !served.route().isBlocked() && !served.path().isForChallenges() && redirects(served.ingress(), hasTls);
    }

    /** As in ingress-nginx, the oldest Ingress decides for the requests that no path matches. */
    private boolean redirectsUnmatched(boolean hasTls) {
        return !claim.ingresses().isEmpty() && redirects(claim.ingresses().getFirst(), hasTls);
    }

    private static boolean redirects(ParsedIngress ingress, boolean hasTls) {
        return switch (ingress.annotations().httpsRedirect()) {
            case NEVER -> false;
            case WITH_CERTIFICATE -> hasTls;
            case ALWAYS -> true;
        };
    }

    /** Returns the routes of one path. The last one has no conditions besides the path. */
    private List<RouteConfig> routes(Served served) {
        PathRoute path = served.route();
        RouteConfig route = paths.usesRegexes() ? path.amongRegexes() : path.route();
        ClientCertificates certificates = paths.clientCertificates();
        if (certificates != null && !path.isBlocked() && path.path().kind() != IngressPath.Kind.CHALLENGE) {
            route = certificates.apply(route);
        }
        if (path.pool() != null) {
            pools.add(path.pool());
        }
        Canary canary = canaries.remove(path.path());
        return canary == null ? List.of(route) : withCanary(served, route, canary);
    }

    private void collectCanaries() {
        for (ParsedIngress ingress : claim.canaries()) {
            for (Entry entry : ingress.entries(claim.ruleHost())) {
                var canary = new Canary(ingress, entry);
                if (canaries.putIfAbsent(entry.path(), canary) != null) {
                    reportUnused(canary, "an older canary has the same path");
                }
            }
        }
    }

    private List<RouteConfig> withCanary(Served served, RouteConfig main, Canary canary) {
        if (!(main.action() instanceof ActionConfig.ToPool toMain)) {
            reportUnused(canary, "the main Ingress does not forward this path");
            return List.of(main);
        }
        IngressAnnotations annotations = canary.ingress().annotations();
        PoolOptions options = annotations.canaryPoolOptions(
                served.ingress().annotations(), served.path().text());
        BackendPool pool = canary.entry()
                .resolve(
                        view,
                        backends,
                        options,
                        problem -> notices.add(
                                canary.ingress().id(),
                                Reason.BACKEND_UNAVAILABLE,
                                problem + ". The main Ingress gets its requests."));
        if (pool == null) {
            return List.of(main);
        }
        try {
            CanaryRule rule = Objects.requireNonNull(annotations.canary());
            boolean isSticky = annotations.sharesAffinityOf(served.ingress().annotations());
            List<RouteConfig> routes =
                    CanaryRoutes.of(main, toMain, rule, pool.config().name(), isSticky);
            PathRouteBuilder.check(
                    routes,
                    List.of(Objects.requireNonNull(served.route().pool()), pool),
                    served.ingress().annotations());
            pools.add(pool);
            return routes;
        } catch (RuntimeException e) {
            // An invalid canary must not affect its main Ingress.
            reportUnused(canary, String.valueOf(e.getMessage()));
            return List.of(main);
        }
    }

    private void reportUnused(Canary canary, String cause) {
        notices.add(
                canary.ingress().id(), Reason.CANARY_UNUSED, canary.entry().field() + " is ignored: " + cause + ".");
    }
}
