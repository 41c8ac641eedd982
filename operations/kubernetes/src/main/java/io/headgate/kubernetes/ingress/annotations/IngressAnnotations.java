package io.headgate.kubernetes.ingress.annotations;

import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.AUTH_TLS_MATCH_CN;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.AUTH_TLS_SECRET;

import io.headgate.configuration.model.AuthenticatorConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.kubernetes.backend.BackendPool;
import io.headgate.kubernetes.backend.PoolOptions;
import io.headgate.kubernetes.backend.ServiceBackends;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.translation.ClusterTranslator.Declared;
import io.headgate.kubernetes.translation.ObjectNotice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The annotations of one Ingress, as typed values. Immutable. */
public final class IngressAnnotations {
    /** Lists limits of the controller's configuration. */
    public static final String LIMITS = AnnotationReader.LIMITS;

    /** Names an issuer of the controller's configuration. */
    public static final String ISSUER = AnnotationReader.ISSUER;

    private final @Nullable CanaryRule canary;
    private final BalancingAnnotations balancing;
    private final PoolOptions connections;
    private final RouteAnnotations routes;
    private final HostAnnotations host;
    private final HttpsRedirect httpsRedirect;
    private final boolean isBlocked;
    private final boolean lacksClientCa;
    private final List<ObjectNotice> notices;

    private IngressAnnotations(
            ClusterView view, AnnotationReader reader, ControllerSettings settings, Declared declared) {
        canary = CanaryRule.read(reader);
        balancing = BalancingAnnotations.read(reader);
        // As in ingress-nginx, a canary's other annotations have no effect, so they cannot block it either.
        AnnotationReader main = canary == null ? reader : reader.withoutAnnotations();
        connections = ConnectionAnnotations.read(main, view);
        ClientCertificates certificates = ClientCertificates.read(main, view);
        AccessAnnotations access = AccessAnnotations.read(main, view, new ServiceBackends(settings), certificates);
        routes = RouteAnnotations.read(main, access, declared);
        host = HostAnnotations.read(main, declared, certificates, routes.restricts());
        httpsRedirect = HttpsRedirect.read(main);
        if (canary == null) {
            reader.reportUnsupported();
        } else {
            reader.reportUnreadOfCanary();
        }
        isBlocked = reader.isBlocked();
        lacksClientCa = reader.isBlockedBy(AUTH_TLS_SECRET) || reader.isBlockedBy(AUTH_TLS_MATCH_CN);
        notices = reader.notices();
    }

    /** Reads an Ingress's annotations, and the Secrets that they name. Their problems become {@link #notices}. */
    public static IngressAnnotations parse(
            ClusterView view, ClusterObject ingress, ControllerSettings settings, Declared declared) {
        var reader = new AnnotationReader(ingress, settings.ingresses().ignoredAnnotations());
        return new IngressAnnotations(view, reader, settings, declared);
    }

    /**
     * Returns whether the Ingress's paths must respond with 503. The other methods then describe its valid
     * annotations, so that it keeps its hosts and paths.
     */
    public boolean isBlocked() {
        return isBlocked;
    }

    /** Returns whether the Ingress asks for client certificates that cannot be checked, which blocks its hosts. */
    public boolean lacksClientCa() {
        return lacksClientCa;
    }

    /** Returns the problems, the most serious first. */
    public List<ObjectNotice> notices() {
        return notices;
    }

    /** Returns null if the Ingress is not a canary. */
    public @Nullable CanaryRule canary() {
        return canary;
    }

    public HostAnnotations host() {
        return host;
    }

    public HttpsRedirect httpsRedirect() {
        // The Ingress's own redirect comes first, and saves the client a round trip.
        return redirects() ? HttpsRedirect.NEVER : httpsRedirect;
    }

    /** Returns whether every request is redirected, so that the backends need not exist. */
    public boolean redirects() {
        return routes.redirect() != null;
    }

    /** Returns whether one of the Ingress's paths makes all paths of its host regular expressions. */
    public boolean usesRegex(String path) {
        return routes.rewrite().usesRegex(path);
    }

    /** Returns the options for the Service behind one of the Ingress's paths. */
    public PoolOptions poolOptions(String path) {
        return balancing.apply(connections, path);
    }

    /** Returns the options for the Service of this canary, which is connected to like that of {@code main}. */
    public PoolOptions canaryPoolOptions(IngressAnnotations main, String path) {
        return balancing.asCanaryOf(main.balancing).apply(main.connections, path);
    }

    /** Returns whether the affinity cookie of {@code main} also keeps a client with or away from this canary. */
    public boolean sharesAffinityOf(IngressAnnotations main) {
        return balancing.sharesAffinityOf(main.balancing);
    }

    /**
     * Returns a route of this Ingress with its rewrite, timeouts, filters and limits, or with its redirect.
     *
     * @param route if {@link #usesRegex} is true, its match has the groups of {@code path} and no others
     * @param ruleHost the host of the Ingress's rule; empty if there is none
     * @param path the path of the Ingress's rule, as it is written
     */
    public RouteConfig apply(RouteConfig route, String ruleHost, String path) {
        return routes.apply(route, ruleHost, path);
    }

    /** Returns the authenticators that the results of {@link #apply} name. */
    public List<AuthenticatorConfig> authenticators() {
        return routes.access().authenticators();
    }

    /** Returns the limits that the results of {@link #apply} name, except the operator's. */
    public List<NamedLimit> limits() {
        return routes.limits().own();
    }

    /** Returns the pools of the {@link #authenticators}. */
    public List<BackendPool> pools() {
        return routes.access().services().stream()
                .map(ExternalAuth.Service::pool)
                .toList();
    }
}
