package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StoreCapacityTest {
    private static final long MIB = 1 << 20;
    private static final long HEAP = 1_000 * MIB;
    private static final long WINDOW = StoreCapacity.WINDOW_NANOS;

    private final StoreCapacity room =
            new StoreCapacity(/* quotaBytes= */ 0, new HeapUsage(HEAP, 0), /* nowNanos= */ 0);

    @Test
    void theQuotaGoesByTheHeapUnlessASmallerOneIsAskedFor() {
        long byHeap = StoreCapacity.quotaBytes(0, HEAP);
        assertThat(byHeap).isBetween(8 * HEAP / 10, 9 * HEAP / 10);
        assertThat(StoreCapacity.quotaBytes(0, 2 * HEAP)).isGreaterThan(2 * byHeap);
        assertThat(StoreCapacity.quotaBytes(5 * MIB, HEAP)).isEqualTo(5 * MIB);
        assertThat(StoreCapacity.quotaBytes(2 * HEAP, HEAP)).isEqualTo(byHeap);
        assertThat(StoreCapacity.quotaBytes(0, 8 * MIB)).isPositive();
    }

    @Test
    void theHeapThatAStoreIsToldToNeedHasRoomForIt() {
        for (long store = MIB; store < 1_000_000 * MIB; store *= 3) {
            assertThat(StoreCapacity.quotaBytes(0, StoreCapacity.heapBytes(store)))
                    .isBetween(store, 2 * store + 64 * MIB);
        }
    }

    @Test
    void whatElseIsInTheHeapLeavesLessToTheStore() {
        long store = 100 * MIB;
        assertThat(room.isFull(700 * MIB)).isFalse();
        room.measure(new HeapUsage(HEAP, store + 400 * MIB), store, 1);
        assertThat(room.isFull(450 * MIB)).isFalse();
        assertThat(room.isFull(550 * MIB)).isTrue();
    }

    @Test
    void garbageThatALaterCollectionTakesCountsForNothing() {
        long store = 100 * MIB;
        room.measure(new HeapUsage(HEAP, 300 * MIB), store, 1);
        room.measure(new HeapUsage(HEAP, 950 * MIB), store, 2);
        assertThat(room.isFull(store)).isFalse();
        room.measure(new HeapUsage(HEAP, 950 * MIB + 1), store, 2 + WINDOW);
        assertThat(room.isFull(store)).isFalse();
    }

    @Test
    void aHeapThatStaysFullIsFull() {
        long store = 100 * MIB;
        room.measure(new HeapUsage(HEAP, 300 * MIB), store, 1);
        room.measure(new HeapUsage(HEAP, 950 * MIB), store, 2 + WINDOW);
        room.measure(new HeapUsage(HEAP, 950 * MIB + 1), store, 3 + 2 * WINDOW);
        assertThat(room.isFull(store)).isTrue();
    }

    @Test
    void aStoreThatWasFullHasRoomAgainOnlyWhenSomeIsFree() {
        long limit = room.limitBytes();
        assertThat(room.isFull(limit + 1)).isTrue();
        assertThat(room.hasRoomAgain(limit - 1)).isFalse();
        assertThat(room.hasRoomAgain(limit - limit / 10)).isTrue();
    }

    @Test
    void theLogTakesLessOfTheHeapTheLessTheStoreLeaves() {
        assertThat(room.logBytes(0)).isGreaterThan(room.logBytes(500 * MIB));
        assertThat(room.logBytes(room.limitBytes())).isBetween(1L, HEAP / 20);
    }
}
