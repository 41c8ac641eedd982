/**
 * Side-by-side benchmarks: Headgate and what a user would pick instead, on one machine, in one run. {@code README.md}
 * in this module says how to run them and what the columns mean.
 *
 * <p>{@link io.headgate.bench.proxy.L7Benchmark}, {@link io.headgate.bench.proxy.L4Benchmark}, {@link
 * io.headgate.bench.dns.DnsBenchmark}, {@link io.headgate.bench.proxy.IdleMemoryBenchmark}, {@link
 * io.headgate.bench.proxy.StartupBenchmark}, {@link io.headgate.bench.store.StoreBenchmark} and {@link
 * io.headgate.bench.sql.SqlBenchmark} are the commands. What they compare is a {@code BenchSubject}. {@link
 * io.headgate.bench.sizes.SizesBenchmark} compares Headgate with itself.
 *
 * <p>For proxies a {@code ProxyTestbed} holds the backend and starts each {@code ProxySubject}; a {@code ProxyRound}
 * puts the {@code ProxyLoad} of a {@code ProxyScenario} on one, in {@code TimeSlices}, and takes its time from the
 * {@code CpuClock}; a {@code ComparisonReport} makes the table.
 *
 * <p>For name servers a {@code DnsServerProcess} runs each {@code DnsSubject} with the {@code DnsDataset} of a {@code
 * DnsScenario}, and a {@code DatagramLoad} asks its {@code DnsQueryWorkload}.
 *
 * <p>For stores a {@code StoreCluster} runs each {@code StoreSubject}, a {@code StoreRound} puts the {@code StoreLoad}
 * of a {@code StoreScenario} on one, {@code StoreClusterCheck} looks whether everything is there, and a {@code
 * StoreReport} makes the table.
 *
 * <p>For databases a {@code SqlRound} puts the clients of a {@code SqlScenario} on the {@code RunningDatabase} that
 * each {@code SqlSubject} has started and {@code SqlDataset} has filled. JDBC drivers are there for this alone.
 *
 * <p>For sizes a {@code SizeTrial} brings so much of something to a Headgate that the {@code SizeTrialContext} has
 * started, and a {@code SizeSeries} judges how what that takes grows.
 */
@NullMarked
package io.headgate.bench;

import org.jspecify.annotations.NullMarked;
