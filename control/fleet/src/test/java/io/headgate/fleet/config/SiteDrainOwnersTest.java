package io.headgate.fleet.config;

import static io.headgate.fleet.config.DrainOwner.AUTOMATIC;
import static io.headgate.fleet.config.DrainOwner.DRILL;
import static io.headgate.fleet.config.DrainOwner.OPERATOR;
import static io.headgate.fleet.config.DrainOwner.PRACTICE;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SiteDrainOwnersTest {
    private static final ConfigObjectId EAST = new ConfigObjectId("sites", "east");
    private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");
    private static final SiteDrain GRADUAL = new SiteDrain(NOON, Duration.ofMinutes(10));
    private static final SiteDrain TIMED = new SiteDrain(NOON, Duration.ZERO, 50, Duration.ofMinutes(10));
    private static final SiteDrain TENTH = SiteDrain.part(10);

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));
    private final ConfigRepository shared = new ConfigRepository(store);
    private final ConfigEditor editor = new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("/")));

    @BeforeEach
    void configure() {
        write("{}", "me@here");
    }

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    /** Changes east without recording owners, as a file and an older release do. */
    private Outcome write(String east, String author) {
        var objects = ConfigFiles.objects("front.yaml", "sites: { east: " + east + ", west: {} }");
        return editor.apply(
                new EditRequest(objects, Set.of(), /* isWhole= */ false, /* base= */ null, /* force= */ false),
                new Attribution("", author, ""));
    }

    private Outcome drain(DrainOwner owner, @Nullable SiteDrain how) {
        return editor.apply(
                List.of(new ConfigChange.Drain("east", how, owner)), /* force= */ false, new Attribution("", "", ""));
    }

    private SiteDrains drains() {
        return shared.drains(shared.newest(), "east");
    }

    private Member east() {
        return Objects.requireNonNull(editor.object(shared.newest(), EAST));
    }

    private boolean isDrained() {
        return SiteDrainState.isDrained(east().value());
    }

    private static List<String> warnings(Outcome outcome) {
        return outcome.warnings().stream().map(ConfigProblem::toString).toList();
    }

    @HegelTest(testCases = 50)
    void noControllerEndsOrReducesTheDrainOfAnOperatorOrADrill(TestCase tc) {
        write("{ drain: false }", "me@here");
        for (int steps = tc.draw(integers(1, 10), "steps"); steps > 0; steps--) {
            DrainOwner owner = tc.draw(sampledFrom(List.of(DrainOwner.values())), "owner");
            SiteDrain wanted = owner == AUTOMATIC
                    ? SiteDrain.AT_ONCE
                    : tc.draw(sampledFrom(SiteDrain.AT_ONCE, GRADUAL, TENTH, TIMED), "drain");
            SiteDrain how = tc.draw(integers(0, 2), "undrain") == 0 ? null : wanted;
            SiteDrains before = drains();
            Member site = east();

            drain(owner, how);

            SiteDrains after = drains();
            assertThat(after).isEqualTo(before.with(owner, how));
            for (DrainOwner other : List.of(OPERATOR, DRILL, PRACTICE)) {
                if (other != owner && (owner != OPERATOR || how != null)) {
                    assertThat(after.byOwner().get(other))
                            .isEqualTo(before.byOwner().get(other));
                }
            }
            assertThat(isDrained()).isEqualTo(after.byOwner().values().stream().anyMatch(SiteDrain::isWhole));
            assertThat(SiteDrainState.areDrainedAlike(site, east()))
                    .as("release 0.3.0 attributes a drain to the last revision that changed it")
                    .isEqualTo(after.equals(before));
        }
    }

    @Test
    void aDrillTakesOverAnAutomaticDrainWithoutSendingClientsBack() {
        drain(AUTOMATIC, SiteDrain.AT_ONCE);
        drain(DRILL, GRADUAL);
        drain(AUTOMATIC, null);

        assertThat(drains().byOwner()).containsOnlyKeys(DRILL);
        assertThat(ConfigObjects.text(east().value()))
                .isEqualTo("{\"drain\":{\"since\":\"1970-01-01T00:00:00Z\",\"over\":\"10s\"}}");
    }

    @Test
    void aWeakerDrainAppliesWhenTheStrongerOneEnds() {
        drain(DRILL, SiteDrain.AT_ONCE);
        assertThat(warnings(drain(OPERATOR, TENTH))).anyMatch(text -> text.contains("already drained by a drill"));
        drain(DRILL, null);

        assertThat(SiteDrainState.read(east())).isEqualTo(TENTH);
    }

    @Test
    void anOperatorEndsADrillsDrainOnlyAfterTheOperatorsOwn() {
        drain(DRILL, SiteDrain.AT_ONCE);
        drain(OPERATOR, SiteDrain.AT_ONCE);

        assertThat(warnings(drain(OPERATOR, null))).anyMatch(text -> text.contains("stays drained by a drill"));
        assertThat(isDrained()).isTrue();
        drain(OPERATOR, null);
        assertThat(isDrained()).isFalse();
    }

    @Test
    void aFileKeepsADrillsDrainOrWarnsThatItEndsIt() {
        drain(DRILL, GRADUAL);
        write("{ drain: true }", "me@here");
        assertThat(drains().byOwner()).containsOnlyKeys(OPERATOR, DRILL);

        assertThat(warnings(write("{ drain: false }", "me@here")))
                .anyMatch(text -> text.contains("sends clients back"));
        write("{ drain: true }", "me@here");
        assertThat(drains().byOwner()).containsOnlyKeys(OPERATOR);
    }

    @Test
    void aDrainOfAnOlderReleaseBelongsToItsAuthor() {
        drain(AUTOMATIC, SiteDrain.AT_ONCE);
        write("{ drain: false }", "me@here");
        write("{ drain: true }", "loop:drill@laptop");
        write("{ capacity: 5 }", "me@here");
        assertThat(drains().byOwner()).containsOnlyKeys(DRILL);

        store.put(ConfigStoreKeys.drains("east"), Bytes.of("not JSON"));
        write("{ drain: false }", "me@here");
        write("{ drain: true }", "loop:sites@west-1");
        assertThat(drains().byOwner()).containsOnlyKeys(AUTOMATIC);
    }

    @Test
    void theOwnerOutlivesTheHistory() {
        drain(DRILL, SiteDrain.AT_ONCE);
        long drained = shared.number();
        for (int capacity = 1; shared.revision(drained).isPresent(); capacity++) {
            shared.collectGarbage(
                    write("{ capacity: " + capacity + " }", "me@here").after());
        }

        assertThat(drains().byOwner()).containsOnlyKeys(DRILL);
    }

    @Test
    void anUndrainConflictsWithADrainThatWasAddedMeanwhile() {
        drain(AUTOMATIC, SiteDrain.AT_ONCE);
        EditRequest undrain =
                editor.request(List.of(new ConfigChange.Drain("east", null, AUTOMATIC)), /* force= */ false);
        drain(DRILL, SiteDrain.AT_ONCE);

        assertThatThrownBy(() -> editor.apply(undrain, new Attribution("", "", "")))
                .isInstanceOf(ConfigRejectedException.class);
        assertThat(isDrained()).isTrue();
    }
}
