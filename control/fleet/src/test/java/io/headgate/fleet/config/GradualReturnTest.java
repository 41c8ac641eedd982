package io.headgate.fleet.config;

import static io.headgate.fleet.config.DrainOwner.AUTOMATIC;
import static io.headgate.fleet.config.DrainOwner.DRILL;
import static io.headgate.fleet.config.DrainOwner.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.model.SiteDrain.Return;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.SiteEvidence;
import io.headgate.fleet.leader.SiteFailoverController;
import io.headgate.fleet.leader.SiteFailoverController.Decision;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.SiteAvailability;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GradualReturnTest {
    private static final ConfigObjectId EAST = new ConfigObjectId("sites", "east");
    private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");
    private static final Duration RAMP = Duration.ofMinutes(10);
    private static final Attribution AUTHOR = new Attribution("", "me@here", "");

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));
    private final ConfigRepository shared = new ConfigRepository(store);
    private final ConfigEditor editor = new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("/")));

    @BeforeEach
    void configure() {
        write("{}");
    }

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    private static Instant minute(int minute) {
        return NOON.plusSeconds(60L * minute);
    }

    private void write(String east) {
        var objects = ConfigFiles.objects("front.yaml", "sites: { east: " + east + ", west: {} }");
        editor.apply(new EditRequest(objects, Set.of(), /* isWhole= */ false, null, /* force= */ false), AUTHOR);
    }

    private Outcome apply(ConfigChange change) {
        return editor.apply(List.of(change), /* force= */ false, AUTHOR);
    }

    private void drain(DrainOwner owner, @Nullable SiteDrain how) {
        apply(new ConfigChange.Drain("east", how, owner));
    }

    private Outcome undrainAt(int minute, DrainOwner owner) {
        return apply(new ConfigChange.Drain("east", null, owner, Return.startingAt(minute(minute), RAMP)));
    }

    private void returnFromNoon() {
        drain(OPERATOR, SiteDrain.AT_ONCE);
        undrainAt(0, OPERATOR);
    }

    private SiteConfig east() {
        return editor.configuration(shared.newest()).orElseThrow().sites().getFirst();
    }

    private String text() {
        return shared.texts(shared.newest(), Set.of(EAST)).getOrDefault(EAST, "");
    }

    /** Returns the percentage of the clients that are away at each of these minutes. */
    private List<Integer> away(int... minutes) {
        SiteConfig site = east();
        SiteDrain drain = site.drain();
        return IntStream.of(minutes)
                .mapToObj(GradualReturnTest::minute)
                .map(now -> Math.max(
                        site.stillAway(now), drain == null ? 0 : drain.share(Duration.between(drain.since(), now))))
                .map(thousandths -> thousandths / 10)
                .toList();
    }

    private static NodeReport node(String site, int featureLevel) {
        return NodeReport.builder(site + "-1", site)
                .site(site)
                .revision(1)
                .featureLevel(featureLevel)
                .build();
    }

    private void startOlderNode() {
        NodeReport older = node("west", ConfigRepository.STEERING_LEVEL - 1);
        store.put(older.key(), older.value());
    }

    @Test
    void aReturningSiteIsNotDrainedAndANodeWhoseClockIsBehindWaits() {
        returnFromNoon();

        assertThat(away(-5, 0, 4, 10, 60)).containsExactly(100, 100, 60, 0, 0);
        assertThat(east().drain()).isNull();
        assertThat(text()).isEqualTo("{\"drain\":{\"return\":{\"since\":\"2030-01-01T12:00:00Z\",\"over\":\"10m\"}}}");
        assertThat(apply(new ConfigChange.Drain("west", SiteDrain.AT_ONCE)).diffs())
                .hasSize(1);
    }

    @Test
    void aReturnStartsAtTheShareThatIsAway() {
        assertThat(undrainAt(0, OPERATOR).diffs()).isEmpty();

        drain(OPERATOR, new SiteDrain(NOON, RAMP));
        undrainAt(4, OPERATOR);
        assertThat(away(4, 9, 14)).containsExactly(40, 20, 0);

        undrainAt(9, OPERATOR);
        assertThat(away(9, 14, 19)).containsExactly(20, 10, 0);

        drain(OPERATOR, null);
        assertThat(text()).isEqualTo("{}");
    }

    @Test
    void aGradualDrainContinuesFromTheShareOfAReturn() {
        returnFromNoon();

        drain(OPERATOR, new SiteDrain(minute(4), RAMP));

        assertThat(away(4, 5, 8)).containsExactly(60, 70, 100);
        assertThat(text()).doesNotContain("return");
    }

    @Test
    void aTimedDrainThatContinuesFromAReturnEndsWhenItWasMeantTo() {
        returnFromNoon();

        drain(OPERATOR, new SiteDrain(minute(6), RAMP, 80, Duration.ofMinutes(20)));

        assertThat(away(6, 11, 25, 26)).containsExactly(40, 80, 80, 0);
    }

    @Test
    void aReturnContinuesDownToAPartialDrainWhichKeepsItsOwner() {
        drain(DRILL, SiteDrain.part(20));
        drain(AUTOMATIC, SiteDrain.AT_ONCE);
        undrainAt(0, AUTOMATIC);
        assertThat(away(0, 5, 10)).containsExactly(100, 50, 20);

        drain(OPERATOR, SiteDrain.part(30));
        assertThat(away(0, 5, 10)).containsExactly(100, 50, 30);

        apply(new ConfigChange.EndReturn("east", Return.startingAt(NOON, RAMP)));
        assertThat(text()).isEqualTo("{\"drain\":{\"share\":\"30%\"}}");
        assertThat(shared.drains(shared.newest(), "east").byOwner()).containsOnlyKeys(OPERATOR, DRILL);
    }

    @Test
    void noClientsReturnWhileAnotherOwnerKeepsTheSiteDrained() {
        drain(DRILL, SiteDrain.AT_ONCE);
        drain(OPERATOR, SiteDrain.AT_ONCE);

        assertThat(undrainAt(0, OPERATOR).warnings())
                .anyMatch(each -> each.toString().contains("stays drained"));
        assertThat(text()).doesNotContain("return");

        undrainAt(5, OPERATOR);
        assertThat(away(5, 10)).containsExactly(100, 50);
    }

    @Test
    void onlyAnOperatorOrAFullDrainEndsAReturn() {
        returnFromNoon();
        String returning = text();

        drain(DRILL, null);
        undrainAt(5, AUTOMATIC);
        apply(new ConfigChange.EndReturn("east", Return.startingAt(minute(-60), RAMP)));
        write("{}");
        editor.rollback(2, /* force= */ false, AUTHOR);
        assertThat(text()).isEqualTo(returning);

        drain(AUTOMATIC, SiteDrain.AT_ONCE);
        assertThat(text()).isEqualTo("{\"drain\":true}");
    }

    @Test
    void aNodeOfAnEarlierReleasePreventsAReturnButNoDrain() {
        write("{ return-over: 10m }");
        startOlderNode();
        drain(OPERATOR, SiteDrain.AT_ONCE);

        assertThatThrownBy(() -> undrainAt(0, OPERATOR)).hasMessageContaining("earlier release: west-1");
        assertThat(east().isDrained()).isTrue();
        write("{}");
        assertThatThrownBy(() -> write("{ return-over: 10m }")).hasMessageContaining("earlier release: west-1");
    }

    private LocalConfigCopy copy() {
        ConfigRevision newest = shared.newest();
        SortedMap<String, String> objects = new TreeMap<>();
        shared.texts(newest, newest.ids()).forEach((id, text) -> objects.put(id.toString(), text));
        return LocalConfigCopy.of(newest, objects, FleetSecrets.first(""))
                .with(RevisionDrains.NONE.next(shared, newest, objects));
    }

    /** Runs automatic failover for two minutes at a fixed wall time, and applies its first decision. */
    private String decide(Instant now, int featureLevel, String... failing) {
        Map<String, Set<String>> serving = Map.of("east", Set.of("east-1"), "west", Set.of("west-1"));
        var evidence = new SiteEvidence(new SiteAvailability(Set.of(), serving, Set.of()), Set.of(failing));
        var controller = new SiteFailoverController(() -> evidence, _ -> {});
        List<NodeReport> nodes = List.of(node("east", ConfigRepository.FEATURE_LEVEL), node("west", featureLevel));
        LocalConfigCopy copy = copy();
        for (long seconds = 0; seconds <= 120; seconds += 5) {
            for (Decision decision :
                    controller.observe(new ControllerContext(store, copy, nodes, 0, seconds * 1_000_000_000, now))) {
                apply(decision.change());
                return decision.why();
            }
        }
        return "";
    }

    @Test
    void anAutomaticDrainEndsWithARampOnceTheSiteHasLiveEndpointsAndLeavesNothing() {
        int level = ConfigRepository.FEATURE_LEVEL;
        write("{ return-over: 10m }");
        drain(AUTOMATIC, SiteDrain.AT_ONCE);

        assertThat(decide(NOON, level, "east")).isEmpty();
        assertThat(decide(NOON, level)).endsWith("clients return over 10m");
        assertThat(away(0, 5)).containsExactly(100, 50);
        assertThat(copy().drains().returning("east")).contains(Return.startingAt(NOON, RAMP));

        assertThat(decide(minute(10), level)).isEmpty();
        assertThat(decide(minute(12), level)).contains("complete");
        assertThat(text()).isEqualTo("{\"return-over\":\"10m\"}");
    }

    @Test
    void clientsReturnAtOnceIfTheSiteIsNeededOrANodeCannotReadARamp() {
        write("{ return-over: 10m }");
        drain(AUTOMATIC, SiteDrain.AT_ONCE);
        assertThat(decide(NOON, ConfigRepository.FEATURE_LEVEL, "west")).startsWith("needed");
        assertThat(away(0)).containsExactly(0);

        drain(AUTOMATIC, SiteDrain.AT_ONCE);
        startOlderNode();
        assertThat(decide(NOON, ConfigRepository.STEERING_LEVEL - 1)).startsWith("recovered");
        assertThat(away(0)).containsExactly(0);
    }
}
