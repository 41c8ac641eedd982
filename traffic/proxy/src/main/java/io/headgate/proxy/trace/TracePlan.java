package io.headgate.proxy.trace;

import io.headgate.http.RequestHead;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteTracing;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node's policy for tracing, and the destination of its spans. Immutable; shared by all workers.
 *
 * @param sample the share of requests to sample, {@code 0..1}, unless a route has its own
 * @param isOptIn whether only the routes with settings of their own are traced
 * @param restarts whether a client's trace context is ignored, unless a route has its own setting
 * @param trustedClients the clients whose sampled flag is followed
 */
public record TracePlan(TraceSink sink, double sample, boolean isOptIn, boolean restarts, CidrSet trustedClients) {
    public TracePlan {
        if (!(sample >= 0 && sample <= 1)) {
            throw new IllegalArgumentException("sample: " + sample + " (expected: 0..1)");
        }
    }

    /** Returns whether a request gets a trace context; {@code route} is null if it has none. */
    public boolean covers(@Nullable Route route) {
        RouteTracing own = route == null ? null : route.tracing();
        return own == null ? !isOptIn : own.isEnabled();
    }

    /** Sets {@code context} to the server span of a request that it {@link #covers}, and decides about sampling. */
    public void begin(
            TraceContext context, @Nullable Route route, RequestHead request, byte[] client, RandomGenerator random) {
        RouteTracing own = route == null ? null : route.tracing();
        Boolean ownRestarts = own == null ? null : own.restarts();
        Double ownSample = own == null ? null : own.sample();
        boolean hasJoined = !(ownRestarts == null ? restarts : ownRestarts) && context.join(request);
        if (!hasJoined) {
            context.startTrace(random.nextLong(), random.nextLong());
        }
        boolean followsClient = hasJoined && trustedClients.contains(client);
        boolean isSampled =
                followsClient ? context.isSampled() : random.nextDouble() < (ownSample == null ? sample : ownSample);
        context.startSpan(random.nextLong(), isSampled);
    }
}
