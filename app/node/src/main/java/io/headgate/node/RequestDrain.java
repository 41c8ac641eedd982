package io.headgate.node;

import io.headgate.autoscale.Autoscaler;
import io.headgate.proxy.Proxy;
import java.time.Duration;

/**
 * Waits for the requests of a process that stops or has been replaced. Scaled pools keep following their replicas
 * meanwhile, because requests may be waiting for a cold start. Confined to the thread that stops the node.
 *
 * @param refill serves the current endpoints of pools, if they have changed
 */
record RequestDrain(Proxy proxy, Autoscaler autoscaler, Runnable refill) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /**
     * Stops accepting, and waits until all connections have closed or the timeout has expired. The timeout starts again
     * while a request waits for a cold start.
     *
     * @param maxExtension the limit of the time that this adds
     * @return the time that it has added
     */
    Duration await(Duration timeout, Duration maxExtension) throws InterruptedException {
        proxy.beginDrain();
        if (!autoscaler.hasTargets() && !autoscaler.hasPredecessorWithRequests()) {
            boolean _ = proxy.awaitDrained(timeout);
            return Duration.ZERO;
        }
        long startNanos = System.nanoTime();
        long extensionNanos = 0;
        while (!pollDrained()) {
            long elapsedNanos = System.nanoTime() - startNanos;
            if (autoscaler.hasWaitingRequests()) {
                extensionNanos = Math.min(maxExtension.toNanos(), elapsedNanos + POLL_INTERVAL.toNanos());
            }
            if (elapsedNanos >= timeout.toNanos() + extensionNanos) {
                autoscaler.endWaiting();
                boolean _ = proxy.awaitDrained(POLL_INTERVAL);
                break;
            }
            refill.run();
        }
        return Duration.ofNanos(extensionNanos);
    }

    /** The requests of replaced processes count too, because the replicas stop with this one. */
    private boolean pollDrained() throws InterruptedException {
        if (!proxy.awaitDrained(POLL_INTERVAL)) {
            return false;
        }
        if (autoscaler.hasPredecessorWithRequests()) {
            Thread.sleep(POLL_INTERVAL);
            return false;
        }
        return true;
    }
}
