package io.headgate.events.machine;

import static io.headgate.events.machine.EventFixtures.TOTAL;
import static io.headgate.events.machine.EventFixtures.embedded;
import static io.headgate.events.machine.EventFixtures.external;
import static io.headgate.events.machine.EventFixtures.update;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.events.DeliveryState;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.SubscriptionClaim;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.property.HealthCheck;
import io.headgate.property.HegelTest;
import io.headgate.property.StateMachine;
import io.headgate.property.TestCase;
import io.headgate.store.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

final class EventStateMachineTest {
    @HegelTest(testCases = 100, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void behavesLikeItsModel(TestCase tc) {
        var model = new EventStoreModel(tc);
        StateMachine.of(model).steps(50).run(tc);
        model.finish();
    }

    /** Any other exception would stop every member of a cluster. */
    @HegelTest(testCases = 100, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void anyRequestGivesAResultOrARejection(TestCase tc) {
        EventStorePair store = storeInUse();
        var requests = new EventRequestGenerator(tc);
        for (int i = 0; i < 20; i++) {
            store.nowMillis = tc.draw(sampledFrom(0L, 5L, 1L << 40, Long.MIN_VALUE, Long.MAX_VALUE));
            EventCommand<?> command = requests.draw(EventCommand.class);
            EventQuery<?> query = requests.draw(EventQuery.class);
            byte[] damaged = damage(tc, EventStoreCodec.encodeCommand(command));
            allowRejection(() -> store.apply(command));
            allowRejection(() -> store.apply(EventStoreCodec.decodeCommand(ByteBuffer.wrap(damaged))));
            allowRejection(() -> readThroughCodec(store, query));
        }
        store.reclaim();
        store.audit();
    }

    /** Returns a store with the topics 1 and 2, the subscriptions 3 and 4, and a sender 3 that holds them. */
    private static EventStorePair storeInUse() {
        var fixtures = new EventFixtures();
        EventStorePair store = fixtures.store;
        store.nowMillis = 0;
        fixtures.configure(List.of(embedded("own", 2), external("kafka")), "a:own");
        fixtures.create("b", "kafka");
        store.apply(new EventCommand.ReportEnds(2, List.of(0L)));
        fixtures.publish("own", 5, 10);
        for (String name : List.of("a", "b")) {
            fixtures.pass(
                    name,
                    3,
                    offset -> update(offset, List.of(DeliveryState.values()).get((int) offset)));
        }
        List<SubscriptionClaim> claims = List.of(
                new SubscriptionClaim(3, List.of(0, 1), TOTAL, TOTAL, 0, Bytes.EMPTY),
                new SubscriptionClaim(4, List.of(0), TOTAL, TOTAL, 0, Bytes.EMPTY));
        store.apply(new EventCommand.Sync(store.apply(new EventCommand.Join("n", 1)), 1, List.of(), List.of(), claims));
        store.merge();
        return store;
    }

    private static byte[] damage(TestCase tc, byte[] bytes) {
        byte[] damaged = Arrays.copyOf(bytes, bytes.length + tc.draw(sampledFrom(0, 0, -1, 1)));
        damaged[tc.draw(integers(0, damaged.length - 1))] =
                tc.draw(integers(0, 255)).byteValue();
        return damaged;
    }

    private static <R> void readThroughCodec(EventStorePair store, EventQuery<R> query) {
        assertThat(EventStoreCodec.decodeQuery(ByteBuffer.wrap(EventStoreCodec.encodeQuery(query))))
                .isEqualTo(query);
        R result = store.read(query);
        assertThat(EventStoreCodec.decodeResult(query, ByteBuffer.wrap(EventStoreCodec.encodeResult(query, result))))
                .isEqualTo(result);
    }

    private static void allowRejection(Runnable request) {
        try {
            request.run();
        } catch (EventStoreRejection rejection) {
            assertThat(rejection).message().isNotBlank();
        }
    }
}
