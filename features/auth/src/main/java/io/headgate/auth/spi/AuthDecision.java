package io.headgate.auth.spi;

import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** An authenticator's decision about a request. Immutable, so one instance can serve many requests. */
public sealed interface AuthDecision {
    // The reasons of responses in the access log.
    String REQUIRED = "auth-required";
    String INVALID = "auth-invalid";
    String FORBIDDEN = "auth-forbidden";
    String CALLBACK = "auth-callback";

    Fail UNAVAILABLE = new Fail(LocalResponse.error(503, "auth-unavailable"));
    Fail OVERLOADED =
            new Fail(LocalResponse.error(503, "auth-overloaded").withDetail("too many requests wait for its decision"));

    /**
     * The client is authenticated.
     *
     * @param request the edits of the headers that the endpoint gets
     * @param response the edits of the headers that the client gets, such as a refreshed cookie
     * @param withoutClaim the decision if the user lacks a claim that the route requires
     */
    record Allow(AuthenticatedUser user, HeaderEdits request, HeaderEdits response, Deny withoutClaim)
            implements AuthDecision {
        private static final Deny USER_FORBIDDEN =
                new Deny(LocalResponse.error(403, FORBIDDEN), /* hasCredentials= */ true);

        public Allow(AuthenticatedUser user, HeaderEdits request, HeaderEdits response) {
            this(user, request, response, USER_FORBIDDEN);
        }
    }

    /**
     * The client is not authenticated, and gets {@code response} unless another alternative allows it.
     *
     * @param hasCredentials whether it has presented credentials, which makes this the most telling response
     */
    record Deny(LocalResponse response, boolean hasCredentials) implements AuthDecision {}

    /** No decision was possible. The client gets {@code response} unless another alternative allows it. */
    record Fail(LocalResponse response) implements AuthDecision {}

    /** The client gets {@code response}, whatever the alternatives are. */
    record Respond(LocalResponse response) implements AuthDecision {}

    /**
     * The decision follows on any thread. If it fails or takes longer than {@code timeout}, the client gets 503.
     *
     * @param decision must not be pending again
     */
    record Pending(CompletionStage<AuthDecision> decision, Duration timeout) implements AuthDecision {}

    /**
     * Returns the response that the client gets.
     *
     * @throws IllegalStateException if the decision allows the request or is pending
     */
    static LocalResponse responseOf(AuthDecision decision) {
        return switch (decision) {
            case Deny deny -> deny.response();
            case Fail fail -> fail.response();
            case Respond respond -> respond.response();
            case Allow _, Pending _ -> throw new IllegalStateException("the decision has no response");
        };
    }
}
