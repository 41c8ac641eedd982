package io.headgate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class PromptLoopTest {
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final int ORDINARY = 0;
    private static final int REAL_TIME = 2;

    /** The thread of the test before may still be ending. */
    private final String name = "prompt-" + TESTS.incrementAndGet();

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory(name, /* daemon= */ true), NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final AtomicBoolean isBusy = new AtomicBoolean();

    @AfterEach
    void stop() {
        isBusy.set(false);
        group.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** -1 without the thread: a loop has one from its first task on. */
    private static int policy(String thread) throws IOException {
        return SystemThread.named(thread).stream()
                .mapToInt(SystemThread::policy)
                .findFirst()
                .orElse(-1);
    }

    private static boolean mayBeRealTime() throws IOException {
        try {
            StorePrograms.run("chrt", "--rr", "1", "true");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void work() {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(10);
        while (System.nanoTime() < endNanos) {
            Thread.onSpinWait();
        }
        if (isBusy.get()) {
            loop.execute(this::work);
        }
    }

    @Test
    void aBusyLoopHasShortSlices() throws Exception {
        assumeTrue(ShortSlices.of(0) > 0, "Linux tells slices since 6.12");
        isBusy.set(true);
        loop.execute(this::work);

        PromptLoop.keep(loop);

        Patience.until(
                "it has them",
                () -> loop.submit(() -> ShortSlices.of(0)).syncUninterruptibly().getNow() == ShortSlices.SLICE_NANOS);
    }

    @Test
    void aLoopGoesFirstUnlessItIsBusyAndWhatItStartsDoesNot() throws Exception {
        assumeTrue(mayBeRealTime(), "no right to real-time scheduling");
        PromptLoop.keep(loop);
        Patience.until("the idle loop goes first", () -> policy(name) == REAL_TIME);
        Thread started = loop.submit(() -> Thread.ofPlatform()
                        .name("its-thread")
                        .start(() -> {
                            try {
                                TimeUnit.DAYS.sleep(1);
                            } catch (InterruptedException _) {
                                // The test ends it.
                            }
                        }))
                .get();
        Patience.until("the thread runs", () -> started.getState() == Thread.State.TIMED_WAITING);
        assertThat(policy("its-thread")).isEqualTo(ORDINARY);
        started.interrupt();

        isBusy.set(true);
        loop.execute(this::work);
        Patience.until("the busy loop waits like others", () -> policy(name) == ORDINARY);
        isBusy.set(false);
        Patience.until("it goes first again", () -> policy(name) == REAL_TIME);
    }
}
