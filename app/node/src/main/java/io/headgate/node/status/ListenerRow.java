package io.headgate.node.status;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.bytes;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.number;
import static io.headgate.telemetry.StatusColumn.optionalCount;
import static io.headgate.telemetry.StatusColumn.sparseCounts;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;
import static io.headgate.telemetry.StatusColumn.words;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.DropReason;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.telemetry.ColumnOutput.InScrape;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.RowFilter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status row of a proxy listener, with its counters. Kernel-forwarded listeners and rate limit service listeners
 * have their own row types.
 *
 * @param config null: it is no longer configured, and its last connections end
 */
public record ListenerRow(String name, @Nullable ListenerConfig config, ListenerStats counted) {
    /** Listeners of HTTP; one that is no longer configured is shown among them. */
    public static final RowFilter LAYER_7 = RowFilter.where("protocol", "http", "https", "");

    public static final RowFilter LAYER_4 = RowFilter.where("protocol", "tcp", "udp");

    private static final ListenerStats NOTHING = new ListenerStats();

    private static final Set<TlsRejection> HANDSHAKE_REASONS =
            EnumSet.complementOf(EnumSet.of(TlsRejection.CLIENT_AUTH_MISMATCH));
    private static final Set<TlsRejection> REQUEST_REASONS =
            EnumSet.range(TlsRejection.CLIENT_CERTIFICATE_REQUIRED, TlsRejection.CLIENT_AUTH_MISMATCH);

    private static final Set<DropReason> QUIC_DROP_REASONS =
            EnumSet.of(DropReason.RECEIVE_BUFFER, DropReason.SEND_BUFFER, DropReason.SEND_ERROR);

    private static final InScrape TIMEOUTS = counter("headgate_listener_timeouts_total")
            .saying("Timeouts of request headers and TLS handshakes (head) and of request bodies (body).")
            .by("phase");
    private static final InScrape BYTES = counter("headgate_listener_bytes_total")
            .saying("Bytes received from and sent to clients of tcp and udp listeners.")
            .by("direction")
            .of(LAYER_4);

    static final Relation<ListenerRow> RELATION = Relation.<ListenerRow>of("listener")
            .labelled("listener", ListenerRow::name)
            .with(
                    text("name", "The name of the listener.", ListenerRow::name, shown("NAME")),
                    text(
                            "bind",
                            "Configured listen address; empty if the listener was removed.",
                            ListenerRow::bind,
                            shown("BIND").ifEmpty("removed")),
                    text("protocol", "Configured protocol; empty if the listener was removed.", ListenerRow::protocol),
                    flag("http3", "Whether the listener serves HTTP/3.", ListenerRow::http3),
                    words("PROTOCOL", ListenerRow::protocolText),
                    count(
                            "open",
                            "Open client connections.",
                            row -> row.counted.open(),
                            gauge("headgate_listener_connections"),
                            shown("OPEN")),
                    count(
                            "accepted",
                            "Connections accepted.",
                            row -> row.counted.accepted(),
                            counter("headgate_listener_connections_accepted_total"),
                            shown("ACCEPTED")),
                    count(
                            "refused",
                            "Connections closed immediately because too many were open.",
                            row -> row.counted.refused(),
                            counter("headgate_listener_connections_refused_total"),
                            shown("REFUSED")),
                    count(
                            "requests",
                            "Requests whose headers were parsed successfully.",
                            row -> row.counted.requests(),
                            counter("headgate_listener_requests_total"),
                            shown("REQUESTS").of(LAYER_7)),
                    optionalCount(
                            "http3Connections",
                            "HTTP/3 connections accepted, as a part of all connections.",
                            row -> row.ofHttp3(row.counted.http3Connections),
                            counter("headgate_listener_http3_connections_accepted_total")),
                    optionalCount(
                            "http3Requests",
                            "HTTP/3 requests, as a part of all requests.",
                            row -> row.ofHttp3(row.counted.http3Requests),
                            counter("headgate_listener_http3_requests_total")),
                    optionalCount(
                            "quicRetries",
                            "Retry packets sent, which make a QUIC client prove its address.",
                            row -> row.ofHttp3(row.counted.quicRetries),
                            counter("headgate_listener_quic_retries_total")),
                    optionalCount(
                            "quicMigrations",
                            "Moves of QUIC connections to another validated address or port.",
                            row -> row.ofHttp3(row.counted.quicMigrations),
                            counter("headgate_listener_quic_migrations_total")),
                    number("MALFORMED", LAYER_7, row -> row.total("refusedHeads")),
                    number("TIMEOUTS", LAYER_7, row -> row.count("headTimeouts") + row.count("bodyTimeouts")),
                    count(
                            "tlsFailures",
                            "TLS handshakes that failed.",
                            row -> row.counted.tlsFailures(),
                            counter("headgate_listener_tls_failures_total")),
                    sparseCounts(
                            "handshakeFailures",
                            "TLS handshakes that failed, by reason.",
                            row -> row.byReason(row.counted.handshakeFailures(), HANDSHAKE_REASONS),
                            counter("headgate_listener_handshake_failures_total")
                                    .by("reason")),
                    sparseCounts(
                            "tlsRejections",
                            "Requests rejected by a client certificate policy, by reason.",
                            row -> row.byReason(row.counted.tlsRejections(), REQUEST_REASONS),
                            counter("headgate_listener_tls_rejections_total").by("reason")),
                    time(
                            "certificateEnd",
                            "Earliest expiry time in a listener's certificate chains, in seconds since 1970.",
                            ListenerRow::certificateEnd,
                            gauge("headgate_listener_certificate_end_timestamp_seconds"),
                            notInJson()),
                    count(
                            "headTimeouts",
                            "Request headers and TLS handshakes that timed out.",
                            row -> row.counted.headTimeouts(),
                            TIMEOUTS.as("head")),
                    count(
                            "bodyTimeouts",
                            "Request bodies that timed out.",
                            row -> row.counted.bodyTimeouts(),
                            TIMEOUTS.as("body")),
                    counts(
                            "refusedHeads",
                            "Requests rejected as malformed, by reason.",
                            ListenerRow::refusedHeads,
                            counter("headgate_listener_requests_refused_total").by("reason")),
                    bytes(
                            "received",
                            "Bytes received from clients of a tcp or udp listener.",
                            row -> row.counted.received(),
                            BYTES.as("received"),
                            shown("RECEIVED").of(LAYER_4)),
                    bytes(
                            "sent",
                            "Bytes sent to clients of a tcp or udp listener.",
                            row -> row.counted.sent(),
                            BYTES.as("sent"),
                            shown("SENT").of(LAYER_4)),
                    bytes(
                            "spliced",
                            "Bytes that the kernel forwarded without copying (splice), as it does for bulk"
                                    + " transfers on tcp listeners.",
                            row -> row.counted.spliced(),
                            counter("headgate_listener_spliced_bytes_total").of(LAYER_4)),
                    count(
                            "dropped",
                            "Datagrams that a udp listener could not forward, in either direction.",
                            row -> row.counted.dropped(),
                            counter("headgate_listener_datagrams_dropped_total").of(LAYER_4),
                            shown("DROPPED").of(LAYER_4)),
                    counts(
                            "drops",
                            "Datagrams that udp and HTTP/3 listeners dropped, by reason; includes receive buffer"
                                    + " overflows.",
                            ListenerRow::drops,
                            counter("headgate_listener_datagram_drops_total").by("reason"),
                            shown("DROP REASONS").of(LAYER_4)),
                    counts(
                            "cuts",
                            "Clients of tcp and udp listeners that Headgate disconnected, by reason.",
                            ListenerRow::cuts,
                            counter("headgate_listener_cuts_total").by("reason").of(LAYER_4),
                            shown("SENT AWAY").of(LAYER_4)));

