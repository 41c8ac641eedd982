package io.headgate.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.node.CacheRow;
import io.headgate.component.NodeComponent;
import io.headgate.component.StatusRows;
import io.headgate.dns.server.SigningStats;
import io.headgate.dns.transfer.SecondaryTracker;
import io.headgate.drill.run.ReadinessStatus;
import io.headgate.fleet.clock.ClockReading;
import io.headgate.fleet.clock.ClockStatus;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.membership.SharedConfigRow;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.fleet.secrets.SealingKeyStatus;
import io.headgate.kubernetes.node.KubernetesRow;
import io.headgate.member.backup.BackupRecord;
import io.headgate.member.backup.BackupRow;
import io.headgate.node.anycast.AnycastRow;
import io.headgate.node.dnssec.SignedZoneRow;
import io.headgate.node.dnssec.SigningRow;
import io.headgate.node.sites.SiteStatusRow;
import io.headgate.node.sql.SqlRow;
import io.headgate.node.status.AccessLogDestinationRow;
import io.headgate.node.status.AccessLogRow;
import io.headgate.node.status.ConsoleRow;
import io.headgate.node.status.NodeStatus;
import io.headgate.node.status.TailRow;
import io.headgate.node.transfer.SecondaryRow;
import io.headgate.node.transfer.TransferRow;
import io.headgate.node.warmup.WarmUpRow;
import io.headgate.process.JvmRow;
import io.headgate.ratelimit.share.ShareSyncRow;
import io.headgate.rollout.analysis.AnalysisScope;
import io.headgate.rollout.node.RolloutRow;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRequest;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.server.testing.RunningNode;
import io.headgate.steering.status.MapSiteRow;
import io.headgate.steering.status.MeasuredMapRow;
import io.headgate.telemetry.MetricDescriptor;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks the output of a scrape, and compares it with docs/reference/metrics.md. */
@Tag("slow")
final class MetricsTest {
    private static final Path DOCUMENT = Path.of("../docs/reference/metrics.md");
    private static final String TABLE = "| metric | type | labels | meaning |\n|---|---|---|---|\n";

    private static final String TWO_POOLS = """
        sites: { east: { addresses: ["192.0.2.1"] } }
        dns:
          bind: ["127.0.0.1:53"]
          maps: { near: { networks: { "192.0.2.0/24": [east] } } }
          zones: { example.com: { name-servers: [ns.example.net] } }
        listeners:
          web: { bind: "127.0.0.1:8080" }
          pg: { bind: "127.0.0.1:8081", protocol: tcp, pool: api }
          datagrams: { bind: "127.0.0.1:8081", protocol: udp, pool: api }
          envoys:
            bind: "127.0.0.1:8082"
            protocol: rate-limit
            domains: { shop: [{ descriptor: [remote_address], limit: shared }] }
          tls:
            bind: "127.0.0.1:8443"
            protocol: https
            certificates: [{ cert: "%s/shop-with-key.pem" }]
        hosts:
          shop.example.com:
            dns: { ttl: 5s }
            routes:
              - name: hello
                match: { path: /hello }
                respond: { status: 200, body: hello }
                cors: { allow-origins: ["*"] }
              - name: filtered
                match: { path: /filtered }
                pool: api
                files: /nonexistent
                compress: true
                access: { deny: [192.0.2.0/24] }
                cookies: [{ name: id, secure: true }]
                locations: [{ from: /a, to: /b }]
                expires: 1h
                charset: utf-8
                max-body: 1MiB
                mirror: api
                buffer: true
                accel-redirect: true
                error-pages: [{ status: 404, internal-redirect: /hello }]
              - { name: moved, match: { path: /moved }, internal-redirect: /hello }
              - { name: private, match: { path: /private }, pool: api, auth: sso, follows: orders }
              - { name: orders, match: { path: /orders }, publish: orders }
              - { name: dropped, match: { path: /dropped }, drop: true }
              - { name: cached, match: { path: /cached }, pool: api, cache: true }
              - { name: stats, match: { path: /stats }, stats: nginx }
              - { name: php, match: { path: /php }, pool: php, cgi: { root: /nonexistent } }
              - { name: next, match: { path: /next }, split: { last: 1, next: 0 }, canary: next }
              - { name: all, pool: api, limits: [all, live, monthly] }
        topics: { orders: {} }
        tracing: { endpoint: "http://127.0.0.1:6", sample: 0%% }
        data-stores: { orders: { initial-writer: east } }
        subscriptions: { billing: { topic: orders, pool: api } }
        maps: { tier: { key: "${host}", entries: { a: b } } }
        authenticators: { sso: { forward: { pool: api, path: /auth } } }
        limits:
          all: { rate: 10/s }
          shared: { rate: 10/s, scope: global }
          live: { concurrency: 10 }
          monthly: { quota: 10/month }
        pools:
          api: { endpoints: { east: ["127.0.0.1:1"] } }
          old: { endpoints: { east: ["127.0.0.1:2"] } }
          last: { health: /, endpoints: { east: ["127.0.0.1:5"] } }
          next: { endpoints: { east: ["127.0.0.1:4"] } }
          php: { protocol: fastcgi, endpoints: { east: ["127.0.0.1:3"] } }
        scaling: { api: { pool: api, site: east, max-replicas: 2, replica: { requests: 10 } } }
        """.formatted(
                    Path.of("../control/configuration/src/test/resources/io/headgate/configuration")
                            .toAbsolutePath()
                            .normalize());
    private static final String MANAGED_HOST = "  dev.test: { tls: local, routes: [{ pool: api }] }\n";
    private static final String PROBE_HOST =
            "  '*.p.example.com': { listeners: [web], dns: { policy: nearest }, routes: [{ probe: {} }] }\n";
    private static final Pattern HELP = Pattern.compile("# HELP (\\S+) (.*)");
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
    private static final Pattern LABEL = Pattern.compile("([a-z_]+)=\"");

