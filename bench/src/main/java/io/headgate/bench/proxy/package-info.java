/**
 * Benchmarks of proxies. The commands are {@code L7Benchmark}, {@code L4Benchmark}, {@code IdleMemoryBenchmark} and
 * {@code StartupBenchmark}.
 *
 * <p>A {@code ProxyTestbed} runs the backend and starts each {@code ProxySubject}. A {@code ProxyRound} puts the {@code
 * ProxyLoad} of a {@code ProxyScenario} on one subject, in time slices, and reads its CPU time from the {@code
 * CpuClock}.
 */
@NullMarked
package io.headgate.bench.proxy;

import org.jspecify.annotations.NullMarked;
