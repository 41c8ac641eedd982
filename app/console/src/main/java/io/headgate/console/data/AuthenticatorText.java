package io.headgate.console.data;

import io.headgate.configuration.auth.BasicAuthConfig;
import io.headgate.configuration.auth.ForwardAuthConfig;
import io.headgate.configuration.auth.JwtConfig;
import io.headgate.configuration.auth.OidcConfig;
import io.headgate.configuration.filter.auth.AuthCondition;
import io.headgate.configuration.model.AuthenticatorConfig;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.http.ValueMatch;
import io.headgate.proxy.message.CidrSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Describes authenticators and the rules of routes, without any secret. Stateless. */
public final class AuthenticatorText {
    private static final int MAX_NETWORKS = 8;

    private AuthenticatorText() {}

    /** Returns what an authenticator accepts, such as {@code Bearer tokens of https://id.example for orders}. */
    public static String credentials(AuthenticatorConfig config) {
        return HttpUrls.withoutSecrets(
                switch (config) {
                    case JwtConfig jwt ->
                        "Bearer tokens of " + jwt.issuer()
                                + (jwt.audiences().isEmpty() ? "" : " for " + ProblemCollector.listed(jwt.audiences()));
                    case OidcConfig oidc -> "Login at " + oidc.issuer();
                    case BasicAuthConfig _ -> "User names and passwords";
                    case ForwardAuthConfig _ -> "Forward authentication";
                    default -> config.method();
                });
    }

    /** Returns what it verifies them with. */
    public static String source(AuthenticatorConfig config) {
        return HttpUrls.withoutSecrets(
                switch (config) {
                    case JwtConfig jwt -> keys(jwt.keys());
                    case OidcConfig oidc -> "client " + oidc.client().id();
                    case BasicAuthConfig basic -> "users from " + basic.file();
                    case ForwardAuthConfig forward -> "decided by pool " + forward.pool();
                    default -> "";
                });
    }

    private static String keys(JwtConfig.KeySource keys) {
        return switch (keys) {
            case JwtConfig.KeySource.Provider provider ->
                provider.jwks() == null ? "keys from the issuer's discovery document" : "keys from " + provider.jwks();
            case JwtConfig.KeySource.PemKeys file -> "keys from " + file.path();
            case JwtConfig.KeySource.JwksFile file -> "keys from " + file.path();
            case JwtConfig.KeySource.SharedSecret file -> "shared secret from " + file.path();
        };
    }

    /** Returns a rule such as {@code staff or (api and claim scope has orders:read)}. */
    public static String rule(AuthCondition condition) {
        return switch (condition) {
            case AuthCondition.Authenticated(var name) -> name;
            case AuthCondition.AnyOf(var each) -> joined(each, " or ");
            case AuthCondition.AllOf(var each) -> joined(each, " and ");
            case AuthCondition.ClientIn(var networks) -> "client in " + networks(networks);
            case AuthCondition.HasCertificate _ -> "a matching client certificate";
            case AuthCondition.HasClaim(var claim, var values) ->
                "claim " + claim + " "
                        + values.stream().map(AuthenticatorText::value).collect(Collectors.joining(", or "));
        };
    }

    private static String joined(List<AuthCondition> conditions, String operator) {
        return conditions.stream()
                .map(each -> conditions.size() > 1 && isCompound(each) ? "(" + rule(each) + ")" : rule(each))
                .collect(Collectors.joining(operator));
    }

    private static boolean isCompound(AuthCondition condition) {
        return switch (condition) {
            case AuthCondition.AnyOf(var each) -> each.size() > 1 || isCompound(each.getFirst());
            case AuthCondition.AllOf(var each) -> each.size() > 1 || isCompound(each.getFirst());
            default -> false;
        };
    }

    private static String value(AuthCondition.ClaimValue value) {
        return switch (value.match()) {
            case ValueMatch.Exact(var text) -> (value.isWord() ? "has " : "is ") + text;
            case ValueMatch.Prefix(var text) -> "starts with " + text;
            case ValueMatch.Regex(var pattern) -> "matches " + pattern;
            case ValueMatch.Present _ -> "is present";
        };
    }

    /** Lists the first few networks of a set. */
    public static String networks(CidrSet set) {
        int shown = Math.min(set.size(), MAX_NETWORKS);
        return IntStream.range(0, shown).mapToObj(set::network).collect(Collectors.joining(", "))
                + (shown < set.size() ? " and " + (set.size() - shown) + " more" : "");
    }
}
