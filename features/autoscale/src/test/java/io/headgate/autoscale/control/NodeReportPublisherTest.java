package io.headgate.autoscale.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.testkit.Await;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NodeReportPublisherTest {
    private static final NodeLoad IDLE = new NodeLoad(1, Map.of());
    private static final List<ReplicaEndpoint> REPLICAS =
            List.of(new ReplicaEndpoint("127.0.0.1", 8080, /* isLeaving= */ false));

    private static Store timingOutAt(Bytes key, Store store) {
        return (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) -> {
                    if (key.equals(arguments[0])) {
                        throw new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ true, "timed out");
                    }
                    return method.invoke(store, arguments);
                });
    }

    @Test
    void replicasThatWereWrittenBeforeATimeoutAreDeletedLater() {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Await.LIMIT)) {
            var context = new ControllerContext(
                    timingOutAt(ScalingKeys.replicas("web", "a"), store),
                    LocalConfigCopy.of(ConfigRevision.NONE, new TreeMap<>(), FleetSecrets.first("")),
                    List.of(),
                    store.lease(Await.LIMIT).id(),
                    0,
                    Instant.EPOCH);
            var publisher = new NodeReportPublisher("a");
            var both = new TreeMap<>(Map.of("api", REPLICAS, "web", REPLICAS));
            assertThatThrownBy(() -> publisher.publish(context, IDLE, both, 0)).isInstanceOf(Unavailable.class);
            assertThat(store.get(ScalingKeys.replicas("api", "a"))).isPresent();

            publisher.publish(context, IDLE, Map.of(), 0);

            assertThat(store.get(ScalingKeys.replicas("api", "a"))).isEmpty();
        }
    }
}
