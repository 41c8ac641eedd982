package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFollowerTest {
    /** Fails late in every poll. */
    private static final class FailingOwner implements ConfigFollower.Owner {
        private final AtomicInteger polls = new AtomicInteger();

        @Override
        public void accept(LocalConfigCopy newest) {}

        @Override
        public void accept(FleetSecrets secrets) {}

        @Override
        public void onNodes(List<NodeReport> nodes) {
            polls.incrementAndGet();
            throw new IllegalStateException("broken");
        }

        @Override
        public FleetSecrets.Known knownSecrets() {
            return FleetSecrets.first("00".repeat(32)).known(List.of());
        }
    }

    @Test
    void aLastingFailureIsLoggedOnceWithoutTheAdviceToApply(@TempDir Path data) throws Exception {
        var owner = new FailingOwner();
        try (var member = new EphemeralMember();
                var events = new EventLog(InstantSource.system())) {
            var node = new NodeIdentity("a", null, null, timeout -> new MemberStore(member, timeout));
            var traffic = new FleetTraffic(
                    node,
                    () -> {
                        throw new AssertionError("no settings are needed");
                    },
                    data,
                    events,
                    new TaskSupervisor());
            NodeReport report = NodeReport.starting("a", null, "1", null);
            try (var follower =
                    new ConfigFollower(node, List.of(), null, report, new TaskSupervisor(), events, traffic, owner)) {
                follower.follow(/* silently= */ false);
                Await.until("three polls", () -> owner.polls.get() >= 3);
            }
            assertThat(events.since(0))
                    .extracting(NodeEvent::message)
                    .containsExactly(
                            node.store() + " is reachable; no configuration yet (run headgate apply)",
                            node.store() + " is unavailable: broken; no configuration yet");
        }
    }
}
