package io.headgate.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.tls.HttpUrls;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.systables.SystemColumn;
import io.headgate.systables.TrafficCount;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the rule of each problem on the overview, with an incident and with traffic that resembles one. */
class AttentionRulesTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:10:00Z");
    private static final String PAST = "2029-12-01T00:00:00Z";
    private static final String FUTURE = "2030-06-01T00:00:00Z";

    /** Returns a row with these columns, which are null unless a name and a value follow. */
    private static DataRow row(String columns, Object... values) {
        Map<Object, @Nullable Object> cells = new HashMap<>();
        Stream.of(columns.split(" ", -1)).forEach(column -> cells.put(column, null));
        for (int i = 0; i < values.length; i += 2) {
            cells.put(values[i], values[i + 1]);
        }
        return DataRow.of(cells);
    }

    private static DataRow traffic(String kind, String parent, String name, Object... counts) {
        String columns = TrafficCount.columns().stream().map(SystemColumn::name).collect(Collectors.joining(" "));
        return row(
                columns,
                Stream.concat(Stream.of("kind", kind, "parent", parent, "name", name, "seconds", 10), Stream.of(counts))
                        .toArray());
    }

    private static TrafficRates rates(int requests, String errors, int count) {
        return TrafficRates.of(traffic("route", "", "", "requests", requests, errors, count));
    }

    private static List<DataRow> errors(int count, String client, String reason, IntFunction<String> path) {
        return IntStream.range(0, count)
                .mapToObj(i -> row(
                        "user_name",
                        "client",
                        client,
                        "status",
                        401,
                        "reason",
                        reason,
                        "path",
                        path.apply(i),
                        "detail",
                        "the cause"))
                .toList();
    }

    private static Optional<AttentionItem> rejections(int requests, List<DataRow> some, List<DataRow> more) {
        List<DataRow> all = Stream.concat(some.stream(), more.stream()).toList();
        return TrafficAttention.rejections("host api", Href.to("host"), rates(requests, "rejected", all.size()), all);
    }

    @Test
    void aMajorityOfRejectionsIsAProblemUnlessScannersCauseIt() {
        List<DataRow> expired = errors(20, "192.0.2.1", "auth-invalid", i -> "/orders/" + i);
        List<DataRow> scan = errors(100, "192.0.2.66", "auth-required", i -> "/" + i + ".php");

        assertThat(rejections(125, expired, scan).orElseThrow().detail())
                .isEqualTo("Headgate rejects 96% of them, mostly with 401 auth-invalid: the cause");
        assertThat(rejections(20, errors(20, "192.0.2.1", "auth-required", _ -> "/"), List.of()))
                .isPresent();
        assertThat(rejections(100, expired, List.of())).as("some 401s").isEmpty();
        assertThat(rejections(100, scan, List.of())).as("only a scanner").isEmpty();
        assertThat(rejections(150, expired, scan))
                .as("both, beside more successes")
                .isEmpty();
        assertThat(rejections(3, expired.subList(0, 3), List.of()))
                .as("an idle host")
                .isEmpty();
    }

    private static List<DataRow> failures(int count, String node, String endpoint, String reason) {
        return Collections.nCopies(
                count,
                row(
                        "detail pool",
                        "node",
                        node,
                        "time",
                        NOW.toString(),
                        "status",
                        504,
                        "reason",
                        reason,
                        "host",
                        "shop",
                        "route",
                        "pay",
                        "endpoint",
                        endpoint));
    }

    private static Optional<String> failure(int count, String node, TrafficRates rates) {
        List<DataRow> rows = failures(count, node, "10.0.0.1:80", "timeout");
        return new RecentErrors(rows, Set.of("old"), NOW).failure(rows, rates, /* minPercent= */ 1);
    }

    @Test
    void serverErrorsNeedAShareAsWellAsANumber() {
        TrafficRates busy = rates(5_000, "server_errors", 10);
        assertThat(failure(60, "new", busy)).isEmpty();
        assertThat(failure(4, "new", rates(4, "server_errors", 4))).isEmpty();
        assertThat(failure(53, "new", rates(40, "server_errors", 20)))
                .contains("50% of its requests fail, about 120 a minute, the latest with 504 timeout");
        assertThat(failure(5, "new", rates(3, "server_errors", 0)))
                .as("little traffic")
                .isPresent();
        assertThat(failure(60, "old", busy))
                .contains("At least 60 requests failed in the last minute, the latest with 504 timeout");
    }

    private static AttentionItem problem(StatusLevel level, String title) {
        return new AttentionItem(level, title, "", Href.to("overview"), RunbookSection.SERVER_ERRORS);
    }

    @Test
    void aSymptomIsDroppedOnlyIfItsCauseIsListed() {
        List<DataRow> timeouts = failures(5, "new", "10.0.0.1:80", "timeout");
        assertThat(CauseKeys.ofTimeouts(timeouts, Stream.of("10.0.0.1:80", "10.0.0.2:80")))
                .as("another endpoint responds in time")
                .isEmpty();
        AttentionItem endpoint =
                problem(StatusLevel.BAD, "endpoint").causedBy(CauseKeys.ofTimeouts(timeouts, Stream.of("10.0.0.1:80")));
        AttentionItem route = problem(StatusLevel.WARNING, "route")
                .explaining(CauseKeys.failingRoute("shop", "pay"))
                .causedBy(List.of(CauseKeys.revision("shop", "pay", TrafficCount.SERVER_ERRORS)));
        AttentionItem revision = onset("server_errors", 0, 0, 0, 90, 90).orElseThrow();

        assertThat(AttentionItem.withoutSymptoms(List.of(endpoint))).containsExactly(endpoint);
        assertThat(AttentionItem.withoutSymptoms(List.of(endpoint, route)))
                .extracting(item -> item.level() + " " + item.title())
                .containsExactly("BAD route");
        assertThat(AttentionItem.withoutSymptoms(List.of(endpoint, route, revision)))
                .containsExactly(revision);
    }

    @Test
    void anAuthenticatorIsCriticalIfAnyNodeHasNoKeys() {
        DataRow stale = row("node", "name", "staff", "problem", "cannot fetch. The last keys stay in use.");
        DataRow none =
                row("node", "name", "staff", "problem", "cannot fetch. Nobody can authenticate until that works.");
        assertThat(FleetAttention.authenticator(new RowGroup(List.of(stale))).level())
                .isEqualTo(StatusLevel.WARNING);
        assertThat(FleetAttention.authenticator(new RowGroup(List.of(stale, none)))
                        .level())
                .isEqualTo(StatusLevel.BAD);
    }

    private static List<String> concurrency(int requests, int rejected, boolean isShadow) {
        var traffic = new CurrentTraffic(
                List.of(traffic("limit", "", "slots", "node", "b", "requests", requests, "rejected", rejected)));
        List<DataRow> nodes = Stream.of("a", "b")
                .map(node -> row("live", "node", node, "name", "slots", "concurrency", 3, "shadow", isShadow))
                .toList();
        return LimitAttention.ofConcurrency(nodes, traffic, _ -> false).stream()
                .map(item -> item.level() + " " + item.detail())
                .toList();
    }

    @Test
    void aFullConcurrencyLimitIsNamedWithItsNode() {
        assertThat(concurrency(100, 91, false))
                .containsExactly("BAD It rejects 91% of them, and allows 3 in flight on b");
        assertThat(concurrency(100, 91, true)).as("shadow mode").isEmpty();
        assertThat(concurrency(10_000, 20, false)).as("a small share").isEmpty();
    }

    @Test
    void attemptsWithoutAResponseHaveNoTimeToFirstByte() {
        assertThat(TrafficRates.of(traffic("pool", "", "web", "requests", 9, "unanswered", 9, "up_to_1ms", 9))
                        .p50Millis())
                .isNaN();
    }

    private static boolean isSlow(int attempts, String bucket) {
        var traffic = new CurrentTraffic(List.of(
                traffic("endpoint", "web", "a", "requests", attempts, bucket, attempts),
                traffic("pool", "", "web", "requests", attempts + 100, bucket, attempts, "up_to_1ms", 100)));
        return TrafficAttention.isMuchSlower(traffic, "web", "a");
    }

    @Test
    void anEndpointIsSlowOnlyByAWideMarginOverSeveralAttempts() {
        assertThat(isSlow(20, "up_to_1000ms")).isTrue();
        assertThat(isSlow(4, "up_to_1000ms")).isFalse();
        assertThat(isSlow(20, "up_to_100ms")).isFalse();
    }

    private static List<String> limited(String key, boolean isShadow, boolean isScan, int... recent) {
        DataRow limit = row("node", "name", "api", "rate", "5/s", "key", key, "shadow", isShadow);
        List<DataRow> keys = IntStream.range(0, recent.length)
                .mapToObj(i -> row(
                        "node",
                        "limit_name",
                        "api",
                        "key",
                        "sk_l...",
                        "fingerprint",
                        "fp-" + i % 2,
                        "refused",
                        9_000,
                        "recent",
                        recent[i]))
                .toList();
        return LimitAttention.of(List.of(limit), LimitedKey.of(keys), "rate", isScan).stream()
                .map(item -> item.title() + ": " + item.detail())
                .toList();
    }

    @Test
    void aKeyIsAProblemWhileItIsRejectedUnlessItIsAScannersAddress() {
        assertThat(limited("header:x-key", false, false, 6, 9, 6))
                .singleElement()
                .asString()
                .startsWith("Rate limit api rejects key sk_l...: At least 12 requests of fp-0");
        assertThat(limited("header:x-key", false, true, 50)).hasSize(1);
        assertThat(limited("client", false, false, 50)).hasSize(1);
        assertThat(limited("client", false, true, 50)).as("a scanner").isEmpty();
        assertThat(limited("header:x-key", false, false, 0, 9))
                .as("yesterday, and a burst")
                .isEmpty();
        assertThat(limited("header:x-key", true, false, 50)).as("shadow mode").isEmpty();
    }

    private static ChangeMark revision(int number, String... objects) {
        return new ChangeMark(
                NOW.plusSeconds(35),
                ChangeMark.Kind.CONFIGURATION,
                "Revision " + number + ": x",
                "",
                "alice",
                Href.to("revision").with("number", number),
                List.of(objects));
    }

    /** Takes the percentage of errors in each step. The change is in the fourth. */
    private static Optional<AttentionItem> onset(String errors, int... percents) {
        List<TrafficSeries.Point> points = IntStream.range(0, percents.length)
                .mapToObj(i -> new TrafficSeries.Point(
                        NOW.plusSeconds(10L * (i + 1)).toEpochMilli(),
                        percents[i] < 0 ? TrafficRates.IDLE : rates(100, errors, percents[i]),
                        List.of()))
                .toList();
        return RevisionAttention.onset(
                "shop", "pay", points.getLast().rates(), points, Duration.ofSeconds(10), revision(7, "hosts/shop"));
    }

    @Test
    void aRevisionIsBlamedOnlyForErrorsThatBeganWithItAndContinue() {
        AttentionItem item = onset("server_errors", 1, 0, 2, 40, 90, 90).orElseThrow();
        assertThat(item.title()).isEqualTo("Errors of route pay of shop began with revision 7");
        assertThat(item.detail()).isEqualTo("5xx responses rose from 1% to 90%. It changed hosts/shop (alice)");
        assertThat(item.page()).hasToString("./revision?number=7");
        assertThat(onset("client_errors", 5, 5, 5, 50, 100)).isPresent();
        assertThat(onset("server_errors", -1, -1, -1, -1, 100))
                .as("a new route")
                .isPresent();

        assertThat(onset("server_errors", 90, 90, 90, 90, 90)).as("earlier").isEmpty();
        assertThat(onset("server_errors", 0, 0, 0, 0, 0, 0, 0, 90)).as("later").isEmpty();
        assertThat(onset("server_errors", 0, 0, 0, 90, 90, 0)).as("over").isEmpty();
        assertThat(onset("server_errors", 0, 0, 0, 90, 90, 90, 90, 0, 0, 0, 90))
                .as("another episode")
                .isEmpty();
        assertThat(onset("client_errors", 2, 2, 2, 10, 20)).as("some 404s").isEmpty();
        assertThat(onset("rejected", -1, -1, -1, -1, 100))
                .as("a scanner finds a new route")
                .isEmpty();
    }

    @Test
    void aRevisionIsNotBlamedForAFloodThatBeganAtTheSameTime() {
        TrafficRates flood = rates(500, "rejected", 350);
        List<TrafficSeries.Point> points = List.of(
                new TrafficSeries.Point(NOW.plusSeconds(30).toEpochMilli(), rates(100, "rejected", 0), List.of()),
                new TrafficSeries.Point(NOW.plusSeconds(50).toEpochMilli(), flood, List.of()));
        assertThat(RevisionAttention.onset("shop", "pay", flood, points, Duration.ofSeconds(10), revision(7)))
                .isEmpty();
    }

    @Test
    void theChangesOfARoutesOwnObjectsAreSuspectedFirstAndThoseOfOthersNever() {
        List<ChangeMark> changes =
                List.of(revision(9, "hosts/blog"), revision(8, "listeners/web"), revision(7, "pools/pay"));
        assertThat(RevisionAttention.suspects(changes, Set.of("hosts/shop", "pools/pay")))
                .containsExactly(changes.get(2), changes.get(1));
    }

    @Test
    void requestsWithoutARouteAreAProblemOnlyAfterAChangeOfTheirHost() {
        IntFunction<DataRow> unrouted = i -> row(
                "user_name",
                "client",
                "192.0.2." + i,
                "reason",
                "no-route",
                "path",
                "/pay",
                "requested_host",
                "A.shop.test");
        RowGroup requests = RevisionAttention.unroutedHosts(
                        IntStream.range(0, 5).mapToObj(unrouted).toList())
                .getFirst();
        List<ChangeMark> changes = List.of(revision(8, "hosts/blog.test"), revision(7, "hosts/*.shop.test"));
        Instant soon = NOW.plusSeconds(60);

        assertThat(RevisionAttention.unrouted(requests, changes, soon).map(AttentionItem::title))
                .contains("Requests for A.shop.test match no route, and revision 7 changed that host");
        assertThat(RevisionAttention.unrouted(requests, changes.subList(0, 1), soon))
                .isEmpty();
        assertThat(RevisionAttention.unrouted(requests, changes, soon.plus(Duration.ofHours(2))))
                .isEmpty();
        assertThat(RevisionAttention.unroutedHosts(errors(20, "192.0.2.1", "no-route", i -> "/scan/" + i)))
                .isEmpty();
    }

    @Test
    void anExpiredIntermediateIsNamed() {
        DataRow file = row(
                "machine_role machine_is_renewal_failing",
                "node",
                "a",
                "file",
                "shop.pem",
                "use",
                "listener web",
                "names",
                List.of("shop.example"),
                "due",
                PAST,
                "ends",
                PAST,
                "limiting_ca",
                "CN=R3",
                "problem",
                "its CA certificate CN=R3 expired");
        AttentionItem item =
                CertificateAttention.of(List.of(file), List.of(), NOW).getFirst();
        assertThat(item.title()).isEqualTo("An intermediate of certificate for shop.example has expired");
        assertThat(item.detail()).contains("shop.pem", "CN=R3");
        assertThat(item.level()).isEqualTo(StatusLevel.BAD);
        assertThat(item.runbook()).isEqualTo(RunbookSection.CERTIFICATE_CHAIN);
    }

    private static List<AttentionItem> managed(Object... values) {
        return CertificateAttention.of(
                List.of(), List.of(row("name failures not_after last_error is_overdue", values)), NOW);
    }

    @Test
    void aFirstOrderIsNoProblemUntilItFails() {
        assertThat(managed("is_overdue", true)).isEmpty();
        assertThat(managed("is_overdue", true, "last_error", "waiting for a node"))
                .extracting(AttentionItem::level)
                .containsExactly(StatusLevel.WARNING);
        assertThat(managed("is_overdue", true, "failures", 1))
                .extracting(AttentionItem::runbook)
                .containsExactly(RunbookSection.CERTIFICATE_ORDER);
        assertThat(managed("is_overdue", true, "not_after", FUTURE))
                .extracting(AttentionItem::level)
                .containsExactly(StatusLevel.BAD);
    }

    @Test
    void aStoreWithoutResponsesCountsNoMember() {
        StatusResponse leader = StatusResponse.newBuilder().setLeader(1).build();
        var survey = new StoreSurvey(List.of(new StoreSurvey.MemberStatus("a", "http://a", leader, "")), null, NOW);
        assertThat(survey.level()).isEqualTo(StatusLevel.GOOD);

        StoreSurvey down = survey.withoutResponses("no member responds", NOW);
        assertThat(down.responding()).isZero();
        assertThat(down.level()).isEqualTo(StatusLevel.BAD);
    }

    @Test
    void theUrlsInAnAuthenticatorsProblemLoseTheirSecrets() {
        assertThat(HttpUrls.withoutSecrets("cannot fetch https://me:pw@id.example/keys?key=a.b: status 404"))
                .isEqualTo("cannot fetch https://***@id.example/keys?***: status 404");
    }

    @Test
    void aSecondaryNeedsAttentionOnlyOnceItHasLaggedForAWhile() {
        List<DataRow> secondaries = List.of(
                row("problem", "zone", "a.test", "secondary", "192.0.2.7:53", "lag_seconds", 2),
                row("problem lag_seconds", "zone", "a.test", "secondary", "192.0.2.8:53"),
                row("problem", "zone", "a.test", "secondary", "192.0.2.9:53", "lag_seconds", 45));
        List<DataRow> zones = List.of(
                row("problem", "node", "east-1", "zone", "a.test"),
                row("problem", "node", "west-1", "zone", "a.test", "problem", "differs"));

        assertThat(TransferAttention.of(zones, secondaries))
                .extracting(AttentionItem::title)
                .containsExactly(
                        "Transfers of a.test are out of date on west-1", "The secondary 192.0.2.9:53 of a.test lags");
    }

    @Test
    void aSignedZoneNeedsAttentionOnlyWithAWarningOrANextStep() {
        String columns = "node zone state is_bogus warnings next_step";
        List<DataRow> zones = List.of(
                row(columns, "zone", "a.test", "state", "active"),
                row(columns, "zone", "b.test", "state", "switching", "next_step", "Add the DS record."),
                row(columns, "zone", "c.test", "state", "signing", "is_bogus", true, "warnings", List.of("No key.")));

        assertThat(DnssecAttention.of(zones))
                .extracting(AttentionItem::title)
                .containsExactlyInAnyOrder(
                        "DNSSEC of zone b.test needs a change", "Validating resolvers reject zone c.test");
    }
}
