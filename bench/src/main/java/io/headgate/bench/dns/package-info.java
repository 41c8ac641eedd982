/**
 * The benchmark of authoritative DNS servers, {@code DnsBenchmark}.
 *
 * <p>A {@code DnsServerProcess} runs each {@code DnsSubject} with the {@code DnsDataset} of a {@code DnsScenario}, and
 * a {@code DatagramLoad} sends the queries of a {@code DnsQueryWorkload}.
 */
@NullMarked
package io.headgate.bench.dns;

import org.jspecify.annotations.NullMarked;
