package io.headgate.console.data;

import io.headgate.base.AddressText;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.systables.TrafficCount;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The rows of the table {@code recent_errors}, newest first. Immutable. */
public final class RecentErrors {
    /** Fewer errors of an object within {@link #WINDOW} are no problem, whatever their share. */
    static final int THRESHOLD = 5;

    private static final Duration WINDOW = Duration.ofMinutes(1);

    private final List<DataRow> all;
    private final Map<List<String>, List<DataRow>> byEndpoint;
    private final Instant windowStart;
    private final Set<String> nodesWithoutRates;

    RecentErrors(List<DataRow> rows, Set<String> nodesWithoutRates, Instant now) {
        this.nodesWithoutRates = nodesWithoutRates;
        all = rows.stream()
                .sorted(Comparator.comparing(RecentErrors::time).reversed())
                .toList();
        byEndpoint = all.stream().collect(Collectors.groupingBy(row -> List.of(row.text("pool"), endpoint(row))));
        windowStart = now.minus(WINDOW);
    }

    private static Instant time(DataRow row) {
        return Objects.requireNonNullElse(row.time("time"), Instant.EPOCH);
    }

    /** Returns the id of a row's endpoint as the status shows it; empty if the request reached none. */
    public static String endpoint(DataRow row) {
        return AddressText.canonical(row.text("endpoint"));
    }

    public List<DataRow> all() {
        return all;
    }

    public List<DataRow> of(String pool, String endpoint) {
        return byEndpoint.getOrDefault(List.of(pool, endpoint), List.of());
    }

    /** Returns the rows of the last minute. */
    List<DataRow> lastMinute() {
        return all.stream().takeWhile(row -> time(row).isAfter(windowStart)).toList();
    }

    /** Returns the server errors of the last minute among these rows. */
    List<DataRow> current(List<DataRow> rows) {
        return rows.isEmpty()
                ? rows
                : rows.stream()
                        .filter(row -> row.count("status") >= 500 && time(row).isAfter(windowStart))
                        .toList();
    }

    /**
     * Describes the server errors of a route or an endpoint if both their number and their share are a problem. Where
     * the share is unknown, as on a node of an earlier release, the number decides.
     *
     * @param current a result of {@link #current}
     */
    Optional<String> failure(List<DataRow> current, TrafficRates rates, double minPercent) {
        if (current.size() < THRESHOLD) {
            return Optional.empty();
        }
        long unrated = current.stream()
                .filter(row -> nodesWithoutRates.contains(row.text("node")))
                .count();
        double perMinute = 60 * (rates.rate(TrafficCount.SERVER_ERRORS) + rates.rate(TrafficCount.UNANSWERED));
        // With little traffic, the few seconds of the rates may lie between two errors.
        boolean hasShare = 100 * Math.max(perMinute, current.size()) >= minPercent * 60 * rates.rate();
        if (!hasShare && unrated < THRESHOLD) {
            return Optional.empty();
        }
        String amount = unrated == 0 && rates.errorPercent() >= minPercent
                ? Math.round(rates.errorPercent()) + "% of its requests fail, about " + Math.round(perMinute)
                        + " a minute"
                : "At least " + current.size() + " requests failed in the last minute";
        DataRow last = current.getFirst();
        String reason = last.text("reason");
        return Optional.of(amount + ", the latest with " + last.count("status")
                + (reason.startsWith("status-") ? "" : " " + reason)
                + (last.text("detail").isEmpty() ? "" : ": " + HttpUrls.withoutSecrets(last.text("detail"))));
    }
}
