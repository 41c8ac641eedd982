/**
 * Benchmarks of SQL: {@code SqlBenchmark} compares databases, and {@code SqlInterferenceBenchmark} measures the effect
 * of queries on proxied requests.
 *
 * <p>Each {@code SqlSubject} starts a {@code RunningDatabase}, which {@code SqlDataset} fills. A {@code SqlRound} runs
 * the clients of a {@code SqlScenario} against it. The module depends on JDBC drivers for this package alone.
 */
@NullMarked
package io.headgate.bench.sql;

import org.jspecify.annotations.NullMarked;
