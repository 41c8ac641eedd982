package io.headgate.rollout.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.fleet.CandidateSlot;
import io.headgate.fleet.config.Candidate;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.NodeAnalysis.Serving;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutStage;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A selected node with a store in memory, in virtual time. */
final class RolloutParticipantTest {
    private static final LocalConfigCopy STABLE = LocalConfigCopy.of(
            new ConfigRevision(1, "id", "", "", "", new TreeMap<>()), new TreeMap<>(), FleetSecrets.first("00"));

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(30));
    private final RolloutRepository repository = new RolloutRepository(store);
    private final CandidateSlot slot = new CandidateSlot(() -> {});
    private final RolloutParticipant participant = new RolloutParticipant("east-1", "east", "process", slot, _ -> {});
    private final Rollout planned = new ModelFleet(List.of(), 60, (_, _, _) -> List.of()).rollout;

    @BeforeEach
    void select() {
        var stage = new RolloutStage("node east-1", List.of("east-1"), RolloutStage.Verdict.PENDING, 0);
        repository.start(
                null,
                planned.with(planned.progress().with(List.of(stage)).entering(0, Map.of("east-1", "process"))),
                new Candidate(new TreeMap<>(), new TreeMap<>()));
    }

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    private void sync(int second) {
        assertThat(participant.sync(new ControllerContext(
                        store, STABLE, List.of(), /* lease= */ 0, TimeUnit.SECONDS.toNanos(second), Instant.EPOCH)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCandidateThatHasExpiredIsNotServedAgain(boolean isNoticedBeforeTheStoreReturns) {
        sync(0);
        participant.serve(planned.id());
        sync(9);
        assertThat(slot.wanted(STABLE)).isNotNull();

        if (isNoticedBeforeTheStoreReturns) {
            assertThat(participant.expire(TimeUnit.SECONDS.toNanos(19))).isTrue();
        }
        sync(20);
        sync(21);

        assertThat(slot.wanted(STABLE)).isNull();
        assertThat(repository.analyses(planned))
                .extracting(NodeAnalysis::serving)
                .containsExactly(Serving.REVERTED);
    }
}
