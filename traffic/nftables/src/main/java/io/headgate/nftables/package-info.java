/**
 * Layer 4 load balancing in the kernel: nftables forwards the packets of TCP and UDP listeners to the endpoints that
 * the user-space balancer would select. Headgate only controls the rules; no packet passes through it.
 *
 * <p>A {@code KernelListener} describes what is forwarded, and its {@code ForwardingMode} how. {@code KernelDataPlane}
 * keeps the kernel's rules in sync with a list of listeners.
 *
 * <pre>{@code
 * try (var plane = new KernelDataPlane("headgate-front")) {
 *     plane.serve(listeners, listener -> healthOf(listener));  // applies everything, or nothing and throws
 *     // ... an endpoint's health or the configuration changes:
 *     plane.serve(listeners, listener -> healthOf(listener));  // writes only the differences
 *     plane.drain(Duration.ofSeconds(30));
 * }                                                            // removes all its rules
 * }</pre>
 *
 * <h2>The caller's duties</h2>
 *
 * <ol>
 *   <li>Run the health checks, and call {@code serve} again when a health status changes. The kernel checks nothing.
 *   <li>Use the same name after a restart, so that the new process finds the rules that a killed one left behind.
 *   <li>Never run two nodes under the same name.
 * </ol>
 *
 * <h2>Design notes</h2>
 *
 * <p>IPVS and eBPF need kernel modules or a compiler that many machines lack. nftables is widely installed, applies
 * changes in transactions, and has a hash function, {@code jhash}. User space hashes a client's network with the same
 * function, and a pool's table is filled slot by slot by querying its own {@link io.headgate.balance.Balancer}, so
 * health, weights and sites have only one implementation. The cost is a table of 65,537 slots per listener, which takes
 * half a second to install.
 *
 * <p>The pure parts, including {@code KernelDataPlane.plan}, need neither privileges nor Linux.
 */
@NullMarked
package io.headgate.nftables;

import org.jspecify.annotations.NullMarked;
