package io.headgate.fleet.leader;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.leader.SiteFailoverController.Decision;
import io.headgate.fleet.leader.SiteFailureDetector.Site;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.ServingState;
import io.headgate.fleet.membership.SiteAvailability;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.EphemeralMember;
import io.headgate.store.LeaseHold;
import io.headgate.store.MemberStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SiteFailureDetectorTest {
    private static final long SECOND = 1_000_000_000L;
    private static final List<String> NAMES = List.of("east", "west", "north");

    /** Sites whose nodes come and go, people who drain, and a loop whose decisions are carried out. */
    @HegelTest
    void neverIsTheLastSiteTakenAwayNorAPersonsDecisionReversed(TestCase tc) {
        var loop = new SiteFailureDetector();
        Map<String, Site> sites = new HashMap<>();
        NAMES.forEach(name -> sites.put(name, new Site(name, false, false)));
        Map<String, Long> gone = new HashMap<>();
        Map<String, Long> back = new HashMap<>();
        long now = -5 * SECOND;
        for (int look = 0; look < 60; look++) {
            now += tc.draw(integers(1, 8)) * SECOND;
            Map<String, Set<String>> nodes = new HashMap<>();
            for (String name : NAMES) {
                if (tc.draw(integers(0, 9)) > (gone.containsKey(name) ? 7 : 0)) {
                    nodes.put(name, Set.of(name + "-1"));
                    gone.remove(name);
                    back.putIfAbsent(name, now);
                } else {
                    gone.putIfAbsent(name, now);
                    back.remove(name);
                }
            }
            if (tc.draw(integers(0, 19)) == 0) {
                String name = NAMES.get(tc.draw(integers(0, 2)));
                sites.compute(name, (_, site) -> new Site(name, site == null || !site.isDrained(), false));
            }
            for (Decision decision : loop.step(sites.values(), nodes, SiteEvidence.NONE, now)) {
                Site before = Objects.requireNonNull(sites.put(
                        decision.site(), new Site(decision.site(), decision.isDrained(), decision.isDrained())));
                if (decision.isDrained()) {
                    assertThat(nodes).doesNotContainKey(decision.site());
                    assertThat(sites.values()).anyMatch(site -> !site.isDrained() && nodes.containsKey(site.name()));
                } else {
                    assertThat(before.isByLoop()).isTrue();
                    assertThat(nodes).containsKey(decision.site());
                }
            }
        }
    }

    @Test
    void aSiteIsLostAfterAWhileAndBackAfterALongerOne() {
        var loop = new SiteFailureDetector();
        Map<String, Set<String>> both = Map.of("east", Set.of("e1"), "west", Set.of("w1"));
        Map<String, Set<String>> west = Map.of("west", Set.of("w1"));
        List<Site> up = List.of(new Site("east", false, false), new Site("west", false, false));
        assertThat(loop.step(up, both, SiteEvidence.NONE, 0)).isEmpty();
        for (long now = SECOND; now < SiteFailureDetector.LOST_NANOS; now += SECOND) {
            assertThat(loop.step(up, west, SiteEvidence.NONE, now)).isEmpty();
        }
        assertThat(loop.step(up, west, SiteEvidence.NONE, SiteFailureDetector.LOST_NANOS))
                .containsExactly(new Decision("east", true, "lost: no report from e1 for 20 s"));
        assertThat(loop.step(up, Map.of(), SiteEvidence.NONE, SiteFailureDetector.LOST_NANOS))
                .as("nobody could take over")
                .isEmpty();
        List<Site> drained = List.of(new Site("east", true, true), new Site("west", false, false));
        long back = 100 * SECOND;
        for (long now = back; now < back + SiteFailureDetector.BACK_NANOS; now += 2 * SECOND) {
            assertThat(loop.step(drained, both, SiteEvidence.NONE, now)).isEmpty();
        }
        assertThat(loop.step(drained, both, SiteEvidence.NONE, back + SiteFailureDetector.BACK_NANOS))
                .containsExactly(new Decision("east", false, "recovered: e1 reporting for 60 s"));
        List<Site> byAPerson = List.of(new Site("east", true, false), new Site("west", false, false));
        assertThat(loop.step(byAPerson, both, SiteEvidence.NONE, back + SiteFailureDetector.BACK_NANOS))
                .isEmpty();
    }

    /** The store was away for an hour. Whose node reaches it first is alone for a while. */
    @Test
    void nobodyIsLostBecauseTheStoreWas() {
        var loop = new SiteFailureDetector();
        List<Site> up = List.of(new Site("east", false, false), new Site("west", false, false));
        loop.step(up, Map.of("east", Set.of("e1"), "west", Set.of("w1")), SiteEvidence.NONE, 0);
        long back = 3_600 * SECOND;
        for (long now = back;
                now < back + SiteFailureDetector.GRACE_NANOS + SiteFailureDetector.LOST_NANOS;
                now += SECOND) {
            assertThat(loop.step(up, Map.of("west", Set.of("w1")), SiteEvidence.NONE, now))
                    .isEmpty();
        }
        assertThat(loop.step(
                        up,
                        Map.of("west", Set.of("w1")),
                        SiteEvidence.NONE,
                        back + SiteFailureDetector.GRACE_NANOS + SiteFailureDetector.LOST_NANOS))
                .as("it has not come back")
                .hasSize(1);
    }

    private static final List<Site> UNDRAINED = List.of(new Site("east", false, false), new Site("west", false, false));
    private static final Map<String, Set<String>> BOTH = Map.of("east", Set.of("e1"), "west", Set.of("w1"));
    private static final Map<String, Set<String>> WEST = Map.of("west", Set.of("w1"));

    /** Returns the decisions of a minute in which only west reports. */
    private static Set<Decision> whileOnlyWestReports(
            List<Site> sites, Map<String, Set<String>> before, SiteEvidence evidence) {
        var detector = new SiteFailureDetector();
        detector.step(sites, before, SiteEvidence.NONE, 0);
        Set<Decision> decisions = new HashSet<>();
        for (int second = 1; second < 60; second++) {
            decisions.addAll(detector.step(sites, WEST, evidence, second * SECOND));
        }
        return decisions;
    }

    private static SiteEvidence evidence(Map<String, Set<String>> serving, String... failing) {
        return new SiteEvidence(
                new SiteAvailability(serving.containsKey("east") ? Set.of() : Set.of("east"), serving, Set.of()),
                Set.of(failing));
    }

    @Test
    void aSiteThatHasOnlyLostTheStoreIsNotDrained() {
        assertThat(whileOnlyWestReports(UNDRAINED, BOTH, evidence(BOTH))).isEmpty();
    }

    @Test
    void noSiteIsDrainedInFavourOfOneWithoutLiveEndpoints() {
        assertThat(whileOnlyWestReports(UNDRAINED, BOTH, evidence(WEST, "west")))
                .isEmpty();
    }

    @Test
    void aNodeWithoutHealthChecksDrainsNoSite() {
        SiteEvidence blind =
                SiteEvidence.of(ServingState.NOT_SERVING, evidence(WEST).nodes(), Set.of());
        assertThat(whileOnlyWestReports(UNDRAINED, BOTH, blind)).isEmpty();
    }

    @Test
    void aSiteThatWasLostBeforeTheLeaderStartedIsDrained() {
        assertThat(whileOnlyWestReports(UNDRAINED, WEST, evidence(WEST)))
                .containsExactly(new Decision("east", true, "lost: none of its nodes serves"));
    }

    @Test
    void anAutomaticDrainEndsEarlyOnlyIfNoOtherSiteCanServe() {
        List<Site> drained = List.of(new Site("east", true, true), new Site("west", false, false));
        assertThat(whileOnlyWestReports(drained, WEST, evidence(BOTH))).isEmpty();
        assertThat(whileOnlyWestReports(drained, WEST, evidence(BOTH, "west")))
                .containsExactly(new Decision("east", false, "needed: no other site can serve"));
        List<Site> byDrill = List.of(new Site("east", true, false), new Site("west", false, false));
        assertThat(whileOnlyWestReports(byDrill, WEST, evidence(BOTH, "west"))).isEmpty();
    }

    private static NodeReport node(String name, @Nullable String site) {
        return NodeReport.starting(name, site, name, null)
                .serving(new ConfigRevision(1, "id", "", "", "", new TreeMap<>()), Instant.EPOCH);
    }

    /** Two nodes look at the same sites; one of them decides. */
    @Test
    void oneNodeTakesALostSiteOutOfTheConfigurationAndSaysWhy() {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofSeconds(20));
                LeaseHold first = store.lease(Duration.ofMinutes(5));
                LeaseHold second = store.lease(Duration.ofMinutes(5))) {
            var shared = new ConfigRepository(store);
            var document = (Mapping) Objects.requireNonNull(YamlReader.read("front.yaml", """
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ respond: { status: 200 } }] } }
                """, new ProblemCollector()));
            new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("").toAbsolutePath()))
                    .apply(
                            new EditRequest(ConfigObjects.split(document), Set.of(), false, null, false),
                            new Attribution("", "me@here", ""));
            List<Decision> done = new ArrayList<>();
            var keepers = List.of(
                    new ControllerRunner<>(
                            new SiteFailoverController(() -> SiteEvidence.NONE, done::add), "w1", new TaskSupervisor()),
                    new ControllerRunner<>(
                            new SiteFailoverController(() -> SiteEvidence.NONE, done::add),
                            "w2",
                            new TaskSupervisor()));
            List<Long> leases = List.of(first.id(), second.id());
            long now = 0;
            for (List<NodeReport> nodes : List.of(
                    List.of(node("e1", "east"), node("w1", "west"), node("w2", "west"), node("x", null)),
                    List.of(node("w1", "west"), node("w2", "west")))) {

                ConfigRevision revision = shared.newest();
                SortedMap<String, String> objects = new TreeMap<>();
                shared.texts(revision, revision.ids()).forEach((id, text) -> objects.put(id.toString(), text));
                var known = LocalConfigCopy.of(revision, objects, FleetSecrets.first(""));
                // East's node is there at first, and then for long enough not.
                for (int look = 0; look < (nodes.size() == 4 ? 1 : 12); look++) {
                    now += SECOND;
                    for (int i = 0; i < keepers.size() && done.isEmpty(); i++) {
                        keepers.get(i)
                                .runOnce(
                                        new ControllerContext(store, known, nodes, leases.get(i), now, Instant.EPOCH),
                                        leases.get(i));
                    }
                }
            }
            assertThat(done).singleElement().returns("east", Decision::site);
            ConfigRevision newest = shared.newest();
            assertThat(newest.number()).isEqualTo(2);
            assertThat(newest.author()).isEqualTo("loop:sites@w1");
            assertThat(newest.message()).isEqualTo("site east lost: no report from e1 for 20 s");
        }
    }
}
