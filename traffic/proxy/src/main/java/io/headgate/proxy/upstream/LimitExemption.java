package io.headgate.proxy.upstream;

import io.headgate.balance.EndpointState;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a tunnel, a TCP connection or a request that waits for its client from counting towards its endpoint's default
 * limits. Those are meant for requests that wait for the endpoint, and a thousand idle WebSockets or slow downloads
 * would leave room for none. Any thread may end it, once.
 */
public final class LimitExemption {
    private final EndpointState state;
    private final @Nullable ConnectionLimiter<?> limiter;

    private LimitExemption(EndpointState state, @Nullable ConnectionLimiter<?> limiter) {
        this.state = state;
        this.limiter = limiter;
    }

    /**
     * Exempts a request that has begun. Returns null if the endpoint allows no more exemptions.
     *
     * @param ownsConnection false for a stream of a connection that other requests share
     */
    public static @Nullable LimitExemption of(EndpointState state, ConnectionPool upstream, boolean ownsConnection) {
        ConnectionLimiter<?> limiter = upstream.limiter();
        if (limiter.maxExempt() == 0 || !state.tryExempt(limiter.maxExempt())) {
            return null;
        }
        if (ownsConnection) {
            limiter.exempt();
        }
        return new LimitExemption(state, ownsConnection ? limiter : null);
    }

    /** Precedes the end of the request. */
    public void end() {
        state.endExemption();
        if (limiter != null) {
            limiter.endExemption();
        }
    }
}
