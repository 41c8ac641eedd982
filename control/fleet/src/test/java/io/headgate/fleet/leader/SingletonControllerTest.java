package io.headgate.fleet.leader;

import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.base.task.TaskStatus;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SingletonControllerTest {
    private static final Bytes WRITTEN = Bytes.of("/headgate/written");

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    private static ControllerContext sight(Store store) {
        var nothing = LocalConfigCopy.of(ConfigRevision.NONE, new TreeMap<>(), FleetSecrets.first(""));
        return new ControllerContext(store, nothing, List.of(), 0, 0, Instant.EPOCH);
    }

    /** A node whose loop always has something to do, and remembers the turn in which it did that last. */
    private static final class Worker implements SingletonController<String> {
        private final Store store;
        private final ControllerRunner<String> runner;
        private LeaseHold lease;
        private @Nullable LeaderLease last;
        private boolean staysWithNode;

        Worker(Store store, String node) {
            this.store = store;
            runner = new ControllerRunner<>(this, node, new TaskSupervisor());
            lease = store.lease(Duration.ofMinutes(5));
        }

        @Override
        public String name() {
            return "work";
        }

        @Override
        public boolean staysWithNode() {
            return staysWithNode;
        }

        @Override
        public List<String> observe(ControllerContext sight) {
            return List.of("work");
        }

        @Override
        public void act(String decision, LeaderLease turn) {
            last = turn;
            write(turn);
        }

        private void write(LeaderLease turn) {
            boolean _ = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
                turn.check(transaction);
                transaction.put(WRITTEN, Bytes.of(Long.toString(turn.token())));
                return true;
            });
        }

        /** Goes on with what it was about to do in its last turn, as after a long pause. Gives whether it could. */
        boolean wakesUp() {
            try {
                if (last != null) {
                    write(last);
                }
                return last != null;
            } catch (LeaderLease.LostException _) {
                return false;
            }
        }
    }

    private enum Step {
        LOOK,
        REST,
        LOSE_THE_LEASE,
        WAKE_UP
    }

    private long written() {
        return store.get(WRITTEN)
                .map(found -> Long.parseLong(found.value().text()))
                .orElse(0L);
    }

    /** Nodes that come and go, and go on after others have taken their place. */
    @HegelTest
    void whoHasLostItsTurnChangesNothingMore(TestCase tc) {
        store.delete(KeyRange.of(WRITTEN));
        List<Worker> workers = IntStream.range(0, 3)
                .mapToObj(each -> new Worker(store, "n" + each))
                .toList();
        long newest = 0;
        for (int step = 0; step < 25; step++) {
            Worker worker = workers.get(tc.draw(integers(0, 2)));
            switch (tc.draw(enums(Step.class))) {
                case LOOK -> worker.runner.runOnce(sight(store), worker.lease.id());
                case REST -> worker.runner.releaseLeadership();
                case LOSE_THE_LEASE -> {
                    worker.lease.close();
                    worker.lease = store.lease(Duration.ofMinutes(5));
                }
                case WAKE_UP -> {
                    boolean _ = worker.wakesUp();
                }
            }
            long now = written();
            assertThat(now).as("the token of whoever wrote last").isGreaterThanOrEqualTo(newest);
            newest = now;
            assertThat(workers.stream().filter(Worker::wakesUp)).hasSizeLessThanOrEqualTo(1);
        }
        workers.forEach(worker -> worker.lease.close());
    }

    @Test
    void aNodeThatRestsLeavesItsTurnToTheNextThatLooks() {
        var first = new Worker(store, "first");
        var second = new Worker(store, "second");
        first.runner.runOnce(sight(store), first.lease.id());
        second.runner.runOnce(sight(store), second.lease.id());
        assertThat(second.last).as("it is the first one's turn").isNull();
        long token = written();
        first.runner.releaseLeadership();
        second.runner.runOnce(sight(store), second.lease.id());
        assertThat(written()).isGreaterThan(token);
        assertThat(first.wakesUp()).isFalse();
        assertThat(store.get(Bytes.of("/headgate/loop/work")).map(KeyValue::value))
                .contains(Bytes.of("second"));
    }

    @Test
    void aNodeThatStartsAgainNeedNotWaitForItsOwnLease() {
        var killed = new Worker(store, "n1");
        killed.runner.runOnce(sight(store), killed.lease.id());
        long token = written();
        var started = new Worker(store, "n1");
        started.runner.runOnce(sight(store), started.lease.id());
        assertThat(written()).isGreaterThan(token);
        assertThat(killed.wakesUp()).isFalse();
    }

    @Test
    void aLeadershipThatStaysWithItsNodePassesToTheNextProcess() {
        var old = new Worker(store, "n1");
        var other = new Worker(store, "n2");
        var next = new Worker(store, "n1");
        old.staysWithNode = true;
        old.runner.runOnce(sight(store), old.lease.id());

        old.runner.releaseLeadership();
        other.runner.runOnce(sight(store), other.lease.id());
        next.runner.runOnce(sight(store), next.lease.id());

        assertThat(other.last).isNull();
        assertThat(LeaderLease.holder(store, "work")).isEqualTo("n1");
        assertThat(old.wakesUp()).isFalse();
    }

    @Test
    void noOtherNodeLeadsWhileOneReplacesTheKeyOfItsEarlierProcess() {
        var other = new Worker(store, "n2");
        var next = new Worker(store, "n1");
        store.put(Bytes.of("/headgate/loop/work:next"), Bytes.of("n1"), next.lease.id());

        other.runner.runOnce(sight(store), other.lease.id());
        assertThat(other.last).isNull();

        next.runner.runOnce(sight(store), next.lease.id());
        next.runner.releaseLeadership();
        other.runner.runOnce(sight(store), other.lease.id());
        assertThat(LeaderLease.holder(store, "work")).isEqualTo("n2");
    }

    private static ConfigChange put(String kind, String name, Map<String, Object> value) {
        return new ConfigChange.Put(new ConfigObjectId(kind, name), new LinkedHashMap<>(value));
    }

    @Test
    void theConfigurationIsChangedInATurnOnly() {
        var worker = new Worker(store, "n1");
        worker.runner.runOnce(sight(store), worker.lease.id());
        LeaderLease turn = Objects.requireNonNull(worker.last);
        turn.change(
                List.of(
                        put("listeners", "web", Map.of("bind", "127.0.0.1:80")),
                        put("hosts", "*", Map.of("routes", List.of(Map.of("respond", Map.of("status", 200)))))),
                "why");
        worker.runner.releaseLeadership();
        assertThatThrownBy(() ->
                        turn.change(List.of(put("listeners", "web", Map.of("bind", "127.0.0.1:81"))), "too late"))
                .isInstanceOf(LeaderLease.LostException.class);
        ConfigRevision newest = new ConfigRepository(store).newest();
        assertThat(newest.number()).isEqualTo(1);
        assertThat(newest.author()).isEqualTo("loop:work@n1");
        assertThat(newest.message()).isEqualTo("why");
    }

    /** A loop whose decisions are refused, then wrong, then out of reach. */
    private record Failing(List<RuntimeException> failures, List<Integer> tried)
            implements SingletonController<Integer> {
        @Override
        public String name() {
            return "failing";
        }

        @Override
        public List<Integer> observe(ControllerContext sight) {
            return IntStream.range(0, failures.size()).boxed().toList();
        }

        @Override
        public void act(Integer decision, LeaderLease turn) {
            tried.add(decision);
            throw failures.get(decision);
        }
    }

    @Test
    void aBugIsReportedAsAFailingTaskAndAStoreFailureIsRethrown() {
        var refused = new ConfigRejectedException(List.of("no"));
        var lost = new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ true, "away");
        try (LeaseHold lease = store.lease(Duration.ofMinutes(5))) {
            var wrong = new Failing(List.of(refused, new IllegalStateException("wrong"), refused), new ArrayList<>());
            var tasks = new TaskSupervisor();
            new ControllerRunner<>(wrong, "n1", tasks).runOnce(sight(store), lease.id());
            assertThat(wrong.tried).containsExactly(0, 1);
            assertThat(tasks.status()).containsExactly(new TaskStatus("controller-failing", true, null, 1, "wrong"));
            new ControllerRunner<>(new Failing(List.of(), List.of()), "n1", tasks).runOnce(sight(store), lease.id());
            assertThat(tasks.status().getFirst().isFailing()).isFalse();
            var away = new Failing(List.of(lost), new ArrayList<>());
            assertThatThrownBy(() ->
                            new ControllerRunner<>(away, "n1", new TaskSupervisor()).runOnce(sight(store), lease.id()))
                    .isSameAs(lost);
        }
    }
}
