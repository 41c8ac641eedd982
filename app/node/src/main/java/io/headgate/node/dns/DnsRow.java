package io.headgate.node.dns;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.bytes;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.number;
import static io.headgate.telemetry.StatusColumn.rows;
import static io.headgate.telemetry.StatusColumn.sparseCounts;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.DnsMapConfig;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.dns.QueryOutcome;
import io.headgate.dns.server.DnsListenerStats;
import io.headgate.dns.zone.Zone;
import io.headgate.telemetry.ColumnOutput.InScrape;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The status row of the DNS server: its addresses, zones, site health and counters. */
public record DnsRow(Configuration configuration, DnsConfig config, DnsNode.Report report) {
    /** An address that answers. */
    private record Bound(String bind, DnsListenerStats counted) {}

    private record ServedZone(Zone zone, long serial) {}

    private static final InScrape QUERIES = counter("headgate_dns_queries_total")
            .saying("DNS queries by transport (udp, tcp) and outcome (answer, no-data, name-error, referral,"
                    + " ...).")
            .by("transport", "outcome");
    private static final InScrape BYTES = counter("headgate_dns_udp_bytes_total")
            .saying("Bytes of UDP queries (received) and responses (sent). Their ratio is the amplification"
                    + " factor.")
            .by("direction");

    private static final Relation<Bound> ADDRESSES = Relation.<Bound>of("dnsAddress")
            .labelled("bind", Bound::bind)
            .with(
                    text("bind", "The listen address.", Bound::bind, shown("BIND")),
                    sparseCounts(
                            "udp", "UDP queries by outcome.", row -> byOutcome(row.counted::udp), QUERIES.as("udp")),
                    number("UDP", row -> row.total("udp")),
                    sparseCounts(
                            "tcp", "TCP queries by outcome.", row -> byOutcome(row.counted::tcp), QUERIES.as("tcp")),
                    number("TCP", row -> row.total("tcp")),
                    number(
                            "ANSWERED",
                            row -> sum(row, QueryOutcome.ANSWER, QueryOutcome.NO_DATA, QueryOutcome.REFERRAL)),
                    number("NO SUCH NAME", row -> sum(row, QueryOutcome.NAME_ERROR)),
                    number("REFUSED", row -> sum(row, QueryOutcome.REFUSED)),
                    number("LIMITED", row -> sum(row, QueryOutcome.SLIPPED, QueryOutcome.LIMITED)),
                    number("MALFORMED", row -> sum(row, QueryOutcome.FORMAT_ERROR, QueryOutcome.DROPPED)),
                    bytes(
                            "receivedBytes",
                            "Bytes received in UDP queries.",
                            row -> row.counted.receivedBytes(),
                            BYTES.as("received")),
                    bytes(
                            "sentBytes",
                            "Bytes sent in UDP responses.",
                            row -> row.counted.sentBytes(),
                            BYTES.as("sent")),
                    count(
                            "unsent",
                            "UDP responses that the kernel did not accept for sending.",
                            row -> row.counted.unsent(),
                            counter("headgate_dns_unsent_total"),
                            shown("UNSENT")),
                    number("SENT/RECEIVED", DnsRow::amplification),
                    count(
                            "open",
                            "Open TCP connections.",
                            row -> row.counted.open(),
                            gauge("headgate_dns_connections")),
                    count(
                            "accepted",
                            "TCP connections accepted.",
                            row -> row.counted.accepted(),
                            counter("headgate_dns_connections_accepted_total")),
                    count(
                            "refused",
                            "TCP connections closed immediately because the node was shutting down.",
                            row -> row.counted.refused(),
                            counter("headgate_dns_connections_refused_total")),
                    count(
                            "evicted",
                            "TCP connections closed to make room for new ones because dns.limits was reached.",
                            row -> row.counted.evicted(),
                            counter("headgate_dns_connections_evicted_total")),
                    count(
                            "timedOut",
                            "TCP connections closed because the client timed out.",
                            row -> row.counted.timedOut(),
                            counter("headgate_dns_timeouts_total")));

    private static final Relation<ServedZone> ZONES = Relation.<ServedZone>of("dnsZone")
            .labelled("zone", DnsRow::apex)
            .with(
                    text("name", "The name of the zone.", DnsRow::apex, shown("ZONE")),
                    number("NAMES", row -> row.count("names")),
                    count(
                            "serial",
                            "The zone's SOA serial number.",
                            ServedZone::serial,
                            gauge("headgate_dns_zone_serial"),
                            shown("SERIAL")),
                    count(
                            "names",
                            "Number of names in the zone.",
                            row -> row.zone().size(),
                            gauge("headgate_dns_zone_names")),
                    bytes(
                            "bytes",
                            "Memory used by the zone's names.",
                            row -> row.zone().bytes(),
                            gauge("headgate_dns_zone_bytes")));

