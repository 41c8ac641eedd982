package io.headgate.proxy.exchange;

import io.headgate.balance.RetryBudget;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.upstream.AttemptFailure;

/**
 * Tracks the attempts and timeouts of one request: the overall deadline and that of the current attempt's phase.
 * Sans-I/O: times are arguments, and the owner calls {@link #expired} at {@link #nextDeadlineNanos}. Confined to its
 * exchange, which reuses it for successive requests.
 */
final class RetryState {
    /** The deadline that has passed. */
    enum Expired {
        NOTHING,
        /** The deadline of the current phase: the body, connect, response head, read or tunnel idle timeout. */
        PHASE,
        WHOLE
    }

    private Route.RetryPolicy policy = Route.RetryPolicy.DEFAULT;
    private RequestMethod method = RequestMethod.OTHER;
    private boolean retriesOnTimeout;
    /** The number of attempts that may follow the current one. */
    private int retriesLeft;

    private boolean hasRequestDeadline;
    private long requestDeadlineNanos;
    private boolean hasPhaseDeadline;
    private long phaseDeadlineNanos;

    /** Initializes the retries and the overall deadline of a request that arrived at {@code startNanos}. */
    void begin(Route route, RequestMethod method, long startNanos) {
        this.method = method;
        policy = route.retries();
        retriesLeft = policy.attempts();
        retriesOnTimeout = route.retriesOnTimeout();
        hasRequestDeadline = route.timeoutNanos() > 0;
        requestDeadlineNanos = startNanos + route.timeoutNanos();
        hasPhaseDeadline = false;
    }

    /** Clears both deadlines at the end of the request. */
    void end() {
        hasRequestDeadline = false;
        hasPhaseDeadline = false;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Deadlines.

    /** Sets the deadline of the current phase. */
    void setPhaseDeadline(long deadlineNanos) {
        hasPhaseDeadline = true;
        phaseDeadlineNanos = deadlineNanos;
    }

    /** Clears the deadline of the current phase. The overall deadline still applies. */
    void clearPhaseDeadline() {
        hasPhaseDeadline = false;
    }

    /** Returns whether any deadline is set, so that the owner needs a timer. */
    boolean hasDeadline() {
        return hasRequestDeadline || hasPhaseDeadline;
    }

    /** Returns the time at which to call {@link #expired}; meaningful only if {@link #hasDeadline}. */
    long nextDeadlineNanos() {
        if (!hasPhaseDeadline) {
            return requestDeadlineNanos;
        }
        return hasRequestDeadline && requestDeadlineNanos - phaseDeadlineNanos < 0
                ? requestDeadlineNanos
                : phaseDeadlineNanos;
    }

    Expired expired(long nowNanos) {
        if (hasRequestTimedOut(nowNanos)) {
            return Expired.WHOLE;
        }
        return hasPhaseDeadline && phaseDeadlineNanos - nowNanos <= 0 ? Expired.PHASE : Expired.NOTHING;
    }

    private boolean hasRequestTimedOut(long nowNanos) {
        return hasRequestDeadline && requestDeadlineNanos - nowNanos <= 0;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Retries.

    /** Returns whether no retries remain. */
    boolean isLast() {
        return retriesLeft == 0;
    }

    /**
     * Returns whether to retry after this failure. If so, consumes one of the request's retries and, except after a
     * connect failure, one from the pool's retry budget.
     *
     * @param bodySent whether any of the request body has been sent to the endpoint and not kept
     */
    boolean tryConsumeRetry(AttemptFailure failure, boolean bodySent, RetryBudget budget, long nowNanos) {
        if (retriesLeft == 0 || hasRequestTimedOut(nowNanos)) {
            return false;
        }
        boolean isAllowed = switch (failure) {
            case CONNECT -> policy.onConnectFailure();
            case RESET, BAD_RESPONSE -> policy.onReset() && isRepeatable(bodySent);
            // The endpoint may still be processing the request, so only a per-try timeout enables this.
            case TIMEOUT -> retriesOnTimeout && policy.onReset() && isRepeatable(bodySent);
            case OVERLOADED -> true;
            case REFUSED -> !bodySent;
            case TRAILERS_TOO_LARGE, WRITER_CHANGED, WEBSOCKET_NOT_SUPPORTED -> false;
        };
        // A connect failure has put no load on an endpoint, so its retry is exempt from the budget.
        return isAllowed && (failure == AttemptFailure.CONNECT || budget.tryRetry(nowNanos)) && take();
    }

    /** Returns whether to retry after a response with this status, and consumes the retry if so. */
    boolean tryConsumeRetry(int status, boolean bodySent, RetryBudget budget, long nowNanos) {
        return status >= 500
                && retriesLeft > 0
                && policy.statuses().contains(status)
                && isRepeatable(bodySent)
                && budget.tryRetry(nowNanos)
                && take();
    }

    /** Whether a request that was sent already may be sent again. */
    private boolean isRepeatable(boolean bodySent) {
        return policy.methods().contains(method) && !bodySent;
    }

    private boolean take() {
        retriesLeft--;
        return true;
    }
}