    private final RunningNode node = new RunningNode();

    @AfterEach
    void stop() {
        node.close();
    }

    /** With {@code -Dheadgate.rewrite=true} the table is written instead of compared. */
    @Test
    void theDocumentListsEveryMetric() throws IOException {
        String rows = metrics().map(MetricDescriptor::documentRow).collect(Collectors.joining());
        String document = Files.readString(DOCUMENT);
        int start = document.indexOf(TABLE) + TABLE.length();
        assertThat(start).as("the table's head in " + DOCUMENT).isGreaterThan(TABLE.length());
        int end = document.indexOf("\n\n", start) + 1;
        if (Boolean.getBoolean("headgate.rewrite")) {
            Files.writeString(DOCUMENT, document.substring(0, start) + rows + document.substring(end));
        } else {
            assertThat(document.substring(start, end)).isEqualTo(rows);
        }
    }

    private static SignedZoneRow signedZone() {
        Instant time = Instant.EPOCH;
        var advice = new SignedZoneRow.Advice("caches", time, "", List.of(), null, List.of(), /* isBogus= */ false);
        var records = new SignedZoneRow.Records(List.of(), List.of(), List.of());
        return new SignedZoneRow("example.com", "signing", true, false, List.of(), time, time, advice, records, time);
    }

    private static MeasuredMapRow measuredMap() {
        var site = new MapSiteRow("world", "east", "requests", 1L, 1L, 2L, 2L, "");
        Instant time = Instant.EPOCH;
        return new MeasuredMapRow(
                "world",
                "live",
                1,
                time,
                0L,
                "",
                1,
                1,
                null,
                null,
                "edge-1",
                time,
                false,
                "",
                5.0,
                20.0,
                30.0,
                1,
                0,
                List.of(site),
                List.of());
    }

    private static Rollout abortedRollout() {
        var request = new RolloutRequest(
                new ConfigEditor.Attribution("2030-01-31T08:00:00Z", "ci", ""),
                1,
                "hash",
                "pools/api",
                /* force= */ false,
                60,
                List.of(),
                AnalysisScope.general(List.of(), List.of()));
        return Rollout.after(/* previous= */ null, "a", request).ended(RolloutResult.aborted("", Instant.EPOCH));
    }

