package io.headgate.proxy.spool;

import static io.headgate.proxy.spool.BodySpool.MEMORY_BYTES;
import static io.headgate.proxy.spool.SpoolFile.EXTENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.spool.BodySpool.Shortage;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.proxy.testing.TestPressure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the spool with one queue of tasks in place of the event loop and the disk's threads. */
final class BodySpoolTest {
    private static final byte[] BODY = new byte[5 * EXTENT_BYTES];

    static {
        new Random(0).nextBytes(BODY);
    }

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(/* preferDirect= */ false);
    private final RouteStats counters = new RouteStats();
    private final NodeMemory memory = new NodeMemory(1 << 30);
    private final Path directory;
    private SpoolStorage storage;

    BodySpoolTest(@TempDir Path directory) {
        this.directory = directory;
        storage = new SpoolStorage(directory, 8 * EXTENT_BYTES, 8 * EXTENT_BYTES, memory, tasks::add);
    }

    @AfterEach
    void everythingIsReleased() {
        runTasks();
        assertThat(storage.memory().reservedBytes(MemoryUse.SPOOLS)).isZero();
        assertThat(storage.disk().used()).isZero();
        assertThat(counters.count(BufferCounter.MEMORY_BYTES)).isZero();
        assertThat(counters.count(BufferCounter.FILE_BYTES)).isZero();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    private BodySpool spool(boolean isReplayable) {
        return new BodySpool(storage, tasks::add, allocator, counters, isReplayable, () -> {});
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Appends the next bytes of {@link #BODY}, as a slice of a read buffer of that capacity. */
    private void append(BodySpool spool, int count, int capacity) {
        spool.append(allocator
                .heapBuffer(capacity)
                .writeBytes(BODY, (int) spool.length(), count)
                .slice());
    }

    /** Reads once, checks the bytes, and returns the next position. */
    private static int read(BodySpool spool, int position) {
        ByteBuf part = spool.next();
        if (part == null) {
            return position;
        }
        int end = position + part.readableBytes();
        assertThat(Arrays.equals(ByteBufUtil.getBytes(part), 0, end - position, BODY, position, end))
                .as("the bytes at %d", position)
                .isTrue();
        part.release();
        return end;
    }

    private int readAll(BodySpool spool) {
        int position = 0;
        while (!spool.isRead()) {
            position = read(spool, position);
            runTasks();
        }
        return position;
    }

    @ParameterizedTest
    @CsvSource({
        "., NONE, 8, true",
        "., NONE, 1, true",
        "., SHRINK, 2, true",
        "., SHRINK, 0, false",
        "missing, NONE, 8, false"
    })
    void aSlowReaderGetsEveryByteInOrder(String in, MemoryPressure pressure, long extents, boolean spills) {
        storage = new SpoolStorage(
                directory.resolve(in), 1 << 30, extents * EXTENT_BYTES, TestPressure.set(memory, pressure), tasks::add);
        var random = new Random(extents);
        BodySpool spool = spool(/* isReplayable= */ false);
        long longestBacklog = 0;
        for (int position = 0; position < BODY.length; ) {
            int step = random.nextInt(20);
            if (step == 0) {
                position = read(spool, position);
            } else if (step < 8 && !tasks.isEmpty()) {
                tasks.remove().run();
            } else if (spool.makeRoom()) {
                int count = (int) Math.min(BODY.length - spool.length(), random.nextInt(step < 14 ? 100 : 65_536));
                append(spool, count, random.nextBoolean() ? count : 65_536);
            }
            longestBacklog = Math.max(longestBacklog, spool.length() - position);
            assertThat(storage.disk().used()).isLessThanOrEqualTo(storage.maxDiskBytes());
        }
        assertThat(longestBacklog > 4 * MEMORY_BYTES).isEqualTo(spills);
        assertThat(spool.isRead()).isTrue();
        assertThat(spool.occupiedBytes()).isZero();
        spool.close();
    }

    @Test
    void aFullFileTakesMoreAsSoonAsAPartOfItHasBeenRead() {
        storage = new SpoolStorage(directory, EXTENT_BYTES, 8 * EXTENT_BYTES, memory, tasks::add);
        BodySpool spool = spool(/* isReplayable= */ false);
        while (spool.shortage() == null) {
            append(spool, MEMORY_BYTES + 1, MEMORY_BYTES + 1);
            runTasks();
        }
        assertThat(spool.shortage()).isEqualTo(Shortage.NO_SPACE);
        for (int position = 0; position < 2 * MEMORY_BYTES; runTasks()) {
            position = read(spool, position);
        }
        spool.makeRoom();
        runTasks();
        assertThat(spool.writable()).isTrue();
        spool.close();
    }

    @Test
    void aFileDoesNotTakeTheSpaceThatIsSpared() {
        storage = new SpoolStorage(directory, 1 << 30, 1 << 30, memory, new NodeBudget(), Long.MAX_VALUE, tasks::add);
        BodySpool spool = spool(/* isReplayable= */ false);
        append(spool, MEMORY_BYTES + 1, MEMORY_BYTES + 1);
        runTasks();

        assertThat(spool.writable()).isFalse();
        assertThat(readAll(spool)).isEqualTo(MEMORY_BYTES + 1);
        spool.close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void filesInATmpfsAreMemoryAndOptionalOnesLeaveRoomForTheOthers() {
        SpoolStorage optional = SpoolStorage.of(SpoolStorage.OF_OPTIONAL, Path.of("/dev/shm"), memory);
        NodeBudget required = SpoolStorage.of(SpoolStorage.OF_REQUESTS, Path.of("/dev/shm"), memory)
                .disk();
        assertThat(optional.maxDiskBytes()).isEqualTo(memory.sizeBytes() / 8);

        TestPressure.set(memory, MemoryPressure.SHRINK);
        assertThat(optional.disk().tryAcquire(EXTENT_BYTES, Long.MAX_VALUE)).isFalse();
        assertThat(required.tryAcquire(EXTENT_BYTES, Long.MAX_VALUE)).isTrue();
        assertThat(memory.reservedBytes(MemoryUse.SPOOLS)).isEqualTo(EXTENT_BYTES);

        TestPressure.set(memory, MemoryPressure.SLOW);
        assertThat(required.tryAcquire(EXTENT_BYTES, Long.MAX_VALUE)).isFalse();
        required.release(EXTENT_BYTES);
    }

    @Test
    void aReplayableBodyIsReadAgainAndLeavesNoFileName() {
        BodySpool spool = spool(/* isReplayable= */ true);
        while (spool.length() < 1_000_000) {
            append(spool, 50_000, 65_536);
            runTasks();
        }
        assertThat(directory).isEmptyDirectory();
        read(spool, 0);
        runTasks();
        read(spool, read(spool, 0)); // leaves a read in flight
        for (int attempt = 0; attempt < 2; attempt++) {
            spool.rewind();
            assertThat(readAll(spool)).isEqualTo(1_000_000);
        }
        assertThat(counters.count(BufferCounter.SPILLED)).isOne();
        spool.close();
    }

    @Test
    void aLargePartIsNotCopiedAndSmallOnesDoNotKeepTheirReadBuffers() {
        BodySpool spool = spool(/* isReplayable= */ true);
        append(spool, 65_536, 131_072);
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        for (int i = 0; i < 100; i++) {
            append(spool, 1, 131_072);
        }
        assertThat(allocator.metric().usedHeapMemory()).isEqualTo(131_072);
        assertThat(tasks).isEmpty();
        assertThat(readAll(spool)).isEqualTo(65_636);
        spool.close();
    }

    @Test
    void aSmallBodyNeedsNoBudget() {
        storage = new SpoolStorage(directory, 0, 0, TestPressure.set(memory, MemoryPressure.SHRINK), tasks::add);
        BodySpool spool = spool(/* isReplayable= */ true);
        while (spool.length() < BodySpool.MIN_MEMORY_BYTES) {
            append(spool, 1024, 2048);
        }
        assertThat(spool.writable()).isTrue();
        append(spool, 1, 2048);
        assertThat(spool.shortage()).isEqualTo(Shortage.NO_SPACE);
        spool.close();
    }

    @Test
    void aSpoolMayCloseDuringAReadAndAWrite() {
        BodySpool spool = spool(/* isReplayable= */ false);
        append(spool, 200_000, 200_000);
        runTasks();
        assertThat(spool.next()).isNull();
        append(spool, 200_000, 200_000);
        assertThat(spool.isWriting()).isTrue();
        spool.close();
    }
}
