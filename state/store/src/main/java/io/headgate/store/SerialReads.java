package io.headgate.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs reads one at a time and in order, so that they do not hold their results in memory together. Thread-safe. */
final class SerialReads {
    private final Executor readers;

    /** Completes after the last read and its callbacks, which usually send and drop its result. Guarded by this. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    SerialReads(Executor readers) {
        this.readers = readers;
    }

    <T> CompletableFuture<T> submit(Supplier<T> read) {
        var result = new CompletableFuture<T>();
        var done = new CompletableFuture<Void>();
        var _ = enqueue(done).thenApplyAsync(_ -> read.get(), readers).whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
            done.complete(null);
        });
        return result;
    }

    private synchronized CompletableFuture<?> enqueue(CompletableFuture<?> done) {
        CompletableFuture<?> previous = last;
        last = done;
        return previous;
    }
}
