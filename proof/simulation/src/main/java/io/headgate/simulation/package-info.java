/**
 * Deterministic simulation testing: one thread runs a whole cluster with its clocks, network and disks, and injects
 * faults into them.
 *
 * <p>A {@code Scenario} defines the nodes and clients, the permitted faults and the checks. {@code Simulation.run}
 * generates a plan from a property's test case and runs the scenario twice under it. It fails if a check fails or the
 * two runs differ, and the property then shrinks the plan. {@code Campaign} does the same for hours on all cores.
 *
 * <h2>Rules for simulated code</h2>
 *
 * <p>Simulated code accesses the outside world only through {@code NodeEnvironment} and its {@link
 * io.headgate.disk.Disk}. Both interfaces are designed to be implemented on real sockets and files as well. The code
 * must:
 *
 * <ol>
 *   <li>Start no thread and never block. Slow operations complete through callbacks.
 *   <li>Use no other clock or random source, depend on no identity hash code, and keep no state in static fields.
 *   <li>Iterate only over collections with a defined order: lists, tree maps, linked hash maps. The order of
 *       {@code Map.of} and {@code Set.of} differs between JVMs, which two runs in one JVM do not reveal.
 *   <li>Send immutable messages with a descriptive {@code toString}, such as records.
 * </ol>
 */
@NullMarked
package io.headgate.simulation;

import org.jspecify.annotations.NullMarked;
