/**
 * The account of a node's memory, and what the proxy sheds when it runs short. No class here does I/O.
 *
 * <p>Two things go into the {@link io.headgate.proxy.memory.NodeMemory}. Connections, requests and buffers reserve
 * an estimate before they allocate. Several times per second, the node also measures what it really uses, and
 * {@link io.headgate.proxy.memory.MemoryPolicy} turns the room that is left into a limit on the reservations for each
 * {@link io.headgate.proxy.memory.MemoryPressure}.
 *
 * <h2>Design notes</h2>
 *
 * <p>Reservations alone miss the JIT compiler, fragmentation, the kernel's socket buffers and other processes.
 * Measurements alone come too late for a burst, and do not fall at once when memory is freed. With both, an estimate
 * needs to be right only until the next measurement.
 *
 * <p>A request touches only its worker's {@link io.headgate.proxy.memory.WorkerMemory}, which passes the sums on in
 * batches, and reads one volatile field of the account.
 */
@NullMarked
package io.headgate.proxy.memory;

import org.jspecify.annotations.NullMarked;
