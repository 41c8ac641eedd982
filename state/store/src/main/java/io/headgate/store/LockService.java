package io.headgate.store;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe {@link LockTable}. It has no thread: owners expire during calls, and a waiter's future completes on the
 * thread that released its lock. Not a stable API.
 */
public final class LockService {
    /** The table may take one part in so many of the heap: about 110,000 row locks with 256 MiB. */
    private static final int HEAP_DIVISOR = 8;

    private record Completion(CompletableFuture<LockReply> future, LockReply reply) {}

    private final LongSupplier nanoTime;

    /** Guarded by this. The replies of the current step, which are delivered outside the monitor. */
    private List<Completion> completions = new ArrayList<>(2);

    /** Guarded by this. Null once dropped. */
    private @Nullable LockTable<CompletableFuture<LockReply>> table;

    /** @param nanoTime the monotonic clock by which owners expire */
    public LockService(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        table = new LockTable<>(
                Runtime.getRuntime().maxMemory() / HEAP_DIVISOR,
                (future, reply) -> completions.add(new Completion(future, reply)));
    }

    /** Executes a call, blocking for at most its {@code waitMillis}. An interrupt ends the poll, and stays set. */
    public LockReply call(LockCall call) {
        CompletableFuture<LockReply> reply = submit(call);
        try {
            return reply.get(call.waitMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException _) {
            endPoll(call, reply);
        } catch (InterruptedException _) {
            endPoll(call, reply);
            Thread.currentThread().interrupt();
        }
        return reply.join();
    }

    /** Like {@link #call}, without blocking. The JDK's shared timer ends a poll. */
    public CompletableFuture<LockReply> callAsync(LockCall call) {
        CompletableFuture<LockReply> reply = submit(call);
        if (reply.isDone()) {
            return reply;
        }
        return reply.copy().orTimeout(call.waitMillis(), TimeUnit.MILLISECONDS).exceptionallyCompose(_ -> {
            endPoll(call, reply);
            return reply;
        });
    }

    /** Like {@link #callAsync}, without a timer: the caller ends a poll with {@link #endPoll}. */
    public CompletableFuture<LockReply> submit(LockCall call) {
        var reply = new CompletableFuture<LockReply>();
        if (!step(open -> open.call(call, reply, nanoTime.getAsLong()))) {
            reply.complete(replyWithoutTable(call));
        }
        return reply;
    }

    private static LockReply replyWithoutTable(LockCall call) {
        return switch (call) {
            case LockCall.Acquire probe when probe.policy() == LockCall.Policy.PROBE -> new LockReply.Granted(0);
            case LockCall.Acquire _, LockCall.Release _ -> new LockReply.Lost();
            case LockCall.End _, LockCall.KeepAlive _ -> new LockReply.Granted(0);
            case LockCall.Inspect _ -> new LockReply.Listing(List.of());
        };
    }

    /** Removes expired owners, as every call also does. */
    public void expireOwners() {
        step(open -> open.advanceTo(nanoTime.getAsLong()));
    }

    /** Discards the table. Waiters and later requests for locks get {@link LockReply.Lost}. */
    public void drop() {
        step(open -> {
            open.drop();
            table = null;
        });
    }

    public synchronized LockTable.Usage usage() {
        return table == null ? LockTable.Usage.NONE : table.usage();
    }

    /** Completes the future that {@link #submit} returned for a call, unless it has its reply. */
    public void endPoll(LockCall call, CompletableFuture<LockReply> reply) {
        if (call instanceof LockCall.Acquire acquire) {
            step(open -> open.endPoll(acquire.owner(), reply, nanoTime.getAsLong()));
        }
    }

    /** Returns false if the table was dropped. */
    private boolean step(Consumer<LockTable<CompletableFuture<LockReply>>> action) {
        List<Completion> due;
        synchronized (this) {
            if (table == null) {
                return false;
            }
            action.accept(table);
            due = completions;
            completions = new ArrayList<>(2);
        }
        for (Completion completion : due) {
            completion.future.complete(completion.reply);
        }
        return true;
    }
}
