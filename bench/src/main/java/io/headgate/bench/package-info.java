/**
 * Side-by-side benchmarks of Headgate and the programs that a user would pick instead, on one machine and in one run.
 * {@code README.md} in this module explains how to run them and what the columns mean.
 *
 * <ul>
 *   <li>{@code proxy}, {@code dns}, {@code store}, {@code sql} and {@code kubernetes} compare Headgate with its peers.
 *   <li>{@code sizes} compares Headgate with itself on growing inputs.
 *   <li>{@code harness}, {@code load} and {@code process} are shared: rounds and reports, load generators, and child
 *       processes.
 * </ul>
 *
 * <p>{@code QuickBenchmark} runs four scenarios of the other benchmarks and checks each against a {@code CpuBudget}.
 */
@NullMarked
package io.headgate.bench;

import org.jspecify.annotations.NullMarked;
