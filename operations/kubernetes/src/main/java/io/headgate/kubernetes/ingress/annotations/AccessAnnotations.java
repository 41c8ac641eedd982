package io.headgate.kubernetes.ingress.annotations;

import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.ALLOWLIST_SOURCE_RANGE;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.AUTH_REALM;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.AUTH_SECRET;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.AUTH_SECRET_TYPE;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.AUTH_TYPE;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.DENYLIST_SOURCE_RANGE;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.SATISFY;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.WHITELIST_SOURCE_RANGE;

import io.headgate.configuration.auth.BasicAuthConfig;
import io.headgate.configuration.auth.HtpasswdParser;
import io.headgate.configuration.auth.PasswordHash;
import io.headgate.configuration.filter.access.AccessPolicy;
import io.headgate.configuration.filter.auth.AuthCondition;
import io.headgate.configuration.model.AuthenticatorConfig;
import io.headgate.configuration.model.CidrBlock;
import io.headgate.kubernetes.backend.ServiceBackends;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.proxy.message.CidrSet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The annotations that decide which clients may use an Ingress.
 *
 * @param networks null allows all clients
 * @param exempt the clients that need no authentication, with {@code satisfy: any}; otherwise null
 * @param needsAll false if one of the ways to authenticate is enough
 */
record AccessAnnotations(
        @Nullable AccessPolicy networks,
        @Nullable CidrSet exempt,
        @Nullable BasicAuthConfig basic,
        @Nullable ExternalAuth external,
        boolean needsAll) {
    /** ingress-nginx does not authenticate these paths, which cert-manager may add to an existing Ingress. */
    private static final String ACME_CHALLENGES = "/.well-known/acme-challenge";

    private static final String DEFAULT_REALM = "Restricted";

    static AccessAnnotations read(
            AnnotationReader reader,
            ClusterView view,
            ServiceBackends backends,
            @Nullable ClientCertificates certificates) {
        List<CidrBlock> allowed = sourceRange(
                reader, reader.hasKey(ALLOWLIST_SOURCE_RANGE) ? ALLOWLIST_SOURCE_RANGE : WHITELIST_SOURCE_RANGE);
        List<CidrBlock> denied = sourceRange(reader, DENYLIST_SOURCE_RANGE);
        BasicAuthConfig basic = basic(reader, view);
        ExternalAuth external = ExternalAuth.read(reader, backends, certificates);
        boolean needsAll =
                reader.read(SATISFY, "all", value -> value.oneOf("all", "any")).equals("all");
        if (needsAll || allowed.isEmpty() || (basic == null && external == null)) {
            return new AccessAnnotations(policy(allowed, denied), /* exempt= */ null, basic, external, needsAll);
        }
        return new AccessAnnotations(policy(List.of(), denied), CidrBlock.networks(allowed), basic, external, needsAll);
    }

    /** An empty list is invalid: it is usually a template's missing value, and would allow everyone. */
    private static List<CidrBlock> sourceRange(AnnotationReader reader, NginxAnnotation annotation) {
        List<CidrBlock> networks =
                reader.hasKey(annotation) ? reader.require(annotation, AnnotationValue::networks) : null;
        return networks == null ? List.of() : networks;
    }

    /** In ingress-nginx a denied network always prevails, and in an access policy the more specific one does. */
    private static @Nullable AccessPolicy policy(List<CidrBlock> allowed, List<CidrBlock> denied) {
        if (allowed.isEmpty() && denied.isEmpty()) {
            return null;
        }
        Map<Integer, CidrSet> deniedByLength = denied.stream()
                .collect(Collectors.groupingBy(
                        CidrBlock::prefixLength,
                        Collectors.collectingAndThen(Collectors.toList(), CidrBlock::networks)));
        List<CidrBlock> effective = allowed.stream()
                .filter(network -> deniedByLength.entrySet().stream()
                        .noneMatch(wider -> wider.getKey() <= network.prefixLength()
                                && wider.getValue().contains(network.network())))
                .toList();
        return new AccessPolicy(
                CidrBlock.networks(effective), CidrBlock.networks(denied), /* allowsUnlisted= */ allowed.isEmpty());
    }

    private static @Nullable BasicAuthConfig basic(AnnotationReader reader, ClusterView view) {
        if (!reader.has(AUTH_TYPE) && reader.has(AUTH_SECRET)) {
            reader.warn(AUTH_SECRET, "has no effect without auth-type, as in ingress-nginx");
        }
        if (reader.read(AUTH_TYPE, value -> value.oneOf("basic")) == null) {
            return null;
        }
        reader.read(AUTH_SECRET_TYPE, value -> value.oneOf("auth-file"));
        String namespace = reader.ingress().namespace();
        Map<String, PasswordHash> users = reader.require(AUTH_SECRET, value -> users(value, view, namespace));
        return users == null
                ? null
                : new BasicAuthConfig(
                        reader.objectName("basic"),
                        /* file= */ Path.of(reader.ingress().key().toString()),
                        users,
                        reader.read(AUTH_REALM, DEFAULT_REALM, AccessAnnotations::realm),
                        /* userHeader= */ null,
                        /* keepAuthorization= */ false);
    }

    private static Map<String, PasswordHash> users(AnnotationValue value, ClusterView view, String namespace) {
        String secret = "Secret " + value.secretIn(namespace);
        byte[] htpasswd = value.secretData(view, namespace, "auth");
        if (htpasswd == null) {
            throw value.problem(secret + " has no key auth");
        }
        return HtpasswdParser.parse(htpasswd, error -> {
            throw value.problem(secret + ", " + error);
        });
    }

    private static String realm(AnnotationValue value) {
        if (!value.text().matches("[ -~]{1,256}")) {
            throw value.expected("at most 256 printable ASCII characters");
        }
        return value.text();
    }

    boolean restricts() {
        return networks != null || basic != null || external != null;
    }

    List<ExternalAuth.Service> services() {
        return external == null ? List.of() : List.copyOf(external.byHost().values());
    }

    List<AuthenticatorConfig> authenticators() {
        return Stream.<AuthenticatorConfig>concat(
                        Stream.ofNullable(basic), services().stream().map(ExternalAuth.Service::authenticator))
                .toList();
    }

    void apply(RouteEditor route, String host, String path) {
        route.filter(networks);
        List<AuthCondition> conditions = new ArrayList<>();
        if (exempt != null) {
            conditions.add(new AuthCondition.ClientIn(exempt));
        }
        if (basic != null) {
            conditions.add(new AuthCondition.Authenticated(basic.name()));
        }
        if (external != null) {
            conditions.add(new AuthCondition.Authenticated(external.authenticatorOf(host)));
        }
        if (!conditions.isEmpty() && !path.startsWith(ACME_CHALLENGES)) {
            route.require(needsAll ? new AuthCondition.AllOf(conditions) : new AuthCondition.AnyOf(conditions));
        }
    }
}
