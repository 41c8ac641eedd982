/**
 * Gets the data plane compiled before it serves clients. {@link io.headgate.node.warmup.WarmUp} starts a private proxy
 * and DNS server on loopback, with the {@linkplain io.headgate.node.warmup.WarmUpFeature features} that the node's
 * configuration uses, and sends them traffic until the JIT compilers are idle. Compiled code belongs to classes, not to
 * objects, so the node's own proxy then runs it too. {@link io.headgate.node.warmup.WarmUpComponent} decides when.
 *
 * <h2>Design notes</h2>
 *
 * <p>The private proxy runs a generated configuration, not a copy of the real one. A copy would need a rule that
 * disarms each key with a side effect, and a key that lacked its rule would reach a real endpoint, limit or log.
 *
 * <p>C2 compiles only the branches and receiver types that it has seen, and deoptimizes when another one appears. The
 * traffic therefore varies as real traffic does, and uses real sockets and the node's transport. For the same reason
 * it leaves unused features out, and its clients and endpoints use no Netty channels: their handlers would enter the
 * type profiles of the proxy's pipelines. The exception is the HTTP/3 client, because the JDK has no QUIC.
 *
 * <p>All threads of a warm-up inherit the low priority of its first thread, which an unprivileged process cannot raise
 * again. A warm-up must therefore start no thread that outlives it. That rules out virtual threads, and static files,
 * whose disk threads belong to the whole process.
 */
@NullMarked
package io.headgate.node.warmup;

import org.jspecify.annotations.NullMarked;
