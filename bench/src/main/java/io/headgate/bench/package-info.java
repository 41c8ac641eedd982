/**
 * Side-by-side benchmarks: Headgate and what a user would pick instead, on one machine, in one run. {@code README.md}
 * in this module says how to run them and what the columns mean.
 *
 * <p>{@link io.headgate.bench.proxy.L7}, {@link io.headgate.bench.proxy.L4}, {@link io.headgate.bench.dns.Dns}, {@link
 * io.headgate.bench.proxy.IdleMemory}, {@link io.headgate.bench.proxy.Start}, {@link io.headgate.bench.store.Store} and
 * {@link io.headgate.bench.sql.Sql} are the commands. What they compare is a {@code Contender}. {@link
 * io.headgate.bench.sizes.Sizes} compares Headgate with itself.
 *
 * <p>For proxies a {@code Workbench} holds the backend and starts each {@code Subject}; a {@code Round} puts the {@code
 * Load} of a {@code Row} on one, in {@code Turns}, and takes its time from the {@code CpuClock}; a {@code Report} makes
 * the table.
 *
 * <p>For name servers a {@code NameServer} runs each {@code DnsSubject} with the {@code DnsContent} of a {@code
 * DnsRow}, and a {@code DatagramLoad} asks its {@code Questions}.
 *
 * <p>For stores a {@code Cluster} runs each {@code StoreSubject}, a {@code StoreRound} puts the {@code StoreLoad} of a
 * {@code StoreRow} on one, {@code StoreCheck} looks whether everything is there, and a {@code StoreReport} makes the
 * table.
 *
 * <p>For databases a {@code SqlRound} puts the clients of a {@code SqlRow} on the {@code SqlServer} that each {@code
 * SqlSubject} has started and {@code SqlContent} has filled. JDBC drivers are there for this alone.
 *
 * <p>For sizes a {@code SizeTrial} brings so much of something to a Headgate that the {@code SizeBench} has started,
 * and a {@code SizeSeries} judges how what that takes grows.
 */
@NullMarked
package io.headgate.bench;

import org.jspecify.annotations.NullMarked;
