package io.headgate.autoscale.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.fleet.leader.SiteEvidence;
import io.headgate.fleet.leader.SiteFailoverController;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests scaling with two sites of one node each, their shared configuration, and the controllers that manage sites and
 * sizes. A site has no clients while it is not serving, and they return as soon as it serves again.
 */
class HeldSiteTest {
    private static final Duration LOOK = Duration.ofSeconds(5);
    private static final int LOAD = 30;

    private static final Path HERE = Path.of("").toAbsolutePath();

    @AutoClose
    private final EphemeralMember member = new EphemeralMember();

    @AutoClose
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));

    private final ConfigEditor editor = new ConfigEditor(new ConfigRepository(store), ConfigFiles.elsewhere(HERE));

    private final Map<String, Map<Long, Integer>> loads = new HashMap<>();
    private Map<String, String> rehearsing = Map.of();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private List<ScalingPlan> plans = List.of();
    private boolean isWanted = true;

    /** The site that all requests are tied to; null while they are untied. */
    private @Nullable String writer;

    private Node east = new Node("e1", "east");
    private final Node west = new Node("w1", "west");

    @BeforeEach
    void share() {
        var document = (Mapping)
                Objects.requireNonNull(YamlReader.read("front.yaml", """
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ pool: api }] } }
                pools: { api: { endpoints: { east: ["127.0.0.1:81"], west: ["127.0.0.1:82"] } } }
                scaling:
                  east: { pool: api, site: east, %1$s }
                  west: { pool: api, site: west, %1$s }
                """.formatted("""
                        reserve: false, max-replicas: 20, replica: { requests: 10 },
                        behavior: { small-window: 1m, large-window: 1m, evaluate: 5s, cool-down: 0s, drain: 0s },
                        actuator: { exec: { command: [machines] } }"""), new ProblemCollector()));
        editor.apply(new EditRequest(ConfigObjects.split(document), Set.of(), false, null, false), by("me"));
    }

    private static Attribution by(String author) {
        return new Attribution("", author, "");
    }

    private boolean serves(String site) {
        return !rehearsing.containsKey(site)
                && plans.stream().noneMatch(plan -> plan.name().equals(site) && plan.held() != null);
    }

    /** Both nodes look around, as often as they do in this time. */
    private Set<Integer> sizesWithin(Duration time) {
        Set<Integer> sizes = new TreeSet<>();
        for (Instant end = now.plus(time); now.isBefore(end); now = now.plus(LOOK)) {
            plans = switch (ConfigReader.read(
                    editor.document(editor.newest(), Set.of()), ConfigFiles.elsewhere(HERE))) {
                case ConfigResult.Valid(var configuration, var _) -> ScalingPlan.of(configuration);
                case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems);
            };
            for (String site : List.of("east", "west")) {
                loads.computeIfAbsent(site, _ -> new HashMap<>())
                        .put(now.getEpochSecond() / 60, isWanted && serves(site) ? LOAD : 0);
            }
            east.look();
            west.look();
            sizes.add(order().size());
        }
        return sizes;
    }

    private ScalingDecision order() {
        return Objects.requireNonNull(ScalingController.orders(store).get("east"));
    }

    /** It stays while the site is away, and also when it is back, as what was then is no demand. */
    private void stays(String why, Runnable away, Runnable back) {
        sizesWithin(Duration.ofMinutes(5));
        int size = order().size();
        assertThat(size).as("three requests for each ten of six machines").isBetween(6, 7);
        away.run();
        assertThat(sizesWithin(Duration.ofMinutes(10))).containsExactly(size);
        assertThat(order().words()).isEqualTo("held because site east " + why);
        back.run();
        assertThat(sizesWithin(Duration.ofMinutes(5))).containsExactly(size);
        assertThat(order().held()).isNull();
        isWanted = false;
        assertThat(sizesWithin(Duration.ofMinutes(5)))
                .as("the load decides again")
                .contains(1);
    }

    private void drain(@Nullable SiteDrain drain) {
        editor.apply(List.of(new ConfigChange.Drain("east", drain)), /* force= */ false, by("me"));
    }

    @Test
    void aSizeStaysWhileItsSiteIsDrained() {
        stays("is drained", () -> drain(SiteDrain.AT_ONCE), () -> drain(null));
    }

    @Test
    void aSizeStaysWhileItsSiteIsLost() {
        stays("is drained", east::end, () -> east = new Node("e1", "east"));
    }

    @Test
    void aSizeStaysWhileItsSiteRehearses() {
        stays(
                "rehearses shop",
                () -> rehearsing = Map.of("east", "site east rehearses shop"),
                () -> rehearsing = Map.of());
    }

    @Test
    void tiedRequestsOfAllNodesSizeTheWritersSite() {
        writer = "east";
        sizesWithin(Duration.ofMinutes(5));

        assertThat(order().size()).as("twice the size for one node's requests").isBetween(12, 14);
        assertThat(ScalingController.orders(store)).extractingByKey("west").returns(1, ScalingDecision::size);
    }

    @Test
    void aDrainedWritersSiteGrowsWithItsTiedRequestsAndDoesNotShrink() {
        var tie = ConfigFiles.objects("tie.yaml", """
                data-stores: { orders: { initial-writer: east } }
                hosts: { "*": { follows: orders, routes: [{ pool: api }] } }
                """);
        editor.apply(new EditRequest(tie, Set.of(), false, null, false), by("me"));
        writer = "east";
        isWanted = false;
        drain(SiteDrain.AT_ONCE);
        assertThat(sizesWithin(Duration.ofMinutes(5))).containsExactly(1);

        isWanted = true;
        sizesWithin(Duration.ofMinutes(5));
        int size = order().size();
        assertThat(size).as("for the requests of west's node").isBetween(6, 7);

        isWanted = false;
        assertThat(sizesWithin(Duration.ofMinutes(10))).containsExactly(size);
        assertThat(order().words()).isEqualTo("held because site east is drained");
    }

    private final class Node extends ScalingTestNode {
        private final String name;
        private final String site;
        private final ConfigSync visit;
        private @Nullable LocalConfigCopy newest;
        private boolean isThere = true;

        Node(String name, String site) {
            super(/* found= */ 1);
            this.name = name;
            this.site = site;
            List<SingletonController<?>> loops = List.of(
                    new SiteFailoverController(() -> SiteEvidence.NONE, _ -> {}), new ScalingController(name, this));
            visit = new ConfigSync(name, store, loops, new Random(1), new TaskSupervisor());
        }

        /** As if its lease had run out. */
        private void end() {
            visit.close();
            isThere = false;
        }

        private void look() {
            if (isThere) {
                assertThat(visit.report(NodeReport.starting(name, site, name, null)
                                .serving(new ConfigRepository(store).newest(), Instant.EPOCH)))
                        .isTrue();
                newest = Objects.requireNonNull(visit.newest(newest, null));
                long nanos = Duration.between(Instant.EPOCH, now).toNanos();
                visit.runControllers(newest, visit.nodes(), nanos, now);
            }
        }

        @Override
        public List<ScalingPlan> plans() {
            return plans;
        }

        @Override
        public Map<String, PoolLoad> uses() {
            Map<Long, Integer> its = loads.getOrDefault(site, Map.of());
            long minute = now.getEpochSecond() / 60;
            List<PoolLoad.Minute> last = LongStream.range(minute - 10, minute)
                    .filter(its::containsKey)
                    .mapToObj(each -> new PoolLoad.Minute(each, its.getOrDefault(each, 0)))
                    .toList();
            var load = new PoolLoad(0, last, its.getOrDefault(minute, 0), now.toEpochMilli(), 0, 0, 0, 0);
            if (writer == null) {
                return Map.of("api", load);
            }
            var idle = new PoolLoad(
                    0,
                    last.stream()
                            .map(each -> new PoolLoad.Minute(each.minute(), 0))
                            .toList(),
                    0,
                    0,
                    0,
                    0,
                    0,
                    0);
            return Map.of("api", idle, PoolLoad.tiedName("api", writer), load);
        }

        @Override
        public Map<String, String> held(Store asked) {
            return rehearsing;
        }
    }
}
