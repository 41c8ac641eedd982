package io.headgate.console.data;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * One endpoint as all nodes see it.
 *
 * @param state a word or two for the worst that any node reports
 * @param reason the cause of that state; empty if there is nothing to add
 * @param isSlow whether it gets traffic and is much slower than the other endpoints of its pool, which is a warning
 * @param searchText its names in lower case
 */
public record EndpointSummary(
        String pool,
        String id,
        RowGroup nodes,
        StatusLevel level,
        String state,
        String reason,
        TrafficRates traffic,
        boolean isSlow,
        String searchText) {

    /** One endpoint can have all errors of its routes, so its share must be higher than theirs. */
    private static final double FAILING_PERCENT = 5;

    /** Summarises the rows of the table {@code endpoints}. */
    static EndpointSummary of(RowGroup nodes, RecentErrors errors, CurrentTraffic traffic) {
        String pool = nodes.text("pool");
        String id = nodes.text("id");
        TrafficRates rates = traffic.endpoint(pool, id);
        Status status = status(
                nodes,
                errors.failure(errors.current(errors.of(pool, id)), rates, FAILING_PERCENT)
                        .orElse(""));
        OptionalDouble usual = traffic.fasterPeersMillis(pool, id);
        boolean isSlow = usual.isPresent() && (status.level == StatusLevel.GOOD || status.level == StatusLevel.WARNING);
        if (isSlow) {
            String latency = "Median about " + rough(rates.p50Millis()) + " ms; the pool's other endpoints take about "
                    + rough(usual.getAsDouble()) + " ms";
            status = status.level == StatusLevel.GOOD
                    ? new Status(StatusLevel.WARNING, "slow", latency)
                    : new Status(StatusLevel.WARNING, "slow and " + status.state, latency + ". " + status.reason);
        }
        return new EndpointSummary(
                pool,
                id,
                nodes,
                status.level,
                status.state,
                status.reason,
                rates,
                isSlow,
                (pool + " " + id).toLowerCase(Locale.ROOT));
    }

    /** Rounds to two digits, because a percentile is interpolated in a wide bucket. */
    private static long rough(double millis) {
        return BigDecimal.valueOf(Math.max(1, Math.round(millis)))
                .round(new MathContext(2))
                .longValue();
    }

    /** Returns the health in one node's row, without its traffic. */
    public static EndpointSummary ofNode(DataRow row) {
        return of(
                new RowGroup(List.of(row)),
                new RecentErrors(List.of(), Set.of(), Instant.EPOCH),
                new CurrentTraffic(List.of()));
    }

    private record Status(StatusLevel level, String state, String reason) {}

    private static Status status(RowGroup nodes, String failure) {
        String health = nodes.text("health");
        if (health.equals("removed")) {
            return new Status(StatusLevel.NEUTRAL, "removed", "Its last connections are closing.");
        }
        if (nodes.first().flag("draining")) {
            return new Status(StatusLevel.NEUTRAL, "drained", nodes.anyText("health_reason"));
        }
        int unhealthy = nodes.count(row -> row.text("health").equals("unhealthy"));
        if (unhealthy > 0) {
            // A node that does not probe the endpoint itself only says that others have reported it.
            String reason = nodes.longestText("health_reason");
            return new Status(
                    StatusLevel.BAD,
                    "unhealthy",
                    (reason.isEmpty() ? nodes.anyText("name_problem") : reason) + where(unhealthy, nodes));
        }
        int ejected = nodes.count(row -> row.count("ejected_workers") > 0);
        if (ejected > 0) {
            return new Status(StatusLevel.BAD, "ejected", "Too many requests in a row failed" + where(ejected, nodes));
        }
        if (!failure.isEmpty()) {
            return new Status(StatusLevel.WARNING, "failing", failure);
        }
        return new Status(
                health.equals("pending") ? StatusLevel.NEUTRAL : StatusLevel.GOOD,
                health,
                nodes.anyText("name_problem"));
    }

    private static String where(int count, RowGroup nodes) {
        return count == nodes.rows().size()
                ? ""
                : " (on " + count + " of " + nodes.rows().size() + " nodes)";
    }

    /** Returns whether it gets new clients. */
    public boolean isAvailable() {
        return level == StatusLevel.GOOD || level == StatusLevel.WARNING;
    }

    /** Returns the attempts of all nodes, including those that could not connect. */
    public long attempts() {
        return nodes.sum("requests") + nodes.sum("connect_failures");
    }

    public boolean isDrained() {
        return state.equals("drained");
    }
}
