/**
 * The state of one event loop of the proxy.
 *
 * <p>A {@code ProxyWorker} owns the loop's HTTP listeners, pools, open connections, timers, counters and scratch
 * buffers. Only that loop's thread touches them, so there are no locks; other threads submit tasks. A scratch buffer is
 * valid until its next use on the same loop.
 *
 * <p>The worker also owns the machinery of HTTP filters: {@code FilterChain} runs the request phase, {@code
 * ResponsePhase} the response phase, and {@code HeldRequests} queues the requests that filters have held or suspended.
 * Those that wait at a concurrency limit are in the {@code TurnQueues}, which all workers share.
 *
 * <p>This package implements no protocol. A listener's socket is a {@code ListenSocket}, and a client connection
 * registers as a {@code ProxyWorker.Drainable} so that a drain can wait for it.
 */
@NullMarked
package io.headgate.proxy.worker;

import org.jspecify.annotations.NullMarked;
