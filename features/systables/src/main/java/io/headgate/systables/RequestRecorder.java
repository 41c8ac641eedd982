package io.headgate.systables;

import io.headgate.base.AddressText;
import io.headgate.proxy.accesslog.CompletedExchange;
import io.headgate.proxy.accesslog.ExchangeObserver;
import io.headgate.proxy.route.Route;
import io.headgate.sql.spi.SqlType;
import io.headgate.telemetry.DisplayText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts rejected and failed requests and samples the others, for system tables. Thread-safe.
 */
public final class RequestRecorder implements ExchangeObserver {
    /** One comes each second, so these are the last minutes. */
    static final int SAMPLES = 1_024;

    /** For server errors and for all others separately, so that rejections displace no failure. */
    static final int RECENT_ERRORS = 128;

    private static final long MILLIS_PER_MINUTE = 60_000;
    private static final double NANOS_PER_MILLI = 1e6;

    private final RejectedClientCounts refused = new RejectedClientCounts();
    private final Ring samples = new Ring(SAMPLES);
    private final Ring serverErrors = new Ring(RECENT_ERRORS);
    private final Ring otherErrors = new Ring(RECENT_ERRORS);

    /** Has only the names of the route, which would keep the maps of a replaced configuration in memory. */
    private record Sample(
            long atMillis,
            CompletedExchange exchange,
            @Nullable String host,
            @Nullable String route) {
        static Sample of(long atMillis, CompletedExchange exchange) {
            Route route = exchange.route();
            return route == null
                    ? new Sample(atMillis, exchange, null, null)
                    : new Sample(atMillis, exchange.withoutRoute(), route.host(), route.name());
        }
    }

    /** The latest samples. Lock-free. */
    private static final class Ring {
        private final AtomicReferenceArray<Sample> slots;
        private final AtomicLong added = new AtomicLong();

        Ring(int capacity) {
            slots = new AtomicReferenceArray<>(capacity);
        }

        void add(Sample sample) {
            slots.setRelease(Math.floorMod(added.getAndIncrement(), slots.length()), sample);
        }

        /** Returns the oldest first, except for those that are added meanwhile. */
        Stream<Sample> stream() {
            long oldest = added.get();
            return IntStream.range(0, slots.length())
                    .mapToObj(i -> slots.get(Math.floorMod(oldest + i, slots.length())))
                    .filter(Objects::nonNull);
        }
    }

    @Override
    public void ended(CompletedExchange exchange) {
        var sample = Sample.of(System.currentTimeMillis(), exchange);
        if (exchange.isRefusedOrFailed()) {
            refused.add(sample.atMillis / MILLIS_PER_MINUTE, exchange.client(), reason(exchange));
            (exchange.status() >= 500 ? serverErrors : otherErrors).add(sample);
        } else {
            samples.add(sample);
        }
    }

    /** Returns {@code refused_requests}, {@code sampled_requests} and {@code recent_errors}. */
    public List<SystemTableDefinition> tables() {
        return List.of(refused(), sampled(), recentErrors());
    }

    private SystemTableDefinition refused() {
        return SystemTableDefinition.whole(
                "refused_requests",
                "Rejected or failed requests, by client, reason and minute.",
                List.of(
                        new SystemColumn("minute", SqlType.TIMESTAMPTZ, "Start of the minute."),
                        new SystemColumn(
                                "client",
                                SqlType.TEXT,
                                "Client address; null for the total of all further clients once more than "
                                        + RejectedClientCounts.MOST_PER_MINUTE + " were rejected in that minute."),
                        new SystemColumn(
                                "reason",
                                SqlType.TEXT,
                                "Reason code, as listed in docs/reference/access-log.md. A code such as status-503"
                                        + " means that an endpoint returned that status."),
                        new SystemColumn("requests", SqlType.BIGINT, "Number of requests.")),
                _ -> refusedRows());
    }

    private List<List<@Nullable Object>> refusedRows() {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        refused.read((minute, key, times) -> {
            Object time = RelationTables.moment(Instant.ofEpochMilli(minute * MILLIS_PER_MINUTE));
            rows.add(Arrays.asList(time, shown(key.address()), key.reason(), times));
        });
        return rows;
    }

