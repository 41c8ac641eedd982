/**
 * Starts, queries and measures the processes of a benchmark.
 *
 * <p>{@code ServerProcess} runs a server as a child process, and {@code ExternalCommand} runs a program to completion.
 * {@code CpuClock}, {@code KernelCounters} and {@code StealTime} read Linux's accounting. A {@code BenchFailure} means
 * that the environment failed and there is no result.
 */
@NullMarked
package io.headgate.bench.process;

import org.jspecify.annotations.NullMarked;
