package io.headgate.proxy.upstream;

import static io.headgate.proxy.upstream.UdpEvictionQueue.REPLY_TIMEOUT_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UdpEvictionQueueTest {
    private record Traffic(long requests, long replies, long lastRequestNanos, boolean isOneWay)
            implements UdpEvictionQueue.Session {
        @Override
        public void evict() {}
    }

    private final UdpEvictionQueue queue = new UdpEvictionQueue();

    private Traffic add(long requests, long replies, boolean isOneWay) {
        var session = new Traffic(requests, replies, /* lastRequestNanos= */ 0, isOneWay);
        queue.update(session);
        return session;
    }

    private UdpEvictionQueue.@Nullable Session next(long nowNanos) {
        return queue.next(/* isPoolFull= */ false, nowNanos);
    }

    @Test
    void theLongestIdleAnsweredSessionGoesFirst() {
        Traffic first = add(1, 1, false);
        Traffic second = add(2, 2, false);
        assertThat(next(0)).isSameAs(first);
        queue.update(first);
        assertThat(next(0)).isSameAs(second);
    }

    @Test
    void aSessionThatAwaitsAReplyStaysUntilTheReplyTimesOut() {
        Traffic waiting = add(2, 1, false);
        assertThat(queue.next(/* isPoolFull= */ true, REPLY_TIMEOUT_NANOS - 1)).isNull();
        assertThat(next(REPLY_TIMEOUT_NANOS)).isSameAs(waiting);
    }

    @Test
    void aLongTwoWayFlowIsNeverEvicted() {
        add(100, 1, false);
        add(1, 100, false);
        assertThat(queue.next(/* isPoolFull= */ true, 2 * REPLY_TIMEOUT_NANOS)).isNull();
    }

    @Test
    void anActiveOneWayFlowIsEvictedOnlyFromAFullPool() {
        Traffic flow = add(100, 0, true);
        assertThat(next(0)).isNull();
        assertThat(queue.next(/* isPoolFull= */ true, 0)).isSameAs(flow);
    }
}
