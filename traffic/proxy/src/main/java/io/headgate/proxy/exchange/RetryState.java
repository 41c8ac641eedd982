package io.headgate.proxy.exchange;

import io.headgate.balance.RetryBudget;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.upstream.AttemptFailure;

/**
 * Tracks the attempts and timeouts of one request: the overall deadline and that of the current attempt's phase.
 * Sans-I/O: times are arguments, and the owner calls {@link #expired} at {@link #wakeNanos}. Confined to its exchange,
 * which reuses it for successive requests.
 */
final class RetryState {
    /** Whose time is over. */
    enum Expired {
        NOTHING,
        /** The present phase of the try: until it is connected, or until a response head. */
        PHASE,
        WHOLE
    }

    private Route.RetryPolicy policy = Route.RetryPolicy.DEFAULT;
    private RequestMethod method = RequestMethod.OTHER;
    private boolean triesAreTimed;
    /** Tries that may follow the present one. */
    private int left;

    private boolean hasWholeDeadline;
    private long wholeDeadlineNanos;
    private boolean hasPhaseDeadline;
    private long phaseDeadlineNanos;

    /** A request for this route came at {@code startNanos}. */
    void begin(Route route, RequestMethod method, long startNanos) {
        this.method = method;
        policy = route.retries();
        left = policy.attempts();
        triesAreTimed = route.retriesOnTimeout();
        hasWholeDeadline = route.timeoutNanos() > 0;
        wholeDeadlineNanos = startNanos + route.timeoutNanos();
        hasPhaseDeadline = false;
    }

    /** The request is over. */
    void end() {
        hasWholeDeadline = false;
        hasPhaseDeadline = false;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Time.

    /** The present phase has until then. */
    void limitPhase(long deadlineNanos) {
        hasPhaseDeadline = true;
        phaseDeadlineNanos = deadlineNanos;
    }

    /** The present phase takes as long as it takes. */
    void unlimitPhase() {
        hasPhaseDeadline = false;
    }

    /** Whether {@link #expired} has to be asked at all. */
    boolean isTimed() {
        return hasWholeDeadline || hasPhaseDeadline;
    }

    /** When {@link #expired} is to be asked; meaningful while {@link #isTimed}. */
    long wakeNanos() {
        if (!hasPhaseDeadline) {
            return wholeDeadlineNanos;
        }
        return hasWholeDeadline && wholeDeadlineNanos - phaseDeadlineNanos < 0
                ? wholeDeadlineNanos
                : phaseDeadlineNanos;
    }

    Expired expired(long nowNanos) {
        if (isOver(nowNanos)) {
            return Expired.WHOLE;
        }
        return hasPhaseDeadline && phaseDeadlineNanos - nowNanos <= 0 ? Expired.PHASE : Expired.NOTHING;
    }

    private boolean isOver(long nowNanos) {
        return hasWholeDeadline && wholeDeadlineNanos - nowNanos <= 0;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Another try.

    /** Whether no try follows the present one. */
    boolean isLast() {
        return left == 0;
    }

    /**
     * Whether there is another try after this failure. It is taken from what is left, and from the budget of the pool.
     *
     * @param bodySent whether the endpoint was sent any content
     */
    boolean takeAnother(AttemptFailure failure, boolean bodySent, RetryBudget budget, long nowNanos) {
        if (left == 0 || isOver(nowNanos)) {
            return false;
        }
        boolean isAllowed = switch (failure) {
            case CONNECT -> policy.onConnectFailure();
            case RESET, BAD_RESPONSE -> policy.onReset() && isRepeatable(bodySent);
            // The endpoint may still be working on it; only a per-try timeout asked for another try.
            case TIMEOUT -> triesAreTimed && policy.onReset() && isRepeatable(bodySent);
            case OVERLOADED -> true;
            case REFUSED -> !bodySent;
            case TRAILERS_TOO_LARGE, WRITER_CHANGED, WEBSOCKET_NOT_SUPPORTED -> false;
        };
        // Nobody has worked yet for a request that found no connection: the next endpoint may have it in any case.
        return isAllowed && (failure == AttemptFailure.CONNECT || budget.tryRetry(nowNanos)) && take();
    }

    /** The same after a whole response head with this status. */
    boolean takeAnother(int status, boolean bodySent, RetryBudget budget, long nowNanos) {
        return status >= 500
                && left > 0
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
        left--;
        return true;
    }
}
