package io.headgate.auth;

import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.Authenticator;
import io.headgate.auth.spi.ThrottledEvents;
import io.headgate.configuration.filter.auth.AuthFilterType.Counter;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the own paths of a host's authenticators, and lets other requests pass if a route's rule holds. Immutable. */
final class AuthFilter implements HttpFilter {
    private static final Logger LOG = LoggerFactory.getLogger(AuthFilter.class);

    /** The bounds of the requests that wait for one route's decisions, and of their bodies. */
    private static final int MAX_WAITING_REQUESTS = 16_384;

    private static final long MAX_WAITING_BYTES = 128L << 20;

    private static final LocalResponse UNDECIDED = AuthDecision.UNAVAILABLE
            .response()
            .withDetail("an authenticator has not decided in time, or too many requests wait for it");

    private final List<Authenticator> ofHost;
    private final @Nullable AuthCheck rule;
    private final RequestQueue waiting;
    private final String name;
    private final ThrottledEvents denials;

    /**
     * @param name identifies the route, so that a slow authenticator fills only the queues of its own routes
     * @param rule null on a route without {@code auth}
     */
    AuthFilter(String name, List<Authenticator> ofHost, @Nullable AuthCheck rule, ThrottledEvents denials) {
        this.name = name;
        this.denials = denials;
        this.ofHost = ofHost;
        this.rule = rule;
        waiting = new RequestQueue("auth " + name, MAX_WAITING_REQUESTS, MAX_WAITING_BYTES);
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        for (int i = 0; i < ofHost.size(); i++) {
            Authenticator authenticator = ofHost.get(i);
            AuthDecision intercepted = authenticator.intercept(request);
            if (intercepted instanceof AuthDecision.Pending pending) {
                return suspend(request, pending, (_, decision) -> respond(authenticator, decision));
            }
            if (intercepted != null) {
                return respond(authenticator, intercepted);
            }
        }
        return rule == null ? FilterResult.CONTINUE : evaluate(rule, request, new AuthAttempt());
    }

    private FilterResult evaluate(AuthCheck check, FilterContext request, AuthAttempt attempt) {
        AuthDecision obstacle = check.obstacle(request, attempt);
        if (obstacle instanceof AuthDecision.Pending pending) {
            return suspend(request, pending, (resumed, decision) -> {
                attempt.settle(decision);
                return evaluate(check, resumed, attempt);
            });
        }
        request.attach(attempt);
        HeaderEdits edits = attempt.responseEdits();
        if (obstacle == null) {
            request.count(Counter.ALLOWED);
            attempt.grant(request);
            return edits.isEmpty() ? FilterResult.CONTINUE : new FilterResult.Continue(new ResponseEditor(edits));
        }
        request.count(obstacle instanceof AuthDecision.Fail ? Counter.FAILED : Counter.DENIED);
        attempt.identify(request);
        ClaimDenial denial = attempt.denial(obstacle);
        if (denial != null) {
            denials.publish(denial.authenticator(), denial.kind(), () -> denial.describe(name));
        }
        return respond(AuthDecision.responseOf(obstacle).withDetail(attempt.explain(obstacle)), edits);
    }

    /** Responds to a request for an authenticator's own path, such as its callback. */
    private static FilterResult respond(Authenticator authenticator, AuthDecision decision) {
        LocalResponse response = AuthDecision.responseOf(decision);
        String problem = response.status() >= 500 && response.detail() == null ? authenticator.problem() : null;
        return respond(problem == null ? response : response.withDetail(problem), HeaderEdits.NONE);
    }

    private static FilterResult respond(LocalResponse response, HeaderEdits edits) {
        return new FilterResult.Respond(response, new Rejection(response, edits));
    }

    private FilterResult suspend(
            FilterContext request,
            AuthDecision.Pending pending,
            BiFunction<FilterContext, AuthDecision, FilterResult> next) {
        Resumer resumer = request.resumer();
        var wait = new Wait(request.counters());
        var _ = pending.decision().whenComplete((decision, failure) -> {
            if (failure != null) {
                LOG.debug("an authenticator has failed", failure);
            }
            boolean isDecided = decision != null && !(decision instanceof AuthDecision.Pending);
            AuthDecision settled = isDecided ? decision : AuthDecision.UNAVAILABLE;
            resumer.resume(resumed -> {
                wait.hasEnded = true;
                return next.apply(resumed, settled);
            });
        });
        long deadline = request.nowNanos() + pending.timeout().toNanos();
        return new FilterResult.Suspend(waiting, deadline, UNDECIDED, wait);
    }

    /** Counts a request as failed if it gets a response while its decision is still pending. */
    private static final class Wait implements ExchangeListener {
        private final RouteCounters counters;
        private boolean hasEnded;

        Wait(RouteCounters counters) {
            this.counters = counters;
        }

        @Override
        public void onResponse(ResponseContext response) {
            if (!hasEnded) {
                hasEnded = true;
                counters.add(Counter.FAILED, 1);
            }
        }
    }

    private record ResponseEditor(HeaderEdits edits) implements ExchangeListener {
        @Override
        public void onResponse(ResponseContext response) {
            response.editHeaders(edits);
        }

        /** A refreshed cookie must reach the client whichever route responds. */
        @Override
        public ExchangeListener afterRedirect() {
            return new ResponseEditor(edits);
        }
    }
}
