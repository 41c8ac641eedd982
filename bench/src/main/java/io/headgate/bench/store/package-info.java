/**
 * The benchmark of replicated stores, {@code StoreBenchmark}, with a minimal gRPC client for etcd's v3 API.
 *
 * <p>A {@code StoreCluster} runs each {@code StoreSubject}. A {@code StoreRound} puts the {@code StoreLoad} of a {@code
 * StoreScenario} on it, {@code StoreClusterCheck} verifies that every acknowledged write is present, and {@code
 * StoreReport} formats the table.
 */
@NullMarked
package io.headgate.bench.store;

import org.jspecify.annotations.NullMarked;
