package io.headgate.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Does what a process is better off with, but can begin without: to find a function of the system, say, takes some tens
 * of milliseconds, which whoever waits for the start would miss. Stateless.
 */
public final class DeferredSetup {
    private static final long DELAY_MILLIS = 500;

    private DeferredSetup() {}

    /** Does it in a moment, on a thread of its own, which does not keep the process. */
    public static void run(String name, Runnable task) {
        CompletableFuture.delayedExecutor(
                        DELAY_MILLIS,
                        TimeUnit.MILLISECONDS,
                        due -> Thread.ofPlatform().name(name).daemon().start(due))
                .execute(task);
    }
}