    /** All that are configured, zeros where nothing has happened, then those that still have connections open. */
    static List<ListenerRow> of(Configuration configuration, ProxyStats stats) {
        List<ListenerRow> rows = new ArrayList<>();
        var gone = new TreeMap<>(stats.listeners());
        for (ListenerConfig config : configuration.listeners()) {
            if (!(config instanceof ListenerConfig.Kernel) && !(config instanceof ListenerConfig.RateLimit)) {
                ListenerStats counted = gone.remove(config.name());
                rows.add(new ListenerRow(config.name(), config, counted == null ? NOTHING : counted));
            }
        }
        gone.forEach((name, counted) -> rows.add(new ListenerRow(name, null, counted)));
        return rows;
    }

    private String bind() {
        return config == null ? "" : config.address();
    }

    private String protocol() {
        return config == null ? "" : config.protocol();
    }

    private static String protocolText(RowCells row) {
        String protocol = row.text("protocol");
        return protocol.isEmpty() ? "-" : protocol + (row.flag("http3") ? "+h3" : "");
    }

    private boolean http3() {
        return config != null && config.http3();
    }

    /** Returns null for a listener that has never served HTTP/3, so that it has no such series. */
    private @Nullable Long ofHttp3(long count) {
        return http3() || counted.http3Connections > 0 ? count : null;
    }

    private @Nullable Instant certificateEnd() {
        ListenerConfig.Transport.Tls tls = config == null ? null : config.termination();
        return tls != null
                ? Stream.concat(
                                tls.certificates().stream().map(ListenerConfig.Certificate::served),
                                tls.names().certificates().stream().flatMap(named -> named.keys().stream()))
                        .map(each -> each.inspectChain().end())
                        .min(Comparator.naturalOrder())
                        .orElse(null)
                : null;
    }

    /** HTTP/2 and HTTP/3 add streams and connections that broke the protocol. */
    private Map<String, Long> refusedHeads() {
        Map<String, Long> refused = new LinkedHashMap<>();
        new TreeMap<>(counted.refusedHeads()).forEach((error, count) -> refused.put(error.code(), count));
        refused.put("http2-stream", counted.malformedStreams());
        refused.put("regex-gave-up", counted.undecided());
        refused.put("http2-connection", counted.http2Failures());
        refused.put("http3-connection", counted.http3Failures);
        refused.values().removeIf(count -> count == 0);
        return refused;
    }

    /** A TLS listener also reports zeros for the {@code expected} reasons, so that the first increase is seen. */
    private Map<String, Long> byReason(Map<TlsRejection, Long> counts, Set<TlsRejection> expected) {
        Map<String, Long> byReason = new LinkedHashMap<>();
        for (TlsRejection reason : TlsRejection.values()) {
            long count = counts.getOrDefault(reason, 0L);
            if (count > 0 || (config != null && config.termination() != null && expected.contains(reason))) {
                byReason.put(reason.code(), count);
            }
        }
        return byReason;
    }

    private Map<String, Long> drops() {
        Map<String, Long> drops = new LinkedHashMap<>();
        Map<DropReason, Long> counts = counted.drops();
        for (DropReason reason : DropReason.values()) {
            if (config instanceof ListenerConfig.Udp
                    || (http3() && (QUIC_DROP_REASONS.contains(reason) || counts.containsKey(reason)))) {
                drops.put(reason.code(), counts.getOrDefault(reason, 0L));
            }
        }
        return drops;
    }

    private Map<String, Long> cuts() {
        Map<String, Long> cuts = new LinkedHashMap<>();
        for (DisconnectReason why : DisconnectReason.values()) {
            cuts.put(why.code(), counted.disconnects().getOrDefault(why, 0L));
        }
        return cuts;
    }
}