    private static final Relation<DnsMapConfig> MAPS = Relation.<DnsMapConfig>of("dnsMap")
            .labelled("map", DnsMapConfig::name)
            .with(
                    text("name", "The name of the map.", DnsMapConfig::name, shown("MAP")),
                    count(
                            "networks",
                            "Number of networks that have their own site order in the map.",
                            row -> row.map().size(),
                            gauge("headgate_dns_map_networks"),
                            shown("NETWORKS")));

    private static final Relation<DnsSiteRow> HOSTS = Relation.<DnsSiteRow>of("dnsSite")
            .labelled("host", DnsSiteRow::host)
            .labelled("site", DnsSiteRow::site)
            .with(
                    text("host", "A host with a DNS policy.", DnsSiteRow::host, shown("HOST")),
                    text("site", "One of the host's sites.", DnsSiteRow::site, shown("SITE")),
                    text(
                            "state",
                            "up, down, draining, drained, returning, or standby if the writer is elsewhere.",
                            DnsSiteRow::state,
                            shown("STATE")),
                    text(
                            "reason",
                            "The reason for the state, based on the site's endpoints.",
                            DnsSiteRow::reason,
                            shown("REASON")),
                    flag(
                            "isUp",
                            "1 if the site is up, returning or a standby for the host, 0 if it is down or drained.",
                            row -> row.state().equals(DnsSiteRow.UP)
                                    || row.state().equals(DnsSiteRow.RETURNING)
                                    || row.state().equals(DnsSiteRow.STANDBY),
                            gauge("headgate_dns_site_up"),
                            notInJson()),
                    flag(
                            "isDrained",
                            "1 if the site is drained or draining, otherwise 0. Also 0 while it is down, if it is"
                                    + " the writer or was drained automatically.",
                            DnsSiteRow::isDrained,
                            gauge("headgate_dns_site_drained"),
                            notInJson()));

    /** Lists are in the order of the file. */
    public static final Relation<DnsRow> RELATION = Relation.<DnsRow>of("dns")
            .with(
                    rows("addresses", "DNS listen addresses.", ADDRESSES, DnsRow::addresses),
                    rows("zones", "Zones that DNS serves.", ZONES, DnsRow::zones),
                    rows("maps", "GeoDNS maps from client networks to sites.", MAPS, row -> row.config.maps()),
                    rows("hosts", "Hosts with a DNS policy, and their state at each site.", HOSTS, DnsRow::hosts));

    private List<ServedZone> zones() {
        return config.zones().stream()
                .map(each -> new ServedZone(
                        each.zone(),
                        report.serials()
                                .getOrDefault(each.zone().apex(), each.soa().serial())))
                .toList();
    }

    /** Null if no DNS is configured. */
    static @Nullable DnsRow of(Configuration configuration, DnsNode.Report report) {
        DnsConfig config = configuration.dns();
        return config == null ? null : new DnsRow(configuration, config, report);
    }

    private List<Bound> addresses() {
        List<Bound> addresses = new ArrayList<>();
        report.listeners().forEach((bind, counted) -> addresses.add(new Bound(BoundAddresses.shown(bind), counted)));
        return addresses;
    }

    private List<DnsSiteRow> hosts() {
        DnsExplainer answers = report.answers(configuration);
        return answers.hosts().stream()
                .flatMap(host -> answers.sites(host).stream())
                .toList();
    }

    private static String apex(ServedZone zone) {
        return zone.zone().apex().withoutDot();
    }

    private static Map<String, Long> byOutcome(ToLongFunction<QueryOutcome> count) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (QueryOutcome outcome : QueryOutcome.values()) {
            counts.put(word(outcome), count.applyAsLong(outcome));
        }
        return counts;
    }

    /** Lower case with hyphens, such as {@code no-data}. */
    private static String word(QueryOutcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static long sum(RowCells address, QueryOutcome... outcomes) {
        Map<String, Long> udp = address.counts("udp");
        Map<String, Long> tcp = address.counts("tcp");
        long sum = 0;
        for (QueryOutcome outcome : outcomes) {
            sum += udp.getOrDefault(word(outcome), 0L) + tcp.getOrDefault(word(outcome), 0L);
        }
        return sum;
    }

    private static String amplification(RowCells address) {
        long received = address.count("receivedBytes");
        return received == 0 ? "-" : TextTable.decimal((double) address.count("sentBytes") / received, 1);
    }
}
