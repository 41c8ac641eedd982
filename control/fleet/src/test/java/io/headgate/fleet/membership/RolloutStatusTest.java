package io.headgate.fleet.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRepository.Difference;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.RolloutStatus.Answer;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RolloutStatusTest {
    private final EphemeralMember member = new EphemeralMember();
    private final Store store = new MemberStore(member, Duration.ofSeconds(20));
    private final ConfigRepository shared = new ConfigRepository(store);
    private final NodeReport edge = NodeReport.starting("edge-1", null, "identity", null);

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    /** A revision with something new in it. */
    private ConfigRevision commit(String text) {
        return shared.commit(
                "",
                "me@here",
                "",
                _ -> new Difference(new TreeMap<>(Map.of(new ConfigObjectId("drain", ""), text)), Set.of()));
    }

    private void say(NodeReport report) {
        store.put(report.key(), report.value());
    }

    private Answer answer(ConfigRevision revision) {
        List<RolloutStatus.NodeAnswer> said = new RolloutStatus(store, revision.number()).now();
        assertThat(said).hasSize(1);
        return said.getFirst().answer();
    }

    @Test
    void aRevisionOfALostStoreIsNoAnswerWhateverItsNumber() {
        ConfigRevision first = commit("\"1s\"");
        for (long number = 1; number <= 3; number++) {
            var lost = new ConfigRevision(number, "of-another-store", "", "", "", new TreeMap<>());
            say(edge.serving(lost, Instant.EPOCH));
            assertThat(answer(first))
                    .as("it serves revision %d of the lost store", number)
                    .isEqualTo(Answer.NONE);
            say(edge.serving(lost, Instant.EPOCH).rejecting(first, List.of("a port is taken")));
            assertThat(answer(first)).isEqualTo(Answer.REFUSES);
        }
        say(edge.serving(first, Instant.EPOCH));
        assertThat(answer(first)).isEqualTo(Answer.SERVES);
    }

    @Test
    void whoServesANewerRevisionServesWhatIsAskedFor() {
        ConfigRevision first = commit("\"1s\"");
        ConfigRevision second = commit("\"2s\"");
        say(edge.serving(first, Instant.EPOCH));
        assertThat(answer(second)).isEqualTo(Answer.NONE);
        say(edge.serving(second, Instant.EPOCH));
        assertThat(answer(first)).isEqualTo(Answer.SERVES);
    }

    /** Nodes of a release before this one say a number only. */
    @Test
    void aNumberAloneIsAnAnswerIfItWasSaidAfterwards() {
        Bytes old = Bytes.of("{\"node\":\"edge-1\",\"site\":null,\"identity\":\"i\",\"gossip\":null,\"revision\":2,"
                + "\"time\":\"\",\"refused\":0,\"problems\":[]}");
        store.put(edge.key(), old);
        ConfigRevision first = commit("\"1s\"");
        assertThat(answer(first)).isEqualTo(Answer.NONE);
        store.put(edge.key(), old);
        assertThat(answer(first)).isEqualTo(Answer.SERVES);
    }

    @Test
    void onlyALargeFleetIsPolledLessOftenAndNotBeyondTheDeadline() {
        assertThat(RolloutStatus.pollDelay(1, Long.MAX_VALUE)).hasMillis(50);
        assertThat(RolloutStatus.pollDelay(25, Long.MAX_VALUE)).hasMillis(50);
        assertThat(RolloutStatus.pollDelay(500, Long.MAX_VALUE)).hasMillis(1_000);
        assertThat(RolloutStatus.pollDelay(500, Duration.ofMillis(300).toNanos()))
                .hasMillis(300);
    }
}