    /** All metrics of a node except those of its store, which docs/reference/store.md lists. */
    private static Stream<MetricDescriptor> metrics() {
        return Stream.concat(NodeStatus.RELATION.metrics().stream(), JvmRow.RELATION.metrics().stream());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "resident memory is read from /proc")
    void aScrapeGivesEveryListedMetricAndNoOther() throws Exception {
        var shared = new SharedConfigRow(
                "edge-1",
                "east",
                "127.0.0.1:2379",
                null,
                /* isUp= */ true,
                null,
                1,
                List.of(),
                FleetSecrets.first("00").known(List.of()),
                List.of());
        node.shareLimits();
        node.add(new NodeComponent() {
            @Override
            public void report(StatusRows status) {
                status.put(SharedConfigRow.RELATION, shared);
                status.put(ClockStatus.RELATION, new ClockReading(0, 0, 0, 1, /* offsetSeconds= */ 0));
                status.put(
                        AnycastRow.RELATION,
                        new AnycastRow("192.0.2.10", /* isAnnounced= */ true, 1L, /* problem= */ null));
                status.put(SignedZoneRow.RELATION, signedZone());
                status.put(SigningRow.RELATION, new SigningRow(/* problem= */ null, SigningStats.NONE));
                status.put(MeasuredMapRow.RELATION, measuredMap());
                status.put(TransferRow.RELATION, new TransferRow("example.com", 7L, 1, 0, 0, null));
                status.put(
                        SecondaryRow.RELATION,
                        new SecondaryRow(
                                "example.com", "a", "192.0.2.7:53", SecondaryTracker.State.CURRENT, 7L, 0L, null));
                status.put(RolloutRow.RELATION, new RolloutRow(abortedRollout(), /* isCandidate= */ false, 0));
                status.put(SiteStatusRow.RELATION, new SiteStatusRow("east", 1, /* drainedBy= */ null));

                status.put(ShareSyncRow.RELATION, new ShareSyncRow("edge-1", 9.5, 2L, 0L));
                status.putAll(
                        ReadinessStatus.RELATION,
                        List.of(new ReadinessStatus(
                                "shop", "2030-01-31T08:00:00Z", 1, 0, "sites.west: it is drained")));
                status.putAll(SealingKeyStatus.RELATION, List.of(new SealingKeyStatus("0a1b", "active", 2, List.of())));
                status.put(
                        KubernetesRow.RELATION,
                        new KubernetesRow(
                                "https://10.96.0.1",
                                /* isSynced= */ true,
                                /* isLeader= */ true,
                                "edge-1",
                                1,
                                Map.of("written", 1L),
                                0,
                                List.of(),
                                List.of(new KubernetesRow.KindRow("Ingress", "watching", 1, null)),
                                Map.of("rejected", 0L),
                                List.of()));
                status.put(WarmUpRow.RELATION, new WarmUpRow("finished", 9.5, 1, List.of("http")));
                status.put(AccessLogRow.RELATION, new AccessLogRow(0));
                status.putAll(AccessLogDestinationRow.RELATION, List.of(new AccessLogDestinationRow("-", 1, 0, null)));
                status.put(ConsoleRow.RELATION, new ConsoleRow(1, 2));
                status.put(
                        CacheRow.RELATION,
                        new CacheRow(new CacheRow.Memory(1, 2, 3, 4, 5, 6, /* problem= */ null), CacheRow.Disk.NONE));
                status.put(TailRow.RELATION, new TailRow(1, 2));
                var backup = new BackupRecord(
                        "a", Instant.EPOCH, Duration.ofHours(1), BackupRecord.DestinationKind.DIRECTORY, null);
                status.put(BackupRow.RELATION, new BackupRow(backup, 0));
                status.put(
                        SqlRow.RELATION,
                        new SqlRow(
                                "127.0.0.1:5432",
                                /* isTls= */ false,
                                1,
                                2,
                                0,
                                3,
                                1,
                                4,
                                1,
                                5,
                                2,
                                1,
                                7,
                                "serializable",
                                "statement-snapshots",
                                "C",
                                List.of()));
            }
        });
        node.apply(
                TWO_POOLS
                        .replace("hosts:\n", "hosts:\n" + MANAGED_HOST + PROBE_HOST)
                        .replace("protocol: https\n", "protocol: https\n    http3: true\n")
                        .replace("maps: { near:", "maps: { probed: { fallback: near, measured: {} }, near:"),
                RunningNode.ANY_PORT);
        sendAMalformedRequest();
        Await.until("the first poll of the event store", () -> scrape().contains("headgate_subscription_backlog{"));
        String text = scrape();

        Map<String, String> help = pairs(HELP, text);
        Map<String, String> types = pairs(TYPE, text);
        Map<String, String> expectedHelp = new TreeMap<>();
        Map<String, String> expectedTypes = new TreeMap<>();
        for (MetricDescriptor metric : metrics().toList()) {
            if (metric.name().startsWith("headgate_kernel_")) {
                continue; // takes root: see KernelListenersTest
            }
            if (metric.name().equals("headgate_certificate_renewal_failing")) {
                continue; // needs an enrolled machine: see ClusterCheckTest
            }
            expectedHelp.put(metric.name(), metric.help());
            // The old text format has no info: it is a gauge that is always 1.
            String type = metric.type() == MetricDescriptor.Type.INFO
                    ? "gauge"
                    : metric.type().word();
            expectedTypes.put(metric.name(), type);
            assertThat(labelsOf(metric, text)).as(metric.name()).containsExactlyInAnyOrderElementsOf(metric.labels());
        }
        assertThat(help).isEqualTo(expectedHelp);
        assertThat(types).isEqualTo(expectedTypes);
    }

