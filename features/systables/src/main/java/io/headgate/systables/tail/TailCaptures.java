package io.headgate.systables.tail;

import io.headgate.proxy.route.Route;
import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.RequestWatcher;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The captures of one node, by stream. Not thread-safe, but the result of {@link #watcher} is. */
public final class TailCaptures {
    private record Leased(TailCapture capture, long expiresAtNanos) {}

    private final String node;
    private final Map<String, Leased> captures = new HashMap<>();

    public TailCaptures(String node) {
        this.node = node;
    }

    /** Starts or renews a capture, and returns its requests since the previous poll. */
    public CaptureBatch poll(CaptureRequest request, long nowNanos) {
        Leased known = captures.remove(request.stream());
        if (known == null && captures.size() >= TailLimits.CAPTURES) {
            return CaptureBatch.failed("it already serves " + TailLimits.CAPTURES + " tails");
        }
        TailCapture capture;
        try {
            capture = known == null ? new TailCapture(TailFilter.parse(request.filter())) : known.capture;
        } catch (IllegalArgumentException e) {
            return CaptureBatch.failed("its release does not accept the filter " + e.getMessage());
        }
        if (!request.isLast()) {
            captures.put(request.stream(), new Leased(capture, nowNanos + TailLimits.LEASE.toNanos()));
        }
        TailCapture.Drained drained = capture.drain(request.limit());
        return new CaptureBatch(
                drained.requests().stream()
                        .map(trace -> TailedRequest.of(node, trace))
                        .toList(),
                drained.matched(),
                /* isFirst= */ known == null,
                /* problem= */ null);
    }

    /** Ends the captures whose lease has expired. */
    public void expire(long nowNanos) {
        captures.values().removeIf(leased -> nowNanos - leased.expiresAtNanos >= 0);
    }

    public int size() {
        return captures.size();
    }

    /** Returns the watcher that feeds the current captures; null if there are none. */
    public @Nullable RequestWatcher watcher() {
        return captures.isEmpty()
                ? null
                : new Watcher(captures.values().stream().map(Leased::capture).toArray(TailCapture[]::new));
    }

    private static final class Watcher implements RequestWatcher {
        private final TailCapture[] captures;

        Watcher(TailCapture[] captures) {
            this.captures = captures;
        }

        @Override
        public boolean wants(@Nullable Route route, byte[] client) {
            for (TailCapture capture : captures) {
                if (capture.filter().mayMatch(route, client)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public void ended(RequestTrace request) {
            for (TailCapture capture : captures) {
                capture.offer(request);
            }
        }
    }
}
