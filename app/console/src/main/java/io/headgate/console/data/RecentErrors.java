package io.headgate.console.data;

import io.headgate.base.AddressText;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The rows of the table {@code recent_errors}, newest first. Immutable. */
public final class RecentErrors {
    /** An endpoint or a route is failing if it has this many server errors within {@link #WINDOW}. */
    static final int THRESHOLD = 5;

    private static final Duration WINDOW = Duration.ofMinutes(1);

    private final List<DataRow> all;
    private final Map<List<String>, List<DataRow>> byEndpoint;
    private final Instant windowStart;

    RecentErrors(List<DataRow> rows, Instant now) {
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

    /** Describes a result of {@link #current}. Only the latest errors are kept, so their number is a lower bound. */
    static String describe(List<DataRow> current) {
        DataRow last = current.getFirst();
        String reason = last.text("reason");
        return "At least " + current.size() + " requests failed in the last minute, the latest with "
                + last.count("status") + (reason.startsWith("status-") ? "" : " " + reason);
    }
}
