package io.headgate.systables.tail;

import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.StepRecorder;
import io.headgate.proxy.trace.TraceStep;
import io.headgate.proxy.upstream.Pool;
import io.headgate.systables.tail.TailedRequest.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides a request's time into phases that do not overlap. Only a subrequest lies within another step, so it is listed
 * but not added up. Confined to one thread.
 */
final class RequestTimeline {
    /** Enough for a dozen attempts. The phases also count the steps that are left out. */
    private static final int MAX_STEPS = 40;

    /** A shorter time after the last step is the proxy's own work, and gets no step. */
    private static final long MIN_GAP_NANOS = 1_000_000;

    private static final String SUBREQUEST = "subrequest";

    /** The prefixes of the queues of authentication and of delays by rate limits. */
    private static final String AUTH = "auth ";

    private static final String SUSPENDED = "suspended.";

    private final List<Step> steps = new ArrayList<>();
    private final Map<String, Long> phaseNanos = new LinkedHashMap<>();
    private int attempts;

    /** The latest end of a step so far. */
    private long reachedNanos;

    RequestTimeline(RequestTrace trace) {
        for (TraceStep step : trace.steps()) {
            switch (step.kind()) {
                case QUEUE -> {
                    if (!step.name().equals(StepRecorder.CONNECTION_QUEUE)) {
                        add("queue", step, step.name());
                    }
                }
                case FILTER -> addFilter(step);
                case BODY -> add("body", step, "reading the request's body");
                case SUBREQUEST -> add(SUBREQUEST, step, endpoint(step) + " of pool " + step.name() + returned(step));
                case ATTEMPT -> addAttempt(step, trace.steps());
            }
        }
        long sendingNanos = Math.max(reachedNanos, trace.headNanos());
        if (trace.headNanos() != TraceStep.NEVER && trace.durationNanos() - sendingNanos >= MIN_GAP_NANOS) {
            add("response", sendingNanos, trace.durationNanos(), "sending to the client", /* failed= */ false);
        }
    }

    private void addFilter(TraceStep step) {
        if (step.name().startsWith(AUTH)) {
            add("auth", step, "waiting for an authenticator");
        } else if (step.name().startsWith(SUSPENDED)) {
            add("queue", step, step.name().substring(SUSPENDED.length()));
        } else {
            add("filter", step, step.name());
        }
    }

    private void addAttempt(TraceStep attempt, List<TraceStep> all) {
        attempts++;
        String name = "attempt " + attempts + ": " + endpoint(attempt);
        long fromNanos = attempt.startNanos();
        for (TraceStep queued : all) {
            if (queued.kind() == TraceStep.Kind.QUEUE && queued.parentSpanId() == attempt.spanId()) {
                add("queue", queued, "waiting for a connection of pool " + attempt.name());
                fromNanos = queued.endNanos();
            }
        }
        if (attempt.sentNanos() == TraceStep.NEVER) {
            addLast("connect", fromNanos, attempt, name);
            return;
        }
        add("connect", fromNanos, attempt.sentNanos(), name, /* failed= */ false);
        if (attempt.headNanos() == TraceStep.NEVER) {
            addLast("wait", attempt.sentNanos(), attempt, name);
            return;
        }
        add("wait", attempt.sentNanos(), attempt.headNanos(), name + returned(attempt), attempt.status() >= 500);
        addLast("response", attempt.headNanos(), attempt, name);
    }

    private static String endpoint(TraceStep step) {
        Pool.Endpoint endpoint = step.endpoint();
        return endpoint == null ? "an endpoint" : endpoint.label();
    }

    private static String returned(TraceStep step) {
        return step.status() == 0 ? "" : " returned " + step.status();
    }

    private void add(String phase, TraceStep step, String description) {
        addLast(phase, step.startNanos(), step, description);
    }

    /** Adds the part with which a step ends, and which therefore has its failure. */
    private void addLast(String phase, long fromNanos, TraceStep step, String description) {
        String failure = step.failure() == null ? "" : " failed: " + step.failure();
        String detail = step.detail() == null ? "" : " (" + step.detail() + ")";
        add(phase, fromNanos, step.endNanos(), description + failure + detail, step.failure() != null);
    }

    private void add(String phase, long fromNanos, long toNanos, String description, boolean failed) {
        long nanos = Math.max(0, toNanos - fromNanos);
        reachedNanos = Math.max(reachedNanos, toNanos);
        if (!phase.equals(SUBREQUEST)) {
            phaseNanos.merge(phase, nanos, Long::sum);
        }
        if (steps.size() < MAX_STEPS) {
            steps.add(new Step(phase, millis(fromNanos), millis(nanos), TailedRequest.shortened(description), failed));
        }
    }

    /** Returns milliseconds, rounded to microseconds. */
    static double millis(long nanos) {
        return Math.round(nanos / 1e3) / 1e3;
    }

    List<Step> steps() {
        return List.copyOf(steps);
    }

    Map<String, Double> phaseMillis() {
        Map<String, Double> millis = new LinkedHashMap<>();
        phaseNanos.forEach((phase, nanos) -> millis.put(phase, millis(nanos)));
        return Collections.unmodifiableMap(millis);
    }

    int attempts() {
        return attempts;
    }
}