    @Test
    void aRequestIsCountedWhereItPassed() throws Exception {
        node.apply(
                TWO_POOLS.replace("shop.example.com", "\"*\"").replace("dns: { ttl: 5s }", ""), RunningNode.ANY_PORT);
        node.request("web", "/hello");
        node.request("web", "/else");
        assertThat(scrape().lines())
                .contains(
                        "headgate_config_revision 1.0",
                        "headgate_ready 0.0",
                        "headgate_workers 2.0",
                        "headgate_listener_requests_total{listener=\"web\"} 2.0",
                        "headgate_route_responses_total{code=\"2xx\",host=\"*\",route=\"hello\"} 1.0",
                        "headgate_route_responses_total{code=\"5xx\",host=\"*\",route=\"hello\"} 0.0",
                        "headgate_route_responses_total{code=\"5xx\",host=\"*\",route=\"all\"} 1.0",
                        "headgate_route_duration_seconds_bucket{host=\"*\",route=\"hello\",le=\"+Inf\"} 1",
                        "headgate_route_duration_seconds_count{host=\"*\",route=\"hello\"} 1",
                        "headgate_endpoint_weight{endpoint=\"east/127.0.0.1:1\",pool=\"api\",site=\"east\"} 1.0",
                        "headgate_config_reloads_total{result=\"applied\"} 1.0",
                        "headgate_config_reloads_total{result=\"rejected\"} 0.0");
    }

    @Test
    void whatIsNoLongerConfiguredIsGoneFromTheNextScrape() throws Exception {
        node.apply(TWO_POOLS, RunningNode.ANY_PORT);
        assertThat(scrape()).contains("pool=\"old\"", "127.0.0.1:2");
        node.apply(TWO_POOLS.replaceAll("  old: .*\n", ""), RunningNode.ANY_PORT);
        assertThat(scrape()).doesNotContain("pool=\"old\"", "127.0.0.1:2").contains("headgate_config_revision 2.0");
    }

    @Test
    void theFormatIsTheOneThatIsAskedFor() throws Exception {
        node.apply(TWO_POOLS, RunningNode.ANY_PORT);
        HttpResponse<String> plain = node.ask("/metrics");
        assertThat(plain.headers().firstValue("Content-Type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain; version=0.0.4"));
        HttpResponse<String> open = node.ask("/metrics", "Accept", "application/openmetrics-text;version=1.0.0");
        assertThat(open.headers().firstValue("Content-Type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("application/openmetrics-text"));
        assertThat(open.body()).contains("# TYPE headgate_build info\n").endsWith("# EOF\n");
    }

    @Test
    void anAnswerIsPackedForWhoCanUnpackIt() throws Exception {
        node.apply(TWO_POOLS, RunningNode.ANY_PORT);
        for (String path : List.of("/metrics", "/status")) {
            assertThat(node.ask(path).headers().firstValue("Content-Encoding")).isEmpty();
            assertThat(node.ask(path, "Accept-Encoding", "br, gzip;q=0")
                            .headers()
                            .firstValue("Content-Encoding"))
                    .isEmpty();
            var request = HttpRequest.newBuilder(node.uri(path)).header("Accept-Encoding", "br;q=1.0, gzip;q=0.8");
            HttpResponse<InputStream> packed =
                    node.client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            assertThat(packed.headers().firstValue("Content-Encoding")).hasValue("gzip");
            try (var body = new GZIPInputStream(packed.body())) {
                assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("shop.example.com");
            }
        }
    }

    private String scrape() throws IOException, InterruptedException {
        HttpResponse<String> answer = node.ask("/metrics");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    private void sendAMalformedRequest() throws IOException {
        var web = node.proxy.localAddress("web");
        try (Socket socket = new Socket(web.getAddress(), web.getPort())) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost : a\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
        }
    }

    private static Map<String, String> pairs(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2), (a, _) -> a, TreeMap::new));
    }

    /** The names of the labels of all its samples; those that the type brings left out. */
    private static Set<String> labelsOf(MetricDescriptor metric, String text) {
        List<String> samples = text.lines()
                .filter(line -> line.matches(metric.name() + "(_bucket|_count|_sum)?[{ ].*"))
                .toList();
        assertThat(samples).as(metric.name()).isNotEmpty();
        var labels = new TreeSet<String>();
        for (String sample : samples) {
            LABEL.matcher(sample)
                    .results()
                    .map((MatchResult found) -> found.group(1))
                    .forEach(labels::add);
        }
        labels.remove("le");
        return labels;
    }
}