    private static @Nullable String shown(byte[] address) {
        try {
            return address.length == 0 ? null : AddressText.of(InetAddress.getByAddress(address));
        } catch (UnknownHostException e) {
            throw new IllegalStateException(address.length + " bytes (expected: 4 or 16)", e);
        }
    }

    private SystemTableDefinition sampled() {
        return SystemTableDefinition.whole(
                "sampled_requests",
                "Sample of successful requests: the first to complete in each second. Keeps the last " + SAMPLES
                        + " samples.",
                requestColumns(),
                _ -> samples.stream().map(RequestRecorder::row).toList());
    }

    private SystemTableDefinition recentErrors() {
        List<SystemColumn> columns = new ArrayList<>(requestColumns());
        columns.add(new SystemColumn("reason", SqlType.TEXT, "Reason code, as in refused_requests."));
        columns.add(new SystemColumn("method", SqlType.TEXT, "Request method."));
        columns.add(new SystemColumn(
                "path", SqlType.TEXT, "Start of the path, without the query, and with probable credentials masked."));
        columns.add(new SystemColumn(
                "requested_host", SqlType.TEXT, "Host that the client requested, if no route matched."));
        columns.add(new SystemColumn("user_name", SqlType.TEXT, "Authenticated user."));
        columns.add(new SystemColumn("detail", SqlType.TEXT, "Cause of the rejection or failure, in words."));
        return SystemTableDefinition.whole(
                "recent_errors",
                "The last " + RECENT_ERRORS
                        + " requests with a 5xx status, and as many that were rejected or cancelled.",
                columns,
                _ -> Stream.concat(serverErrors.stream(), otherErrors.stream())
                        .map(RequestRecorder::errorRow)
                        .toList());
    }

    private static List<@Nullable Object> errorRow(Sample sample) {
        List<@Nullable Object> row = new ArrayList<>(row(sample));
        CompletedExchange.Request request = sample.exchange.request();
        row.add(reason(sample.exchange));
        Stream.of(request.method(), request.path(), request.authority(), request.user(), sample.exchange.detail())
                .forEach(text -> row.add(printable(text)));
        return row;
    }

    /** Clients choose parts of these texts, and SQL clients print them to terminals. */
    private static @Nullable String printable(@Nullable String text) {
        return text == null || text.isEmpty() ? null : DisplayText.text(text);
    }

    private static String reason(CompletedExchange exchange) {
        String reason = exchange.reason();
        return reason == null ? "status-" + exchange.status() : reason;
    }

    private static List<SystemColumn> requestColumns() {
        return List.of(
                new SystemColumn("time", SqlType.TIMESTAMPTZ, "Time when the request completed."),
                new SystemColumn("client", SqlType.TEXT, "Client address."),
                new SystemColumn("listener", SqlType.TEXT, "Listener that received the request."),
                new SystemColumn("host", SqlType.TEXT, "Host pattern."),
                new SystemColumn("route", SqlType.TEXT, "The name of the route."),
                new SystemColumn("pool", SqlType.TEXT, "Pool name; null if Headgate generated the response."),
                new SystemColumn("endpoint", SqlType.TEXT, "Endpoint that responded."),
                new SystemColumn("status", SqlType.BIGINT, "HTTP status sent to the client."),
                new SystemColumn(
                        "duration_millis",
                        SqlType.DOUBLE,
                        "Time from the request headers to the end of the response."));
    }

    private static List<@Nullable Object> row(Sample sample) {
        CompletedExchange exchange = sample.exchange;
        return Arrays.asList(
                RelationTables.moment(Instant.ofEpochMilli(sample.atMillis)),
                shown(exchange.client()),
                exchange.listener(),
                sample.host,
                sample.route,
                exchange.pool(),
                exchange.endpoint(),
                (long) exchange.status(),
                Math.round(exchange.durationNanos() / NANOS_PER_MILLI * 1e3) / 1e3);
    }
}
