package io.headgate.base.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Backoff;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class SupervisedTaskTest {
    private static final Duration NEVER = Duration.ofDays(1);

    private final TaskSupervisor supervisor = new TaskSupervisor();
    private final BlockingQueue<Callable<Duration>> script = new LinkedBlockingQueue<>();
    private final Semaphore begun = new Semaphore(0);
    private final CompletableFuture<Boolean> wasInterruptedAtStop = new CompletableFuture<>();

    private SupervisedTask scripted(Duration backoff) {
        return supervisor.task("work", new SupervisedTask.Step() {
            @Override
            public Duration run() throws Exception {
                begun.release();
                return script.take().call();
            }

            @Override
            public Backoff backoff() {
                return new Backoff(backoff, backoff);
            }

            @Override
            public void stop() {
                wasInterruptedAtStop.complete(Thread.currentThread().isInterrupted());
            }
        });
    }

    private TaskStatus status() {
        return supervisor.status().getFirst();
    }

    private static Duration fail() throws IOException {
        throw new IOException("no route");
    }

    @Test
    void aTaskReportsAnyFailureAndRecovers() throws Exception {
        try (SupervisedTask task = scripted(Duration.ZERO)) {
            script.add(() -> {
                throw new StackOverflowError();
            });
            script.add(() -> {
                throw new InterruptedException();
            });
            script.add(SupervisedTaskTest::fail);
            task.wake();
            begun.acquire(4);
            assertThat(status()).isEqualTo(new TaskStatus("work", true, null, 3, "no route"));

            script.add(() -> Duration.ZERO);
            begun.acquire();
            assertThat(status()).returns(false, TaskStatus::isFailing).returns(3L, TaskStatus::failures);
            assertThat(status().lastSuccess()).isNotNull();
        }
    }

    @Test
    void aWakeUpDuringAStepCausesAnotherStep() throws Exception {
        try (SupervisedTask task = scripted(NEVER)) {
            task.wake();
            begun.acquire();
            task.wake();
            script.add(() -> SupervisedTask.UNTIL_WOKEN);

            assertThat(begun.tryAcquire(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    @Test
    void closingInterruptsTheStepButNotTheCleanUp() throws Exception {
        SupervisedTask task = scripted(NEVER);
        script.add(() -> {
            begun.release();
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            return fail();
        });
        task.wake();
        begun.acquire(2);

        task.close(Await.LIMIT);

        assertThat(wasInterruptedAtStop).isCompletedWithValue(false);
        assertThat(supervisor.status()).isEmpty();
    }

    @Test
    void finishingEndsABackoff() throws Exception {
        SupervisedTask task = scripted(NEVER);
        script.add(SupervisedTaskTest::fail);
        task.wake();
        Await.until("the failure", () -> status().isFailing());
        task.wake();

        task.finish(Await.LIMIT);

        assertThat(wasInterruptedAtStop).isCompletedWithValue(false);
        assertThat(begun.availablePermits()).isOne();
    }

    @Test
    void closingAbandonsAStepThatIgnoresInterrupts() throws Exception {
        var pause = new CompletableFuture<Duration>();
        SupervisedTask task = scripted(NEVER);
        script.add(() -> {
            begun.release();
            return pause.join();
        });
        task.wake();
        begun.acquire(2);

        task.close(Duration.ofMillis(1));

        assertThat(wasInterruptedAtStop).isNotDone();
        pause.complete(Duration.ZERO);
        assertThat(wasInterruptedAtStop.get()).isTrue();
    }

    @Test
    void aStepThatUsesUpTheTimeoutLeavesNoneForTheCleanUp() throws Exception {
        SupervisedTask task = scripted(NEVER);
        task.wake();
        begun.acquire();
        task.finish(Duration.ofMillis(1));
        assertThat(wasInterruptedAtStop.get()).isTrue();
    }

    @Test
    void aClosedTaskDoesNotStart() {
        SupervisedTask task = scripted(NEVER);
        task.close();
        task.wake();

        assertThat(supervisor.status()).isEmpty();
        assertThat(begun.availablePermits()).isZero();
    }

    @Test
    void aHealthyTaskDoesNotHideAFailingOneOfTheSameName() throws Exception {
        try (SupervisedTask failing = scripted(NEVER);
                SupervisedTask healthy = supervisor.platformTask("work", () -> NEVER)) {
            script.add(SupervisedTaskTest::fail);
            failing.wake();
            Await.until("the failure", () -> status().isFailing());
            healthy.wake();
            Await.until("the success", () -> status().lastSuccess() != null);

            assertThat(supervisor.status()).singleElement().returns(true, TaskStatus::isFailing);
        }
    }

    @Test
    void aFailedJobIsCounted() throws Exception {
        try (ExecutorService jobs = supervisor.executor("jobs")) {
            jobs.execute(() -> {
                throw new IllegalStateException("broken");
            });
        }

        Await.until("the failure", () -> status().failures() == 1);
        assertThat(status()).isEqualTo(new TaskStatus("jobs", false, null, 1, "broken"));
    }
}
