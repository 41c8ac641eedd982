package io.headgate.cache.filter;

import io.headgate.http.HeadLimits;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.message.ByteSink;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/** An event loop, and the scratch space that the cache uses on it. Each use of that ends before the next begins. */
final class CacheWorker {
    static final WorkerLocal<CacheWorker> LOCAL =
            new WorkerLocal<>(CacheWorker.class, (loop, _) -> new CacheWorker(loop), _ -> {});

    /** Above those of a stored head with the lines that a hit adds. */
    private static final HeadLimits LIMITS = new HeadLimits(16 * 1024, 64 * 1024, 256);

    final ScheduledExecutorService loop;
    final ByteSink key = new ByteSink(256);
    final ByteSink headBytes = new ByteSink(512);
    final ResponseHead head = new ResponseHead(LIMITS);

    private CacheWorker(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /** Runs a task on the loop, after those before it. Returns false if the proxy has closed. Any thread. */
    boolean post(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }
}
