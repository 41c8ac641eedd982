package io.headgate.auth;

import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.Authenticator;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The authentication of a request on one route. It remembers each authenticator's decision, so that none is asked twice
 * if the rule is evaluated again after a pending one, or after an internal redirect. Confined to the request's event
 * loop.
 */
final class AuthAttempt {
    private record Decided(String name, Authenticator by, AuthDecision decision) {}

    record Grant(String authenticator, AuthDecision.Allow allow) {}

    private final List<Decided> decisions = new ArrayList<>(1);

    /** The decisions on the path through the rule that holds so far. */
    private final List<Grant> grants = new ArrayList<>(1);

    private final List<ClaimDenial> denials = new ArrayList<>(0);

    /** The latest condition on the client itself that has failed. */
    private String unmetCondition = "the auth rule does not admit the client";

    /** Returns null if the authenticator allows the request, and otherwise its decision. */
    @Nullable
    AuthDecision authenticate(String name, Authenticator authenticator, FilterContext request) {
        AuthDecision decision = decisionOf(name, authenticator, request);
        if (decision instanceof AuthDecision.Allow allow) {
            grants.add(new Grant(name, allow));
            return null;
        }
        return decision;
    }

    private AuthDecision decisionOf(String name, Authenticator authenticator, FilterContext request) {
        for (Decided earlier : decisions) {
            if (earlier.by.equals(authenticator)) {
                return earlier.decision;
            }
        }
        AuthDecision.Allow inherited = request.isRedirected() ? earlierGrant(authenticator, request) : null;
        AuthDecision decision = inherited == null ? authenticator.check(request) : inherited;
        decisions.add(new Decided(name, authenticator, decision));
        return decision;
    }

    /**
     * Returns the decision with which an authenticator has allowed the request before an internal redirect, or null.
     * Asking again could refresh a session twice. The earlier route still edits the response.
     */
    private static AuthDecision.@Nullable Allow earlierGrant(Authenticator authenticator, FilterContext request) {
        for (AuthAttempt earlier : request.attachments(AuthAttempt.class)) {
            for (Decided decided : earlier.decisions) {
                if (decided.by.equals(authenticator) && decided.decision instanceof AuthDecision.Allow allow) {
                    return new AuthDecision.Allow(allow.user(), allow.request(), HeaderEdits.NONE);
                }
            }
        }
        return null;
    }

    /** Replaces the pending decision, and prepares for another evaluation of the rule. */
    void settle(AuthDecision decision) {
        Decided pending = decisions.removeLast();
        decisions.add(new Decided(pending.name, pending.by, decision));
        grants.clear();
        denials.clear();
    }

    int grantCount() {
        return grants.size();
    }

    /** Forgets the grants of an alternative that has failed. */
    void revokeAfter(int count) {
        grants.subList(count, grants.size()).clear();
    }

    /** Records that the user of a grant lacks a claim, and returns the decision for that. */
    AuthDecision deny(Grant grant, String claim) {
        denials.add(new ClaimDenial(grant.authenticator, grant.allow, claim));
        return grant.allow.withoutClaim();
    }

    /** Records a failed condition on the client's address or certificate, and returns the decision for that. */
    AuthDecision forbid(String cause) {
        unmetCondition = cause;
        return AuthCheck.CLIENT_FORBIDDEN;
    }

    /** Returns the cause of a rejection for operators: the deciding authenticators, and any that have failed. */
    String explain(AuthDecision rejection) {
        ClaimDenial denial = denial(rejection);
        if (denial != null) {
            return "authenticator " + denial.authenticator() + ": " + denial.reason();
        }
        if (rejection.equals(AuthCheck.CLIENT_FORBIDDEN)) {
            return unmetCondition;
        }
        var causes = new StringJoiner("; ");
        for (Decided decided : decisions) {
            AuthDecision decision = decided.decision;
            if (decision instanceof AuthDecision.Fail
                    || (!(decision instanceof AuthDecision.Allow)
                            && AuthCheck.rank(decision) == AuthCheck.rank(rejection))) {
                causes.add("authenticator " + decided.name + ": " + cause(decided.by, decision));
            }
        }
        return causes.toString();
    }

    /** Returns the cause of a decision. An authenticator that is unavailable has it as its problem. */
    private static String cause(Authenticator authenticator, AuthDecision decision) {
        LocalResponse response = AuthDecision.responseOf(decision);
        String cause = response.detail();
        if (cause == null && decision instanceof AuthDecision.Fail) {
            cause = Objects.requireNonNullElse(authenticator.problem(), "its provider has not responded");
        }
        return cause == null ? response.reason() : cause;
    }

    /** Returns the first failed condition on a claim that has led to this decision, or null. */
    @Nullable
    ClaimDenial denial(AuthDecision decision) {
        for (ClaimDenial denial : denials) {
            if (denial.grant().withoutClaim().equals(decision)) {
                return denial;
            }
        }
        return null;
    }

    @Nullable
    Grant latestGrant() {
        return grants.isEmpty() ? null : grants.getLast();
    }

    /** Gives an allowed request its user and identity headers. */
    void grant(FilterContext request) {
        for (Grant grant : grants) {
            request.authenticate(grant.allow.user());
            request.editHeaders(grant.allow.request());
        }
    }

    /** Records for the access log the user that a rejected request has proved to be, if any. */
    void identify(FilterContext request) {
        for (Decided decided : decisions) {
            if (decided.decision instanceof AuthDecision.Allow allow) {
                request.authenticate(allow.user());
            }
        }
    }

    /** Returns the edits of the response. A refreshed cookie must reach the client even if its alternative failed. */
    HeaderEdits responseEdits() {
        HeaderEdits edits = HeaderEdits.NONE;
        for (Decided decided : decisions) {
            if (decided.decision instanceof AuthDecision.Allow allow) {
                edits = edits.then(allow.response());
            }
        }
        return edits;
    }
}
