package io.headgate.kubernetes.ingress;

import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.MatchConfig.FieldMatch;
import io.headgate.configuration.model.MatchConfig.PathMatch;
import io.headgate.configuration.model.MatchConfig.TextMatch;
import io.headgate.configuration.model.RedirectConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.tracing.RouteTracingConfig;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.kubernetes.values.RouteBuilder;
import io.headgate.proxy.template.Template;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the routes that Ingresses need besides those to their backends, and variants of routes. */
final class IngressRoutes {
    static final ActionConfig BLOCKED = ActionConfig.Respond.error(503, "ingress-blocked");
    static final ActionConfig NO_BACKEND = ActionConfig.Respond.error(503, "invalid-backend");
    static final MatchConfig EVERY_REQUEST = match(List.of(PathMatch.Prefix.ROOT), /* text= */ null);

    static final int PERMANENT_REDIRECT = 308;

    /** Not just the listener: a trusted proxy in front may have terminated TLS. */
    private static final TextMatch IS_PLAIN_HTTP =
            new TextMatch(Template.parse("${scheme}", Template.Kind.HEADER), "http");

    private static final ActionConfig TO_HTTPS = new ActionConfig.RedirectTo(new RedirectConfig.Replacing(
            PERMANENT_REDIRECT, RedirectConfig.Scheme.HTTPS, /* host= */ null, /* port= */ null, /* path= */ null));

    static final RouteConfig ALL_TO_HTTPS = toHttps(IngressListeners.POSITION, "ingress.https", EVERY_REQUEST.paths());

    /** For a host without other routes. */
    static final RouteConfig NOT_FOUND = route(
            IngressListeners.POSITION, "ingress.not-found", EVERY_REQUEST, ActionConfig.Respond.error(404, "no-route"));

    /** ingress-nginx serves this for the health checks of load balancers, which send no host of an Ingress. */
    static final RouteConfig HEALTH = route(
                    IngressListeners.POSITION,
                    "ingress.healthz",
                    match(new PathMatch.Exact("/healthz")),
                    RouteBuilder.respond(200))
            .toBuilder()
            .tracing(RouteTracingConfig.OFF)
            .build();

    private IngressRoutes() {}

    static MatchConfig match(PathMatch path) {
        return match(List.of(path), /* text= */ null);
    }

    static MatchConfig match(List<PathMatch> paths, @Nullable TextMatch text) {
        return match(paths, List.of(), text);
    }

    static MatchConfig match(List<PathMatch> paths, List<FieldMatch> headers, @Nullable TextMatch text) {
        return new MatchConfig(
                paths,
                Set.of(),
                headers,
                List.of(),
                List.of(),
                text,
                /* mark= */ null,
                /* clientCertificate= */ null,
                List.of(),
                List.of());
    }

    /** Returns a route without filters. */
    static RouteConfig route(SourcePosition source, String name, MatchConfig match, ActionConfig action) {
        return new RouteBuilder(source, name).match(match).action(action).build();
    }

    /** Returns a route that redirects the plain HTTP requests for some paths to HTTPS. */
    static RouteConfig toHttps(SourcePosition source, String name, List<PathMatch> paths) {
        RouteConfig route = route(source, name, match(paths, IS_PLAIN_HTTP), TO_HTTPS);
        return copy(route, name, List.of(IngressListeners.HTTP), route.match(), route.action());
    }

    /** Returns a route with the filters, limits and headers of {@code route}. */
    static RouteConfig variant(RouteConfig route, String name, MatchConfig match, ActionConfig action) {
        return copy(route, name, route.listeners(), match, action);
    }

    private static RouteConfig copy(
            RouteConfig route, String name, List<String> listeners, MatchConfig match, ActionConfig action) {
        return route.toBuilder()
                .name(name)
                .listeners(listeners)
                .match(match)
                .action(action)
                .build();
    }
}
