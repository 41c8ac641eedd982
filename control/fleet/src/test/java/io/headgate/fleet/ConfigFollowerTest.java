package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyValue;
import io.headgate.store.MemberStore;
import io.headgate.store.Subscription;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFollowerTest {
    private static final NodeReport REPORT = NodeReport.starting("a", null, "1", null);

    private final EphemeralMember member = new EphemeralMember();
    private final EventLog events = new EventLog(InstantSource.system());
    private final NodeIdentity node = new NodeIdentity("a", null, null, timeout -> new MemberStore(member, timeout));

    /** Fails late in the first polls. */
    private static final class FailingOwner implements ConfigFollower.Owner {
        private final AtomicInteger polls = new AtomicInteger();
        private final RuntimeException failure;
        private final int failingPolls;

        FailingOwner(RuntimeException failure, int failingPolls) {
            this.failure = failure;
            this.failingPolls = failingPolls;
        }

        @Override
        public void accept(LocalConfigCopy newest) {}

        @Override
        public void accept(FleetSecrets secrets) {}

        @Override
        public void onNodes(List<NodeReport> nodes) {
            if (polls.incrementAndGet() <= failingPolls) {
                throw failure;
            }
        }

        @Override
        public FleetSecrets.Known knownSecrets() {
            return FleetSecrets.first("00".repeat(32)).known(List.of());
        }
    }

    private ConfigFollower follow(FailingOwner owner, Path data) {
        var traffic = new FleetTraffic(
                node,
                () -> {
                    throw new AssertionError("no settings are needed");
                },
                data,
                events,
                new TaskSupervisor());
        var follower = new ConfigFollower(node, List.of(), null, REPORT, new TaskSupervisor(), events, traffic, owner);
        follower.follow(/* silently= */ false);
        return follower;
    }

    @AfterEach
    void stop() {
        events.close();
        member.close();
    }

    @Test
    void aLastingFailureIsLoggedOnceWithoutTheAdviceToApply(@TempDir Path data) throws Exception {
        var owner = new FailingOwner(new IllegalStateException("broken"), Integer.MAX_VALUE);
        try (var _ = follow(owner, data)) {
            Await.until("three polls", () -> owner.polls.get() >= 3);
        }

        assertThat(events.since(0))
                .extracting(NodeEvent::message)
                .containsExactly(
                        node.store() + " is reachable; no configuration yet (run headgate apply)",
                        node.store() + " is unavailable: broken; no configuration yet");
    }

    @Test
    void aNodeKeepsItsReportWhenAReadTimesOut(@TempDir Path data) throws Exception {
        var owner = new FailingOwner(new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ true, "timed out"), 1);
        try (var store = new MemberStore(member, Await.LIMIT);
                Subscription reports = store.watch(WatchRequest.of(NodeReport.KEYS, 0));
                var _ = follow(owner, data)) {
            KeyValue first =
                    ((Watch.Polled.Events) reports.next()).events().getFirst().current();
            Await.until("the outage has ended", () -> events.since(0).size() == 3);

            assertThat(events.since(0).get(1).message()).contains("is unavailable: timed out");
            assertThat(store.get(REPORT.key())).contains(first);
        }
    }
}
