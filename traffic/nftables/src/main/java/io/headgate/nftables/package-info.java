/**
 * Layer 4 in the kernel: TCP and UDP listeners whose packets nftables forwards, by the choices that user space would
 * make. Control stays here, packets do not come by.
 *
 * <p>A {@link io.headgate.nftables.KernelListener} says what is forwarded and how ({@link
 * io.headgate.nftables.ForwardingMode}). The {@link io.headgate.nftables.KernelDataPlane} keeps the kernel's rules
 * equal to a list of them.
 *
 * <pre>{@code
 * try (var plane = new KernelDataPlane("headgate-front")) {
 *     plane.serve(listeners, listener -> healthOf(listener));      // all of it or an IOException and nothing
 *     // ... a health check changes its mind, or the configuration changes:
 *     plane.serve(listeners, listener -> healthOf(listener));      // writes what differs
 *     plane.drain(Duration.ofSeconds(30));
 * }                                                                // nothing of ours is left
 * }</pre>
 *
 * <h2>The caller's duties</h2>
 *
 * <ol>
 *   <li>Check health, and call {@code serve} again when it changes: the kernel knows nothing of it.
 *   <li>Give a node the same name after a restart: the next process finds by it what a killed one has left.
 *   <li>Have one node only under a name.
 * </ol>
 *
 * <h2>Why nftables</h2>
 *
 * <p>IPVS and eBPF need modules or a compiler that many machines lack. nftables is there, changes in transactions, and
 * has a hash, {@code jhash}. User space hashes a client's network by the same function, and a pool's choices are
 * written down slot by slot by asking its own {@link io.headgate.balance.Balancer}, so there is no second set of rules
 * for health, weights and sites. The price is a table of 65,537 slots per listener, which takes half a second to
 * install.
 *
 * <p>What is pure, {@link io.headgate.nftables.KernelDataPlane#plan} among it, needs neither rights nor Linux.
 */
@NullMarked
package io.headgate.nftables;

import org.jspecify.annotations.NullMarked;
