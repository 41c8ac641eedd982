package io.headgate.rollout.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.rollout.CanaryDeclaration;
import io.headgate.fleet.CandidateSlot;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.rollout.split.BackendCanary.State;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.LeaseHold;
import io.headgate.store.MemberStore;
import io.headgate.telemetry.EventLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the controllers and participants of two nodes on a store in memory, in virtual time. */
final class CanaryControllerTest {
    private static final String HOST =
            "{routes: [{split: {api: 1, next: 0}, canary: {pool: next, steps: [10%, 50%]}}]}";
    private static final String POOL = "{endpoints: ['127.0.0.1:1', '127.0.0.1:2'], policy: random}";

    @TempDir
    private Path data;

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(30));
    private final CanaryRepository repository = new CanaryRepository(store);
    private final LeaseHold lease = store.lease(Duration.ofMinutes(10));
    private final Proxy proxy = new Proxy(1, IoTransport.AUTO, _ -> {});
    private final EventLog events = new EventLog(InstantSource.system());
    private final CandidateSlot slot = new CandidateSlot(() -> {});
    private LocalConfigCopy newest = revision(1, HOST, POOL);
    private long seconds;

    @AfterEach
    void stop() {
        proxy.close();
        lease.close();
        store.close();
        member.close();
    }

    private static LocalConfigCopy revision(long number, String host, String pool) {
        return LocalConfigCopy.of(
                new ConfigRevision(number, "id", "", "", "", new TreeMap<>()),
                new TreeMap<>(Map.of("hosts/*", host, "pools/next", pool)),
                FleetSecrets.first("00"));
    }

    private final class Node {
        final CanaryParticipant participant;
        final CanaryController controller;
        final String name;

        /** Starts with its saved states and the newest revision, but does not read the store. */
        Node(String name) {
            this.name = name;
            participant = new CanaryParticipant(
                    proxy, _ -> {}, events, new CanaryStateFile(data.resolve(name), /* isInFleet= */ true));
            controller = new CanaryController(name, participant, slot, () -> {});
            participant.restore(/* areCurrent= */ false);
            serve(newest);
        }

        void serve(LocalConfigCopy copy) {
            participant.declare(CanaryController.declarations(copy.objects()));
        }

        Node poll() {
            for (int i = 0; i < 2; i++) {
                slot.notice();
                seconds++;
                var context = new ControllerContext(
                        store,
                        newest,
                        List.of(),
                        lease.id(),
                        seconds * CanaryTestbed.SECOND,
                        Instant.ofEpochSecond(seconds));
                for (ControllerContext decision : controller.observe(context)) {
                    controller.act(
                            decision,
                            Objects.requireNonNull(
                                    LeaderLease.tryAcquire(store, "canaries", name, lease.id(), context.now())));
                }
            }
            return this;
        }

        int percent() {
            BackendCanary progress = participant.rows().getFirst().progress();
            return progress == null ? 0 : progress.percent();
        }
    }

    private BackendCanary apply(CanaryAction action) {
        return action.apply(repository, "next", "ann", Instant.ofEpochSecond(++seconds));
    }

    @Test
    void onlyAChangeOfThePoolRestartsACanary() {
        Node node = new Node("a").poll();
        assertThat(node.percent()).isEqualTo(10);
        apply(CanaryAction.ABORT);

        newest = revision(
                2,
                HOST.replace("[{", "[{match: {path: /a}, pool: api}, {").replace("10%", "20%"),
                "{policy: random, drained: ['127.0.0.1:1'],"
                        + " endpoints: [{address: '127.0.0.1:2', drain: true}, '127.0.0.1:1']}");
        node.serve(newest);
        assertThat(node.poll().percent()).isZero();

        newest = revision(3, HOST, POOL.replace(":2", ":3"));
        node.serve(newest);
        assertThat(node.poll().percent()).isEqualTo(10);

        newest = revision(4, "{routes: [{pool: api}]}", POOL);
        node.poll();
        assertThat(repository.all()).isEmpty();
    }

    @Test
    void aCandidateGetsNoClientsForAChangedPoolAndRestartsNothing() {
        Node node = new Node("a").poll();
        BackendCanary second = apply(CanaryAction.PROMOTE);

        node.serve(revision(1, HOST, POOL.replace(":2", ":3")));
        assertThat(node.poll().percent()).isZero();
        assertThat(repository.all()).containsExactly(second);

        node.serve(newest);
        assertThat(node.percent()).isEqualTo(50);
    }

    @Test
    void aLeaderThatIsBehindLeavesANewerRecordAlone() {
        newest = revision(2, HOST, POOL.replace(":2", ":3"));
        new Node("a").poll();
        List<BackendCanary> records = repository.all();

        newest = revision(1, HOST, POOL);
        new Node("b").poll();

        assertThat(repository.all()).isEqualTo(records);
    }

    @Test
    void aRestartWithoutTheStoreKeepsAnEndAndDistrustsARunningCanary() {
        Node node = new Node("a").poll();
        assertThat(new Node("a").percent()).isZero();

        apply(CanaryAction.PROMOTE_FULLY);
        node.poll();
        assertThat(new Node("a").percent()).isEqualTo(100);

        apply(CanaryAction.ABORT);
        node.poll();
        store.delete(KeyRange.prefix(Bytes.of(ConfigRepository.ROLLOUT_ROOT)));
        assertThat(new Node("a").poll().percent()).isZero();
        assertThat(repository.all()).extracting(BackendCanary::state).containsExactly(State.ABORTED);
    }

    @Test
    void aCanaryWithoutAnAvailableEndpointCannotBePromoted() {
        new Node("a").poll();
        BackendCanary running = repository.all().getFirst();
        BackendCanary held = running.with(State.RUNNING, 10, CanaryMachine.UNAVAILABLE);
        assertThat(repository.replace("next", running, held, _ -> {})).isTrue();

        for (CanaryAction action : List.of(CanaryAction.PROMOTE, CanaryAction.PROMOTE_FULLY)) {
            assertThatThrownBy(() -> apply(action)).hasMessageContaining("no available endpoint");
        }
        assertThat(repository.all()).containsExactly(held);
    }

    @Test
    void anActionThatTheStateDoesNotAllowIsRejected() {
        new Node("a").poll();
        assertThatThrownBy(() -> apply(CanaryAction.RETRY)).hasMessageContaining("expected: failed or aborted");
        assertThat(apply(CanaryAction.PAUSE).state()).isEqualTo(State.PAUSED);
        assertThat(apply(CanaryAction.PROMOTE).words()).isEqualTo("canary next is at 10%");
        apply(CanaryAction.ABORT);
        assertThatThrownBy(() -> apply(CanaryAction.PROMOTE_FULLY)).hasMessageContaining("rollout retry next");
        assertThat(apply(CanaryAction.RETRY).percent()).isEqualTo(10);
        assertThatThrownBy(() -> CanaryAction.find(repository.all(), "nxt")).hasMessageContaining("canary: next");
    }

    @Test
    void aNodeWithoutTheStoreFailsACanaryItselfAndTheFleetFollows() {
        Node leader = new Node("a").poll();
        CanaryDeclaration canary = leader.participant.declared().getFirst();
        var follower = new CanaryFollower("b");
        follower.declare(List.of(canary));
        var broken = new SplitCounts(CanaryTestbed.responses(90, 0), CanaryTestbed.responses(10, 10));
        for (int second = 1; second <= 26; second++) {
            if (second <= 20) {
                follower.follow(repository.all(), second * CanaryTestbed.SECOND);
            }
            assertThat(follower.applied(canary).orElseThrow().percent()).isEqualTo(10);
            follower.sample(canary, Map.of("shop", broken), CanaryHealth.AVAILABLE, 1, second * CanaryTestbed.SECOND);
        }
        follower.follow(repository.all(), 30 * CanaryTestbed.SECOND);
        assertThat(follower.applied(canary).orElseThrow().percent()).isZero();

        repository.publish(new CanaryReport("b", follower.observations()), lease.id());

        assertThat(leader.poll().percent()).isZero();
        assertThat(repository.all().getFirst().reason()).endsWith("on b, which could not reach the store");
    }
}
