package io.headgate.auth;

import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.Authenticator;
import io.headgate.configuration.filter.auth.AuthCondition;
import io.headgate.configuration.match.MatchCompiler;
import io.headgate.configuration.model.MatchConfig.CertificateMatch;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.template.CertificateConditions;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A compiled {@link AuthCondition}. Immutable. */
@FunctionalInterface
interface AuthCheck {
    /** The client's address or certificate does not match. */
    AuthDecision.Deny CLIENT_FORBIDDEN =
            new AuthDecision.Deny(LocalResponse.error(403, AuthDecision.FORBIDDEN), /* hasCredentials= */ false);

    /** Returns null if the condition holds, and otherwise the decision that is in the way, which may be pending. */
    @Nullable
    AuthDecision obstacle(FilterContext request, AuthAttempt attempt);

    static AuthCheck of(AuthCondition condition, Function<String, Authenticator> authenticators) {
        return switch (condition) {
            case AuthCondition.Authenticated(var name) -> {
                Authenticator authenticator = authenticators.apply(name);
                yield (request, attempt) -> attempt.authenticate(name, authenticator, request);
            }
            case AuthCondition.AnyOf(var conditions) -> anyOf(each(conditions, authenticators));
            case AuthCondition.AllOf(var conditions) -> allOf(each(conditions, authenticators));
            case AuthCondition.ClientIn(var networks) ->
                (request, attempt) -> networks.contains(request.clientAddress())
                        ? null
                        : attempt.forbid("the auth rule does not list the client's network");
            case AuthCondition.HasCertificate(var match) -> hasCertificate(match);
            case AuthCondition.HasClaim(var claim, var values) -> hasClaim(claim, values);
        };
    }

    private static List<AuthCheck> each(
            List<AuthCondition> conditions, Function<String, Authenticator> authenticators) {
        return conditions.stream()
                .map(condition -> of(condition, authenticators))
                .toList();
    }

    private static AuthCheck allOf(List<AuthCheck> checks) {
        return (request, attempt) -> {
            for (AuthCheck check : checks) {
                AuthDecision obstacle = check.obstacle(request, attempt);
                if (obstacle != null) {
                    return obstacle;
                }
            }
            return null;
        };
    }

    private static AuthCheck anyOf(List<AuthCheck> alternatives) {
        return (request, attempt) -> {
            int grants = attempt.grantCount();
            AuthDecision rejection = CLIENT_FORBIDDEN;
            for (AuthCheck alternative : alternatives) {
                AuthDecision obstacle = alternative.obstacle(request, attempt);
                if (!(obstacle instanceof AuthDecision.Deny || obstacle instanceof AuthDecision.Fail)) {
                    return obstacle;
                }
                attempt.revokeAfter(grants);
                rejection = moreTelling(rejection, obstacle);
            }
            return rejection;
        };
    }

    /** Chooses the response for a client that two alternatives have rejected. Two 401s are combined. */
    private static AuthDecision moreTelling(AuthDecision first, AuthDecision second) {
        if (rank(first) == rank(second)
                && first instanceof AuthDecision.Deny(var response, var hasCredentials)
                && second instanceof AuthDecision.Deny(var other, var _)
                && response.status() == 401) {
            LocalResponse combined = response;
            for (HeaderEdits.Field field : Rejection.missingForLogin(other, name -> values(response, name))) {
                combined = combined.with(field.name(), field.value());
            }
            return new AuthDecision.Deny(combined, hasCredentials);
        }
        return rank(second) > rank(first) ? second : first;
    }

    private static List<String> values(LocalResponse response, String header) {
        return response.headers().stream()
                .filter(field -> field.name().equalsIgnoreCase(header))
                .map(HeaderEdits.Field::value)
                .toList();
    }

    /**
     * A known user without permission ranks highest, since other alternatives may have taken the same credentials for
     * wrong ones. Then come wrong credentials, an outage, a redirect to log in, a challenge and a client's address.
     */
    static int rank(AuthDecision rejection) {
        return switch (rejection) {
            case AuthDecision.Deny deny
            when deny.hasCredentials() -> deny.response().status() == 403 ? 5 : 4;
            case AuthDecision.Deny deny when deny.response().status() < 400 -> 2;
            case AuthDecision.Deny deny -> deny.equals(CLIENT_FORBIDDEN) ? 0 : 1;
            default -> 3;
        };
    }

    private static AuthCheck hasCertificate(CertificateMatch match) {
        return allOf(MatchCompiler.certificateConditions(match).stream()
                .map(alternatives -> alternatives.stream()
                        .map(CertificateConditions::forFilter)
                        .reduce(_ -> false, Predicate::or))
                .<AuthCheck>map(condition -> (request, attempt) -> condition.test(request)
                        ? null
                        : attempt.forbid("the client has no certificate that the auth rule accepts"))
                .toList());
    }

    private static AuthCheck hasClaim(String claim, List<AuthCondition.ClaimValue> accepted) {
        Predicate<String> isAccepted =
                accepted.stream().map(value -> value.compile(claim)).reduce(_ -> false, Predicate::or);
        return (_, attempt) -> {
            AuthAttempt.Grant grant = attempt.latestGrant();
            if (grant == null) {
                return attempt.forbid("the auth rule tests a claim, but no user is authenticated");
            }
            return grant.allow().user().claim(claim).stream().anyMatch(isAccepted) ? null : attempt.deny(grant, claim);
        };
    }
}
