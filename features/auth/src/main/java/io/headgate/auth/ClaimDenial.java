package io.headgate.auth;

import io.headgate.auth.jwt.JwtClaims;
import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.ThrottledEvents;
import io.headgate.proxy.filter.AuthenticatedUser;
import java.util.TreeSet;

/** A condition on a claim that an authenticated user has failed. */
record ClaimDenial(String authenticator, AuthDecision.Allow grant, String claim) {
    private enum Cause {
        NOT_ACCEPTED,
        UNVERIFIED,
        OMITTED,
        EMPTY,
        MISSING
    }

    /** Explains the 403 to operators. It has the names of claims, and none of their values but the user's name. */
    String describe(String route) {
        AuthenticatedUser user = grant.user();
        String who = user.name().isEmpty() ? "a user without a name" : "user " + ThrottledEvents.quoted(user.name());
        return who + " got 403 on route " + route + ": " + reason();
    }

    /** Returns the subject by which events are throttled. */
    String kind() {
        return claim + " " + cause(grant.user());
    }

    private Cause cause(AuthenticatedUser user) {
        if (!user.claim(claim).isEmpty()) {
            return Cause.NOT_ACCEPTED;
        }
        if (claim.equals(JwtClaims.EMAIL) && JwtClaims.isEmailUnverified(user)) {
            return Cause.UNVERIFIED;
        }
        if (!user.claim(JwtClaims.OMITTED + claim).isEmpty()) {
            return Cause.OMITTED;
        }
        return user.arrays().contains(claim) ? Cause.EMPTY : Cause.MISSING;
    }

    /** Returns why the condition has failed. */
    String reason() {
        AuthenticatedUser user = grant.user();
        return switch (cause(user)) {
            case NOT_ACCEPTED -> "the rule accepts no value of the claim " + claim;
            case UNVERIFIED -> "the provider has not verified the user's email";
            case OMITTED -> "the provider has left out the claim " + claim + ", because it has too many values";
            case EMPTY -> "the claim " + claim + " is an empty list";
            case MISSING ->
                "the claim " + claim + " is missing. The user has: "
                        + ThrottledEvents.quoted(
                                String.join(", ", new TreeSet<>(user.claims().keySet())));
        };
    }
}
