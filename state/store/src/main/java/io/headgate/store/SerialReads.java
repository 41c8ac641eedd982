package io.headgate.store;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads one at a time and in order, so that they do not hold their results in memory together. A read starts
 * after the callbacks of the previous one, which usually send and drop its result. Thread-safe.
 */
final class SerialReads {
    private record Read<T>(Supplier<T> supplier, CompletableFuture<T> result) {
        void run() {
            try {
                result.complete(supplier.get());
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        }
    }

    private final Executor readers;

    /** The running read, then those that wait, even if their clients have gone. Guarded by this. */
    private final Queue<Read<?>> queue = new ArrayDeque<>();

    SerialReads(Executor readers) {
        this.readers = readers;
    }

    <T> CompletableFuture<T> submit(Supplier<T> supplier) {
        var read = new Read<>(supplier, new CompletableFuture<>());
        if (addAndIsFirst(read)) {
            start(read);
        }
        return read.result();
    }

    /** Starts the first read that the executor accepts, and fails those before it. */
    private void start(@Nullable Read<?> first) {
        for (Read<?> read = first; read != null; read = advance()) {
            try {
                execute(read);
                return;
            } catch (RuntimeException rejected) {
                read.result().completeExceptionally(rejected);
            }
        }
    }

    private void execute(Read<?> read) {
        readers.execute(() -> {
            read.run();
            start(advance());
        });
    }

    private synchronized boolean addAndIsFirst(Read<?> read) {
        queue.add(read);
        return queue.size() == 1;
    }

    /** Removes the finished read and returns the next one. */
    private synchronized @Nullable Read<?> advance() {
        queue.remove();
        return queue.peek();
    }
}
