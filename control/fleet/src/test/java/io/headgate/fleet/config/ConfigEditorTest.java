package io.headgate.fleet.config;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.MemberStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConfigEditorTest {
    private static final Attribution SIGNATURE = new Attribution("2026-12-18T00:00:00Z", "me@here", "why");
    private static final String LIMIT = "limits: { api: { rate: 5/s } }";
    private static final String FRONT = """
        sites: { east: {}, west: {} }
        listeners: { web: { bind: "127.0.0.1:8080" } }
        hosts: { "*": { routes: [{ pool: api }] } }
        pools:
          api: { endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2"] } }
        """;

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));
    private final ConfigRepository shared = new ConfigRepository(store);
    private final ConfigEditor editor = editor();

    private ConfigEditor editor() {
        return new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("").toAbsolutePath()));
    }

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    private static EditRequest wish(String yaml, @Nullable Long base) {
        var document = (Mapping) Objects.requireNonNull(YamlReader.read("front.yaml", yaml, new ProblemCollector()));
        return new EditRequest(ConfigObjects.split(document), Set.of(), /* isWhole= */ false, base, /* force= */ false);
    }

    private Outcome apply(String yaml) {
        return editor.apply(wish(yaml, null), SIGNATURE);
    }

    private static String pool(String name, int port) {
        return "pools: { " + name + ": { endpoints: [\"127.0.0.1:" + port + "\"] } }";
    }

    @Test
    void aChangeKeepsWhatItDoesNotName() {
        apply(FRONT);
        Outcome outcome = apply(
                "pools: { web: { endpoints: [\"127.0.0.1:3\"] } }\nlisteners: { web: { bind: \"127.0.0.1:9\" } }");
        assertThat(ConfigDiff.text(outcome.diffs())).isEqualTo("""
            ~ listeners/web
                bind: "127.0.0.1:8080" -> "127.0.0.1:9"
            + pools/web
            """);
        assertThat(outcome.after().number()).isEqualTo(2);
        assertThat(outcome.after().objects().get("pools/api"))
                .isEqualTo(outcome.before().objects().get("pools/api"));
    }

    @Test
    void limitsAloneNeedNoListenerButPoolsDo() {
        assertThat(apply(LIMIT).warnings()).isEmpty();
        assertThat(apply(LIMIT.replace("5/s", "6/s")).after().number()).isEqualTo(2);

        assertThatThrownBy(() -> apply(pool("api", 1))).hasMessageContaining("listeners: required key is missing");
    }

    @Test
    void removingTheLastListenerNeedsForce() {
        apply(FRONT);
        var limit = wish(LIMIT, null).objects();
        var prune = new EditRequest(limit, Set.of(), /* isWhole= */ true, /* base= */ null, /* force= */ false);
        var forced = new EditRequest(limit, Set.of(), /* isWhole= */ true, /* base= */ null, /* force= */ true);

        assertThatThrownBy(() -> editor.apply(prune, SIGNATURE))
                .hasMessageContainingAll("only Kubernetes controllers can serve", "--force");
        assertThat(editor.apply(forced, SIGNATURE).after().objects()).containsOnlyKeys("limits/api");
    }

    @Test
    void whatIsTheSameMakesNoRevision() {
        apply(FRONT);
        assertThat(apply(FRONT).after().number()).isEqualTo(1);
        assertThat(apply("# another spelling\n" + FRONT.replace("\"*\"", "'*'"))
                        .after()
                        .number())
                .isEqualTo(1);
    }

    /** The place is that in the author's file; nothing has been written. */
    @Test
    void whatNodesWouldRefuseIsRefusedAndChangesNoKey() {
        apply(FRONT);
        long revision = member.keyspace().revision();
        assertThatThrownBy(() -> apply("hosts:\n  a.example: { routes: [{ pool: ap }] }"))
                .isInstanceOf(ConfigRejectedException.class)
                .hasMessageContaining("front.yaml:2:")
                .hasMessageContaining("did you mean api?");
        assertThat(member.keyspace().revision()).isEqualTo(revision);
    }

    @Test
    void whoWouldOverwriteAnothersChangeIsToldOfIt() {
        apply(FRONT);
        apply(pool("api", 5));
        apply(pool("web", 6));
        assertThatThrownBy(() -> editor.apply(wish(pool("api", 7), 1L), SIGNATURE))
                .hasMessageContaining("pools/api: changed at revision 2, after base revision 1");
        // Nobody else has touched this one.
        assertThat(editor.apply(wish("sites: { east: { capacity: 5 } }", 1L), SIGNATURE)
                        .after()
                        .number())
                .isEqualTo(4);
        // Both want the same.
        assertThat(editor.apply(wish(pool("api", 5), 1L), SIGNATURE).after().number())
                .isEqualTo(4);
    }

    @Test
    void aHostKeepsASiteUnlessForced() {
        apply("""
            sites: { east: { addresses: ["192.0.2.1"] }, west: { addresses: ["192.0.2.2"] } }
            listeners: { web: { bind: "127.0.0.1:80" } }
            hosts:
              a.example: { dns: { sites: [east] }, routes: [{ respond: { status: 200 } }] }
            """);
        assertThatThrownBy(() -> apply("sites: { east: { addresses: [\"192.0.2.1\"], drain: true } }"))
                .hasMessageContaining("host a.example: all its sites are drained (east): DNS has nowhere");
    }

    @Test
    void aHostKeepsAnEndpointUnlessForced() {
        apply(FRONT);
        String drained = """
            pools:
              api: { endpoints: [{ address: "127.0.0.1:1", drain: true }] }
            """;
        assertThatThrownBy(() -> apply(drained)).hasMessageContaining("host *: no endpoint of api takes new clients");
        EditRequest wish = wish(drained, null);
        EditRequest forced = new EditRequest(wish.objects(), Set.of(), false, null, /* force= */ true);
        assertThat(editor.apply(forced, SIGNATURE).after().number()).isEqualTo(2);
        // It was so before: no reason to refuse anything else.
        assertThat(apply(pool("web", 6)).after().number()).isEqualTo(3);
    }

    private static final List<String> SITES = List.of("east", "west", "north");

    /** Sites with a capacity each; {@code words} says more of some. */
    private static String sites(Map<String, Integer> capacities, Map<String, String> words) {
        return capacities.entrySet().stream()
                .map(site -> site.getKey() + ": { " + words.getOrDefault(site.getKey(), "") + "capacity: "
                        + site.getValue() + " }")
                .collect(Collectors.joining(", ", "sites: { ", " }\n"));
    }

    private Map<String, Boolean> drained() {
        ConfigRevision newest = shared.newest();
        return SITES.stream()
                .collect(Collectors.toMap(
                        site -> site,
                        site -> SiteDrainState.isDrained(
                                Objects.requireNonNull(editor().object(newest, new ConfigObjectId("sites", site)))
                                        .value())));
    }

    private void decide(String site, @Nullable SiteDrain how) {
        editor.apply(List.of(new ConfigChange.Drain(site, how)), /* force= */ true, SIGNATURE);
    }

    /**
     * Whatever is applied or gone back to, in whatever order: only who says that a site is drained, or is not, changes
     * it.
     */
    @HegelTest(testCases = 60)
    void noFileThatSaysNothingOfADrainChangesWhatWasDecided(TestCase tc) {
        Map<String, Integer> capacities = new TreeMap<>(Map.of("east", 1, "west", 1, "north", 1));
        String rest = FRONT.lines().skip(1).collect(Collectors.joining("\n"));
        apply(sites(capacities, Map.of()) + rest);
        SITES.forEach(site -> decide(site, null));
        Map<String, Boolean> expected = new TreeMap<>(Map.of("east", false, "west", false, "north", false));
        for (int step : tc.draw(lists(integers(0, 6)).maxSize(12), "steps")) {
            String site = tc.draw(sampledFrom(SITES), "site");
            long before = shared.newest().number();
            switch (step) {
                case 0 -> {
                    decide(
                            site,
                            tc.draw(booleans(), "slowly")
                                    ? SiteDrain.slowly(Instant.EPOCH.plusSeconds(1), Duration.ofHours(1))
                                    : SiteDrain.AT_ONCE);
                    expected.put(site, true);
                }
                case 1 -> {
                    decide(site, null);
                    expected.put(site, false);
                }
                case 2 -> {
                    capacities.put(site, tc.draw(integers(1, 3), "capacity"));
                    editor.apply(forced(sites(capacities, Map.of()) + rest, null), SIGNATURE);
                }
                case 3 -> {
                    apply(sites(capacities, Map.of()));
                    assertThat(shared.newest().number())
                            .as("nothing was to change")
                            .isEqualTo(before);
                }
                case 4 -> {
                    boolean isSo = tc.draw(booleans(), "drain");
                    editor.apply(forced(sites(capacities, Map.of(site, "drain: " + isSo + ", ")), null), SIGNATURE);
                    expected.put(site, isSo);
                }
                case 5 -> {
                    long back = Math.max(1, before - tc.draw(integers(0, 3), "revisions"));
                    editor.rollback(back, /* force= */ true, SIGNATURE);
                    capacities.replaceAll((name, _) -> capacity(name));
                }
                default -> {
                    // Who wrote the file looked before somebody decided, and has nothing to do with that.
                    boolean isSo = tc.draw(booleans(), "drain");
                    decide(site, isSo ? SiteDrain.AT_ONCE : null);
                    expected.put(site, isSo);
                    capacities.put(site, 4);
                    editor.apply(forced(sites(capacities, Map.of()), before), SIGNATURE);
                }
            }
            assertThat(drained()).as("after step %d", step).isEqualTo(expected);
        }
    }

    private int capacity(String site) {
        var object =
                (Mapping) Objects.requireNonNull(editor().object(shared.newest(), new ConfigObjectId("sites", site)))
                        .value();
        return Integer.parseInt(((Scalar)
                        Objects.requireNonNull(object.members().get("capacity")).value())
                .text());
    }

    private static EditRequest forced(String yaml, @Nullable Long base) {
        return new EditRequest(wish(yaml, null).objects(), Set.of(), /* isWhole= */ false, base, /* force= */ true);
    }

    @Test
    void theAuthorIsToldThatASiteStaysDrainedAndHowToBringItBack() {
        apply(FRONT);
        decide("east", SiteDrain.AT_ONCE);
        EditRequest longer = wish("sites: { east: { capacity: 5 } }", null);
        assertThat(ConfigDiff.text(editor.preview(longer).diffs())).isEqualTo("""
            ~ sites/east
                capacity: + 5
            """);
        assertThat(editor.apply(longer, SIGNATURE).warnings())
                .extracting(ConfigProblem::toString)
                .anySatisfy(warning -> assertThat(warning)
                        .contains("front.yaml:1:")
                        .contains("the site stays drained")
                        .contains("headgate undrain site east"));
        assertThat(ConfigDiff.text(
                        apply("sites: { east: { capacity: 5, drain: false } }").diffs()))
                .contains("drain: true -> false");
    }

    @Test
    void aRollbackIsRecordedInItsRevisionAndInLaterOnes() {
        apply(FRONT);
        apply(FRONT.replace("api: {", "api: { policy: random,"));
        assertThat(shared.newest().lastRollback()).isNull();

        editor.rollback(1, /* force= */ false, SIGNATURE);
        assertThat(shared.newest().lastRollback()).isEqualTo(new ConfigRevision.Rollback(3, 1));
        apply(FRONT.replace("api: {", "api: { policy: round-robin,"));
        assertThat(shared.newest().number()).isEqualTo(4);
        assertThat(shared.newest().lastRollback()).isEqualTo(new ConfigRevision.Rollback(3, 1));
    }

    @Test
    void aRollbackWarnsThatADrainedSiteStaysDrained() {
        long beforeTheDrain = apply(FRONT).after().number();
        decide("east", SiteDrain.AT_ONCE);

        assertThat(editor.rollback(beforeTheDrain, /* force= */ true, SIGNATURE).warnings())
                .extracting(ConfigProblem::toString)
                .anySatisfy(warning ->
                        assertThat(warning).contains("a rollback does not change drains", "undrain site east"));
    }

    /** Each adds an endpoint to what it has read, again and again if somebody was faster. */
    @Test
    void noneOfManyChangesAtTheSameTimeIsLost() throws Exception {
        apply(FRONT);
        int writers = 4;
        int changes = 10;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var all = IntStream.range(0, writers)
                    .<Callable<Integer>>mapToObj(writer -> () -> addEndpoints(writer, changes))
                    .toList();
            for (Future<Integer> each : threads.invokeAll(all)) {
                assertThat(each.get()).isEqualTo(changes);
            }
        }
        assertThat(ports()).hasSize(2 + writers * changes);
        assertThat(shared.newest().number()).isEqualTo(1 + writers * changes);
    }

    private Set<String> ports() {
        String text = shared.texts(shared.newest(), Set.of(new ConfigObjectId("pools", "api")))
                .get(new ConfigObjectId("pools", "api"));
        return Arrays.stream(Objects.requireNonNull(text).split("127.0.0.1:", -1))
                .skip(1)
                .map(each -> each.replaceAll("\\D.*", ""))
                .collect(Collectors.toSet());
    }

    private int addEndpoints(int writer, int changes) {
        ConfigEditor own = editor();
        int done = 0;
        while (done < changes) {
            ConfigRevision from = shared.newest();
            String text = Objects.requireNonNull(shared.texts(from, Set.of(new ConfigObjectId("pools", "api")))
                    .get(new ConfigObjectId("pools", "api")));
            int port = 1_000 + writer * changes + done;
            String more = text.replace("\"east\":[", "\"east\":[\"127.0.0.1:" + port + "\",");
            try {
                own.apply(wish("{\"pools\":{\"api\":" + more + "}}", from.number()), SIGNATURE);
                done++;
            } catch (ConfigRejectedException conflict) {
                assertThat(conflict.reasons()).singleElement().asString().contains("pools/api: changed at revision");
            }
        }
        return done;
    }

    @Test
    void oldRevisionsAreForgottenAndTheOthersCanBeHadBack() {
        apply(FRONT);
        long last = ConfigRepository.RETAINED_REVISIONS + 40L;
        for (int i = 2; i <= last; i++) {
            shared.collectGarbage(apply(pool("api", i)).after());
        }
        long oldest = last - ConfigRepository.RETAINED_REVISIONS + 1;
        assertThat(shared.revision(oldest - 1)).isEmpty();
        assertThat(shared.history(1_000, (_, revision) -> revision)).hasSize(ConfigRepository.RETAINED_REVISIONS);
        // One pool for each revision, and what is as it was in the first.
        assertThat(store.range(KeyRange.prefix(Bytes.of("/headgate/config/objects/")), 0))
                .hasSize(ConfigRepository.RETAINED_REVISIONS + 4);
        Outcome back = editor().rollback(oldest, /* force= */ false, SIGNATURE);
        assertThat(back.after().number()).isEqualTo(last + 1);
        assertThat(ports()).containsExactly(Long.toString(oldest));
        assertThatThrownBy(() -> editor.rollback(1, /* force= */ false, SIGNATURE))
                .hasMessageContaining("run headgate history to list them");
    }

    /** More than a transaction of etcd's takes. */
    @Test
    void aLargeChangeIsOneRevision() {
        String pools = IntStream.range(0, 500)
                .mapToObj(i -> "  p" + i + ": { endpoints: [\"127.0.0.1:" + (i + 1) + "\"] }\n")
                .collect(Collectors.joining());
        Outcome outcome = apply(FRONT + pools);
        assertThat(outcome.after().objects()).hasSize(505);
        assertThat(editor().document(shared.newest(), Set.of()).members())
                .containsOnlyKeys("sites", "listeners", "hosts", "pools");
    }

    private Outcome drainEndpoint(String endpoint, boolean isDrained) {
        var change = new ConfigChange.DrainEndpoint("api", endpoint, isDrained);
        return editor.apply(List.of(change), /* force= */ false, SIGNATURE);
    }

    private List<String> drainedEndpoints() {
        var valid = (ConfigResult.Valid)
                ConfigReader.read("all", ConfigObjects.text(editor().document(shared.newest(), Set.of())));
        return valid.configuration().pools().getFirst().endpoints().stream()
                .filter(EndpointConfig::drain)
                .map(endpoint -> endpoint.address().toString())
                .toList();
    }

    @Test
    void anEndpointsDrainSurvivesApplyAndRollbackUntilItIsUndrained() {
        apply(FRONT);
        drainEndpoint("east/127.0.0.1:1", true);

        Outcome same = editor.apply(wish(FRONT, /* base= */ 1L), SIGNATURE);
        assertThat(same.after().number()).isEqualTo(2);
        assertThat(same.warnings().toString()).contains("127.0.0.1:1 stays drained", "undrain endpoint api");
        editor.apply(wish(FRONT.replace("api: {", "api: { policy: random,"), /* base= */ 1L), SIGNATURE);
        assertThat(drainedEndpoints()).containsExactly("127.0.0.1:1");
        Outcome back = editor.rollback(1, /* force= */ false, SIGNATURE);
        assertThat(back.warnings().toString()).contains("a rollback does not change drains");
        assertThat(drainedEndpoints()).containsExactly("127.0.0.1:1");

        drainEndpoint("127.0.0.1:1", false);
        editor.rollback(2, /* force= */ false, SIGNATURE);
        assertThat(drainedEndpoints()).isEmpty();
        assertThat(editor.diff(1, shared.newest().number())).isEmpty();
    }

    @Test
    void aDrainEndsWhenAFileClearsItOrRemovesItsEndpoint() {
        apply(FRONT);
        drainEndpoint("127.0.0.1:1", true);
        apply(FRONT.replace("api: {", "api: { drained: [],"));
        assertThat(drainedEndpoints()).isEmpty();

        drainEndpoint("127.0.0.1:1", true);
        assertThat(apply(FRONT.replace(":1\"", ":3\"")).warnings()).isEmpty();
        apply(FRONT);
        assertThat(drainedEndpoints()).isEmpty();
    }

    @Test
    void anEndpointsOwnDrainBelongsToTheFile() {
        apply(FRONT.replace("\"127.0.0.1:1\"", "{ address: \"127.0.0.1:1\", drain: true }"));
        assertThatThrownBy(() -> drainEndpoint("127.0.0.1:1", false)).hasMessageContaining("has drain: true");

        apply(FRONT);
        assertThat(drainedEndpoints()).isEmpty();
    }

    @Test
    void anEndpointIsFoundByAnySpellingOfItsAddressAndTheLastOneNeedsForce() {
        apply(FRONT.replace("127.0.0.1:1", "[::1]:1"));
        drainEndpoint("[0:0:0:0:0:0:0:1]:1", true);

        assertThat(drainedEndpoints()).containsExactly("[::1]:1");
        assertThatThrownBy(() -> drainEndpoint("127.0.0.1:2", true))
                .hasMessageContaining("no endpoint of api takes new clients");
        assertThatThrownBy(() -> drainEndpoint("nonsense", true))
                .hasMessageContaining(
                        "endpoint nonsense not found in pool api (expected: one of [::1]:1, 127.0.0.1:2)");
    }

    @Test
    void theLastEndpointNeedsForceEvenIfNoHostDependsOnItsPoolAlone() {
        apply(FRONT);
        apply("pools: { tcp: { endpoints: [{ address: \"127.0.0.1:8\", drain: true }, \"127.0.0.1:9\"] } }");
        var last = List.of(new ConfigChange.DrainEndpoint("tcp", "127.0.0.1:9", /* isDrained= */ true));

        assertThatThrownBy(() -> editor.apply(last, /* force= */ false, SIGNATURE))
                .hasMessageContaining("no endpoint of tcp takes new clients");
        assertThat(editor.apply(last, /* force= */ true, SIGNATURE).diffs()).hasSize(1);
    }

    @Test
    void noEndpointIsDrainedWhileANodeWouldRejectThat() {
        apply(FRONT);
        drainEndpoint("127.0.0.1:1", true);
        NodeReport current = NodeReport.starting("new", /* site= */ null, "1", /* gossip= */ null);
        NodeReport old = NodeReport.starting("old", /* site= */ null, "2", /* gossip= */ null);
        store.put(current.key(), current.value());
        store.put(old.key(), Bytes.of(old.value().text().replace("featureLevel", "unknownField")));

        drainEndpoint("127.0.0.1:1", false);
        assertThatThrownBy(() -> drainEndpoint("127.0.0.1:1", true))
                .hasMessageContaining("an earlier release: old. Upgrade");
        store.delete(KeyRange.of(old.key()));
        drainEndpoint("127.0.0.1:1", true);
        assertThat(drainedEndpoints()).containsExactly("127.0.0.1:1");
    }

    @Test
    void tracingIsSharedOnlyWhenEveryNodeReadsItAndCanBeRolledBack() {
        apply(FRONT);
        NodeReport old = NodeReport.builder("old", "id").featureLevel(5).build();
        store.put(old.key(), old.value());

        for (String change : List.of("tracing: {}", "hosts: { a.test: { tracing: false, routes: [{ pool: api }] } }")) {
            assertThatThrownBy(() -> apply(change)).hasMessageContaining("tracing cannot be set while nodes run");
        }
        store.delete(KeyRange.of(old.key()));
        assertThat(apply("tracing: { sample: 0.5% }").after().number()).isEqualTo(2);
        assertThat(ConfigDiff.text(
                        editor.previewRollback(1, 2L, /* force= */ false).diffs()))
                .startsWith("- tracing");
    }

    @Test
    void theKeyHttp3IsSharedOnlyWhenEveryNodeReadsIt() {
        apply(FRONT);
        NodeReport old = NodeReport.builder("old", "id").featureLevel(8).build();
        store.put(old.key(), old.value());
        String change = """
                listeners: { secure: { bind: "127.0.0.1:8443", protocol: https, http3: %s } }
                hosts: { a.example.com: { tls: letsencrypt, routes: [{ pool: api }] } }
                """;

        assertThatThrownBy(() -> apply(change.formatted(true))).hasMessageContaining("http3 cannot be set while");
        assertThatThrownBy(() -> apply(change.formatted(false))).hasMessageContaining("http3 cannot be set while");
        store.delete(KeyRange.of(old.key()));
        assertThat(apply(change.formatted(true)).after().number()).isEqualTo(2);
    }

    @Test
    void dnssecIsSharedOnlyWhenEveryNodeReadsItAndHasSealingKeys() {
        apply(FRONT);
        NodeReport old = NodeReport.builder("old", "id").featureLevel(9).build();
        store.put(old.key(), old.value());
        String change = """
                dns:
                  bind: ["127.0.0.1:53"]
                  zones: { example.com: { name-servers: [ns.example.net], dnssec: %s } }
                """;

        assertThatThrownBy(() -> apply(change.formatted(false))).hasMessageContaining("run an earlier release: old");
        NodeReport upgraded = NodeReport.builder("old", "id").build();
        store.put(upgraded.key(), upgraded.value());
        assertThatThrownBy(() -> apply(change.formatted(true))).hasMessageContaining("have no sealing keys: old");
        assertThat(apply(change.formatted(false)).after().number()).isEqualTo(2);
    }

    @Test
    void transfersAreSharedOnlyWhenEveryNodeReadsThem() {
        apply(FRONT);
        NodeReport old = NodeReport.builder("old", "id").featureLevel(9).build();
        store.put(old.key(), old.value());
        String change = """
                dns:
                  bind: ["127.0.0.1:53"]
                  zones: { example.com: { name-servers: [ns.example.net], transfers: { a: { allow: [192.0.2.7] } } } }
                """;

        assertThatThrownBy(() -> apply(change)).hasMessageContaining("transfers cannot be set while");
        store.delete(KeyRange.of(old.key()));
        assertThat(apply(change).after().number()).isEqualTo(2);
    }

    @Test
    void theCacheIsSharedOnlyWhenEveryNodeReadsItAndCanBeRolledBack() {
        apply(FRONT);
        NodeReport old = NodeReport.builder("old", "id").featureLevel(7).build();
        store.put(old.key(), old.value());
        String route = "hosts: { a.test: { routes: [{ pool: api, cache: { ttl: { 200: 1m } } }] } }";

        for (String change :
                List.of("cache: {}", route, "hosts: { a.test: { cache: off, routes: [{ pool: api }] } }")) {
            assertThatThrownBy(() -> apply(change)).hasMessageContaining("cache cannot be set while nodes run");
        }
        assertThat(apply("hosts: { a.test: { routes: [{ pool: api }] } }")
                        .after()
                        .number())
                .isEqualTo(2);
        store.delete(KeyRange.of(old.key()));
        assertThat(apply(route).after().number()).isEqualTo(3);
        // This edit reads the stored route, whose status had no quotes.
        assertThat(apply("cache: { disk: 1GiB }").after().number()).isEqualTo(4);
        assertThat(ConfigDiff.text(
                        editor.previewRollback(3, 4L, /* force= */ false).diffs()))
                .startsWith("- cache");
    }

    @Test
    void aBudgetIsSpentOnlyWhenEveryNodeReadsThatForecast() {
        apply(FRONT);
        NodeReport old = NodeReport.builder("old", "id").featureLevel(6).build();
        store.put(old.key(), old.value());
        String entry = "scaling: { api: { pool: api, max-replicas: 9, replica: { requests: 9 }, policy: forecast%s } }";
        String spending = entry.formatted(", behavior: { spend-budget: true }");

        assertThat(apply(entry.formatted("")).after().number()).isEqualTo(2);
        assertThatThrownBy(() -> apply(spending)).hasMessageContaining("spend-budget cannot be set while nodes run");
        store.delete(KeyRange.of(old.key()));
        assertThat(apply(spending).after().number()).isEqualTo(3);
    }

    @Test
    void noCanaryIsDeclaredWhileANodeWouldRejectIt() {
        apply(FRONT);
        String canary = """
            pools: { checked: { health: /, endpoints: ["127.0.0.1:3"] } }
            hosts: { "*": { routes: [{ split: { checked: 1, api: 0 }, canary: api }] } }
            """;
        NodeReport old = NodeReport.builder("old", "id").featureLevel(3).build();
        store.put(old.key(), old.value());

        assertThatThrownBy(() -> apply(canary)).hasMessageContaining("canary cannot be set while nodes run an earlier");
        store.delete(KeyRange.of(old.key()));
        assertThat(apply(canary).after().number()).isEqualTo(2);
    }

    @Test
    void aRollbackCanBePreviewedAndIsRejectedIfItsBaseIsNotTheLatest() {
        apply(FRONT);
        apply(LIMIT);

        assertThat(ConfigDiff.text(
                        editor.previewRollback(1, 2L, /* force= */ false).diffs()))
                .isEqualTo("- limits/api\n");
        apply(LIMIT.replace("5/s", "6/s"));
        assertThatThrownBy(() -> editor.rollback(1, 2L, /* force= */ false, SIGNATURE))
                .hasMessageContaining("is at revision 3, not at base revision 2");
        assertThat(shared.newest().number()).isEqualTo(3);
    }
}
