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
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.dns.QueryOutcome;
import io.headgate.dns.server.DnsListenerStats;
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
public record DnsRow(Configuration frontDoor, DnsConfig config, DnsNode.Report report) {
    /** An address that answers. */
    private record Bound(String bind, DnsListenerStats counted) {}

    private static final InScrape QUERIES = counter("headgate_dns_queries_total")
            .saying("Queries by transport (udp, tcp) and by what became of them: answer, no-data, name-error, referral,"
                    + " ...")
            .by("transport", "outcome");
    private static final InScrape BYTES = counter("headgate_dns_udp_bytes_total")
            .saying("Bytes of queries (received) and of responses (sent) over UDP: their ratio is how much a flood with"
                    + " forged addresses is amplified.")
            .by("direction");

    private static final Relation<Bound> ADDRESSES = Relation.<Bound>of("dnsAddress")
            .labelled("bind", Bound::bind)
            .with(
                    text("bind", "The address that answers.", Bound::bind, shown("BIND")),
                    sparseCounts(
                            "udp",
                            "Queries over UDP by what became of them.",
                            row -> byOutcome(row.counted::udp),
                            QUERIES.as("udp")),
                    number("UDP", row -> row.total("udp")),
                    sparseCounts(
                            "tcp",
                            "Queries over TCP by what became of them.",
                            row -> byOutcome(row.counted::tcp),
                            QUERIES.as("tcp")),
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
                            "Bytes of queries over UDP.",
                            row -> row.counted.receivedBytes(),
                            BYTES.as("received")),
                    bytes(
                            "sentBytes",
                            "Bytes of responses over UDP.",
                            row -> row.counted.sentBytes(),
                            BYTES.as("sent")),
                    count(
                            "unsent",
                            "Responses over UDP that the kernel did not take.",
                            row -> row.counted.unsent(),
                            counter("headgate_dns_unsent_total"),
                            shown("UNSENT")),
                    number("SENT/RECEIVED", DnsRow::amplification),
                    count(
                            "open",
                            "TCP connections open now.",
                            row -> row.counted.open(),
                            gauge("headgate_dns_connections")),
                    count(
                            "accepted",
                            "TCP connections accepted.",
                            row -> row.counted.accepted(),
                            counter("headgate_dns_connections_accepted_total")),
                    count(
                            "refused",
                            "TCP connections closed at once because the node was about to end.",
                            row -> row.counted.refused(),
                            counter("headgate_dns_connections_refused_total")),
                    count(
                            "evicted",
                            "TCP connections closed to make room for new ones: more clients than dns.limits has places"
                                    + " for.",
                            row -> row.counted.evicted(),
                            counter("headgate_dns_connections_evicted_total")),
                    count(
                            "timedOut",
                            "TCP connections closed because their client took too long.",
                            row -> row.counted.timedOut(),
                            counter("headgate_dns_timeouts_total")));

    private static final Relation<ZoneConfig> ZONES = Relation.<ZoneConfig>of("dnsZone")
            .labelled("zone", DnsRow::apex)
            .with(
                    text("name", "The name of the zone.", DnsRow::apex, shown("ZONE")),
                    number("NAMES", row -> row.count("names")),
                    count(
                            "serial",
                            "The serial number of a zone.",
                            row -> row.soa().serial(),
                            gauge("headgate_dns_zone_serial"),
                            shown("SERIAL")),
                    count("names", "Names in a zone.", row -> row.zone().size(), gauge("headgate_dns_zone_names")),
                    bytes(
                            "bytes",
                            "Memory that a zone's names take.",
                            row -> row.zone().bytes(),
                            gauge("headgate_dns_zone_bytes")));

    private static final Relation<DnsMapConfig> MAPS = Relation.<DnsMapConfig>of("dnsMap")
            .labelled("map", DnsMapConfig::name)
            .with(
                    text("name", "The name of the map.", DnsMapConfig::name, shown("MAP")),
                    count(
                            "networks",
                            "Networks that have an order of sites of their own in a map.",
                            row -> row.map().size(),
                            gauge("headgate_dns_map_networks"),
                            shown("NETWORKS")));

    private static final Relation<DnsSiteRow> HOSTS = Relation.<DnsSiteRow>of("dnsSite")
            .labelled("host", DnsSiteRow::host)
            .labelled("site", DnsSiteRow::site)
            .with(
                    text("host", "The name that is answered by site.", DnsSiteRow::host, shown("HOST")),
                    text("site", "One of its sites.", DnsSiteRow::site, shown("SITE")),
                    text("state", "up, down, draining or drained.", DnsSiteRow::state, shown("STATE")),
                    text("reason", "What its endpoints there say.", DnsSiteRow::reason, shown("REASON")),
                    flag(
                            "isUp",
                            "1 while DNS sends clients of a host to a site, 0 while it is down or drained.",
                            row -> row.state().equals(DnsSiteRow.UP),
                            gauge("headgate_dns_site_up"),
                            notInJson()),
                    flag(
                            "isDrained",
                            "1 while somebody has a site drained or draining, 0 while not: it may be up or down then.",
                            DnsSiteRow::isDrained,
                            gauge("headgate_dns_site_drained"),
                            notInJson()));

    /** Lists are in the order of the file. */
    public static final Relation<DnsRow> RELATION = Relation.<DnsRow>of("dns")
            .with(
                    rows("addresses", "Addresses at which DNS answers.", ADDRESSES, DnsRow::addresses),
                    rows("zones", "Zones that DNS serves.", ZONES, row -> row.config.zones()),
                    rows("maps", "Which sites suit which networks.", MAPS, row -> row.config.maps()),
                    rows("hosts", "The names that are answered by site.", HOSTS, DnsRow::hosts));

    /** Null if no DNS is configured. */
    static @Nullable DnsRow of(Configuration frontDoor, DnsNode.Report report) {
        DnsConfig config = frontDoor.dns();
        return config == null ? null : new DnsRow(frontDoor, config, report);
    }

    private List<Bound> addresses() {
        List<Bound> addresses = new ArrayList<>();
        report.listeners().forEach((bind, counted) -> addresses.add(new Bound(BoundAddresses.shown(bind), counted)));
        return addresses;
    }

    private List<DnsSiteRow> hosts() {
        DnsExplainer answers = report.answers(frontDoor);
        return answers.hosts().stream()
                .flatMap(host -> answers.sites(host).stream())
                .toList();
    }

    private static String apex(ZoneConfig zone) {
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
