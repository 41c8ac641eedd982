package io.headgate.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LockServiceConcurrencyTest {
    private static final List<LockItem> ROW = List.of(new LockItem(Bytes.of("row"), 1, 1, /* isFair= */ true));

    private final LockService service = new LockService(() -> 0);

    private LockReply acquire(long owner, long sequence, int waitMillis) {
        return service.call(new LockCall.Acquire(owner, sequence, 1, ROW, LockCall.Policy.WAIT, waitMillis));
    }

    @Test
    void eachHolderSeesTheRevisionOfThePreviousOne() {
        try (var threads = Executors.newFixedThreadPool(8)) {
            LongStream.range(0, 500).forEach(owner -> threads.execute(() -> increment(owner)));
        }
        assertThat(acquire(-1, 0, 0)).isEqualTo(new LockReply.Granted(500));
    }

    private void increment(long owner) {
        LockReply reply = acquire(owner, 0, 1);
        for (long sequence = 1; reply instanceof LockReply.Blocked; sequence++) {
            reply = acquire(owner, sequence, 1);
        }
        service.call(new LockCall.End(owner, ((LockReply.Granted) reply).revision() + 1));
    }

    @Test
    void anInterruptEndsThePollButNotTheWait() {
        acquire(1, 0, 0);
        Thread.currentThread().interrupt();
        LockReply reply = acquire(2, 0, LockCall.MAX_WAIT_MILLIS);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(reply).isEqualTo(new LockReply.Blocked(0, 0));
        assertThat(service.usage()).isEqualTo(new LockTable.Usage(1, 1));
    }
}
