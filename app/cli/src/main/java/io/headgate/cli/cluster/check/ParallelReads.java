package io.headgate.cli.cluster.check;

import io.grpc.StatusRuntimeException;
import io.headgate.base.ErrorText;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.member.StoreText;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs blocking reads concurrently, each with a deadline. Thread-safe; closing it interrupts those that are left. */
final class ParallelReads implements AutoCloseable {
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** A read in flight. */
    @FunctionalInterface
    interface Pending<T> {
        /** Waits for its result, at most until its deadline. */
        Gathered<T> await() throws InterruptedException;
    }

    <T> Pending<T> start(Duration timeout, Callable<T> read) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Future<T> result = threads.submit(read);
        return () -> {
            try {
                return Gathered.of(result.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (TimeoutException _) {
                return Gathered.failed("no response within " + timeout.toMillis() + " ms");
            } catch (ExecutionException e) {
                return Gathered.failed(reason(Objects.requireNonNullElse(e.getCause(), e)));
            }
        };
    }

    private static String reason(Throwable failure) {
        return switch (failure) {
            case StatusRuntimeException call -> StoreText.reason(call.getStatus());
            case ConfigRejectedException rejected -> rejected.reasons().getFirst();
            default -> ErrorText.of(failure);
        };
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
